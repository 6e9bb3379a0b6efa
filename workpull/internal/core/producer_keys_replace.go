package core

import (
	"slices"
	"time"

	"github.com/workpull/operator/job"
)

// A job replaces an earlier one of its class that does not run, expires no later, and is no nearer to its start.
// A confirmed job ends all earlier ones of its work.
//
// The queue stores each such drop before any further confirmation, and before the receipt that reports it. Otherwise the
// later job could be gone after a restart, and the earlier one would run after it.

// readiness says how near a job is to its start.
type readiness uint8

const (
	notDue readiness = iota
	// mayBeDue is for a join that waits for its key or its release, and may then have to wait for members.
	mayBeDue
	isDue
)

func (r *rival) readiness() readiness {
	switch {
	case r.dueIndex < 0 && r.state != jobDispatched:
		return notDue
	case r.state == jobBlocked && r.after() != "" && !r.demoted:
		return mayBeDue
	}
	return isDue
}

// replaceCovered replaces the jobs of a class whose work a later one does.
//
// Each job that stays outlasts the later ones that are as ready. Only the first and the last of those stay, or edits with
// ever earlier deadlines would pile up.
func (p *Producer) replaceCovered(now time.Duration, class []*rival) {
	var later []*rival // those that stay, the newest first
	for _, r := range slices.Backward(slices.Clone(class)) {
		ready := r.readiness()
		if r.state == jobScheduled && r.runAt() <= p.clock.wall(now) { // the alarm is late
			ready = isDue
		}
		if at := slices.IndexFunc(later, func(by *rival) bool { return by.readiness() >= ready && by.covers(r) }); at >= 0 {
			p.replaceWaiting(now, r, later[at])
			continue
		}
		if r.canceled {
			continue
		}
		alike := func(other *rival) bool { return other.readiness() == ready }
		if last := slices.IndexFunc(later, alike); last >= 0 {
			if n := slices.IndexFunc(later[last+1:], alike); n >= 0 {
				p.replaceWaiting(now, later[last+1+n], later[last])
				later = slices.Delete(later, last+1+n, last+2+n)
			}
		}
		later = append(later, r)
	}
}

// replaceWaiting replaces a job unless it may be running. Its key keeps its place in the backlog, and its snooze.
func (p *Producer) replaceWaiting(now time.Duration, r, by *rival) {
	switch {
	case p.mayRun(r.Job):
		return
	case r.state == jobWaiting && r.contest().holder == r.Job:
		p.passPlace(now, r)
	case r.state == jobDelayed && r.runs.snoozed && r.runs.due > now:
		p.passSnooze(now, by.Job, r.runs.due)
	}
	p.replace(now, r.Job, by.Job)
}

// passPlace enqueues the key's next job behind one that is about to be replaced. Otherwise a key that is submitted often
// would never reach the head of a long backlog.
func (p *Producer) passPlace(now time.Duration, from *rival) {
	c := from.contest()
	next := c.firstDue(from)
	if next == nil || next.readiness() != isDue || p.lanes.of(next.Job) != p.lanes.of(from.Job) {
		return
	}
	j := next.Job
	if j.state == jobWaiting { // it gives up its own place, and its age
		p.backlogOf(j).remove(j)
		p.setState(j, jobBlocked)
	}
	p.setState(j, jobWaiting)
	p.backlogOf(j).pushBehind(now, j, from.Job)
	p.held.payloads.freeIfFarBack(j, j.prev, p.payloadsBudget())
	c.passTo(j)
}

// passSnooze snoozes a job, unless it runs or waits for as long anyway.
func (p *Producer) passSnooze(now time.Duration, j *Job, until time.Duration) {
	if j.state == jobDispatched || j.state == jobScheduled && j.runAt() >= p.clock.wall(until) || j.state == jobDelayed && j.runs.due >= until {
		return
	}
	p.backlogOf(j).remove(j)
	t := j.editRuns()
	t.due, t.snoozed, t.spared = until, true, false
	p.delay(now, j)
	p.storage.markUnsaved(j)
}

// mayHaveInherited reports whether a delayed job may have the snooze of another. Such a job has not waited for its tag yet.
func (j *Job) mayHaveInherited() bool { return j.token == 0 && j.runs.snoozed && j.uniqueKey() != "" }

// endEarlier ends the earlier jobs of the work that a worker has just confirmed. A dead run of an entry stays, as the
// record of its failure. An earlier job can be running only if the confirmation is late.
func (p *Producer) endEarlier(now time.Duration, j *Job) {
	r := p.keys.rivals[j]
	if r == nil {
		return
	}
	for next := r.class.work.all.head; next.Job != j; {
		earlier := next.Job
		if next = next.workNode.next; earlier.state != jobDead || !r.contest().periodic() {
			p.replace(now, earlier, j)
		}
	}
}

// replace cancels a job for a later one.
func (p *Producer) replace(now time.Duration, j, by *Job) {
	if !j.canceled {
		j.setSuccessor(by.ID)
		p.cancel(now, j)
	}
	p.storage.saveFirst()
}

// Replaces reports whether a new job with some options would replace one in its lane, and so needs no room there.
func (p *Producer) Replaces(o *job.Options) bool {
	j := (*Job)(p.keys.single.Get(o.UniqueKey))
	if c := p.keys.contests[o.UniqueKey]; c != nil {
		if w := p.keys.works[c.workName(o)]; w != nil {
			j = w.all.tail.Job
		}
	}
	if j == nil || j.state == jobDead || p.mayRun(j) || p.lanes.of(j) != p.lanes.route(o) {
		return false
	}
	return j.kindName() == o.Kind && j.Group() == o.Group && j.tag() == o.Tag && j.after() == o.After && outlasts(wallTimeOf(o.Expires()), j.expiry(jobWaiting))
}
