package producer

import (
	"context"
	"time"

	"github.com/workpull/operator/internal/sleep"
)

// failingInterval is how often the process looks for failing jobs. It also bounds the rate of the log's lines about them.
const failingInterval = 5 * time.Second

// logFailingJobs logs when all jobs begin to fail, when the circuit breaker trips, and when that is over. It returns when ctx ends.
func (p *process) logFailingJobs(ctx context.Context) {
	var failing, tripped bool
	for sleep.For(ctx, failingInterval) == nil {
		s, err := p.endpoint.Inspect(ctx)
		if err != nil { // a standby has no jobs, and a failing queue is logged elsewhere
			continue
		}
		switch {
		case s.FailingJobs > 0 && (!failing || s.BreakerTripped != tripped):
			p.logger.Warn("jobs fail, and none succeeds; kubectl workpull top shows why", "jobs", s.FailingJobs, "for", s.FailingFor.Round(time.Second).String(),
				"breakerTripped", s.BreakerTripped)
		case s.FailingJobs == 0 && failing:
			p.logger.Info("the series of failed jobs has ended")
		}
		failing, tripped = s.FailingJobs > 0, s.BreakerTripped
	}
}
