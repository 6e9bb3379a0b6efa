package core

import (
	"time"

	"github.com/workpull/operator/internal/canary"
)

// A failure is spared, which means not charged, if an outage or a new template is its likely cause. The job waits a
// little, and runs again under the same attempt number.

// A job's last attempt is spared at canaries until the last good template has tried it. The waits grow by canaryWait,
// up to a minute. They end after about half an hour, because that template may be unable to start.
const canaryWait, maxSparedByCanaries = 5 * time.Second, 35

// Compare names the pods of new templates and of the last good ones, in place of those named before. It returns a tally
// for each set. The sets must not change afterwards.
func (p *Producer) Compare(sets []canary.Set) []canary.Tally { return p.workers.compare(sets) }

// spare tells the breaker and the comparisons of a failed run. It reports whether the run is spared, and has then delayed the job.
func (p *Producer) spare(now time.Duration, b *binding, j *Job, reason string) bool {
	t, took, last := j.editRuns(), b.ranFor(now, j), p.cfg.lastAttempt(j)
	retried := last && j.Attempt > 1 // a job with one attempt may not be safe to repeat
	wait := p.breaker.countFailure(now, took, j, &p.backlog.groups.of(j).streak, reason, retried)
	if wait == 0 && retried && b.pod.canaryIn != nil && !t.canary.Cleared && t.sparedByCanaries < maxSparedByCanaries {
		t.sparedByCanaries++
		wait = min(time.Duration(t.sparedByCanaries)*canaryWait, time.Minute)
	}
	t.spared = wait > 0
	b.pod.countFailed(j, canary.Failure{At: now, Took: took, Reason: reason, Last: last, Died: last && !t.spared})
	if t.spared {
		p.recordFailure(now, b, j, reason)
		t.due, t.snoozed = now+wait, false
		p.delay(now, j)
		p.storage.markUnsaved(j)
	}
	return t.spared
}

// countDeclaredDead tells the breaker and the comparisons of a job that its handler has declared dead.
func (p *Producer) countDeclaredDead(now time.Duration, b *binding, j *Job, reason string) {
	p.breaker.countDeclaredDead(now, j, reason)
	b.pod.countFailed(j, canary.Failure{At: now, Took: b.ranFor(now, j), Reason: reason, Died: true})
}
