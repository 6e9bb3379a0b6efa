package core

import (
	"cmp"
	"slices"
	"time"
)

// A failed job returns to the backlog when its backoff ends. The circuit breaker and a rest can make that later, and new code sooner.

// endDelays returns the delayed jobs that are due to the backlog, unless the breaker withholds them.
func (p *Producer) endDelays(now time.Duration, l *lane) {
	bl := &l.backlog
	// All withheld jobs have failed in the same streak, so the breaker releases the first only if it releases all.
	for len(bl.withheld) > 0 && !p.withholds(now, bl.withheld[0]) {
		p.release(now, bl.withheld[0])
	}
	for j := bl.takeDelayed(now); j != nil; j = bl.takeDelayed(now) {
		if p.rests(now, j) {
			j.runs.due = now + time.Second
			p.delay(now, j)
			p.storage.markUnsaved(j)
			continue
		}
		if !p.withholds(now, j) {
			p.endDelay(now, j)
			continue
		}
		j.runs.due, j.runs.longDelay = j.runs.outage.holdEnds(p.cfgOf(j).LastBackoff), true
		p.setState(j, jobDelayed)
		bl.addWithheld(j)
	}
	if n := uint64(len(bl.withheld)); n > 0 && l.breaker.takeProbe(now) {
		p.release(now, bl.withheld[scramble(uint64(now))%n]) // any order could begin with a long run of bad jobs
	}
}

// withholds reports whether a job whose backoff has ended must go on waiting. A job with a deadline has no time for that,
// and the next run of a witness decides about a template.
func (p *Producer) withholds(now time.Duration, j *Job) bool {
	switch t := j.runs; {
	case !p.lanes.of(j).breaker.withholds(now, &t.outage):
		return false
	case t.withheld:
		return now < t.due
	default:
		return now < t.outage.holdEnds(p.cfgOf(j).LastBackoff) && !t.snoozed && !t.spared && !t.canary.IsWitness() && !j.expires()
	}
}

func (p *Producer) release(now time.Duration, j *Job) {
	p.backlogOf(j).remove(j)
	p.endDelay(now, j)
}

// endDelay returns a delayed job to the backlog. The job goes to the head after its first failure, and always if it has
// a deadline. Later retries and snoozed jobs go to the end, so that jobs which keep failing cannot take all slots. The
// exception is a witness: its next runs decide about a template.
func (p *Producer) endDelay(now time.Duration, j *Job) {
	t := j.runs
	if j.mayHaveInherited() && p.block(j) {
		return
	}
	if j.expires() || !t.snoozed && (!t.spared && j.charged() == 1 || t.canary.IsWitness()) {
		p.requeue(now, j)
	} else {
		p.enqueue(now, j)
	}
}

// RetryFailed ends the wait of every job that has failed and has an attempt left.
func (p *Producer) RetryFailed(now time.Duration) {
	if !p.stopped {
		p.retryNow(now, p.enqueue, func(*Job) bool { return true })
		p.pump(now)
	}
}

// retryForLastGood ends the wait of a few jobs that canaries have failed, once a pod has returned to check them. It does
// not stay for long.
func (p *Producer) retryForLastGood(now time.Duration) {
	if returned := p.workers.newlyReturned(now); len(returned) > 0 {
		p.retryNow(now, p.requeue, func(j *Job) bool {
			c := j.runs.canary.FailedIn()
			return returned[c] && !j.expires() && c.Summon(now, &j.runs.canary, p.kindName(j))
		})
	}
}

// retryNow puts the wanted jobs that wait for a retry into the backlog, the oldest first.
func (p *Producer) retryNow(now time.Duration, put func(time.Duration, *Job), wanted func(*Job) bool) {
	var jobs []*Job
	for _, l := range p.lanes.all {
		jobs = append(append(jobs, l.backlog.delayed...), l.backlog.withheld...)
	}
	jobs = slices.DeleteFunc(jobs, func(j *Job) bool {
		return j.runs.snoozed || !wanted(j) || p.clock.pastDeadline(now, j)
	})
	slices.SortFunc(jobs, func(a, b *Job) int { return cmp.Compare(a.StoreSequence, b.StoreSequence) })
	for _, j := range jobs {
		p.endWait(now, j)
		j.runs.due = now
		j.runs.outage.forgetFailures()
		put(now, j)
	}
}
