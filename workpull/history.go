package workpull

import (
	"fmt"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// History remembers the latest finished jobs of a producer endpoint, in memory. It outlives the
// endpoint, so the next one can have it. It is safe for concurrent use.
type History struct{ jobs *core.History }

// NewHistory returns a history that keeps at most size jobs, each for the time age. Zero is no limit.
func NewHistory(size int, age time.Duration) *History {
	return &History{core.NewHistory(max(0, size), max(0, age))}
}

// Lookup describes a confirmed or dropped job. It needs no running endpoint.
func (h *History) Lookup(messageID string) (job.Info, bool) {
	return h.jobs.Lookup(time.Now(), messageID)
}

// Forget removes all jobs and their results. Call it when the queue has lost writes, so that their jobs can be
// produced again.
func (h *History) Forget() { h.jobs.Forget() }

// Total counts all jobs that have finished, including those that are forgotten.
func (h *History) Total() uint64 { return h.jobs.Total() }

// WithReliableHistory has the controller write each finished job to a history. A job that is
// produced while the history has its MessageID does not run again. Only one endpoint at a time may
// use a history. It does not move with a relocated endpoint.
//
// WithReliableDeduplicationWindow can be added only with a CompleteWorkQueue.
func WithReliableHistory(history *History) ProducerOption {
	return func(s *spec) error {
		if history == nil || history.jobs == nil {
			return &OptionError{Option: "WithReliableHistory", Got: fmt.Sprint(history), Want: "a result of NewHistory"}
		}
		s.history = history.jobs
		return nil
	}
}

// Runs counts the jobs that periodic entries have made, whether they have finished or not.
func (h *History) Runs() uint64 { return h.jobs.Runs() }
