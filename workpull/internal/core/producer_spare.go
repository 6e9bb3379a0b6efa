package core

import (
	"time"

	"github.com/workpull/operator/internal/canary"
)

// The comparisons of templates learn of each run at their pods. They may spare a failure, which means that it is not
// charged. The job then waits a little, and runs again under the same attempt number.

// sparedUnnamed is how often a new producer spares a job that the one before has spared, until the operator has
// named the canaries again.
const sparedUnnamed = 6

// Compare names the pods of new templates and of the last good ones, in place of those named before. It returns a tally
// for each set. The sets must not change afterwards.
func (p *Producer) Compare(now time.Duration, sets []canary.Set) []canary.Tally {
	return p.workers.compare(now, sets)
}

func (p *Producer) kindName(j *Job) string { return p.lanes.optionsOf(j).kind.name }

func (p *Producer) onlyAttempt(j *Job) bool { return j.Attempt == 1 && p.cfgOf(j).lastAttempt(j) }

// run describes a run to a comparison.
func (p *Producer) run(at, took time.Duration, j *Job, reason string) canary.Run {
	return canary.Run{
		Kind: p.kindName(j), Reason: brief(reason), At: at, Took: took, Last: p.cfgOf(j).lastAttempt(j), Only: p.onlyAttempt(j),
		Hurried: j.expires(), WorkedBefore: p.totalsOf(j).counts[jobsConfirmed] > 0,
	}
}

// compareConfirmed tells a pod's comparison of a job that it has confirmed.
func (p *Producer) compareConfirmed(now time.Duration, b *binding, j *Job, took time.Duration) {
	if b.pod.role == (role{}) {
		return
	}
	mark, run := j.mark(), canary.Run{Kind: p.kindName(j), At: now, Took: took}
	if c := b.pod.canaryIn; c != nil {
		c.CanaryConfirmed(&mark, run)
	} else {
		b.pod.lastGoodIn.LastGoodConfirmed(&mark, run)
	}
}

// compareFailed tells a pod's comparison of a failed run. It returns how long the job waits if the run is spared.
func (p *Producer) compareFailed(now time.Duration, b *binding, j *Job, run canary.Run) (wait time.Duration) {
	mark := &j.editRuns().canary
	if c := b.pod.canaryIn; c != nil {
		if wait = c.CanaryFailed(mark, run); (run.Dead || run.Only) && c.Kills(run.Kind) {
			p.workers.pauseKiller(now, b.pod, j)
		}
	} else if c := b.pod.lastGoodIn; c != nil {
		wait = c.LastGoodFailed(mark, run)
	}
	return wait
}

// compareRunning tells the comparisons of the runs that go on.
func (p *Producer) compareRunning(now time.Duration) {
	if !p.workers.canaries.steers {
		return
	}
	for b := range p.workers.all {
		j := b.first()
		if j == nil || j.sequence > b.started || b.pod.role == (role{}) {
			continue
		}
		run := p.run(now, now-b.startedAt, j, "a job has run for far longer than its kind usually takes")
		_, _, hangs := p.lanes.optionsOf(j).kind.lateness(now, b, j)
		switch c := b.pod.canaryIn; {
		case c != nil && hangs:
			c.CanaryHangs(&j.editRuns().canary, run)
		case c != nil:
			c.CanaryRuns(run)
		case !b.retired:
			b.pod.lastGoodIn.LastGoodRuns(run, hangs)
		}
	}
}

// spare tells the breaker and the comparisons of a run that failed at the time ended. It reports whether the run is
// spared, and has then delayed the job.
func (p *Producer) spare(now, ended time.Duration, b *binding, j *Job, reason string) bool {
	t, run := j.editRuns(), p.run(ended, b.ranFor(now, j), j, reason)
	p.lanes.of(j).breaker.countFailure(now, failedRun{job: j, took: run.Took, reason: reason, lastToken: p.workers.lastToken})
	wait := p.compareFailed(now, b, j, run)
	if j.loaded && t.spared && p.workers.canaries.byName == nil {
		wait = t.canary.Spare(sparedUnnamed)
	}
	return p.delaySpared(ended, wait, b, j, reason)
}

// spareDeclared is spare for a job that its handler has declared dead. Only the last good template is overruled, because
// that is a usual answer to an unknown kind of job.
func (p *Producer) spareDeclared(now time.Duration, b *binding, j *Job, reason string) bool {
	run := p.run(now, b.ranFor(now, j), j, reason)
	run.Dead = true
	p.lanes.of(j).breaker.countDeclared(now, failedRun{job: j, took: run.Took, reason: reason, lastToken: p.workers.lastToken})
	wait := p.compareFailed(now, b, j, run)
	if wait > 0 {
		j.runs.notePodFailure(b.pod.name, now)
	}
	return p.delaySpared(now, wait, b, j, reason)
}

// delaySpared records a failure that is not charged, and delays the job. It reports false if there is no wait.
func (p *Producer) delaySpared(ended, wait time.Duration, b *binding, j *Job, reason string) bool {
	t := j.editRuns()
	if t.spared = wait > 0; !t.spared {
		return false
	}
	if j.expires() {
		wait = min(wait, max(p.clock.timeLeft(ended, j)/2, time.Second))
	}
	p.recordFailure(ended, b, j, reason)
	t.due, t.snoozed = ended+wait, false
	p.delay(ended, j)
	p.storage.markUnsaved(j)
	return true
}

// countSuspect tells the breaker and the comparisons of a job whose process has died with other jobs. One crash is no
// evidence of an outage, because the pool may have to grow after it.
func (p *Producer) countSuspect(now time.Duration, b *binding, j *Job) {
	const reason = "the handler or its process ended while it ran"
	run := p.run(now, b.ranFor(now, j), j, reason)
	run.Repeats = true
	if j.runs.deaths > 1 {
		p.lanes.of(j).breaker.countFailure(now, failedRun{job: j, took: run.Took, reason: reason, lastToken: p.workers.lastToken})
	}
	p.compareFailed(now, b, j, run)
}

// countUnavailable tells the breaker and the comparisons of a job whose handler was unavailable. That is evidence of an
// outage only if the pod has confirmed a job before. Otherwise it may be loading a model.
func (p *Producer) countUnavailable(now time.Duration, b *binding, j *Job) {
	const reason = "the handler is unavailable"
	if run := (failedRun{job: j, reason: reason, lastToken: p.workers.lastToken}); b.pod.worked {
		p.lanes.of(j).breaker.countFailure(now, run)
		p.lanes.countFailedRun(now, j, 0, reason)
	} else {
		p.lanes.of(j).breaker.countDeclared(now, run)
	}
	if c := b.pod.canaryIn; c != nil {
		c.CanaryRefused(p.run(now, 0, j, reason))
	} else if c := b.pod.lastGoodIn; c != nil {
		c.LastGoodRefused(p.run(now, 0, j, reason))
	}
}
