package core

import "time"

// After a restart of the producer, workers may still run some of the loaded jobs, or have finished them. So the
// loaded jobs are held back for a while, in which the workers register and report them. New jobs are not held back.

// holdsBack reports whether the loaded jobs are held back.
func (c *common) holdsBack() bool { return c.holdBackUntil != 0 }

// holdBack holds the loaded jobs back until a time. The first call must come before any of them is added.
func (c *common) holdBack(until time.Duration) { c.holdBackUntil = until }

// endHoldBack reports whether the time of the loaded jobs has ended now. The caller must then call releaseLoaded for each lane.
func (c *common) endHoldBack(now time.Duration) bool {
	if !c.holdsBack() || now < c.holdBackUntil {
		return false
	}
	c.holdBackUntil = 0
	c.deadlines.resume()
	return true
}

// releaseLoaded puts the loaded jobs before all jobs that have arrived since.
func (bl *backlog) releaseLoaded() {
	for g := bl.groups.all.head; g != nil; g = g.node.next {
		for _, s := range g.lists {
			if s.length > 0 && s.line == &bl.loaded[s.head.priority()] {
				bl.listOf(s.head).prepend(s)
			}
		}
	}
}

// prepend moves all jobs of another list of the same group before those of this one.
func (s *groupList) prepend(other *groupList) {
	for j := s.head; j != nil; j = s.head {
		s.remove(j)
		other.pushBack(j)
	}
	s.jobList, other.jobList = other.jobList, jobList{}
	s.group.index()
}
