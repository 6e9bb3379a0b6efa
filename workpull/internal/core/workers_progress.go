package core

import (
	"time"

	"github.com/workpull/operator/job"
)

// reportedProgress is the latest progress that a binding's worker has sent. It is shown only for the dispatch
// that it was sent for, so a new attempt or another job has none.
type reportedProgress struct {
	token      uint64 // of that dispatch; tokens count from 1
	value      job.Progress
	hasValue   bool // otherwise the run has only saved checkpoints
	changedAt  time.Duration
	longestGap time.Duration // between two changes, or from the job's start to the first
}

// note keeps the progress of a dispatched job. The job is nil if it has left the binding. A worker repeats its latest
// value, so only a different one is a sign of life.
func (r *reportedProgress) note(now time.Duration, j *Job, started time.Duration, p *job.Progress) {
	if j == nil || p == nil || r.token == j.token && r.hasValue && r.value == *p {
		return
	}
	r.noteLife(now, j, started)
	r.value, r.hasValue = *p, true
}

// noteLife notes that a dispatched job has got on.
func (r *reportedProgress) noteLife(now time.Duration, j *Job, started time.Duration) {
	silent, longestGap := r.silence(now, j, started)
	r.hasValue = r.hasValue && r.token == j.token
	r.token, r.changedAt, r.longestGap = j.token, now, max(silent, longestGap)
}

// silence returns how long a running job has gone without progress, and the longest such time before.
func (r *reportedProgress) silence(now time.Duration, j *Job, started time.Duration) (silent, longestGap time.Duration) {
	if r.token != j.token {
		return now - started, 0
	}
	return now - r.changedAt, r.longestGap
}

// of returns a copy of a dispatched job's progress, or nil.
func (r *reportedProgress) of(j *Job) *job.Progress {
	if !r.hasValue || r.token != j.token {
		return nil
	}
	return new(r.value)
}
