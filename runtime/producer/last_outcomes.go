package producer

import (
	"context"
	"slices"
	"time"

	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/workpull"
)

const (
	// lastOutcomesTime bounds awaitLastOutcomes. It is half of the pod's default grace period.
	lastOutcomesTime = 15 * time.Second
	// lastOutcomesPoll is the pause between two of its checks, and bounds each. A takeover waits for the first.
	lastOutcomesPoll = 500 * time.Millisecond
)

// awaitLastOutcomes keeps the dispatcher while jobs run, all workers drain, and no pod could take over. So it is when a
// namespace is deleted. Only a queue in PostgreSQL outlives that, and would run those jobs again.
func (p *process) awaitLastOutcomes() {
	if p.pods == nil || p.settings.Queue != podenv.QueuePostgres {
		return
	}
	for begun, logged := p.clock.Now(), false; p.clock.Since(begun) < lastOutcomesTime; p.clock.Sleep(lastOutcomesPoll) {
		early := p.clock.Since(begun) < shutdownDelay // workers may get their SIGTERM a moment later
		if !p.hasLastJobs(early) {
			return
		}
		if !early && !logged {
			logged = true
			p.logger.Info("no pod can take over; waiting for the jobs of draining workers", "atMost", lastOutcomesTime.String())
		}
	}
}

// hasLastJobs reports whether jobs run whose outcomes no other pod would store. It returns false if it cannot tell.
func (p *process) hasLastJobs(early bool) bool {
	ctx, cancel := context.WithTimeout(context.Background(), lastOutcomesPoll)
	defer cancel()
	s, err := p.endpoint.Inspect(ctx)
	stays := func(w workpull.WorkerSnapshot) bool { return !w.Draining && !w.Suspended }
	if err != nil || s.InFlight == 0 || !early && slices.ContainsFunc(s.Workers, stays) {
		return false
	}
	return p.pods.ProducersDeleted(ctx, p.settings.Producer)
}
