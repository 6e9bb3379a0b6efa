package core

import (
	"slices"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/ended"
)

// A run that does not end its job goes to the history with the next commit. The job does not wait for that, and the
// controller decides nothing by it. So runs are left out when they would take too much memory or room.

// maxFreeRuns is how many runs that use no attempt are kept of a job. A job can be snoozed without end.
const maxFreeRuns = 20

// describeRun describes a run that has just ended. It must be called before the job's state changes.
func (p *Producer) describeRun(at time.Duration, b *binding, j *Job) ended.Run {
	r := ended.Run{ID: j.ID, Sequence: j.StoreSequence, Ready: p.Ready(at, j)}
	r.Attempt, r.Worker, r.Time = int(j.Attempt), b.reg.Identity, p.Origin.Add(at).UTC()
	if began := b.beganAt(at, j); began != 0 && j.state == jobDispatched {
		r.Started = p.Origin.Add(min(at, max(began, j.readyAt(at)))).UTC()
	}
	return r
}

// Ready returns when a job's last pause has ended, or the zero time if it has had none or is in one.
func (p *Producer) Ready(now time.Duration, j *Job) time.Time {
	if j.runs == nil || j.runs.due == 0 || j.runs.due > now {
		return time.Time{}
	}
	return p.Origin.Add(j.runs.due).UTC()
}

// keepRun has a run stored, once the controller has dealt with its end. That end decides its outcome.
func (p *Producer) keepRun(at time.Duration, r ended.Run, j *Job, log string) {
	if j.runs == nil || j.state >= jobEnding {
		return
	}
	t := j.runs
	switch n := len(t.failures); {
	case n > 0 && t.failures[n-1].At == at && int(t.failures[n-1].Attempt) == r.Attempt:
		if r.Outcome, r.Reason = job.RunFailed, t.failures[n-1].Reason; j.state == jobDead {
			r.Outcome = job.RunDead
		}
	case j.state == jobDelayed:
		r.Outcome = job.RunSnoozed
	default:
		r.Outcome = job.RunInterrupted
	}
	if j.state != jobDelayed && j.state != jobDead {
		t.due = at // it waits for a worker again
	}
	if !p.cfg.Complete || p.cfg.HistoryAge == 0 {
		return
	}
	if int(j.Attempt) == r.Attempt {
		if t.freeRuns == maxFreeRuns {
			return
		}
		t.freeRuns++
	}
	r.Log, r.Omits = log, t.freeRuns == maxFreeRuns
	p.storage.addRun(r)
}

// keepCanceledRun has the run of a canceled job stored if it has a log. The job's record has the rest.
func (p *Producer) keepCanceledRun(r ended.Run, j *Job, log string) {
	if log != "" && !j.erased() && p.cfg.Complete && p.cfg.HistoryAge > 0 {
		j.editRuns()
		r.Outcome, r.Log = job.RunCanceled, log
		p.storage.addRun(r)
	}
}

// UnstoredRuns returns the runs of a job that the queue may not have yet, the oldest first.
func (p *Producer) UnstoredRuns(j *Job) []ended.Run {
	var all []ended.Run
	if o := p.storage.underWay.operation; o != nil {
		all = o.Runs
	}
	return slices.DeleteFunc(slices.Concat(all, p.storage.runs), func(r ended.Run) bool { return r.Sequence != j.StoreSequence })
}

// HasRuns reports whether the history may have runs of a job. Its stored progress does not show each interruption.
func (p *Producer) HasRuns(j *Job) bool {
	return j.runs != nil || j.StoreSequence <= p.storage.loadedUpTo
}

// RunsAdopted reports whether a job runs since before this controller began.
func (j *Job) RunsAdopted() bool {
	return j.binding != nil && j.binding.runsAdopted() && j.binding.first() == j
}
