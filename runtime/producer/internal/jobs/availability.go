package jobs

import (
	"context"
	"errors"
	"sync/atomic"
)

// These errors say why a producer accepts no jobs. Every client sees their texts, so they have no details.
var (
	ErrStarting         = errors.New("the producer is starting")
	ErrStopping         = errors.New("the producer is stopping")
	ErrQueueUnavailable = errors.New("the queue is unavailable")
	ErrQueueFull        = errors.New("the queue is full")
)

// Availability knows whether the producer accepts jobs. The producer accepts jobs only while it is open, its queue
// works, and its queue has room. A new Availability is closed with ErrStarting.
type Availability struct {
	health *QueueHealth
	state  atomic.Pointer[openState]
	ctx    context.Context
	abort  context.CancelFunc
}

// openState is the result of one call of Open or Close.
type openState struct {
	closedFor error         // nil if the producer is open
	replaced  chan struct{} // closed by the next call of Open or Close
}

func newAvailability(ctx context.Context, health *QueueHealth) *Availability {
	a := &Availability{health: health}
	a.ctx, a.abort = context.WithCancel(ctx)
	a.state.Store(&openState{ErrStarting, make(chan struct{})})
	return a
}

// Open lets the producer accept jobs.
func (a *Availability) Open() { a.Close(nil) }

// Close makes the producer refuse new jobs, with a reason that clients see. Requests that wait for a job's end return
// early. Jobs that were submitted before Close may still be accepted.
func (a *Availability) Close(reason error) {
	close(a.state.Swap(&openState{reason, make(chan struct{})}).replaced)
}

// Abort ends every current and future wait for the queue. The producer calls it when it will store no more jobs.
func (a *Availability) Abort() { a.abort() }

// Context returns a context that ends with Abort.
func (a *Availability) Context() context.Context { return a.ctx }

// ClosedFor returns the reason that Close was given, or nil while the producer is open.
func (a *Availability) ClosedFor() error { return a.state.Load().closedFor }

// changed returns a channel that is closed by the next call of Open or Close.
func (a *Availability) changed() <-chan struct{} { return a.state.Load().replaced }

// Active reports whether this pod is the active producer. A pod that is starting, a standby, fenced or stopping is not
// active, so its clients should look for another pod. A producer whose queue is full or failing is still active.
func (a *Availability) Active() bool {
	reason := a.ClosedFor()
	return reason == nil || errors.Is(reason, ErrQueueUnavailable)
}

// Reason returns why the producer accepts no jobs, or nil if it accepts them.
func (a *Availability) Reason() error {
	if reason := a.ClosedFor(); reason != nil {
		return reason
	}
	return a.health.refusal()
}

// ReasonOr returns the text of Reason. It returns its argument if the producer accepts jobs.
func (a *Availability) ReasonOr(otherwise string) string {
	if reason := a.Reason(); reason != nil {
		return reason.Error()
	}
	return otherwise
}

// DetailOr is ReasonOr for the status. It adds the error of a queue that is unavailable.
func (a *Availability) DetailOr(otherwise string) string {
	if failure := a.health.Err(); failure != nil && errors.Is(a.Reason(), ErrQueueUnavailable) {
		return failure.Error()
	}
	return a.ReasonOr(otherwise)
}

// Check returns the refusal that a new job would get now, or nil.
func (a *Availability) Check() error {
	if reason := a.Reason(); reason != nil {
		return unavailable("not accepting jobs: " + reason.Error())
	}
	return nil
}
