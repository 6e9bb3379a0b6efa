package core

import (
	"time"

	"github.com/workpull/operator/job"
)

// Explanation has a job's internal fields, for transcripts and the simulation.
type Explanation struct {
	// State is one of the constants below.
	State string
	// Worker is the identity of the worker that has it, Binding and Sequence
	// under what number.
	Worker            string
	Binding, Sequence uint64
	// Attempt is the attempt under way, or the next one.
	Attempt       uint32
	Interruptions uint32
	Failures      []Failure
	// Due is when a delayed job is due.
	Due             time.Duration
	Alone, Canceled bool
}

// The results of Phase.
const (
	StateStored     = string(job.Stored)
	StateScheduled  = string(job.Scheduled)
	StateWaiting    = string(job.Waiting)
	StateBuffered   = string(job.Buffered)
	StateRunning    = string(job.Running)
	StateDelayed    = string(job.Delayed)
	StateDead       = string(job.Dead)
	StateConfirming = string(job.Confirming)
)

// Phase returns the detail of the job's state, or the state if it is delayed or has no detail.
func (j *Job) Phase() string {
	state, detail := j.State()
	if detail == "" || state == job.Delayed {
		return string(state)
	}
	return string(detail)
}

// Explain returns the internal fields of a job that the controller holds. It is for tests.
func (p *Producer) Explain(id string) (Explanation, bool) {
	j := p.jobs.Get(id)
	if j == nil {
		return Explanation{}, false
	}
	s := Explanation{State: j.Phase(), Worker: j.Worker(), Attempt: j.Attempt, Interruptions: j.Interruptions(), Failures: j.Failures(), Alone: j.isolated, Canceled: j.canceled}
	if j.state == jobDelayed {
		s.Due = j.runs.due
	}
	if j.binding != nil {
		s.Binding, s.Sequence = j.binding.id, j.sequence
	}
	return s, true
}
