package worker

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/workpull/operator/runtime/internal/attempt"
	"github.com/workpull/operator/workpull"
)

const (
	// The time between two ready checks is a tenth of the time for which they have failed, within these bounds.
	minCheckInterval, maxCheckInterval = 20 * time.Millisecond, time.Second
	// A failing ready check is logged after firstCheckWarning, and then every checkWarningInterval.
	firstCheckWarning, checkWarningInterval = 5 * time.Second, time.Minute
	// trialTime is how long a handler that was unavailable for several jobs in a row must stay available, before the
	// worker is ready. Otherwise probes would pass between short pauses, and the pod would never be replaced.
	trialTime = 5 * time.Second
)

// trial is such a time. The worker takes jobs during it.
type trial struct {
	cause error
	until time.Time
}

// gate keeps jobs away from a process whose handler is unavailable.
type gate struct {
	process *process
	check   func(context.Context) error // may be nil
	wake    chan struct{}               // wakes reopen
	reason  atomic.Pointer[error]       // nil while the gate is open
	running atomic.Int32                // jobs in the handler, without hung ones

	refusals atomic.Int32          // jobs in a row that ended as Unavailable
	trial    atomic.Pointer[trial] // any other outcome ends it

	mu     sync.Mutex // orders spawns, pauses and resumes
	until  time.Time  // the end of the longest pause that a handler asked for
	holds  int        // hung or broken handlers; the gate stays closed for them
	paused bool       // the endpoints are paused
}

func newGate(p *process, check func(context.Context) error) *gate {
	return &gate{process: p, check: check, wake: make(chan struct{}, 1)}
}

// notReady returns why the gate is closed or on trial, or nil. Outside a trial, a worker stays ready while it runs a job:
// if no probe had seen it ready, it would be replaced at its startup deadline.
func (g *gate) notReady() error {
	if reason := g.reason.Load(); reason != nil && g.running.Load() == 0 {
		return *reason
	}
	if t := g.trial.Load(); t != nil && g.process.clock.Now().Before(t.until) {
		return t.cause
	}
	return nil
}

// guard returns a handler that closes the gate when handler returns Unavailable or Broken. The endpoints
// are paused before the outcome is reported, because the slot would start its next job otherwise.
func (g *gate) guard(handler Handler) Handler {
	return func(ctx context.Context, job *Job) error {
		err := handler(ctx, job)
		chosen, ok := errors.AsType[*outcomeError](err)
		if ok && chosen.outcome == attempt.Broken {
			g.process.noteBroken(job.ID, err)
		} else if ok && chosen.pause {
			g.refusals.Add(1)
			g.close(ctx, err, chosen.after)
		} else if g.refusals.Load() > 0 {
			g.refusals.Store(0)
			g.trial.Store(nil)
		}
		return err
	}
}

// follow closes the gate for each outage, until ctx ends or the channel is closed.
func (g *gate) follow(ctx context.Context, outages <-chan error) {
	for {
		select {
		case <-ctx.Done():
			return
		case err, open := <-outages:
			if !open {
				return
			}
			if err != nil {
				g.close(ctx, err, 0)
			}
		}
	}
}

func (g *gate) close(ctx context.Context, cause error, d time.Duration) {
	cause = g.process.secrets.Error(cause)
	g.mu.Lock()
	defer g.mu.Unlock()
	if until := g.process.clock.Now().Add(d); until.After(g.until) {
		g.until = until
	}
	if g.reason.Swap(&cause) == nil {
		g.process.logger.Warn("the handler is unavailable; taking no jobs", "error", cause)
	}
	g.setPaused(ctx, true)
	g.wakeReopen()
}

// hold closes the gate until release is called.
func (g *gate) hold(ctx context.Context, cause error) (release func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.holds++
	g.reason.Store(&cause)
	g.setPaused(ctx, true)
	return func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.holds--
		g.wakeReopen()
	}
}

func (g *gate) wakeReopen() {
	select {
	case g.wake <- struct{}{}:
	default:
	}
}

// reopen opens the gate whenever its time is over and the ready check passes, until ctx ends.
func (g *gate) reopen(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-g.wake:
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

// open resumes the endpoints, unless a handler has extended the pause beyond until, or the gate
// is held. In both cases reopen is woken again.
func (g *gate) open(ctx context.Context, until time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.until.After(until) || g.holds > 0 {
		return
	}
	if cause := g.reason.Load(); cause != nil && g.refusals.Load() > 1 && g.running.Load() == 0 {
		g.trial.Store(&trial{cause: *cause, until: g.process.clock.Now().Add(trialTime)})
	}
	g.setPaused(ctx, false)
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
		err := g.process.secrets.Error(g.check(ctx))
		if err == nil {
			return true
		}
		g.reason.Store(&err)
		waited := g.process.clock.Since(begun)
		if waited >= warnAfter {
			warnAfter = waited + checkWarningInterval
			g.process.logger.Warn("waiting for the handler", "after", waited.Round(time.Second).String(), "error", err)
		}
		if !g.sleep(ctx, min(max(waited/10, minCheckInterval), maxCheckInterval)) {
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

// holdOpen keeps the gate from closing while spawn adds endpoints, so that a pause misses none.
func (g *gate) holdOpen(spawn func() error) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.reason.Store(nil) // of the first ready check
	return spawn()
}

// setPaused pauses or resumes all endpoints. The caller holds mu.
func (g *gate) setPaused(ctx context.Context, paused bool) {
	if g.paused == paused {
		return
	}
	g.paused = paused
	do := workpull.Resume
	if paused {
		do = workpull.Pause
	}
	for _, pid := range g.process.pids() {
		if err := do(ctx, pid); err != nil && ctx.Err() == nil {
			g.process.logger.Error("failed to pause or resume a worker endpoint", "endpoint", pid.Name(), "error", err)
		}
	}
}
