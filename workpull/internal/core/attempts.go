package core

import (
	"container/heap"
	"time"
)

// A job is charged an attempt when its worker rejects it, or dies while it is the only job of that process.

// maxInterruptions is how often a job can be interrupted before each further time counts as a death.
const maxInterruptions = 20

// maxHistory bounds the failures that a job remembers, and its attempts without an outcome.
const maxHistory = 32

// chargeDeath charges a job that ran alone when its worker ended. After the first death the job is
// requeued without a backoff, because most deaths have other causes.
func (p *Producer) chargeDeath(now time.Duration, b *binding, j *Job, what string) {
	j.noteDeath(now, b)
	p.crashes.note(now, b, j)
	p.charge(now, b, j, what+" while it ran")
	p.failedAt(now, b.pod, j)
	if j.runs.deaths > 1 || p.exhausted(j) {
		p.retry(now, j)
		return
	}
	p.requeue(now, j)
}

// reject charges a job that its worker has failed. If the job got no answer while other jobs ran
// in its process, it becomes a suspect instead.
func (p *Producer) reject(now time.Duration, b *binding, j *Job, x Exception) {
	p.failedAt(now, b.pod, j)
	if (x.Unanswered || x.timedOut()) && b.othersHold() { // a time-out hides that the job got no answer
		b.process.lastDeathToken = p.lastToken
	}
	if x.Unanswered {
		p.crashes.note(now, b, j)
	}
	if x.Unanswered && b.sharedProcess(j) {
		p.requeued++
		j.runs.interruptions++
		p.suspect(now, b, j)
		return
	}
	p.rejected++
	p.charge(now, b, j, x.Reason)
	p.retry(now, j)
}

func (p *Producer) charge(now time.Duration, b *binding, j *Job, reason string) {
	p.addFailure(j.editRuns(), Failure{Attempt: j.Attempt, Worker: b.reg.Identity, At: now, Reason: reason})
	b.failed++
	j.Attempt++
	p.markUnsaved(j)
}

// charged returns the number of charged attempts.
func (j *Job) charged() int { return int(j.Attempt - 1) }

// keepLast bounds the memory of a job that is retried without limit.
func keepLast[T any](list []T) []T {
	if len(list) > maxHistory {
		return append(list[:0], list[len(list)-maxHistory:]...)
	}
	return list
}

// maxAttempts returns the job's limit of attempts, or 0.
func (p *Producer) maxAttempts(j *Job) int {
	if o := j.receipt.options(); o != nil && o.MaxAttempts > 0 {
		return o.MaxAttempts
	}
	return p.cfg.MaxAttempts
}

func (p *Producer) exhausted(j *Job) bool {
	return p.maxAttempts(j) > 0 && j.charged() >= p.maxAttempts(j)
}

// retry delays a charged job for its backoff, or makes it a dead letter if it has no attempt left.
func (p *Producer) retry(now time.Duration, j *Job) {
	if p.exhausted(j) {
		p.markDead(j)
		return
	}
	t := j.editRuns()
	t.due, t.snoozed = now+p.jitter(j, p.backoff(j.charged())), false
	p.delay(now, j)
	p.markUnsaved(j)
}

// snooze delays a job for the time that its worker asked for, or else for the longest backoff.
// It charges no attempt.
func (p *Producer) snooze(now time.Duration, j *Job, after time.Duration) {
	if after == 0 {
		after = p.cfg.LastBackoff
	}
	t := j.editRuns()
	t.due, t.snoozed = now+min(max(after, MinSnooze), MaxSnooze), true
	p.delay(now, j)
	p.markUnsaved(j)
}

// delay lets a job wait until it is due.
func (p *Producer) delay(now time.Duration, j *Job) {
	j.runs.longDelay = j.runs.due-now > LongDelay
	p.setState(j, jobDelayed)
	p.revise(j, j.runs.due)
	heap.Push(&p.delayed, j)
}

func (p *Producer) backoff(failures int) time.Duration {
	return min(p.cfg.LastBackoff, p.cfg.FirstBackoff<<min(failures-1, 16))
}

// jitter lengthens a backoff by up to a quarter, so that jobs which failed together are not retried together.
// Near the longest backoff it shortens it instead. The result stays between the first and the longest.
func (p *Producer) jitter(j *Job, backoff time.Duration) time.Duration {
	if !p.Jitter {
		return backoff
	}
	longest := backoff + min(backoff/4, p.cfg.LastBackoff-backoff)
	shortest := max(longest-backoff/4, p.cfg.FirstBackoff)
	return shortest + time.Duration(scramble(p.session+j.token)%uint64(max(0, longest-shortest)+1))
}

// markDead makes a job a dead letter.
func (p *Producer) markDead(j *Job) {
	j.editRuns().podFailures = nil // a redrive forgets them
	p.setState(j, jobDead)
	p.dead.pushBack(j)
	p.markUnsaved(j)
	p.emit(Effect{Kind: DeadLettered, Session: p.session, Job: j})
}

// Drop forgets a dead letter. It reports whether there was one with that id.
func (p *Producer) Drop(now time.Duration, id string) bool {
	j := p.jobs.Get(id)
	if p.stopped || j == nil || j.state != jobDead {
		return false
	}
	p.dead.remove(j)
	p.drop(now, j)
	p.writeNext(now)
	return true
}

// DeadLetters lists up to limit dead letters, the oldest first.
func (p *Producer) DeadLetters(limit int) []*Job {
	var out []*Job
	for j := p.dead.head; j != nil && len(out) < limit; j = j.next {
		out = append(out, j)
	}
	return out
}
