package core

import "time"

// A canceled job is never dispatched again. If no worker has it, it is dropped at once. Otherwise it
// stays with its binding until the worker answers, so that the worker counts as busy while its
// handler runs. A confirmation still counts then, and any other end drops the job. The queue
// stores the job as dropped from the start, so a restart forgets no cancellation.
//
// A job that is dropped with its binding, by a restart, or while it waits may still run at a
// worker that lost its binding. That worker names the job when it registers again, and is told
// to stop it. Its confirmation does not count.

// maxCanceled is how many canceled jobs the controller remembers after it has dropped them.
const maxCanceled = 10_000

// Cancel cancels a job and returns it. It returns nil if the controller does not hold the job,
// or has not accepted it yet. A job that is already ending does not change.
func (p *Producer) Cancel(now time.Duration, id string) *Job {
	j := p.held.get(id)
	if p.stopped || j == nil || j.state == jobStored {
		return nil
	}
	if p.cancel(now, j) {
		p.lanes.noteGivenUp(j)
		p.pump(now)
	}
	return j
}

// cancel cancels a job. It reports false if the job was already canceled or ending.
func (p *Producer) cancel(now time.Duration, j *Job) bool {
	if j.canceled || j.state >= jobEnding {
		return false
	}
	if j.state == jobDead || j.state == jobDispatched && j.hasStartBy() && !p.clock.pastDeadline(now, j) {
		j.editRuns().canceledSpared = true
	}
	j.canceled = true
	if j.binding != nil {
		p.storage.markUnsaved(j)
		p.workers.cancel(j)
	} else {
		p.backlogOf(j).remove(j)
		p.drop(now, j)
	}
	return true
}

// dropReturned drops a canceled job that its worker has not completed. No attempt is charged.
func (p *Producer) dropReturned(now time.Duration, b *binding, x Exception, j *Job) {
	if x.Kind != Recalled && p.clock.pastDeadline(now, j) {
		p.backlogOf(j).overload.cutOff(now, p.clock.lifetime(j), now-b.progressedAt)
	}
	if x.Kind != Recalled {
		p.noteLastRun(b, j, b.beganAt(now, j), now)
	}
	p.workers.endRecalls(b, func(r recall) bool { return r.sequence == x.Sequence })
	p.drop(now, j)
}

// runsCanceled reports whether the worker still runs a canceled job that it received under an earlier binding. If
// several jobs have had the same MessageID, the latest one decides.
func (p *Producer) runsCanceled(b *binding) bool {
	if !b.occupied {
		return false
	}
	if j := p.held.get(b.reg.RunningID); j != nil {
		return j.canceled
	}
	r, _ := p.lastCanceled.Find(p.Origin, b.reg.RunningID)
	return r != nil
}
