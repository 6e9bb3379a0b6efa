package worker

import (
	"context"
	"sync"
	"time"

	"github.com/workpull/operator/workpull"
)

const (
	// orphanTimeout ends a drain whose producer is gone, and has no successor that
	// takes the outcome.
	orphanTimeout = 30 * time.Second
	// drainPoll is how often a drain looks whether the producer is gone.
	drainPoll = time.Second
	// interruptGrace is what handlers get to return once they are told to.
	interruptGrace = time.Second
)

// Draining returns a channel that is closed when the worker of a handler's context begins to shut down.
// The job may continue until the context ends. For other contexts, the channel is nil.
func Draining(ctx context.Context) <-chan struct{} {
	draining, _ := ctx.Value(drainingKey{}).(chan struct{})
	return draining
}

type drainingKey struct{}

// drain leaves in order: no more jobs, what has not started goes back at once,
// what runs may go on for the drain time-out and not longer (S36, S37). Then
// handlers are interrupted.
func (p *process) drain(interrupt context.CancelFunc) {
	close(p.draining)
	begun := p.clock.Now()
	timer := p.clock.NewTimer(p.settings.DrainTimeout)
	defer timer.Stop()
	ticker := p.clock.NewTicker(drainPoll)
	defer ticker.Stop()
	p.logger.Info("draining: finishing running jobs and starting no new ones", "timeout", p.settings.DrainTimeout.String())

	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	drained := p.release(ctx)
	lastSeen := begun // the producer
	for {
		select {
		case <-drained:
			p.logger.Info("drained", "after", p.clock.Since(begun).String())
			return
		case <-timer.C():
			p.logger.Warn("drain timeout exceeded; canceling running jobs, which the producer will requeue", "timeout", p.settings.DrainTimeout.String())
			p.interrupt(interrupt, drained)
			return
		case <-ticker.C():
			linked := p.linked()
			if linked {
				lastSeen = p.clock.Now()
			}
			if p.clock.Since(lastSeen) >= orphanTimeout || p.idle(ctx, linked) {
				p.logger.Warn("lost the producer during the drain; exiting", "after", p.clock.Since(begun).String())
				p.interrupt(interrupt, drained)
				return
			}
		}
	}
}

// release drains every endpoint; the channel closes when none holds a job.
func (p *process) release(ctx context.Context) <-chan struct{} {
	var group sync.WaitGroup
	var mu sync.Mutex
	clean := true
	for _, pid := range p.pids() {
		group.Go(func() {
			if err := workpull.Drain(ctx, pid); err != nil {
				mu.Lock()
				clean = false
				mu.Unlock()
				if ctx.Err() == nil {
					p.logger.Error("failed to drain a worker endpoint", "endpoint", pid.Name(), "error", err)
				}
			}
		})
	}
	drained := make(chan struct{})
	go func() {
		group.Wait()
		if clean {
			close(drained)
		}
	}()
	return drained
}

// idle tells whether no endpoint holds a job and none can get one, because the
// producer is gone or has not registered it: there is nothing left to hand back, and
// nothing was done that the next producer has to hear of.
func (p *process) idle(ctx context.Context, linked bool) bool {
	for _, pid := range p.pids() {
		asking, cancel := context.WithTimeout(ctx, statusTimeout)
		status, err := workpull.WorkerStatus(asking, pid)
		cancel()
		if err != nil || status.InFlightID != "" || status.Buffered > 0 || status.Unheard || (linked && status.Registered) {
			return false
		}
	}
	return true
}

// interrupt ends the handlers' context and gives them a moment to return.
func (p *process) interrupt(interrupt context.CancelFunc, drained <-chan struct{}) {
	interrupt()
	timer := p.clock.NewTimer(interruptGrace)
	defer timer.Stop()
	select {
	case <-drained:
	case <-timer.C():
	}
}
