package core

import (
	"time"

	"github.com/workpull/operator/job"
)

// A handler such as Celery's worker retries and reports its failures itself (docs/decisions/052-celery.md). Such a failure
// counts like any other, but its job is dropped. It is never spared, because the handler has already acted on it.

// countHandled tells the lane and the comparisons of such a failure.
func (p *Producer) countHandled(now time.Duration, b *binding, j *Job, reason string) {
	l, run := p.lanes.of(j), p.run(now, b.ranFor(now, j), j, reason)
	run.Dead, run.Only = true, true
	l.countDeclined()
	p.lanes.countFailedRun(now, j, run.Took, reason)
	l.breaker.countFailure(now, failedRun{job: j, took: run.Took, reason: reason, lastToken: p.workers.lastToken})
	p.compareFailed(now, b, j, run)
}

// dropHandled charges a run that has failed at the time ended, and drops its job.
func (p *Producer) dropHandled(now, ended time.Duration, b *binding, j *Job, x Exception) {
	run, began := p.describeRun(ended, b, j), time.Duration(0)
	if !run.Started.IsZero() {
		began = run.Started.Sub(p.Origin)
	}
	p.totalsOf(j).count(jobsRejected)
	p.noteLastRun(b, j, began, ended)
	p.charge(ended, b, j, x.Reason)
	if p.cfg.Complete && p.cfg.HistoryAge > 0 {
		run.Outcome, run.Reason, run.Log = job.RunFailed, x.Reason, x.Log
		p.storage.addRun(run)
	}
	j.runs.handled = true
	p.drop(now, j)
}

// dropLate applies a late outcome that asks to drop its job.
func (p *Producer) dropLate(now time.Duration, b *binding, j *Job, o *Outcome) {
	if j.canceled = o.Declined.Drop == job.Canceled; j.canceled {
		p.drop(now, j)
	} else {
		p.dropHandled(now, o.Ended, b, j, *o.Declined)
	}
	p.pump(now)
}
