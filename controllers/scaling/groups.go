package scaling

// slotsInGroups is the sum of the slots for the jobs of full groups and for all other jobs, and the limit that reduced
// it. Blocked jobs count, so that a full group gets all the slots that it may use. It gets no more.
func (d *demand) slotsInGroups(a *Autoscaling, ahead float64) (float64, Limit) {
	full, others := d.splitGroups()
	forFull, _ := full.slots(a, 0)
	slots, capped := others.slots(a, ahead)
	switch {
	case forFull > d.groupSlots:
		return slots + d.groupSlots, GroupConcurrency
	case capped:
		return slots + forFull, Jobs
	default:
		return slots + forFull, Unlimited
	}
}

// splitGroups separates the jobs of full groups from the others. Full groups have the blocked jobs, and one job for each
// slot that they may use. The producer does not say which of those run, so running jobs count first.
func (d *demand) splitGroups() (full, others demand) {
	if d.blocked == 0 {
		return demand{}, *d
	}
	full, others = *d, *d
	full.running = min(d.running, d.groupSlots)
	full.overdue = min(d.overdue, full.running)
	full.queued = min(d.queued, d.blocked+d.groupSlots-full.running)
	full.jobs = full.queued + full.running
	full.arrivals = min(d.arrivals, d.blockedArrivals)

	others.running -= full.running
	others.overdue -= full.overdue
	others.queued -= full.queued
	others.jobs -= full.jobs
	others.arrivals -= full.arrivals
	return full, others
}
