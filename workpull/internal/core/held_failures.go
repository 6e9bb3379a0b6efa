package core

import "github.com/workpull/operator/job"

// With Local.PagesFailures, a job's failures can be paged: they leave memory once the queue has stored them. The job
// then holds only its later failures, and the caller joins both parts when it saves or describes the job. No decision
// of the controller may depend on a job's list of failures.

// FailuresPaged reports whether the queue has failures of the job that Failures lacks.
func (j *Job) FailuresPaged() bool { return j.readRuns().paged }

// Amends reports whether f is no failure of its own, but a new reason for the paged failure with the same attempt and time.
func (f *Failure) Amends() bool { return f.Worker == "" }

// pageFailures frees the failures of a job whose progress the queue has. A dead job gives up its whole run history,
// unless it has a checkpoint or a worker may still confirm it. It then takes no more memory than a job that has never run.
func (held *heldJobs) pageFailures(j *Job) {
	t := j.runs
	if t == nil || ends&(1<<j.state) != 0 || len(t.failures) == 0 && !t.paged {
		return
	}
	t.failures, t.paged = nil, true
	if j.state != jobDead || len(t.openAttempts) > 0 || t.checkpoint != "" {
		held.memory.recount(t, j.state)
		return
	}
	held.memory.recount(t, jobFinished)
	j.runs, j.sequence = nil, uint64(t.interruptions)<<32|uint64(t.deaths)
}

// impliedRuns returns the run history of a job that has none in memory.
func (j *Job) impliedRuns() runHistory {
	if j.state != jobDead {
		return runHistory{}
	}
	return runHistory{paged: true, interruptions: uint32(j.sequence >> 32), deaths: uint32(j.sequence)}
}

// LatestFailures returns as many failures as a job remembers.
func LatestFailures(all []job.Failure) []job.Failure { return keepLast(all) }
