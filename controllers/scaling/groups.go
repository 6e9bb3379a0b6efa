package scaling

import (
	"math"

	"github.com/workpull/operator/internal/fullgroups"
)

// slotsInGroups is the sum of the slots for each class of full groups and for all other jobs, and the limit that reduced
// it. Blocked jobs count, so that a full group gets all the slots that it may use. It gets no more.
func (d demand) slotsInGroups(s *Snapshot, p plan) (float64, Limit) {
	full := p
	full.ahead = 0
	forFull, by := 0.0, Unlimited
	for i := 0; d.blocked > 0 && i < len(s.FullGroupClasses); i++ {
		c := s.FullGroupClasses[i]
		c.Blocked = int(math.Ceil(float64(c.Blocked) * (d.blocked / float64(s.Blocked)))) // with its part of the sources' messages
		slots, _ := d.take(c, s.BlockedRate*float64(c.Blocked)/d.blocked).slots(full)
		if slots > float64(c.Slots) {
			slots, by = float64(c.Slots), GroupConcurrency
		}
		forFull += slots
	}
	if by == GroupConcurrency && s.LimitedLanes > 0 { // the producer describes such a lane as a full group
		by = LaneLimit
	}
	slots, capped := d.slots(p)
	if capped && by == Unlimited {
		by = Jobs
	}
	return forFull + slots, by
}

// take removes the jobs and arrivals of a class from the demand, and returns them. The producer does not say whose
// jobs are overdue. They stay with the other jobs if possible, because there they are sure to get a slot each.
func (d *demand) take(c fullgroups.Class, arrivals float64) demand {
	part := *d
	part.running = min(d.running, float64(c.Dispatched))
	part.overdue = max(0, d.overdue-(d.running-part.running))
	part.queued = min(d.queued, float64(c.Blocked+max(c.Slots, c.Dispatched))-part.running)
	part.jobs = part.queued + part.running
	part.arrivals = min(d.arrivals, arrivals)

	d.running -= part.running
	d.overdue -= part.overdue
	d.queued -= part.queued
	d.jobs -= part.jobs
	d.arrivals -= part.arrivals
	return part
}
