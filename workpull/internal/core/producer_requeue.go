package core

import (
	"time"

	"github.com/workpull/operator/internal/canary"
)

// enqueue puts a job at the end of the backlog.
func (p *Producer) enqueue(now time.Duration, j *Job) {
	p.setState(j, jobWaiting)
	p.backlogOf(j).pushBack(now, j)
	p.held.payloads.freeIfFarBack(j, j.prev, p.payloadsBudget())
}

// arrive enqueues a job that was accepted or has become due, unless a tag or its unique key blocks it.
func (p *Producer) arrive(now time.Duration, j *Job) {
	if j.linked() && p.block(j) {
		p.keys.noteBlocked(j)
		return
	}
	l := p.lanes.of(j)
	blocked := l.blocked()
	if p.enqueue(now, j); !l.paused { // otherwise the job is no reason to keep a worker
		p.totalsOf(j).countArrival(l.blocked() > blocked || l.parked && l.set.crew.shared)
	}
}

// requeue puts a job at the head of the backlog, behind the older jobs there.
func (p *Producer) requeue(now time.Duration, j *Job) {
	p.setState(j, jobWaiting)
	p.backlogOf(j).pushFront(now, j)
}

// takeLast removes the last sequence from a binding, and returns its job for a requeue. It returns
// nil if the sequence has no job, or a canceled one, which it drops.
func (p *Producer) takeLast(now time.Duration, b *binding) *Job {
	j := b.takeLast()
	if j == nil {
		return nil
	}
	if j.canceled {
		p.drop(now, j)
		return nil
	}
	p.totalsOf(j).count(jobsRequeued)
	return j
}

// requeueUnstarted requeues the jobs above a sequence, which a leaving worker has not started.
func (p *Producer) requeueUnstarted(now time.Duration, b *binding, keep uint64) {
	for b.dispatched > keep && b.jobs.length > 0 {
		if j := p.takeLast(now, b); j != nil {
			p.requeue(now, j)
		}
	}
}

// requeueRecalled dispatches a recalled job to the idle worker for which it was recalled, if that is still possible.
//
// It requeues the job if there is no such worker, or if that worker is busy by now. It also requeues the job if packed
// dispatch may find a better worker, or if buffering is off, because another job may then have the turn. The same holds
// if the job has expired, cannot be sent now, or avoids the worker's pod.
func (p *Producer) requeueRecalled(now time.Duration, b *binding, sequence uint64, j *Job) {
	switch target := p.workers.answerRecall(b, sequence); {
	case target == nil || p.cfg.Packed || !p.lanes.of(j).mayBufferAt(target) || target.held > 0 || target.freeDemand() == 0 || p.clock.pastDeadline(now, j):
		p.requeue(now, j)
	case p.held.payloads.lacks(j) || !p.workers.admitsSend(j):
		p.requeue(now, j)
	case !p.avoids(now, j, target):
		p.assign(now, target, j)
	default:
		p.requeue(now, j)
		if p.backlogOf(j).listOf(j).line == &p.backlogOf(j).waiting[j.priority()] { // from there it would return to a busy worker
			p.backlogOf(j).setAside(now, j)
		}
	}
}

// endWait takes a dead, delayed or scheduled job out of its list before its time, and has the queue store that.
func (p *Producer) endWait(now time.Duration, j *Job) {
	p.backlogOf(j).remove(j)
	p.revise(j, now)
	p.storage.markUnsaved(j)
}

// Redrive puts a dead, delayed or scheduled job at the end of the backlog, and reports whether there was
// one. A dead job gets all its attempts again. A job whose deadline has passed does not change.
func (p *Producer) Redrive(now time.Duration, id string) bool {
	j := p.held.get(id)
	if p.stopped || j == nil || j.state != jobDead && j.state != jobDelayed && j.state != jobScheduled || p.clock.pastDeadline(now, j) {
		return false
	}
	p.endWait(now, j)
	if j.state == jobScheduled {
		p.totalsOf(j).countArrival(false)
	}
	started := j.state == jobDelayed && !j.mayHaveInherited()
	if j.state == jobDead {
		j.Attempt, j.isolated = 1, false
		t := j.editRuns()
		t.failures, t.podFailures, t.deaths = nil, nil, 0
		t.paged = false
		t.spared, t.outage, t.crash, t.canary = false, outageMark{}, crashMark{}, canary.Mark{}
		p.lanes.deadlines.watch(j) // the clock may have been set back since its entry was removed
	}
	if j.runs != nil && j.state != jobScheduled {
		j.runs.due = now
	}
	if started || !p.block(j) {
		p.enqueue(now, j)
	}
	p.pump(now)
	return true
}
