package worker

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// stopGrace is how long a handler may take to return after its job was canceled or timed out.
const stopGrace = 30 * time.Second

// ErrHung is wrapped in the error of [Run] if a handler has not returned 30 s after its job was canceled or
// timed out. That handler still runs, so the caller must end the process.
var ErrHung = errors.New("the handler did not stop within " + stopGrace.String())

// watchStop starts awaitStop once for a task. what is "was canceled" or "timed out", for messages.
func (p *process) watchStop(id, what string, r *task) {
	r.watched.Do(func() { go p.awaitStop(id, what, r) })
}

// awaitStop follows a task whose handler was told to stop. After stopGrace the handler is hung, and
// the worker takes no jobs. If it is still hung when the other jobs have ended, the worker exits.
func (p *process) awaitStop(id, what string, r *task) {
	// stops reports whether the handler returns within d, or the worker ends.
	stops := func(d time.Duration) bool {
		timer := p.clock.NewTimer(d)
		defer timer.Stop()
		select {
		case <-r.returned:
		case <-p.handlers.Done():
		case <-timer.C():
			return false
		}
		return true
	}
	if stops(stopGrace) {
		return
	}
	hung := fmt.Errorf("job %.200q %s, and %w", id, what, ErrHung)
	p.logger.Warn("a job "+what+" and has not stopped; taking no jobs, and restarting the handler when the other jobs have ended",
		"id", id, "after", stopGrace.String())
	release := p.gate.hold(p.handlers, hung)
	r.uncount()
	for p.gate.running.Load() > 0 {
		if stops(drainPoll) {
			release()
			return
		}
	}
	p.leave(hung)
	r.finish(hung) // the attempt ends, and the drain does not wait for it
}

// hungError returns the cause with which awaitStop has ended ctx, or nil.
func hungError(ctx context.Context) error {
	if cause := context.Cause(ctx); errors.Is(cause, ErrHung) {
		return cause
	}
	return nil
}
