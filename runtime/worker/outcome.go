package worker

import (
	"errors"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/attempt"
	"github.com/workpull/operator/workpull"
)

// Outcomes of a handler, as the metrics name them.
const (
	done        = "confirmed"
	failed      = "rejected"
	snoozed     = "snoozed"
	dead        = "dead"
	interrupted = "interrupted"
	canceled    = "canceled"
	timedOut    = "timed_out"
)

var dropOutcomes = map[job.Detail]string{job.Failed: failed, job.Canceled: canceled}

// outcomeError is an error with which a handler chooses its outcome. If a handler's error
// wraps several, the outermost one counts.
type outcomeError struct {
	error
	outcome string        // its name in package attempt
	after   time.Duration // of a snooze; 0 means the longest backoff
	asked   time.Duration // the handler's time, before it was bounded
	pause   bool          // the worker takes no jobs during the snooze
}

func (e *outcomeError) Unwrap() error { return e.error }

// Outcome tells [attempt.OutcomeOf] the handler's choice.
func (e *outcomeError) Outcome() attempt.Outcome {
	return attempt.Outcome{Name: e.outcome, After: e.after}
}

// Snooze returns an error with which a handler postpones its job by d. No attempt is counted, so
// a job can be snoozed any number of times. A d below 1 s counts as 1 s, and one above 24 h as 24 h.
// The latter is logged as a warning. The error may be wrapped.
func Snooze(d time.Duration) error { return snooze(attempt.Snoozed, d) }

// SnoozeForMaxBackoff is like [Snooze]. The time is spec.delivery.backoff.max of the Producer, but at most a minute.
func SnoozeForMaxBackoff() error {
	return &outcomeError{error: errors.New("snoozed for the longest backoff"), outcome: attempt.Snoozed}
}

// Unavailable is like [Snooze], but for a cause that affects all jobs, such as a database that is
// down. The worker also takes no jobs for d. Its other running jobs continue, and once they have
// ended it is not ready.
func Unavailable(d time.Duration) error { return snooze(attempt.Unavailable, d) }

func snooze(outcome string, asked time.Duration) error {
	d := min(max(asked, workpull.MinSnooze), workpull.MaxSnooze)
	return &outcomeError{error: errors.New(outcome + " for " + d.String()), outcome: outcome, after: d, asked: asked, pause: outcome == attempt.Unavailable}
}

// warningInterval is the least time between two warnings of a process about a fault that every job can have.
const warningInterval = time.Minute

// lastWarning is the time at which such a warning was last logged.
type lastWarning struct{ at atomic.Pointer[time.Time] }

// due reports whether the warning may be logged again, and then records the time.
func (w *lastWarning) due(now time.Time) bool {
	last := w.at.Load()
	return (last == nil || now.Sub(*last) >= warningInterval) && w.at.CompareAndSwap(last, &now)
}

// warnIfCut logs a handler's time that is above the longest snooze. A wrong unit affects every job.
func (p *process) warnIfCut(id string, err error) {
	chosen, ok := errors.AsType[*outcomeError](err)
	if !ok || chosen.asked <= workpull.MaxSnooze || !p.cutWarned.due(p.clock.Now()) {
		return
	}
	p.logger.Warn("the handler asked to wait for more than 24 h, which counts as 24 h; check that it gives no milliseconds or Unix time in place of seconds",
		"id", id, "asked", chosen.asked.String(), "reason", err)
}

// Dead returns an error with which a handler reports that its job can never succeed. The job is
// dead at once, with the text of err as the reason, even if err is nil. The error may be wrapped.
func Dead(err error) error {
	if err == nil {
		err = errors.New("the handler declared the job dead")
	}
	return &outcomeError{error: err, outcome: attempt.Dead}
}

// Unanswered returns an error with which a handler reports that the process to which it passed
// the job gave no answer, for example because it crashed. A job that ran beside others spends no
// attempt, because one of those may be the cause. After the second time it runs alone, and then the
// error counts as a failure. The error may be wrapped.
func Unanswered(err error) error {
	if err == nil {
		err = errors.New("the job got no answer")
	}
	return &outcomeError{error: err, outcome: attempt.Unanswered}
}

