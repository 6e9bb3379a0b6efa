package workpull

import (
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// AnyJob stands for all jobs in a call of the watch of WithReliableEndWatch. It is no valid MessageID.
const AnyJob = ""

// WithReliableEndWatch has the controller call watch when a job is confirmed, is dropped or becomes a
// dead letter. Lookup shows the change by then. So a program can wait for
// a job without polling: it begins to listen, calls Lookup, and calls it again after each notice.
//
// The controller calls watch with AnyJob when it starts, and when it has loaded its queue again. Jobs may
// have ended or been lost without a notice before that.
//
// The controller calls watch in its turn, so watch must return at once. The option does not move with a
// relocated endpoint.
func WithReliableEndWatch(watch func(messageID string)) ProducerOption {
	return func(s *spec) error {
		if watch == nil {
			return &OptionError{Option: "WithReliableEndWatch", Got: "nil", Want: "a function"}
		}
		s.endWatch = watch
		return nil
	}
}

func (c *producerController) reportEnd(messageID string) {
	if watch := c.endpoint.spec.endWatch; watch != nil {
		watch(messageID)
	}
}

// FinishedJob is a job that has just been confirmed or dropped.
type FinishedJob struct{ record *core.Ended }

// ID is its MessageID.
func (j FinishedJob) ID() string { return j.record.ID }

// Describe returns what Lookup would return. The failures must not be changed.
func (j FinishedJob) Describe() job.Info { return j.record.Info }

// WithReliableFinishWatch has the controller call watch for each job that is confirmed or dropped, just before the watch
// of WithReliableEndWatch and under the same rules. It saves a program that waits for the job a read of the queue.
func WithReliableFinishWatch(watch func(FinishedJob)) ProducerOption {
	return func(s *spec) error {
		if watch == nil {
			return &OptionError{Option: "WithReliableFinishWatch", Got: "nil", Want: "a function"}
		}
		s.finishWatch = watch
		return nil
	}
}
