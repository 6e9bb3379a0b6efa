package core

// A worker repeats a rejection, a snooze or a Dead exception without knowing whether the queue has stored it. Such an
// outcome must count only once, and must not undo a redrive. Each dispatch therefore carries the job's revision, and
// the worker sends that revision back with the outcome.

// Revision orders the changes of a job's progress. Each backoff, snooze and redrive gives the job a revision above
// those of its earlier dispatches. It is the wall time at which the job is due, in nanoseconds since 1970, so a
// queue keeps it as the time of the retry. It is 0 before the first change.
type Revision int64

// Revision returns the job's revision.
func (j *Job) Revision() Revision {
	if j.runs == nil {
		return 0
	}
	return j.runs.revision
}

// current reports whether the job has no progress that is later than the attempt's dispatch.
func (h *HeldAttempt) current(j *Job) bool {
	return h.Revision >= j.Revision() && h.Attempt >= j.Attempt
}
