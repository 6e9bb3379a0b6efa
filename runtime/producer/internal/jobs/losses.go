package jobs

import (
	"log/slog"
	"sync/atomic"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/workpull"
)

// lossCounter counts the accepted jobs that were lost while this process ran. A memory queue loses its jobs when the
// controller restarts. A database loses recent jobs when it returns to an earlier state, as in a restore.
type lossCounter struct {
	inMemory bool
	inbox    *inbox
	history  *workpull.History
	logger   *slog.Logger

	lost atomic.Uint64
}

// Lost returns the number of accepted jobs that were lost while this process ran.
func (s *Service) Lost() uint64 { return s.losses.lost.Load() }

// OnlyInMemory returns the number of unfinished jobs in a memory queue, and 0 for another queue.
func (s *Service) OnlyInMemory() uint64 { return s.losses.onlyInMemory() }

func (c *lossCounter) onlyInMemory() uint64 {
	if !c.inMemory {
		return 0
	}
	return c.inbox.createdJobs() - c.history.Total() - c.lost.Load()
}

// noteRestart counts the jobs that were lost with the previous controller.
func (c *lossCounter) noteRestart() {
	if lost := c.onlyInMemory(); lost > 0 {
		c.lost.Add(lost)
		c.logger.Error("dispatcher restarted; unfinished jobs are lost because the queue is in memory", "queue", podenv.QueueMemory, "lost", lost)
	}
}
