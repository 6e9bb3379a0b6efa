package core

import (
	"container/heap"
	"slices"
	"time"
)

// This file has the ways into the backlog.

// listOf returns the list in which a job waits.
func (p *Producer) listOf(j *Job) *groupList {
	l := &p.waiting[j.priority()]
	switch {
	case j.isolated:
		l = &p.isolated
	case j.runs != nil && j.runs.overflow:
		l = &p.overflow.children
	case j.runs != nil && j.runs.setAside:
		l = &p.retries[j.priority()]
	case j.loaded && p.holdsBack():
		l = &p.loaded[j.priority()]
	}
	return p.groupList(p.groups.of(j), l)
}

// allLines returns the lines of all waiting jobs.
func (p *Producer) allLines() []*line {
	all := []*line{&p.isolated, &p.overflow.children}
	for i := range priorities {
		all = append(all, &p.retries[i], &p.waiting[i], &p.loaded[i])
	}
	return all
}

// length counts the jobs in all lines.
func (p *Producer) length() int {
	return p.waiting.length() + p.retries.length() + p.loaded.length() + p.isolated.length + p.overflow.children.length
}

// wait marks a job as waiting.
func (p *Producer) wait(now time.Duration, j *Job) {
	p.setState(j, jobWaiting)
	p.ages.add(now, j)
	if j.runs != nil {
		j.runs.setAside = false
	}
}

// enqueue puts a job at the end of the backlog.
func (p *Producer) enqueue(now time.Duration, j *Job) {
	p.wait(now, j)
	l := p.listOf(j)
	p.payloads.append(j, l.tail, p.Budget.Payloads)
	l.pushBack(j)
}

// arrive enqueues a job that was accepted or has become due.
func (p *Producer) arrive(now time.Duration, j *Job) {
	blocked := p.groups.blocked
	p.enqueue(now, j)
	p.arrived++
	p.arrivedBlocked += uint64(p.groups.blocked - blocked)
}

// requeue puts a job at the head of the backlog, behind the older jobs there.
func (p *Producer) requeue(now time.Duration, j *Job) {
	p.wait(now, j)
	p.listOf(j).pushFront(j)
}

