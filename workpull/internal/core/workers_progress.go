package core

import "github.com/workpull/operator/job"

// reportedProgress is the latest progress that a binding's worker has sent. It is shown only for the dispatch
// that it was sent for, so a new attempt or another job has none.
type reportedProgress struct {
	token uint64 // of that dispatch; tokens count from 1
	value job.Progress
}

// note keeps the progress of a dispatched job. The job is nil if it has left the binding.
func (r *reportedProgress) note(j *Job, p *job.Progress) {
	if j != nil && p != nil {
		r.token, r.value = j.token, *p
	}
}

// of returns a copy of a dispatched job's progress, or nil.
func (r *reportedProgress) of(j *Job) *job.Progress {
	if r.token != j.token {
		return nil
	}
	return new(r.value)
}
