package core

import (
	"time"

	"github.com/workpull/operator/job"
)

// Session returns the current session.
func (p *Producer) Session() uint64 { return p.session }

// Epoch returns the epoch of the queue, or 0 without a durable queue.
func (p *Producer) Epoch() uint64 { return p.storage.epoch }

// Generation returns the number that the caller must pass to Tick. It rises with each session.
func (p *Producer) Generation() uint64 { return p.generation }

// Stopped reports whether a terminal failure has ended the controller.
func (p *Producer) Stopped() bool { return p.stopped }

// RetryInterval returns the time from one tick to the next.
func (p *Producer) RetryInterval() time.Duration { return p.cfg.RetryInterval }

// Finished returns the history of this session, or nil if it has none.
func (p *Producer) Finished() *History { return p.history }

// Totals returns the totals in constant time.
func (p *Producer) Totals() Totals { return p.totals.report(p.session) }

// Pulse returns the pulse in constant time.
func (p *Producer) Pulse() Pulse {
	return Pulse{Waiting: p.backlog.length() > p.backlog.groups.blocked, Idle: p.workers.idle.first(nil) != nil}
}

// Snapshot counts the jobs in each state, and describes each worker. It costs time in proportion to the workers.
func (p *Producer) Snapshot(now time.Duration) Snapshot {
	s := Snapshot{
		At: p.Origin.Add(now), Session: p.session, Epoch: p.storage.epoch, IllegalStateChanges: p.held.illegal.count, AvoidedSlots: p.avoidedSlots(now),
		GroupConcurrency: p.cfg.GroupConcurrency, RateLimit: p.cfg.RateLimit, RateWait: p.rate.wait(now, p.cfg.RateLimit),
		JobMemory: float64(p.JobBytes()) / float64(max(1, p.Budget.Jobs)),
	}
	if limit := s.RateLimit; limit.Jobs > 0 {
		s.StartsPerSecond = float64(limit.Jobs) / limit.Interval.Seconds()
	}
	p.totals.describe(&s)
	p.breaker.describe(now, &s)
	s.Overdrawn, s.Unstored = p.Overdrawn(), p.Unstored()
	p.backlog.describe(now, p.clock, &s)
	p.workers.describe(now, p.Origin, &s)
	s.Urgent, s.UrgentLifetime = p.backlog.overload.mostUrgent(p.clock, p.workers.nextJobs)
	return s
}

// Worker describes the worker of a binding. It returns the zero value if that binding has ended.
func (p *Producer) Worker(binding uint64) WorkerSnapshot {
	for b := range p.workers.all {
		if b.id == binding {
			return b.describe(p.Origin)
		}
	}
	return WorkerSnapshot{}
}

// Full reports whether the backlog has reached its limit, StoreAhead. With Local.Limited, the controller keeps a credit
// open even then, except while it loads its queue.
func (p *Producer) Full() bool { return p.backlog.counted() >= p.cfg.StoreAhead }

// LargeGroups returns the groups for whose low-priority jobs a full backlog has no room. It returns nil if there is no
// such group, if no group has room, or if there is no gate.
func (p *Producer) LargeGroups() []string {
	if p.backlog.admissions.gate == nil {
		return nil
	}
	return p.backlog.admissions.gate.LargeGroups()
}

// GroupsAtLimit returns the names of the groups if their number has reached MaxGroups. Otherwise it returns nil.
func (p *Producer) GroupsAtLimit() *GroupNames {
	if len(p.backlog.groups.byName) < MaxGroups {
		return nil
	}
	return p.backlog.groups.GroupNames
}

// ScheduleFull reports whether the jobs with a run-at time have reached a limit.
func (p *Producer) ScheduleFull() bool { return p.held.withRunAt.full() }

// Job returns the job that the controller holds under an id, or nil.
func (p *Producer) Job(id string) *Job { return p.held.get(id) }

