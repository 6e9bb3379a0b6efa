package workerpool

import (
	"time"

	"github.com/workpull/operator/api/v1alpha1"
)

// history is what the reconciles of a pool have seen. The ledger keeps it, and each state advances it.
type history struct {
	health
	release
	placement
}

// health is how the pods have fared.
type health struct {
	failing      failing
	replace      backoff
	replaceOlder backoff // of the last good template, while the current one fails
	paused       paused
	suspects     suspects
	churn        churn
	starts       starts
	kills        kills
	producerGone time.Time // since when the Producer has been missing
}

// release is how far the template has come.
type release struct {
	template v1alpha1.TemplateStatus
	proof    proof
	exposure exposure
	progress progress
	memory   memory
	// retriedFor is the revision for which the producer has last ended the backoffs, or the first that this operator saw.
	retriedFor string
}

// placement is what keeps pods from their room, and what keeps them there.
type placement struct {
	refusal *refusal
	// closing: the namespace refused an object because it terminates. That is final, so nothing is made any more.
	closing  bool
	podSize  podSize
	lostPods lostPods
	vacated  vacated
	jobless  jobless
	ceding   ceding
	marking  marking
}

// before reports whether a time is still to come. If so, the pool is reconciled again then. Compare times only through this
// method if the result changes the plan or the status, so that no wake-up is lost.
func (s *state) before(t time.Time) bool {
	if !s.now.Before(t) {
		return false
	}
	if !s.now.Before(*s.wake) || t.Before(*s.wake) {
		*s.wake = t
	}
	return true
}

// reached reports whether a time has come. The zero time never does.
func (s *state) reached(t time.Time) bool { return !t.IsZero() && !s.before(t) }

// within reports whether less than d has passed since a time.
func (s *state) within(since time.Time, d time.Duration) bool { return s.before(since.Add(d)) }

// lookAgain has the pool reconciled after a time, for something that causes no event.
func (s *state) lookAgain(after time.Duration) { s.before(s.now.Add(after)) }
