package attempt

import (
	"errors"
	"time"

	"github.com/workpull/operator/job"
)

// The outcomes of a call. Package workertest describes them.
const (
	Confirmed   = "confirmed"
	Failed      = "failed"
	Dead        = "dead"
	Snoozed     = "snoozed"
	Unavailable = "unavailable"
	Unanswered  = "unanswered"
	Broken      = "broken"
	Moved       = "moved"
	Canceled    = "canceled"
	TimedOut    = "timed out"
	Interrupted = "interrupted"
)

// Outcome is how a call ended.
type Outcome struct {
	Name  string
	After time.Duration // of Snoozed and Unavailable; 0 means the longest backoff
	Drop  job.Detail    // of Dead, if the job is not to be kept
}

// choice is an error with which a handler chooses its outcome.
type choice interface {
	error
	Outcome() Outcome
}

// Stops are the reasons for which a handler can be told to stop.
type Stops struct {
	Canceled    bool      // by a client
	Deadline    time.Time // zero without a time-out
	Interrupted bool      // by the end of a drain
}

// OutcomeOf returns the outcome of a handler that has just returned err.
func OutcomeOf(err error, s Stops) Outcome {
	if err == nil {
		return Outcome{Name: Confirmed}
	}
	outcome := Outcome{Name: Failed}
	if chosen, ok := errors.AsType[choice](err); ok {
		outcome = chosen.Outcome()
	} else if errors.Is(err, ErrMoved) {
		outcome.Name = Moved
	}
	switch {
	case s.Canceled:
		return Outcome{Name: Canceled}
	case (outcome.Name == Failed || outcome.Name == Unanswered) && !s.Deadline.IsZero() && !time.Now().Before(s.Deadline):
		return Outcome{Name: TimedOut}
	case s.Interrupted:
		return Outcome{Name: Interrupted}
	}
	return outcome
}
