package workpull

import "github.com/workpull/operator/workpull/internal/core"

// MaxScheduled is the limit of unfinished jobs that have a run-at time. MaxScheduledBytes is the limit of their
// payloads, unless a PagingWorkQueue keeps these.
const (
	MaxScheduled      = core.MaxScheduled
	MaxScheduledBytes = core.MaxScheduledBytes
)

// Full says for which jobs a producer endpoint has no room.
type Full struct {
	// Backlog is set if there is no room for a job that may run at once.
	Backlog bool
	// Schedule is set if there is no room for a job whose run-at time is in the future.
	Schedule bool
}

// WithReliableBacklogLimit makes the store-ahead a limit of the waiting and delayed jobs. It must be
// at least 1. The controller then asks for no more jobs than fit, even if workers have demand. With a full
// backlog it asks for one job at a time, because a scheduled job needs no room there. A program that keeps
// to the limits answers no RequestNext with a job for which there is no room.
//
// The controller calls watch when it starts, and whenever Full changes.
// It does so in its turn, so watch must return at once. The option does not move with a relocated endpoint.
func WithReliableBacklogLimit(watch func(Full)) ProducerOption {
	return func(s *spec) error {
		if watch == nil {
			return &OptionError{Option: "WithReliableBacklogLimit", Got: "nil", Want: "a function"}
		}
		s.backlogWatch = watch
		return nil
	}
}

// reportBacklog calls the watch if Full has changed, or if always is set.
func (c *producerController) reportBacklog(always bool) {
	watch := c.endpoint.spec.backlogWatch
	if watch == nil {
		return
	}
	if full := (Full{Backlog: c.core.Full(), Schedule: c.core.ScheduleFull()}); always || full != c.reportedFull {
		c.reportedFull = full
		watch(full)
	}
}
