package core

import (
	"time"

	"github.com/workpull/operator/internal/admission"
)

// With Local.Limited, the controller tells an admission gate which jobs count against the limit of the backlog. These
// are the waiting jobs, and the jobs with a short delay. The producer actor reserves a place at that gate before it
// submits a job. A job that the circuit breaker withholds does not count, or bad jobs would keep out good ones.

// MaxGroups is the limit of the groups that have waiting, delayed or dispatched jobs.
const MaxGroups = 100_000

// LongDelay is the longest backoff or snooze during which a job counts against the limit.
const LongDelay = 30 * time.Second

// admissions keeps the admission gate informed of the controller's jobs and memory.
type admissions struct {
	gate      *admission.Gate // nil without a limit
	state     admission.State // the state that the gate was last told
	uncounted int             // delayed jobs that do not count
}

// start begins to count the jobs of a new session at a gate.
func (a *admissions) start(gate *admission.Gate, limit int) {
	a.gate = gate
	gate.Reset()
	gate.SetLimit(limit)
	gate.SetState(a.state)
}

// counts reports whether a job counts against the limit in a state.
func (j *Job) counts(state jobState) bool {
	return (state == jobWaiting || state == jobDelayed) && (j.runs == nil || !j.runs.uncounted)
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
		exempt := to == jobDelayed && t.longDelay
		if t.overflow, t.uncounted = false, exempt && a.uncounted < MaxScheduled; t.uncounted {
			a.uncounted++
		}
	}
	switch after := j.counts(to); {
	case j.state == jobStored && after:
		if a.gate.Enter(j.ID, j.kind()) {
			j.editRuns().overflow = true
		}
	case j.state == jobStored && to == jobScheduled: // the intake may have taken the job to be due, and reserved a place
		a.gate.Release(j.ID)
	case before != after:
		a.gate.Count(j.kind(), sign(after))
	}
}

// counted returns the number of jobs that count against the limit.
func (bl *backlog) counted() int { return bl.length() + bl.delayedJobs() - bl.admissions.uncounted }

// updateGate tells the gate how much of their memory budget the jobs use, and whether the overflow has room.
func (bl *backlog) updateGate(bytes, budget, squeeze int) {
	a := &bl.admissions
	if a.gate == nil {
		return
	}
	s := admission.State{Memory: memoryLevel(bytes, budget), Squeeze: squeeze, Overflow: bl.overflow.open && bl.overflow.children.length < MaxScheduled}
	if s != a.state {
		a.state = s
		a.gate.SetState(s)
	}
}

func memoryLevel(bytes, budget int) admission.Memory {
	switch {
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
