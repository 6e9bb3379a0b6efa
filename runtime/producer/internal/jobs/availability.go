package jobs

import (
	"context"
	"errors"
	"sync/atomic"
)

// These are reasons why a producer accepts no jobs, in the words for clients. The log has the details.
var (
	ErrStarting         = errors.New("the producer is starting")
	ErrStopping         = errors.New("the producer is stopping")
	ErrQueueUnavailable = errors.New("the queue is unavailable")
	ErrQueueFull        = errors.New("the queue is full")
)

// Availability knows whether the producer accepts jobs. It does while it is open and its queue works and has room.
type Availability struct {
	health *QueueHealth
	state  atomic.Pointer[openState]
	ctx    context.Context
	abort  context.CancelFunc
}

// openState is the result of one call of Open or Close.
type openState struct {
	closedFor error         // nil if the producer is open
	replaced  chan struct{} // closed by the next call
}

func newAvailability(ctx context.Context, health *QueueHealth) *Availability {
	a := &Availability{health: health}
	a.ctx, a.abort = context.WithCancel(ctx)
	a.state.Store(&openState{ErrStarting, make(chan struct{})})
	return a
}

// Open lets the producer accept jobs.
func (a *Availability) Open() { a.Close(nil) }

// Close refuses new jobs with a reason that clients see. It also ends the waits for jobs to end.
// Jobs that were submitted before may still be accepted.
func (a *Availability) Close(reason error) {
	close(a.state.Swap(&openState{reason, make(chan struct{})}).replaced)
}

// Abort ends every wait for the queue, now and later, because nothing will be stored any more.
func (a *Availability) Abort() { a.abort() }

// Context ends with Abort.
func (a *Availability) Context() context.Context { return a.ctx }

// ClosedFor returns the reason that Close was given, or nil while the producer is open.
func (a *Availability) ClosedFor() error { return a.state.Load().closedFor }

// changed returns a channel that the next Open or Close closes.
func (a *Availability) changed() <-chan struct{} { return a.state.Load().replaced }

// Active is false if clients should look for another pod: this one is starting, a standby, fenced or stopping.
// A producer whose queue is full or failing is still the active one.
func (a *Availability) Active() bool {
	reason := a.ClosedFor()
	return reason == nil || errors.Is(reason, ErrQueueUnavailable)
}

// Reason returns why the producer accepts no jobs, or nil.
func (a *Availability) Reason() error {
	if reason := a.ClosedFor(); reason != nil {
		return reason
	}
	return a.health.refusal()
}

// ReasonOr returns the text of Reason, or another explanation if the producer accepts jobs.
func (a *Availability) ReasonOr(otherwise string) string {
	if reason := a.Reason(); reason != nil {
		return reason.Error()
	}
	return otherwise
}

// Check returns the refusal that a new job would get now, or nil.
func (a *Availability) Check() error {
	if reason := a.Reason(); reason != nil {
		return unavailable("not accepting jobs: " + reason.Error())
	}
	return nil
}
