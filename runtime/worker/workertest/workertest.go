// Package workertest runs a [worker.Handler] in a unit test, without a producer.
package workertest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/attempt"
	"github.com/workpull/operator/runtime/worker"
)

// Outcome is how a run of a job ended.
type Outcome string

// The outcomes that a handler chooses.
const (
	Confirmed   Outcome = attempt.Confirmed   // nil
	Failed      Outcome = attempt.Failed      // an ordinary error, or a panic
	Dead        Outcome = attempt.Dead        // [worker.Dead]
	Snoozed     Outcome = attempt.Snoozed     // [worker.Snooze] or [worker.SnoozeForMaxBackoff]
	Unavailable Outcome = attempt.Unavailable // [worker.Unavailable]
	Unanswered  Outcome = attempt.Unanswered  // [worker.Unanswered]
	Broken      Outcome = attempt.Broken      // [worker.Broken]
	Moved       Outcome = attempt.Moved       // [worker.ErrMoved]
)

// The outcomes of a handler that returns an error after its context has ended.
const (
	// Canceled follows a cancellation with the cause [worker.ErrCanceled]. The job is dropped.
	Canceled Outcome = attempt.Canceled
	// TimedOut replaces Failed and Unanswered after the context's deadline. The attempt has failed.
	TimedOut Outcome = attempt.TimedOut
	// Interrupted follows any other cancellation, as at the end of a drain. The job is requeued.
	Interrupted Outcome = attempt.Interrupted
)

// Report describes a run that has ended.
type Report struct {
	Outcome Outcome
	// Err is the error that the handler returned. After a panic, it contains the panic's value.
	Err error
	// After is the time of Snoozed and Unavailable, from 1 s to 24 h. It is 0 for [worker.SnoozeForMaxBackoff].
	After time.Duration
	// Result is what the handler has set. It is zero unless the job is confirmed and the body is within the limit.
	Result job.Result
	// ResultErr is why the result of a confirmed job could not be encoded: see [worker.SetResultError].
	ResultErr error
	// Progress is the last valid report of [worker.SetProgress], as clients would see it, or zero.
	Progress job.Progress
	// Checkpoint is what the handler has last passed to [worker.Save], as JSON, or "".
	Checkpoint string
	// Log is the end of what the handler has written to [worker.Log], or through a [worker.LogHandler].
	Log string
}

// lastProgress keeps the last valid report of a run, and logs the first invalid one.
type lastProgress struct {
	id     string
	value  job.Progress
	warned bool

	checkpoint string
	draining   <-chan struct{}
}

// Save implements [attempt.Reporter].
func (l *lastProgress) Save(value []byte) (move bool, _ error) {
	line, err := job.CompactCheckpoint(value)
	if err != nil {
		return false, err
	}
	l.checkpoint = line
	select {
	case <-l.draining:
		return true, nil
	default:
		return false, nil
	}
}

// Report implements [attempt.Reporter].
func (l *lastProgress) Report(p job.Progress) {
	switch err := p.Validate(); {
	case err == nil:
		l.value = p
	case !l.warned:
		l.warned = true
		slog.Warn(attempt.InvalidProgress, "id", l.id, "error", err)
	}
}

// Option configures [Run].
type Option func(*options)

type options struct{ call attempt.Context }

// WithResultLimit sets [worker.ResultLimit], in bytes. The default is 8 MiB, as in a Producer.
// With 0 or less, no result is kept, as in a Producer without spec.delivery.results.
func WithResultLimit(limit int) Option {
	return func(o *options) { o.call.ResultLimit = max(0, limit) }
}

// WithLastAttempt makes [worker.LastAttempt] true.
func WithLastAttempt() Option {
	return func(o *options) { o.call.LastAttempt = true }
}

// WithTrace sets the trace context of [worker.DeliveryOf].
func WithTrace(parent, state string) Option {
	return func(o *options) { o.call.TraceParent, o.call.TraceState = parent, state }
}

// WithDraining sets the channel of [worker.Draining]. Close it to begin a drain, in which [worker.Save] moves the job.
func WithDraining(draining <-chan struct{}) Option {
	return func(o *options) { o.call.Draining = draining }
}

// Run calls handler once with a copy of j, in the caller's goroutine. The handler's context is derived
// from ctx, whose deadline is the job's time-out. The stack of a panic, and an invalid
// report of progress, go to [slog.Default].
//
// The job's ID defaults to "test", and its Attempt to 1. A greater Attempt has a greater token in
// [worker.DeliveryOf]. Write the keys of Header in lower case, as a producer does.
func Run(ctx context.Context, handler worker.Handler, j worker.Job, opts ...Option) Report {
	j.ID, j.Attempt = cmp.Or(j.ID, "test"), max(1, j.Attempt)
	j.Body, j.Header = bytes.Clone(j.Body), maps.Clone(j.Header)
	o := options{attempt.Context{Context: ctx, Token: uint64(j.Attempt), Draining: make(chan struct{}), ResultLimit: job.MaxResultBytes}}
	for _, option := range opts {
		option(&o)
	}
	progress := &lastProgress{id: j.ID, draining: o.call.Draining}
	o.call.Progress, o.call.Attempt, o.call.Log = progress, j.Attempt, new(attempt.Log)
	o.call.Job.ID, o.call.Job.Tag, o.call.Job.After = j.ID, j.Tag, j.After
	result, err := o.call.Call(slog.Default(), nil, j.ID, j.Attempt, func() error { return handler(&o.call, &j) })

	deadline, _ := ctx.Deadline()
	outcome := attempt.OutcomeOf(err, attempt.Stops{
		Interrupted: errors.Is(ctx.Err(), context.Canceled),
		Canceled:    errors.Is(context.Cause(ctx), worker.ErrCanceled),
		Deadline:    deadline,
	})
	report := Report{Outcome: Outcome(outcome.Name), Err: err, After: outcome.After, Progress: progress.value.Clean(), Checkpoint: progress.checkpoint, Log: string(o.call.Log.Close())}
	if err == nil && result != nil {
		report.Result, report.ResultErr = result.Result, result.Err
	}
	return report
}