// Broken returns an error with which a handler reports that its process can run no further job, as after an error
// of CUDA. The worker takes no more jobs, and ends with [ErrBroken] once the others have ended. The job is treated
// as in [Unanswered], because a neighbour may be the cause. The error may be wrapped.
func Broken(err error) error {
	if err == nil {
		err = errors.New("the handler declared its process broken")
	}
	return &outcomeError{error: err, outcome: attempt.Broken}
}

// stopped is the answer for a canceled job that was not completed. It is a snooze, which costs no
// attempt if the producer has restarted before it stored the cancellation.
func stopped(job *workpull.Delivery, _ string) (*workpull.Snoozed, error) {
	return workpull.NewSnoozed(job, workpull.MinSnooze)
}

// withLog returns the message for a failed task, with its output.
func withLog[M interface{ WithLog(string) M }](e *endpoint, failure func(*workpull.Delivery, string) (M, error), r *task, log []byte) (M, error) {
	m, err := failure(r.job.Delivery, r.err.Error())
	if err == nil && len(log) > 0 {
		m = m.WithLog(e.secrets.Text(string(log)))
	}
	return m, err
}

// outcome returns the name of a task's outcome and the message for the controller. A handler that
// fails after the drain has canceled it has no outcome: its job is requeued without an attempt.
func (e *endpoint) outcome(r *task) (string, proto.Message, error) {
	job, log := r.job.Delivery, r.log.Close()
	outcome := attempt.OutcomeOf(r.err, attempt.Stops{Canceled: r.canceled, Deadline: r.deadline, Interrupted: e.handlers.Err() != nil})
	if outcome.Name == attempt.Failed && e.broken.Load() { // it has probably failed because of a neighbour
		outcome.Name = attempt.Broken
	}
	switch outcome.Name {
	case attempt.Confirmed:
		reply, err := e.confirm(job, r.result)
		return done, reply, err
	case attempt.Canceled:
		e.logger.Info("job canceled", "id", job.MessageID(), "attempt", job.Attempt())
		reply, err := withLog(e, stopped, r, log)
		return canceled, reply, err
	case attempt.TimedOut:
		e.logger.Warn("job timed out", "id", job.MessageID(), "attempt", job.Attempt(), "error", r.err)
		reply, err := withLog(e, workpull.NewRejected, r, log) // the controller names the time-out as the reason
		return timedOut, reply, err
	case attempt.Interrupted:
		return interrupted, nil, nil
	case attempt.Failed:
		e.logger.Warn("job failed", "id", job.MessageID(), "attempt", job.Attempt(), "error", r.err)
		reply, err := withLog(e, workpull.NewRejected, r, log)
		return failed, reply, err
	case attempt.Unanswered:
		e.logger.Warn("job got no answer", "id", job.MessageID(), "attempt", job.Attempt(), "error", r.err)
		reply, err := withLog(e, workpull.NewUnanswered, r, log)
		return failed, reply, err
	case attempt.Moved:
		e.logger.Info("job moves to another worker", "id", job.MessageID(), "attempt", job.Attempt())
		reply, err := workpull.NewMoved(job)
		return interrupted, reply, err
	case attempt.Broken:
		e.logger.Warn("job failed in a broken process", "id", job.MessageID(), "attempt", job.Attempt(), "error", r.err)
		reply, err := withLog(e, workpull.NewBroken, r, log)
		return failed, reply, err
	case attempt.Dead:
		reply, err := withLog(e, workpull.NewDead, r, log)
		if err == nil && outcome.Drop != "" { // the handler has logged it
			return dropOutcomes[outcome.Drop], reply.WithDrop(outcome.Drop), nil
		}
		e.logger.Warn("job failed permanently", "id", job.MessageID(), "attempt", job.Attempt(), "error", r.err)
		return dead, reply, err
	}
	e.logger.Info("job snoozed", "id", job.MessageID(), "attempt", job.Attempt(), "reason", r.err)
	e.warnIfCut(job.MessageID(), r.err)
	if outcome.After == 0 {
		reply, err := workpull.NewSnoozedForMaxBackoff(job)
		return snoozed, reply, err
	}
	reply, err := workpull.NewSnoozed(job, outcome.After)
	return snoozed, reply, err
}
