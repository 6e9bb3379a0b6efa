package core

import (
	"fmt"
	"slices"
	"time"
)

// The jobs of a unique key take turns (docs/decisions/048-keys-tags-and-periodic-jobs.md). While none of them runs, the
// oldest due one is in the backlog, and the other due ones are blocked. A scheduled or delayed job is not due, and
// neither is a join that waits for members. producer_keys_replace.go has the rules by which a job ends another.
//
// The rules need only the stored jobs and their order, so a load applies them again. A job with a key is never
// buffered at a worker, where nothing could replace it.

// admitKeyed admits a new job with a unique key as soon as it is stored, because its receipt names an earlier job of the
// key that it has replaced, and one that stays. Either can be nil.
func (p *Producer) admitKeyed(now time.Duration, j *Job) (replaced, kept *Job) {
	p.settleKeys(now)
	p.admit(now, j)
	r := p.keys.rivals[j]
	if r == nil {
		return nil, nil
	}
	earlier := slices.Clone(r.class.unfinished)
	p.settleKeys(now)
	for _, r := range earlier {
		if r.replacedBy() == j.ID {
			replaced = r.Job
		}
	}
	for other := range p.keys.unfinished(j.uniqueKey()) {
		if other != j {
			return replaced, other
		}
	}
	return replaced, nil
}

// mayRun reports whether a worker has a job, or may still report that it has.
func (p *Producer) mayRun(j *Job) bool {
	return j.state == jobDispatched || j.mayBeAdopted() && p.lanes.holdsBack()
}

// awaitsKey reports whether a job that does not run must wait for another with its unique key. A new job waits until its
// key is settled.
func (p *Producer) awaitsKey(j *Job) bool {
	r := p.keys.rivals[j]
	if r == nil {
		return j.state == jobStored && j.uniqueKey() != "" && p.keys.used(j.uniqueKey())
	}
	c := r.contest()
	if len(c.running) > 0 || c.adoptable > 0 && p.lanes.holdsBack() && !j.loaded { // a loaded job is held back itself
		return true
	}
	first := c.firstDue(nil)
	if first != nil && first.state == jobWaiting && j.after() != "" && r.covers(first) && !p.mayRun(first.Job) {
		first = c.firstDue(first) // the join replaces it, unless its tag makes it wait
	}
	return first != nil && first.StoreSequence < j.StoreSequence
}

// settleKeys applies the rules to the keys whose jobs have changed.
func (p *Producer) settleKeys(now time.Duration) {
	for c, changed := p.keys.takeUnsettled(); c != nil; c, changed = p.keys.takeUnsettled() {
		for _, r := range changed {
			if r.state == jobBlocked && p.tags.awaitsMembers(r.Job) {
				r.setDue(false)
			}
		}
		for _, r := range changed {
			if like := r.class.unfinished; len(like) > 1 {
				p.replaceCovered(now, like)
			}
		}
		for _, r := range changed {
			p.demote(r.Job)
		}
		p.demote(c.holder)
		p.releaseNext(now, c)
		p.keys.settled(c)
	}
}

// demote takes a job out of the backlog if it must wait for its key.
func (p *Producer) demote(j *Job) {
	if j.state == jobWaiting && p.awaitsKey(j) {
		p.backlogOf(j).remove(j)
		p.setState(j, jobBlocked)
	}
}

// releaseNext ends the wait of the job that has the key's turn. A demoted job has waited in the backlog before, so it goes
// to the head. Otherwise an earlier job that keeps snoozing would send it to the end each time.
func (p *Producer) releaseNext(now time.Duration, c *contest) {
	next := c.firstDue(nil)
	if next != nil && next.state == jobWaiting {
		next = c.firstDue(next)
	}
	switch {
	case next == nil || next.state != jobBlocked || p.tags.isWaiter(next.Job) || p.tags.awaitsRoom(next.Job) || p.awaitsKey(next.Job):
	case next.demoted:
		p.requeue(now, next.Job)
	default:
		p.arrive(now, next.Job)
	}
}

// checkBlocked verifies that the keys are settled, and that no job is blocked without a reason.
func (p *Producer) checkBlocked() error {
	for j := range p.held.jobs.All() {
		forKey := j.state == jobBlocked && !p.tags.isWaiter(j) && !p.tags.awaitsRoom(j)
		switch r := p.keys.rivals[j]; {
		case forKey && !p.awaitsKey(j):
			return fmt.Errorf("job %s is blocked without a reason", j.ID)
		case r == nil, j.state == jobBlocked && !forKey && !p.tags.awaitsMembers(j): // it is due once it has arrived again
		case (r.dueIndex >= 0) != (forKey || j.state == jobWaiting):
			return fmt.Errorf("job %s is %s, and has the place %d among the due jobs of its key", j.ID, j.state, r.dueIndex)
		case j.state == jobWaiting && (len(r.contest().running) > 0 || r.dueIndex > 0):
			return fmt.Errorf("job %s may be dispatched while another job has the turn of its key", j.ID)
		}
	}
	return nil
}
