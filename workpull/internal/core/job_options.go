package core

import (
	"time"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// A million jobs can have options that differ only in the run-at time. A job therefore stores that time separately.
// Consecutive jobs of a group and a kind share one copy of the other options if these are equal.

// Receipt holds what the producer actor submitted with a job besides its payload. A loaded job has only the options.
type Receipt struct {
	Received time.Duration // 0 is unknown
	Digest   uint64
	Options  *Options // nil is none; it lacks RunAt once the job is stored
	runAt    wallTime
}

func (r *Receipt) options() *job.Options {
	if r == nil || r.Options == nil {
		return nil
	}
	return &r.Options.Options
}

// Options are a job's options. The controller adds what follows from them, and never changes them afterwards.
type Options struct {
	job.Options
	lane  *lane
	kind  *kind
	light bool // they have only a lane and a counted kind, so the jobs that share them need no memory for them
}

func (r *Receipt) digest() uint64 {
	if r == nil {
		return 0
	}
	return r.Digest
}

// runAt returns the job's run-at time, or 0.
func (j *Job) runAt() wallTime {
	switch {
	case j.loaded:
		return wallTime(j.storedOrRunAt)
	case j.receipt != nil:
		return j.receipt.runAt
	}
	return 0
}

// setRunAt replaces the run-at time of a job that has one.
func (j *Job) setRunAt(at wallTime) {
	if j.loaded {
		j.storedOrRunAt = int64(at)
	} else {
		j.receipt.runAt = at
	}
}

// storedAt returns when the job was stored, or 0 if it was loaded.
func (j *Job) storedAt() time.Duration {
	if j.loaded {
		return 0
	}
	return time.Duration(j.storedOrRunAt)
}

func (j *Job) deadline() wallTime {
	if o := j.receipt.options(); o != nil {
		return wallTimeOf(o.Deadline)
	}
	return 0
}

// Group returns the name of the job's group, or "".
func (j *Job) Group() string {
	if o := j.receipt.options(); o != nil {
		return o.Group
	}
	return ""
}

func (j *Job) source() string {
	if o := j.receipt.options(); o != nil {
		return o.Source
	}
	return ""
}

// turn returns the name under which the job takes turns.
func (j *Job) turn() string {
	if o := j.receipt.options(); o != nil {
		return joboption.Turn(o)
	}
	return ""
}

// priority returns the number of the job's line.
func (j *Job) priority() int {
	switch o := j.receipt.options(); {
	case o == nil:
	case o.Priority == job.High:
		return highLine
	case o.Priority == job.Low:
		return lowLine
	}
	return normalLine
}

// kind returns what the job's room in the backlog of a lane depends on.
func (j *Job) kind(lane string) admission.Kind {
	if o := j.receipt.options(); o != nil {
		return admission.Kind{Lane: lane, Group: joboption.Turn(o), Source: o.Source, Priority: o.Priority}.Normalized()
	}
	return admission.Kind{Lane: lane, Priority: job.Normal}
}

// laneName returns the name of the job's lane.
func (j *Job) laneName() string {
	if j.receipt != nil && j.receipt.Options != nil {
		return j.receipt.Options.lane.name
	}
	return job.DefaultLane
}

// kindName returns the job's kind, or "".
func (j *Job) kindName() string {
	if o := j.receipt.options(); o != nil {
		return o.Kind
	}
	return ""
}
