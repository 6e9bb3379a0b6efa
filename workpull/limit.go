package workpull

import (
	"slices"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// MaxScheduled is the limit of unfinished jobs that have a run-at time. MaxScheduledBytes is the limit of their
// payloads, unless a CompleteWorkQueue keeps these.
const (
	MaxScheduled      = core.MaxScheduled
	MaxScheduledBytes = core.MaxScheduledBytes
)

// MaxGroups is the limit of a lane's groups that have waiting, delayed or running jobs.
const MaxGroups = core.MaxGroups

// Full says for which jobs a producer endpoint has no room.
type Full struct {
	// Backlog is set if the backlog is at its limit. See HasRoom.
	Backlog bool
	// Schedule is set if there is no room for a job whose run-at time is in the future.
	Schedule bool
	// Memory is set if the jobs have used up their part of WithReliableMemoryLimit. There is no room for any job then.
	Memory bool

	large  []string
	groups []*core.GroupNames // of the lanes that have MaxGroups
}

// HasRoom reports whether the backlog takes a job of a group. If larger groups have filled it, a group
// still has room for a tenth of the limit. The jobs without a group are the group "".
func (f Full) HasRoom(group string) bool {
	return !f.Memory && (!f.Backlog || len(f.large) > 0 && !slices.Contains(f.large, group))
}

// TooManyGroups reports whether a job of a group would exceed MaxGroups.
func (f Full) TooManyGroups(group string) bool { return f.TooManyGroupsIn(job.DefaultLane, group) }

// TooManyGroupsIn is TooManyGroups for a job in any lane.
func (f Full) TooManyGroupsIn(lane, group string) bool {
	return group != "" && slices.ContainsFunc(f.groups, func(full *core.GroupNames) bool { return full.Lane == lane && !full.Has(group) })
}

func (f Full) equal(other Full) bool {
	return f.Backlog == other.Backlog && f.Schedule == other.Schedule && f.Memory == other.Memory && slices.Equal(f.groups, other.groups) && slices.Equal(f.large, other.large)
}

// WithReliableBacklogLimit makes the store-ahead a limit of the waiting jobs, and of those that are delayed for at most
// 30 seconds. It must be at least 1. The controller then asks for no more jobs than fit, even if workers have demand. With a full
// backlog it asks for one job at a time, for scheduled jobs and small groups. A program that keeps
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

// WithReliableAdmission is for the stock producer, which reserves a place at a gate for each job that is not
// scheduled. The controller then keeps all its credits open, so jobs that have room share commits in a full backlog too.
func WithReliableAdmission(gate *admission.Gate) ProducerOption {
	return func(s *spec) error {
		s.gate = gate
		return nil
	}
}

// reportBacklog calls the watch if Full has changed, or if always is set.
func (c *producerController) reportBacklog(always bool) {
	watch := c.endpoint.spec.backlogWatch
	if watch == nil {
		return
	}
	full := Full{Backlog: c.core.Full(), Schedule: c.core.ScheduleFull(), Memory: c.core.MemoryFull(), groups: c.core.GroupsAtLimit()}
	if full.Backlog {
		full.large = c.core.LargeGroups()
	}
	if always || !full.equal(c.reportedFull) {
		c.reportedFull = full
		watch(full)
	}
}
