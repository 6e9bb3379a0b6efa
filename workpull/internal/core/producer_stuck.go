package core

import (
	"slices"
	"time"
)

// awaited reports whether a late job holds up a join of its tag, or a later job with its unique key. A job that would
// wait anyway, for a scheduled member or for another tag, does not count.
func (p *Producer) awaited(now, silent time.Duration, j *Job) bool {
	if s := p.tags.setOf(j); s != nil && s.tag.inState[jobScheduled] == 0 && (s.waiters.length > 0 || s.tag.joinExpired.during(now, silent)) {
		return true
	}
	if j.uniqueKey() == "" {
		return false
	}
	r := p.keys.rivals[j]
	ready := func(next *rival) bool {
		return p.tags.joins[next.Job] == nil || p.tags.joins[next.Job].busySet() == nil
	}
	return r != nil && slices.ContainsFunc(r.contest().due, ready) || j.binding.successorExpired.during(now, silent)
}

// noteExpiry notes what a job was waiting for at its deadline.
func (p *Producer) noteExpiry(now time.Duration, j *Job) {
	switch {
	case j.state != jobBlocked:
		p.lanes.of(j).noteExpiry(now, j)
	case p.tags.isWaiter(j):
		p.tags.noteExpiry(now, j)
	case p.keys.rivals[j] != nil:
		for _, r := range p.keys.rivals[j].contest().running {
			r.binding.noteSuccessorExpiry(now)
		}
	}
}
