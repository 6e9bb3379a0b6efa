package core

import (
	"container/heap"
	"slices"
	"time"
)

// A canceled job is never dispatched again. If no worker has it, it is dropped at once. Otherwise it
// stays with its binding until the worker answers, so that the worker counts as busy while its
// handler runs. A confirmation still counts then, and any other end drops the job. The queue
// stores the job as dropped from the start, so a restart forgets no cancellation.
//
// A job that is dropped with its binding, by a restart, or while it waits may still run at a
// worker that lost its binding. That worker names the job when it registers again, and is told
// to stop it. Its confirmation does not count.

// staleRun is the sequence in a Cancel that stands for the job of an earlier binding.
const staleRun = 0

// maxCanceled is how many canceled jobs the controller remembers after it has dropped them.
const maxCanceled = 10_000

// wasCanceled reports whether the latest job with that MessageID was canceled.
func (p *Producer) wasCanceled(id string) bool {
	if j := p.jobs.Get(id); j != nil {
		return j.canceled
	}
	return p.lastCanceled.find(p.Origin, id) != nil
}

// HeldBack reports whether a job was loaded, and waits for the workers to say whether they
// run it or have finished it. Only a later Cancel can tell how such a job ends.
func (p *Producer) HeldBack(now time.Duration, id string) bool {
	j := p.jobs.Get(id)
	return j != nil && j.state == jobWaiting && j.loaded && now < p.holdBackUntil
}

// Cancel cancels a job and returns it. It returns nil if the controller does not hold the job,
// or has not accepted it yet. A job that is already ending does not change.
func (p *Producer) Cancel(now time.Duration, id string) *Job {
	j := p.jobs.Get(id)
	if p.stopped || j == nil || j.state == jobStored {
		return nil
	}
	if p.cancel(now, j) {
		p.pump(now)
	}
	return j
}

// cancel reports whether it has changed the job.
func (p *Producer) cancel(now time.Duration, j *Job) bool {
	if j.canceled || j.state >= jobEnding {
		return false
	}
	if j.state == jobDead {
		j.editRuns().canceledDead = true
	}
	j.canceled = true
	if b := j.binding; b != nil {
		b.canceled = append(b.canceled, j.sequence)
		p.markUnsaved(j)
		p.sendCancel(b, j.sequence)
	} else {
		p.unlist(j)
		p.drop(now, j)
	}
	return true
}

// Dropped reports whether the job was dropped. It is final once the controller no longer holds the
// job.
func (j *Job) Dropped() bool { return j.dropped }

// unlist removes a scheduled, waiting, delayed or dead job from its list.
func (p *Producer) unlist(j *Job) {
	switch j.state {
	case jobScheduled:
		p.scheduled.remove(j)
	case jobWaiting:
		p.listOf(j).remove(j)
	case jobDead:
		p.dead.remove(j)
	case jobDelayed:
		heap.Remove(&p.delayed, j.runs.heapIndex)
	}
}

// drop drops a job that is in no list and at no worker.
func (p *Producer) drop(now time.Duration, j *Job) {
	j.dropped = true
	p.completeOnceSaved(now, j)
}

// dropReturned drops a canceled job that its worker has not completed. No attempt is charged.
func (p *Producer) dropReturned(now time.Duration, b *binding, x Exception, j *Job) {
	if x.Kind != Recalled {
		if b.done++; p.pastDeadline(now, j) {
			p.overload.cutOff(now, p.lifetime(j), now-b.progressedAt)
		}
	}
	p.endRecalls(b, func(r recall) bool { return r.sequence == x.Sequence })
	p.drop(now, j)
}

// succeed ends a job that a worker has confirmed. If it was canceled, the queue has it as
// dropped, which is corrected to done first.
func (p *Producer) succeed(now time.Duration, j *Job, result *Result) {
	if result = result.Within(p.cfg.Results.MaxBytes); result != nil {
		p.results.set(j, result)
	}
	if !j.canceled {
		p.complete(now, j)
		return
	}
	j.canceled = false
	p.completeOnceSaved(now, j)
}

// completeOnceSaved completes a job after a queue that keeps progress has stored whether the
// job was dropped.
func (p *Producer) completeOnceSaved(now time.Duration, j *Job) {
	if !p.cfg.Keeps {
		p.complete(now, j)
		return
	}
	p.setState(j, jobEnding)
	p.markUnsaved(j)
}

// repeatCancels asks a worker again to stop the canceled jobs that it still holds or runs.
func (p *Producer) repeatCancels(b *binding) {
	b.canceled = slices.DeleteFunc(b.canceled, func(sequence uint64) bool { return b.job(sequence) == nil })
	for _, sequence := range b.canceled {
		p.sendCancel(b, sequence)
	}
	if b.occupied && p.wasCanceled(b.reg.RunningID) {
		p.sendCancel(b, staleRun)
	}
}

func (p *Producer) sendCancel(b *binding, sequence uint64) {
	if !b.suspended {
		p.emit(Effect{Kind: Cancel, Peer: b.peer, Link: &b.link, Session: p.session, Binding: b.id, Sequence: sequence})
	}
}

// Cancel returns a job that has not started, as Recall does. If the job runs, the worker actor is told
// once to stop it.
func (c *Consumer) Cancel(now time.Duration, from Peer, session, binding, sequence uint64) {
	if r := c.running; c.current(from, session, binding) && r != nil && r.cancelSequence() == sequence {
		switch {
		case r.announced != 0: // the worker actor does not have it yet
			c.running = nil
		case !r.canceled:
			r.canceled = true
			c.emit(Effect{Kind: Interrupt, Session: r.session, Binding: r.binding, Sequence: r.delivery.Sequence, Delivery: r.delivery})
		}
	}
	c.Recall(now, from, session, binding, sequence)
}

// cancelSequence is the sequence by which a Cancel names the job.
func (r *running) cancelSequence() uint64 {
	if r.stale {
		return staleRun
	}
	return r.sequence
}

// runningID is the MessageID of the job that the worker actor has, or "".
func (c *Consumer) runningID() string {
	if r := c.running; r != nil && r.announced == 0 {
		return r.delivery.ID
	}
	return ""
}

// returnCanceled returns the canceled job of a worker actor that was restarted.
func (c *Consumer) returnCanceled(now time.Duration) {
	sequence := c.running.sequence
	c.running = nil
	c.returnJob(now, sequence)
}
