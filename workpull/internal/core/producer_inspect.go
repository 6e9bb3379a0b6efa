package core

import (
	"time"

	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/ended"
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

// Finished returns the records that this session has in memory, or nil.
func (p *Producer) Finished() *ended.Memory { return p.history }

// Totals returns the totals. It costs time in proportion to the kinds.
func (p *Producer) Totals() Totals { return p.lanes.totals().report(p.session) }

// Pulse returns the pulse in constant time.
func (p *Producer) Pulse() Pulse {
	pulse := Pulse{Waiting: p.lanes.waiting > 0, Idle: p.workers.idle > 0}
	if len(p.lanes.sets) > 1 {
		pulse.sets = p.lanes.demand
	}
	return pulse
}

// Snapshot counts the jobs in each state, and describes each worker. It costs time in proportion to the workers, the lanes,
// the kinds and the periodic entries.
func (p *Producer) Snapshot(now time.Duration) Snapshot {
	s := Snapshot{
		At: p.Origin.Add(now), Session: p.session, Epoch: p.storage.epoch, IllegalStateChanges: p.held.illegal.count,
		GroupConcurrency: p.cfg.GroupConcurrency, Overdrawn: p.Overdrawn(), Unstored: p.Unstored(), LanesVersion: p.cfg.Lanes.Version(), Lanes: p.lanes.describe(now, p.clock, &p.workers, p.awaited),
		Room: p.describeRoom(), JobMemory: float64(p.JobBytes()) / float64(max(1, p.Budget.Jobs)),
	}
	if len(p.periodic.byName)+len(p.periodic.invalid) > 0 {
		of := make(map[*lane]*report.Lane, len(s.Lanes))
		for i, l := range p.lanes.all {
			of[l] = &s.Lanes[i]
		}
		p.periodic.describe(p.clock.wall(now), of)
	}
	for i, l := range p.lanes.all {
		s.Lanes[i].AvoidedSlots = max(p.avoidedSlots(now, &l.backlog), l.keptSlots(now))
		s.Add(&s.Lanes[i].Producer)
	}
	p.lanes.totals().describe(&s) // with those of removed lanes
	p.rates.of("").describe(now, &s)
	p.workers.describe(now, p.Origin, &s)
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

// Full reports whether the backlog of the default lane has reached its limit, StoreAhead. With Local.Limited, the controller keeps a credit
// open even then, except while it loads its queue.
func (p *Producer) Full() bool { return p.lanes.plain.lane.backlog.counted() >= p.cfg.StoreAhead }

// LargeGroups returns the groups for whose low-priority jobs a full backlog has no room. It returns nil if there is no
// such group, if no group has room, or if there is no gate.
func (p *Producer) LargeGroups() []string {
	if p.lanes.gate == nil {
		return nil
	}
	return p.lanes.gate.LargeGroups()
}

// GroupsAtLimit returns the names of the groups in each lane where their number has reached MaxGroups.
func (p *Producer) GroupsAtLimit() (full []*GroupNames) {
	for i := 0; p.lanes.allGroups >= MaxGroups && i < len(p.lanes.all); i++ {
		if groups := &p.lanes.all[i].backlog.groups; len(groups.byName) >= MaxGroups {
			full = append(full, groups.GroupNames)
		}
	}
	return full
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
	if r, _ := p.history.Find(p.Origin.Add(now), id); r != nil {
		return r.Info, true
	}
	return job.Info{}, false
}

// Describe returns the description of a job.
func (p *Producer) Describe(j *Job) job.Info {
	info := j.describe(p.Origin)
	switch info.Accepted = p.accepted(j); {
	case j.state == jobWaiting:
		if info.Detail = p.whyWaiting(j); info.Detail == job.SlotsKept {
			info.KeptFor = p.lanes.of(j).keepsFor(p.lastTick).name
		}
	case j.replaced():
		info.Detail = job.Replaced
	case p.tags.awaitsRoom(j):
		info.Detail = job.NoRoom
	case j.state == jobBlocked && p.tags.isWaiter(j):
		info.Detail = job.AwaitsTag
	case j.state == jobBlocked:
		info.Detail = job.KeyRunning
	}
	return info
}

// accepted returns when a job was accepted, or the zero time. For a loaded job, only the records know that.
func (p *Producer) accepted(j *Job) time.Time {
	if stored := j.storedAt(); stored != 0 {
		return p.Origin.Add(stored).UTC()
	}
	if records, ok := p.storage.records.(interface {
		Accepted(sequence uint64) time.Time
	}); ok && j.loaded {
		return records.Accepted(j.StoreSequence)
	}
	return time.Time{}
}

// whyWaiting returns what keeps a waiting job from an idle worker, or lets younger jobs pass it.
func (p *Producer) whyWaiting(j *Job) job.Detail {
	switch now, l := p.lastTick, p.lanes.of(j); {
	case !l.served:
		return job.NoPool
	case l.paused:
		return job.LanePaused
	case p.Unstored() > 0 || p.storage.defers():
		return job.QueueStalled
	case p.backlogOf(j).listOf(j).closed:
		return job.GroupFull
	case l.harmful():
		return job.LaneResting
	case l.parked || l.rate.reservation.awaited() || l.set.awaitsReservation():
		return job.RateLimited
	case p.lanes.holdsBack() && (j.loaded || j.isolated):
		return job.HeldBack
	case l.full(j.isolated):
		return job.LaneFull
	case j.isolated:
		return job.RunsAlone
	case l.keptSlots(now) > 0:
		return job.SlotsKept
	case j.readRuns().setAside && len(p.avoided(now, j)) > 0:
		return job.OtherPod
	case p.backlogOf(j).overflow.children.open > 0 && !j.readRuns().overflow && p.backlogOf(j).overflow.isParent(j, p.shortOfMemory()):
		return job.ChildrenFirst
	case p.backlogOf(j).shortOfTime(now, p.clock, j):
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
	return j != nil && j.mayBeAdopted() && now < p.lanes.holdBackUntil
}

// All returns the span that covers every job stored so far.
func (p *Producer) All() Span { return Span{Last: p.storage.cursor} }

// List returns at most limit jobs of a span that have the state, prefix, group, tag, kind and lane of a filter. It
// also returns the part of the span that it has not examined, which is empty at the end.
//
// A filtered list omits the jobs whose end the queue is storing, because nothing can change them. An unfiltered list
// and one of all states include them, so that a job missing from it is known to be finished.
func (p *Producer) List(in Span, f *job.Filter, limit int) (found []*Job, rest Span) {
	ended := jobEnding
	if f.AllStates() || f.State == "" && f.Prefix == "" && f.Group == "" && f.Tag == "" && f.Kind == "" && f.Lane == "" {
		ended = jobFinished
	}
	if f.Tag != "" {
		in = p.tags.narrow(f.Tag, in)
	}
	timed := f.Timed()
	return p.held.list(in, ended, limit, func(j *Job) bool {
		if is, _ := j.State(); !f.HasState(is) || !j.matches(f) {
			return false
		}
		if !timed || j.runs != nil || j.state.started() { // the caller compares the times of runs
			return true
		}
		accepted := p.accepted(j)
		return f.Overlaps(job.Span{From: accepted, To: accepted})
	})
}

// CountByKind counts the jobs that have the state, kind and lane of a filter, without looking at each. It reports false
// if that is not possible for this filter. The state must not be one of finished jobs.
func (p *Producer) CountByKind(f *job.Filter) (n job.Counts, known bool) {
	return p.lanes.count(f, &p.workers)
}

// DeadLetters lists up to limit dead letters, the oldest first.
func (p *Producer) DeadLetters(limit int) []*Job {
	var out []*Job
	for j := p.lanes.dead.head; j != nil && len(out) < limit; j = j.next {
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
func (p *Producer) QueueSettled() bool { return p.storage.idle() && !p.recordsPending() }
