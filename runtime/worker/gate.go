package worker

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/workpull"
)

const (
	// The pause between two ready checks is a tenth of the time for which they have failed, within these bounds.
	firstCheckPause, lastCheckPause = 20 * time.Millisecond, time.Second
	// A failing ready check is logged after firstCheckWarning, and then every checkWarningInterval.
	firstCheckWarning, checkWarningInterval = 5 * time.Second, time.Minute
)

// gate keeps jobs away from a process whose handler is unavailable.
type gate struct {
	process *process
	check   func(context.Context) error // may be nil
	closed  chan struct{}               // wakes reopen
	reason  atomic.Pointer[error]       // nil while the gate is open

	mu     sync.Mutex // orders pauses and resumes
	until  time.Time  // the end of the longest pause that a handler asked for
	paused int        // the first so many endpoints are paused; more may be starting
}

func newGate(p *process, check func(context.Context) error) *gate {
	return &gate{process: p, check: check, closed: make(chan struct{}, 1)}
}

// cause returns why the gate is closed, or nil.
func (g *gate) cause() error {
	if reason := g.reason.Load(); reason != nil {
		return *reason
	}
	return nil
}

// guard returns a handler that closes the gate when handler returns Unavailable. The endpoints
// are paused before the outcome is reported, because the slot would start its next job otherwise.
func (g *gate) guard(handler Handler) Handler {
	return func(ctx context.Context, job *Job) error {
		err := handler(ctx, job)
		if chosen, ok := errors.AsType[*outcomeError](err); ok && chosen.pause {
			g.close(ctx, err, chosen.after)
		}
		return err
	}
}

func (g *gate) close(ctx context.Context, cause error, d time.Duration) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if until := g.process.clock.Now().Add(d); until.After(g.until) {
		g.until = until
	}
	if g.reason.Swap(&cause) == nil {
		g.process.logger.Warn("the handler is unavailable; taking no jobs", "error", cause)
	}
	endpoints, _ := g.process.pids()
	g.each(ctx, endpoints[g.paused:], workpull.Pause)
	g.paused = len(endpoints)
	select {
	case g.closed <- struct{}{}:
	default:
	}
}

// reopen opens the gate whenever its time is over and the ready check passes, until ctx ends.
func (g *gate) reopen(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-g.closed:
		}
		g.mu.Lock()
		until := g.until
		g.mu.Unlock()
		if !g.sleep(ctx, until.Sub(g.process.clock.Now())) || !g.awaitCheck(ctx) {
			return
		}
		g.open(ctx, until)
	}
}

// open resumes the endpoints, unless a handler has extended the pause beyond until. That
// handler has also woken reopen.
func (g *gate) open(ctx context.Context, until time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.until.After(until) {
		return
	}
	endpoints, _ := g.process.pids()
	g.each(ctx, endpoints[:g.paused], workpull.Resume)
	g.paused = 0
	if g.reason.Swap(nil) != nil {
		g.process.logger.Info("the handler is available; taking jobs")
	}
}

// awaitCheck repeats the ready check until it passes. It returns false if ctx ends first.
func (g *gate) awaitCheck(ctx context.Context) bool {
	if g.check == nil {
		return true
	}
	begun, warnAfter := g.process.clock.Now(), firstCheckWarning
	for {
		err := g.check(ctx)
		if err == nil {
			return true
		}
		g.reason.Store(&err)
		waited := g.process.clock.Since(begun)
		if waited >= warnAfter {
			warnAfter = waited + checkWarningInterval
			g.process.logger.Warn("waiting for the handler", "after", waited.Round(time.Second).String(), "error", err)
		}
		if !g.sleep(ctx, min(max(waited/10, firstCheckPause), lastCheckPause)) {
			return false
		}
	}
}

// sleep returns false if ctx has ended.
func (g *gate) sleep(ctx context.Context, d time.Duration) bool {
	if d > 0 {
		timer := g.process.clock.NewTimer(d)
		defer timer.Stop()
		select {
		case <-ctx.Done():
		case <-timer.C():
		}
	}
	return ctx.Err() == nil
}

func (g *gate) each(ctx context.Context, endpoints []*actor.PID, do func(context.Context, *actor.PID) error) {
	for _, pid := range endpoints {
		if err := do(ctx, pid); err != nil && ctx.Err() == nil {
			g.process.logger.Error("failed to pause or resume a worker endpoint", "endpoint", pid.Name(), "error", err)
		}
	}
}
