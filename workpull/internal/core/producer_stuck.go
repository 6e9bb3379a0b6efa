package core

import "time"

// awaited reports whether a late job holds up a join of its tag, or a later job with its unique key. A job that would
// wait anyway, for a scheduled member or for another tag, does not count.
func (p *Producer) awaited(now, silent time.Duration, j *Job) bool {
	if t := p.tags.byName[j.tag()]; t != nil && t.inState[jobScheduled] == 0 && (t.waiters.length > 0 || t.joinExpired.during(now, silent)) {
		return true
	}
	if j.uniqueKey() == "" {
		return false
	}
	next := p.keys.newestOf(j.uniqueKey())
	return next != nil && next.state == jobBlocked && !p.tags.isWaiter(next) || j.binding.successorExpired.during(now, silent)
}

// noteExpiry notes what a job was waiting for at its deadline.
func (p *Producer) noteExpiry(now time.Duration, j *Job) {
	switch {
	case j.state != jobBlocked:
		p.lanes.of(j).noteExpiry(now, j)
	case p.tags.isWaiter(j):
		p.tags.noteExpiry(now, j)
	default:
		for _, elder := range p.keys.elders[j.uniqueKey()] {
			if elder.binding != nil {
				elder.binding.noteSuccessorExpiry(now)
			}
		}
	}
}