// takeLast removes the last sequence from a binding, and returns its job for a requeue. It returns
// nil if the sequence has no job, or a canceled one, which it drops.
func (p *Producer) takeLast(now time.Duration, b *binding) *Job {
	j := b.jobs.popBack()
	b.dispatched--
	if j == nil {
		return nil
	}
	b.release(j)
	if j.canceled {
		p.drop(now, j)
		return nil
	}
	p.requeued++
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

// requeueAll requeues the jobs of a binding that has ended.
func (p *Producer) requeueAll(now time.Duration, b *binding, why Reason) {
	// A worker that says its end, or is watched, ends alone: its process lives on.
	alone := b.held == 1 && (why == ReasonStopped || !b.sharedProcess(b.first()))
	if b.holds() > 0 {
		b.process.lastDeathToken = p.lastToken
	}
	e := &endedBinding{binding: b, at: now, dispatched: b.dispatched}
	for b.jobs.length > 0 {
		j := p.takeLast(now, b)
		if j == nil {
			continue
		}
		if why != ReasonIllegal { // it may continue there, and then its outcome counts
			t := j.editRuns()
			t.openAttempts = keepLast(append(t.openAttempts, openAttempt{token: j.token, peer: b.peer}))
			e.held = append(e.held, lostAttempt{j.sequence, HeldAttempt{ID: j.ID, Token: j.token, Attempt: j.Attempt, Revision: j.Revision()}})
		}
		p.requeueLost(now, b, j, why, alone)
	}
	if len(e.held) > 0 {
		p.ended[b.id] = e
	}
}

// requeueLost requeues a job whose binding has ended. After the death of a worker that was not
// leaving, the job is charged or becomes a suspect. Every other end is an interruption.
//
// A job can cause its interruptions too: the kubelet kills a pod that fills its disk, and a job may
// be longer than any drain. So a job becomes a suspect if its pod was killed, or if it is
// interrupted very often. It is charged only once it runs alone.
func (p *Producer) requeueLost(now time.Duration, b *binding, j *Job, why Reason, alone bool) {
	vanished := why == ReasonGone || why == ReasonReplaced
	died := (vanished || why == ReasonStopped) && !b.draining
	killed := vanished && b.draining || why == ReasonPodEnded
	ran := j.sequence <= b.started
	switch {
	case died && (!alone || !ran): // it may have run, for less than the worker takes to say so
		if ran {
			p.failedAt(now, b.pod, j)
			p.crashes.note(now, b, j)
		}
		p.suspect(now, b, j)
	case died:
		p.chargeDeath(now, b, j, string(why))
	case !ran:
		p.requeue(now, j)
	case !killed && j.Interruptions() < maxInterruptions:
		j.editRuns().interruptions++
		p.requeue(now, j)
	case !alone || !j.isolated:
		j.editRuns().interruptions++
		p.suspect(now, b, j)
	case killed:
		p.chargeDeath(now, b, j, "pod evicted or killed")
	default:
		p.chargeDeath(now, b, j, "interrupted too often: "+string(why))
	}
}

// requeueRecalled dispatches a recalled job to the worker for which it was recalled. It requeues
// the job if that worker is busy by now, or if packed dispatch may find a better one. It also does so
// if another priority may have the turn, or the job has expired.
func (p *Producer) requeueRecalled(now time.Duration, b *binding, sequence uint64, j *Job) {
	var target *binding
	if i := slices.IndexFunc(b.recalls, func(r recall) bool { return r.sequence == sequence }); i >= 0 {
		target = p.bindings[b.recalls[i].target]
		b.recalls = slices.Delete(b.recalls, i, i+1)
	}
	if target != nil {
		p.awaitRecalled(target, false)
	}
	switch {
	case target == nil || p.cfg.Packed || p.unbuffered > 0 || target.held > 0 || target.freeDemand() == 0 || p.pastDeadline(now, j):
		p.requeue(now, j)
	case p.payloads.lacks(j) || !p.sending.admits(j, p.Budget.Sending):
		p.requeue(now, j)
	case !p.avoids(now, j, target):
		p.assign(now, target, j)
	default:
		p.requeue(now, j)
		if p.listOf(j).line == &p.waiting[j.priority()] { // from there it would return to a busy worker
			p.setAside(now, j)
		}
	}
}

// requeueDue moves the delayed jobs that are due to the backlog.
func (p *Producer) requeueDue(now time.Duration) {
	for len(p.delayed) > 0 && p.delayed[0].runs.due <= now {
		p.endDelay(now, heap.Pop(&p.delayed).(*Job))
	}
}

// endDelay ends a job's delay. The job keeps its place after its first failure, and always if it has a deadline.
// Later retries join the end, so that jobs which keep failing cannot take all slots.
func (p *Producer) endDelay(now time.Duration, j *Job) {
	if j.deadline() != 0 || !j.runs.snoozed && j.charged() == 1 {
		p.requeue(now, j)
	} else {
		p.enqueue(now, j)
	}
}

// Redrive puts a dead, delayed or scheduled job at the end of the backlog, and reports whether there was
// one. A dead job gets all its attempts again. A job whose deadline has passed does not change.
func (p *Producer) Redrive(now time.Duration, id string) bool {
	j := p.jobs.Get(id)
	if p.stopped || j == nil || j.state != jobDead && j.state != jobDelayed && j.state != jobScheduled || p.pastDeadline(now, j) {
		return false
	}
	p.unlist(j)
	p.revise(j, now)
	p.markUnsaved(j)
	if j.state == jobScheduled {
		p.arrived++
	}
	if j.state == jobDead {
		j.Attempt, j.isolated = 1, false
		t := j.editRuns()
		t.failures, t.podFailures, t.deaths = nil, nil, 0
		p.deadlines.watch(j) // the clock may have been set back since its entry was removed
	}
	p.enqueue(now, j)
	p.pump(now)
	return true
}
