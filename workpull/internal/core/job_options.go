package core

import (
	"time"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// A million jobs can have options that differ only in the run-at time. A job therefore stores that time separately.
// Consecutive jobs of a group share one copy of the other options if these are equal.

// Receipt holds what the producer actor submitted with a job besides its payload. A loaded job has only the options.
type Receipt struct {
	Received time.Duration // 0 is unknown
	Digest   uint64
	Options  *job.Options // nil is none; it lacks RunAt once the job is stored
	runAt    wallTime
}

func (r *Receipt) options() *job.Options {
	if r == nil {
		return nil
	}
	return r.Options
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

func (j *Job) kind() admission.Kind {
	if o := j.receipt.options(); o != nil {
		return admission.Kind{Group: joboption.Turn(o), Source: o.Source, Priority: o.Priority}.Normalized()
	}
	return admission.Kind{Priority: job.Normal}
}
