package producer

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/workpull"
)

const (
	// lastOutcomesTime bounds awaitLastOutcomes. It is half of the pod's default grace period.
	lastOutcomesTime = 15 * time.Second
	// lastOutcomesPoll is the pause between two of its checks. A takeover waits for the first check.
	lastOutcomesPoll = 500 * time.Millisecond
)

// awaitLastOutcomes keeps the dispatcher while jobs run, all workers leave, and no pod could take over. So it is when a
// namespace is deleted. Only a queue in PostgreSQL outlives that, and would run those jobs again.
func (p *process) awaitLastOutcomes() {
	if p.pods == nil || p.settings.Queue != podenv.QueuePostgres {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), lastOutcomesTime)
	defer cancel()
	var waits, logged bool
	for begun := p.clock.Now(); p.clock.Since(begun) < lastOutcomesTime; p.clock.Sleep(lastOutcomesPoll) {
		early := p.clock.Since(begun) < shutdownDelay // the workers' pods may be deleted a moment later

		// Without an answer from the API server, the previous one holds.
		if last, err := p.hasLastJobs(ctx, early); err == nil {
			waits = last
		}
		if !waits {
			return
		}
		if !early && !logged {
			logged = true
			p.logger.Info("no pod can take over; waiting for the jobs of draining workers", "atMost", lastOutcomesTime.String())
		}
	}
}

// hasLastJobs reports whether jobs may run whose outcomes no other pod would store. A dispatcher that is too slow to
// answer may have such jobs. The error is that of the API server.
func (p *process) hasLastJobs(ctx context.Context, early bool) (bool, error) {
	s, err := p.controller.Inspect(ctx)
	if slow := errors.Is(err, context.DeadlineExceeded); !slow && (err != nil || s.InFlight == 0) {
		return false, nil
	}
	if deleted, err := p.pods.ProducersDeleted(ctx, p.settings.Producer); !deleted {
		return false, err
	}
	return early || p.mayAllLeave(ctx, s.Workers), nil
}

// mayAllLeave reports whether no worker is known to stay. On a busy node, a worker begins to drain seconds after its
// pod's deletion. A pool can be large, so each call asks for only one pod.
func (p *process) mayAllLeave(ctx context.Context, workers []workpull.WorkerSnapshot) bool {
	i := slices.IndexFunc(workers, func(w workpull.WorkerSnapshot) bool { return !w.Draining && !w.Suspended })
	if i < 0 {
		return true
	}
	uid, _, _ := strings.Cut(workers[i].Identity, "/")
	pod, _ := p.workerPods.PodOf(workers[i].Identity)
	return p.pods.Deleted(ctx, pod, uid)
}
