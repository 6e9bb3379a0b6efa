package scaling

import (
	"math"
	"slices"
)

// overdueGrowth is the most slots that one overdue job adds under a rate limit. So a single hung job starts few pods.
const overdueGrowth = 4

// awaitRate removes the waiting jobs from the demand if a pod could start later and still be ready for the next of them.
func (d *deciding) awaitRate() {
	s := d.producer.Snapshot
	if s == nil || s.RateWait == 0 || d.expects(s.At.Add(s.RateWait)) {
		return
	}
	d.rateSpent = true
	m := &d.demand
	m.queued = min(m.queued, float64(s.Buffered))
	m.jobs, m.blocked, m.arrivals, m.flow = m.queued+m.running, 0, 0, 0
}

// slotsAtRate is the number of slots that the rate limit keeps busy: the rate times the time of an attempt. It is at
// least one, and infinite without a limit. The job time covers only confirmed jobs, so running jobs tell the rest.
func (d *demand) slotsAtRate(s *Snapshot) float64 {
	if s == nil || s.StartsPerSecond == 0 {
		return math.Inf(1)
	}
	longest := 0.0
	if len(s.RunningFor) > 0 {
		longest = slices.Max(s.RunningFor).Seconds()
	}
	usual, growth := d.jobTime, float64(overdueGrowth)
	if attempts := orZero(s.ServiceRate) + orZero(s.RejectionRate); attempts > 0 {
		// A rejected attempt counts as long as the longest running job, until it is overdue.
		usual += orZero(s.RejectionRate) / attempts * max(0, min(longest, unusual*d.jobTime)-d.jobTime)
		growth = min(growth, s.StartsPerSecond/attempts)
	}
	// Each overdue job has a slot of its own. At the full rate there would be more of them, in proportion.
	overdue := d.overdue
	if d.jobTime == 0 {
		overdue = d.running
	}
	overdue = max(overdue, min(overdue*growth, s.StartsPerSecond*(longest-usual)))
	// Long jobs that started in one burst keep their slots.
	lasting := d.running * min(1, d.jobTime/measuredOver.Seconds())
	return max(1, lasting, s.StartsPerSecond*usual+overdue)
}

// allowedSlots is the number of slots that a pool would need for all jobs that may run, and the limit that reduced it.
func (d *deciding) allowedSlots(p plan) (float64, Limit) {
	s := d.producer.Snapshot
	slots, by := d.demand.slotsInGroups(s, p)
	if timely := d.demand.slotsForDeadlines(s, p); timely > slots {
		slots, by = timely, Unlimited
	}
	if most := d.demand.slotsAtRate(s); slots > most || d.rateSpent && s.Waiting > 0 {
		slots, by = min(slots, most), RateLimit
	}
	if apart := d.slotsBesideBusyPods(p, slots); apart > slots {
		return apart, Unlimited
	}
	return slots, by
}

// manyDeclined is the number of runs in a row without a success from which the pods may be the cause.
const manyDeclined = 10

// limitHidesSickPod reports whether a pool needs one more pod than its limit keeps busy. Without a limit, a
// growing backlog would start that pod. Only its success shows that the others are sick.
func (d *deciding) limitHidesSickPod(by Limit) bool {
	return (by == RateLimit || by == GroupConcurrency || by == LaneLimit) && !d.rateSpent && !d.outage.Tripped && d.producer.Snapshot.DeclinedInARow >= manyDeclined
}
