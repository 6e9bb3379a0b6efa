package core

import (
	"time"

	"github.com/workpull/operator/internal/canary"
)

// A failure is spared, which means not charged, if a new template is its likely cause. The job waits a
// little, and runs again under the same attempt number.

// longestSpare bounds that wait.
const longestSpare = time.Minute

// A job's last attempt is spared at canaries until the last good template has tried it, and the reverse if that template
// has returned. The waits grow by canaryWait, up to a minute. They end after about half an hour, because the other template
// may be unable to start.
const canaryWait, maxSparedByCanaries = 5 * time.Second, 35

// sparedUnnamed is how often a new producer spares a last attempt that the one before has spared, until the operator has
// named the canaries again.
const sparedUnnamed = 4

// Compare names the pods of new templates and of the last good ones, in place of those named before. It returns a tally
// for each set. The sets must not change afterwards.
func (p *Producer) Compare(sets []canary.Set) []canary.Tally { return p.workers.compare(sets) }

// spare tells the breaker and the comparisons of a run that failed at the time ended. It reports whether the run is
// spared, and has then delayed the job.
func (p *Producer) spare(now, ended time.Duration, b *binding, j *Job, reason string) bool {
	t, took, last := j.editRuns(), b.ranFor(now, j), p.cfgOf(j).lastAttempt(j)
	retried := last && j.Attempt > 1 // a job with one attempt may not be safe to repeat
	p.lanes.of(j).breaker.countFailure(now, failedRun{job: j, took: took, reason: reason, lastToken: p.workers.lastToken})
	unnamed := j.loaded && t.spared && p.workers.canaries.byName == nil && t.sparedByCanaries < sparedUnnamed
	var wait time.Duration
	if retried && (b.pod.failsAlone(&t.canary) || unnamed && !t.canary.Cleared) {
		wait = t.awaitOtherTemplate()
	}
	t.spared = wait > 0
	b.pod.countFailed(j, canary.Failure{At: ended, Took: took, Reason: reason, Last: last, Died: last && !t.spared})
	if t.spared {
		p.delaySpared(ended, wait, b, j, reason)
	}
	return t.spared
}

// awaitOtherTemplate returns how long a job waits that only one template has failed, or 0 if it has waited long enough.
func (t *runHistory) awaitOtherTemplate() time.Duration {
	if t.sparedByCanaries >= maxSparedByCanaries {
		return 0
	}
	t.sparedByCanaries++
	return min(time.Duration(t.sparedByCanaries)*canaryWait, longestSpare)
}

// delaySpared records a failure that is not charged, and delays the job.
func (p *Producer) delaySpared(ended, wait time.Duration, b *binding, j *Job, reason string) {
	t := j.editRuns()
	if j.deadline() != 0 {
		wait = min(wait, max(p.clock.timeLeft(ended, j)/2, time.Second))
	}
	p.recordFailure(ended, b, j, reason)
	t.due, t.snoozed = ended+wait, false
	p.delay(ended, j)
	p.storage.markUnsaved(j)
}

// spareDeclared is spare for a job that its handler has declared dead. Only old code that has returned is overruled,
// because that is a usual answer to an unknown kind of job.
func (p *Producer) spareDeclared(now time.Duration, b *binding, j *Job, reason string) bool {
	t, took, wait := j.editRuns(), b.ranFor(now, j), time.Duration(0)
	p.lanes.of(j).breaker.countDeclared(now, failedRun{job: j, took: took, reason: reason, lastToken: p.workers.lastToken})
	if onlyAttempt := j.Attempt == 1 && p.cfgOf(j).lastAttempt(j); !onlyAttempt && b.pod.canaryIn == nil && b.pod.failsAlone(&t.canary) {
		wait = t.awaitOtherTemplate()
	}
	b.pod.countFailed(j, canary.Failure{At: now, Took: took, Reason: reason, Died: wait == 0})
	if wait > 0 {
		t.spared = true
		t.notePodFailure(b.pod.name, now)
		p.delaySpared(now, wait, b, j, reason)
	}
	return wait > 0
}

// countSuspect tells the breaker and the comparisons of a job whose process has died with other jobs. One crash is no
// evidence of an outage, because the pool may have to grow after it.
func (p *Producer) countSuspect(now time.Duration, b *binding, j *Job) {
	const reason = "the handler or its process ended while it ran"
	took := b.ranFor(now, j)
	if j.runs.deaths > 1 {
		p.lanes.of(j).breaker.countFailure(now, failedRun{job: j, took: took, reason: reason, lastToken: p.workers.lastToken})
	}
	b.pod.countFailed(j, canary.Failure{At: now, Took: took, Reason: reason})
}

// countUnavailable tells the breaker and the comparisons of a job whose handler was unavailable. That is evidence of an
// outage only if the pod has confirmed a job before. Otherwise it may be loading a model.
func (p *Producer) countUnavailable(now time.Duration, b *binding, j *Job) {
	if run := (failedRun{job: j, reason: "the handler is unavailable", lastToken: p.workers.lastToken}); b.pod.worked {
		p.lanes.of(j).breaker.countFailure(now, run)
	} else {
		p.lanes.of(j).breaker.countDeclared(now, run)
	}
	if c := b.pod.canaryIn; c != nil {
		c.Refused++
	} else if c := b.pod.lastGoodIn; c != nil {
		c.LastGoodFailed(&canary.Mark{})
	}
}
