package worker

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/internal/podenv"
)

// stopGrace is how long a handler may take to return after its job was canceled or timed out.
const stopGrace = 30 * time.Second

// killPatience is how long a worker with [WithKill] waits for the end of a hung handler. The operator
// usually deletes the pod within 10 s, and a new operator takes over within a minute.
const killPatience = 2 * time.Minute

// WithKill is for a handler whose jobs run in another process. The worker calls kill for each hung job, once the
// other jobs have ended. It then keeps the job until the handler returns, so that no retry runs beside it, and its
// readiness asks the operator to delete the pod. After two minutes it gives up with [ErrHung].
// The context of kill ends with that wait. The worker also calls kill before it ends with [ErrBroken], and waits until it returns.
func WithKill(kill func(context.Context)) Option {
	return func(o *options) { o.kill = kill }
}

// ErrHung is wrapped in the error of [Run] if a handler has not returned 30 s after its job was canceled or
// timed out. That handler still runs, so the caller must end the process.
var ErrHung = errors.New("the handler did not stop within " + stopGrace.String())

// watchStop starts awaitStop once for a task. what is "was canceled" or "timed out", for messages.
func (p *process) watchStop(id, what string, r *task) {
	r.watched.Do(func() { go p.awaitStop(id, what, r) })
}

// awaitStop follows a task whose handler was told to stop. After stopGrace the handler is hung, and
// the worker takes no jobs. When the other jobs have ended, the handler is killed, or else the worker exits.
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
	if p.kill != nil {
		killing, cancel := context.WithCancel(p.handlers)
		defer cancel()
		go p.kill(killing)
		p.awaitingKill.Store(r, hung)
		defer p.awaitingKill.Delete(r)
		if stops(killPatience) {
			release()
			return
		}
		p.logger.Warn("nothing has killed the hung handler; exiting, so its job may run twice at once", "id", id, "after", killPatience.String())
	}
	p.leave(hung)
	r.finish(hung) // the attempt ends, and the drain does not wait for it
}

// needsKill returns an error that says why the handler is to be killed, or nil.
func (p *process) needsKill() error {
	for _, cause := range p.awaitingKill.Range {
		if err, _ := cause.(error); errors.Is(err, ErrBroken) {
			return err
		}
		return fmt.Errorf("%s: %v", podenv.Hung, cause)
	}
	return nil
}

// restartError returns the cause with which awaitStop or restart has ended ctx, or nil.
func restartError(ctx context.Context) error {
	if cause := context.Cause(ctx); errors.Is(cause, ErrHung) || errors.Is(cause, ErrBroken) {
		return cause
	}
	return nil
}
