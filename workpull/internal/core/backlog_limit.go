package core

import (
	"time"

	"github.com/workpull/operator/internal/admission"
)

// With Local.Limited, the controller tells an admission gate which jobs count against the limit of the backlog. These
// are the waiting jobs, and the jobs with a short delay. The producer actor reserves a place at that gate before it
// submits a job. A job that the circuit breaker withholds does not count, or bad jobs would keep out good ones.

// MaxGroups is the limit of a lane's groups that have waiting, delayed or dispatched jobs.
const MaxGroups = 100_000

// LongDelay is the longest backoff or snooze during which a job counts against the limit.
const LongDelay = 30 * time.Second

// gating keeps the admission gate informed of the controller's memory.
type gating struct {
	gate      *admission.Gate // nil without a limit
	state     admission.State // the state that the gate was last told
	uncounted int             // delayed jobs of all lanes that do not count
}

// admissions keeps the gate informed of one lane.
type admissions struct {
	lane      string              // its name at the gate
	state     admission.LaneState // the state that the gate was last told
	uncounted int                 // delayed jobs that do not count
}

// openGate begins to count the jobs of a new session at a gate.
func (a *gating) openGate(gate *admission.Gate, limit int) {
	a.gate = gate
	gate.Reset()
	gate.SetLimit(limit)
	gate.SetState(a.state)
}

// counts reports whether a job counts against the limit in a state.
func (j *Job) counts(state jobState) bool {
	return (state == jobWaiting || state == jobDelayed) && (j.runs == nil || !j.runs.uncounted)
}

// followAtGate counts a change of a job's state. The job is in no line.
func (bl *backlog) followAtGate(j *Job, to jobState) {
	a, lane := &bl.gating, &bl.admissions
	if a.gate == nil {
		return
	}
	before := j.counts(j.state)
	if t := j.runs; t != nil {
		if t.uncounted {
			a.uncounted, lane.uncounted = a.uncounted-1, lane.uncounted-1
		}
		exempt := to == jobDelayed && t.longDelay
		if t.overflow, t.uncounted = false, exempt && a.uncounted < MaxScheduled; t.uncounted {
			a.uncounted, lane.uncounted = a.uncounted+1, lane.uncounted+1
		}
	}
	switch after := j.counts(to); {
	case j.state == jobStored && after:
		if a.gate.Enter(j.ID, j.kind(lane.lane)) {
			j.editRuns().overflow = true
		}
	case j.state == jobStored && (to == jobScheduled || to == jobBlocked): // the intake may have reserved a place
		a.gate.Release(j.ID)
	case before != after:
		a.gate.Count(j.kind(lane.lane), sign(after))
	}
}

// counted returns the number of jobs that count against the limit.
func (bl *backlog) counted() int { return bl.length() + bl.delayedJobs() - bl.admissions.uncounted }

// setLimit tells the gate the limit of each lane's backlog.
func (a *gating) setLimit(jobs int) {
	if a.gate != nil {
		a.gate.SetLimit(jobs)
	}
}

// setMemory tells the gate how much of their memory budget the jobs use.
func (a *gating) setMemory(bytes, budget, squeeze int) {
	if s := (admission.State{Memory: memoryLevel(bytes, budget), Squeeze: squeeze}); a.gate != nil && s != a.state {
		a.state = s
		a.gate.SetState(s)
	}
}

// updateGate tells the gate whether the lane's overflow has room, and whether the lane must leave the last memory to others.
func (bl *backlog) updateGate(dominates bool) {
	s := admission.LaneState{Dominates: dominates, Overflow: bl.overflow.open && bl.overflow.children.length < MaxScheduled}
	if a := &bl.admissions; bl.gate != nil && s != a.state {
		a.state = s
		bl.gate.SetLane(a.lane, s)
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
