package core

import (
	"time"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/job"
)

// A limited controller tells a gate which jobs count against the limit: the waiting ones, and those with a short delay.

// MaxGroups is the limit of the groups that have waiting, delayed or dispatched jobs.
const MaxGroups = 100_000

// LongDelay is the longest backoff or snooze during which a job counts against the limit.
const LongDelay = 30 * time.Second

// admissions is the controller's side of its gate.
type admissions struct {
	gate      *admission.Gate // nil without a limit
	state     admission.State // as the gate knows it
	uncounted int             // delayed jobs that do not count
}

// startAdmissions begins to count the jobs of a new session. A durable controller has done its load by then.
func (p *Producer) startAdmissions() {
	if !p.Limited {
		return
	}
	if p.admissions.gate = p.Gate; p.Gate == nil {
		p.admissions.gate = admission.New(p.cfg.StoreAhead)
	}
	p.admissions.gate.Reset()
	p.admissions.gate.SetLimit(p.cfg.StoreAhead)
	p.admissions.gate.SetState(p.admissions.state)
}

func (j *Job) kind() admission.Kind {
	if o := j.receipt.options(); o != nil {
		return admission.Kind{Group: o.Group, Priority: o.Priority}.Normalized()
	}
	return admission.Kind{Priority: job.Normal}
}

// counts reports whether a job counts against the limit in a state.
func (j *Job) counts(state jobState) bool {
	return state == jobWaiting || state == jobDelayed && !j.runs.uncounted
}

// follow counts a change of a job's state. The job is in no line.
func (a *admissions) follow(j *Job, to jobState) {
	if a.gate == nil {
		return
	}
	before := j.counts(j.state)
	if t := j.runs; t != nil {
		if t.uncounted {
			a.uncounted--
		}
		if t.overflow, t.uncounted = false, to == jobDelayed && t.longDelay && a.uncounted < MaxScheduled; t.uncounted {
			a.uncounted++
		}
	}
	switch after := j.counts(to); {
	case j.state == jobStored && after:
		if a.gate.Enter(j.ID, j.kind()) {
			j.editRuns().overflow = true
		}
	case j.state == jobStored && to == jobScheduled: // the intake's clock may have shown a later time
		a.gate.Release(j.ID)
	case before != after:
		a.gate.Count(j.kind(), sign(after))
	}
}

// tellGate gives the gate its state, if that has changed.
func (p *Producer) tellGate() {
	a := &p.admissions
	if a.gate == nil {
		return
	}
	s := admission.State{Memory: p.memoryLevel(), Overflow: p.overflow.open && p.overflow.children.length < MaxScheduled}
	if s != a.state {
		a.state = s
		a.gate.SetState(s)
	}
}

func (p *Producer) memoryLevel() admission.Memory {
	switch bytes, budget := p.JobBytes(), p.Budget.Jobs; {
	case bytes < budget/2:
		return admission.MemoryAmple
	case bytes < budget-budget/8:
		return admission.MemoryHalf
	case bytes < budget:
		return admission.MemoryTight
	case bytes-budget < budget/16:
		return admission.MemoryFull
	}
	return admission.MemoryExceeded
}

// Full reports whether the jobs that count against the limit have reached it. A limited controller has a credit
// open anyway, unless it loads its queue.
func (p *Producer) Full() bool { return p.counted() >= p.cfg.StoreAhead }

// counted returns the number of jobs that use store-ahead.
func (p *Producer) counted() int { return p.length() + len(p.delayed) - p.admissions.uncounted }

// LargeGroups returns the groups for which a full backlog has no room, or nil if it has room for none.
func (p *Producer) LargeGroups() []string {
	if p.admissions.gate == nil {
		return nil
	}
	return p.admissions.gate.LargeGroups()
}

// GroupsAtLimit returns the groups if there is no room for another, or nil.
func (p *Producer) GroupsAtLimit() *GroupNames {
	if len(p.groups.byName) < MaxGroups {
		return nil
	}
	return p.groups.GroupNames
}
