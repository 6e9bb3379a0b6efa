package worker

import (
	"context"
	"math"
	"net/http"
	"sync"
	"time"

	"github.com/workpull/operator/runtime/internal/attempt"
	"github.com/workpull/operator/workpull"
)

const (
	// resultPatience is how long a drain waits for a producer after its last job, to confirm that job.
	// Kubernetes takes up to six minutes to detach a volume from a lost node, and the producer then
	// has to start. The bound is for a producer that was deleted.
	resultPatience = 10 * time.Minute
	// claimPatience is how long a drain waits for a job that a slot has claimed and no handler runs.
	// Such a job is about to start or has just ended, or it cannot start without the producer.
	claimPatience = 5 * time.Second
	// drainPoll is how often a drain looks whether the producer is gone.
	drainPoll = time.Second
	// interruptGrace is what handlers get to return once they are told to.
	interruptGrace = time.Second
)

// Draining returns a channel that is closed when the worker of a handler's context begins to shut down.
// The job may continue until the context ends. For other contexts, the channel is nil.
func Draining(ctx context.Context) <-chan struct{} {
	if c, ok := attempt.Of(ctx); ok {
		return c.Draining
	}
	return nil
}

// drain leaves in order: no more jobs, what has not started goes back at once,
// what runs may go on for the drain time-out and not longer, with or without a
// producer. Then handlers are interrupted.
func (p *process) drain(interrupt context.CancelFunc) {
	close(p.draining)
	begun := p.clock.Now()
	timeout := p.settings.DrainTimeout
	if p.needsKill() != nil { // only hung jobs are left, and the hook that kills them may start late
		timeout = max(timeout, killPatience)
	}
	timer := p.clock.NewTimer(timeout)
	defer timer.Stop()
	ticker := p.clock.NewTicker(drainPoll)
	defer ticker.Stop()
	p.logger.Info("draining: finishing running jobs and starting no new ones", "timeout", timeout.String())

	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	drained := p.release(ctx)
	patience, since := forever, begun
	for {
		select {
		case <-drained:
			p.logger.Info("drained", "after", p.clock.Since(begun).String())
			return
		case <-timer.C():
			message := "drain timeout exceeded; canceling running jobs, which the producer will requeue"
			if patience == resultPatience {
				message = "drain timeout exceeded without a producer; exiting, so finished jobs may run again"
			}
			p.logger.Warn(message, "timeout", timeout.String())
			p.interrupt(interrupt, drained)
			return
		case <-ticker.C():
			if now := p.patience(ctx); now != patience {
				patience, since = now, p.clock.Now()
				if patience == resultPatience {
					p.logger.Info("waiting for a producer to confirm finished jobs", "atMost", min(patience, timeout-since.Sub(begun)).Round(time.Second).String())
				}
			}
			if p.clock.Since(since) < patience && (patience != resultPatience || !p.noProducer.Load()) {
				continue
			}
			message := "lost the producer during the drain; exiting"
			if patience == resultPatience {
				message += ", so finished jobs may run again"
			}
			p.logger.Warn(message, "after", p.clock.Since(begun).String())
			p.interrupt(interrupt, drained)
			return
		}
	}
}

// serveNoProducer ends a drain's wait for the next producer. Running jobs go on. The health port has no authentication, so
// the caller must know the pod's UID.
func (p *process) serveNoProducer(w http.ResponseWriter, r *http.Request) {
	if r.PathValue("uid") != p.settings.PodUID {
		http.NotFound(w, r)
		return
	}
	select {
	case <-p.draining:
		if !p.noProducer.Swap(true) {
			p.logger.Info("the namespace is being deleted; not waiting for another producer")
		}
		w.WriteHeader(http.StatusNoContent)
	default:
		http.Error(w, "the worker is not draining", http.StatusConflict)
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

// forever is the patience of a drain that only its time-out ends.
const forever time.Duration = math.MaxInt64

// patience returns how long the drain may stay in its present state. It is 0 if the worker has no
// producer, and nothing that the next producer has to hear of. Buffered jobs do not count, because
// the drain has dropped them.
func (p *process) patience(ctx context.Context) time.Duration {
	if p.gate.running.Load() > 0 || p.needsKill() != nil {
		return forever
	}
	var patience time.Duration
	linked := p.linked()
	for _, pid := range p.pids() {
		asking, cancel := context.WithTimeout(ctx, statusTimeout)
		status, err := workpull.WorkerStatus(asking, pid)
		cancel()
		switch {
		case linked && status.Registered:
			return forever
		case err != nil, status.Unheard: // an endpoint that does not answer may have a result
			patience = resultPatience
		case status.InFlightID != "":
			patience = max(patience, claimPatience)
		}
	}
	return patience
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