// Lookup describes a job that the controller holds or remembers.
func (p *Producer) Lookup(now time.Duration, id string) (job.Info, bool) {
	if j := p.held.get(id); j != nil {
		return p.Describe(j), true
	}
	if p.history == nil {
		return job.Info{}, false
	}
	return p.history.Lookup(p.Origin.Add(now), id)
}

// Describe returns the description of a job.
func (p *Producer) Describe(j *Job) job.Info {
	info := j.describe(p.Origin)
	if j.state == jobWaiting {
		info.Detail = p.whyWaiting(j)
	}
	return info
}

// whyWaiting returns what keeps a waiting job from an idle worker, or lets younger jobs pass it.
func (p *Producer) whyWaiting(j *Job) job.Detail {
	switch now := p.lastTick; {
	case p.Unstored() > 0:
		return job.QueueStalled
	case p.backlog.listOf(j).closed:
		return job.GroupFull
	case p.rate.atLimit || p.rate.reservation.awaited():
		return job.RateLimited
	case p.backlog.holdsBack() && (j.loaded || j.isolated):
		return job.HeldBack
	case j.isolated:
		return job.RunsAlone
	case j.readRuns().setAside && len(p.avoided(now, j)) > 0:
		return job.OtherPod
	case p.backlog.overflow.children.open > 0 && !j.readRuns().overflow && p.backlog.overflow.isParent(j, p.shortOfMemory()):
		return job.ChildrenFirst
	case p.backlog.shortOfTime(now, p.clock, j):
		return job.ShortOfTime
	case j.runs == nil && p.Overdrawn():
		return job.ShortOfMemory
	}
	return ""
}

// HeldBack reports whether a loaded job still waits for the workers to report whether they run it or have finished it.
// Until that wait is over, Cancel cannot tell how the job ends.
func (p *Producer) HeldBack(now time.Duration, id string) bool {
	j := p.held.get(id)
	return j != nil && j.state == jobWaiting && j.loaded && now < p.backlog.holdBackUntil
}

// FindResult looks for a job's result without the queue.
func (p *Producer) FindResult(now time.Duration, id string) (found Finding) {
	if j := p.held.get(id); j != nil {
		found.State, _ = j.State()
	} else if p.history != nil {
		found = p.history.findResult(p.Origin.Add(now), id)
	}
	return found
}

// All returns the span that covers every job stored so far.
func (p *Producer) All() Span { return Span{Last: p.storage.cursor} }

// List returns at most limit jobs of a span that match state, prefix and group. An empty filter matches every job. List
// also returns the part of the span that it has not examined, which is empty at the end.
//
// A filtered list omits the jobs whose end the queue is storing, because nothing can change them. An unfiltered list
// includes them, so that a job missing from it is known to be finished.
func (p *Producer) List(in Span, state job.State, prefix, group string, limit int) (found []*Job, rest Span) {
	return p.held.list(in, state, prefix, group, limit)
}

// DeadLetters lists up to limit dead letters, the oldest first.
func (p *Producer) DeadLetters(limit int) []*Job {
	var out []*Job
	for j := p.backlog.dead.head; j != nil && len(out) < limit; j = j.next {
		out = append(out, j)
	}
	return out
}

// Kept reports whether the queue has stored the last change of a job, so that no restart undoes it. A
// confirmed or dropped job must be gone from the queue. A queue that keeps no progress has nothing to
// store of a redrive.
func (p *Producer) Kept(id string) bool {
	if p.stopped || p.storage.loading {
		return false
	}
	j := p.held.get(id)
	return j == nil || p.storage.kept(j)
}

// Unsaved returns the ids of the jobs whose progress the queue does not have yet, and of the
// dropped jobs that it has not removed yet. A removal can wait for the fetch of the job's payload.
func (p *Producer) Unsaved() []string { return p.storage.unsavedIDs() }

// OutcomesStored reports whether the queue has every confirmation and all progress.
func (p *Producer) OutcomesStored() bool { return p.storage.outcomesStored() }

// QueueSettled reports whether no load or write is pending.
func (p *Producer) QueueSettled() bool { return p.storage.idle() }
