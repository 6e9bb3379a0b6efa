package scaling

import (
	"cmp"
	"time"
)

const (
	// assumedStart is the start time of a pool that has measured none.
	assumedStart = 30 * time.Second
	// startMargin allows for a start that is slower than the mean.
	startMargin = 10 * time.Second
)

// expectScheduled counts the first scheduled or periodic job as waiting, if there is no other job and a pod has to start
// now to be ready for it. So bounds, weights and policies apply as for any job.
func (d *deciding) expectScheduled() {
	s := d.producer.Snapshot
	if s == nil || !s.Expects() || d.demand.jobs > 0 || d.rateSpent || !d.expects(s.At.Add(s.NextDue)) {
		return
	}
	d.dueSoon = true
	d.demand.jobs, d.demand.queued, d.demand.flow = 1, 1, 0
}

// expects reports whether a pod has to start now for a job that is due at a time. Otherwise it sets wakeAt.
func (d *deciding) expects(due time.Time) bool {
	start := d.firstStart()
	if start == 0 {
		return false
	}
	// A job stays expected when its pod starts fast, and so lowers the start time. The due time varies a little
	// between snapshots.
	if due.After(d.expected.Add(time.Second)) {
		if at := due.Add(-start - startMargin); at.After(d.now) {
			d.wakeAt = at
			return false
		}
		d.expected = due
	}
	return true
}

// firstStart returns the longest start time of the pools that grow first, or zero if no pool can grow.
func (d *deciding) firstStart() (longest time.Duration) {
	var weight int32
	for _, v := range d.views {
		if v.Autoscaling == nil || v.bounds.max.pods == 0 {
			continue
		}
		start := cmp.Or(v.StartTime, assumedStart)
		if longest == 0 || v.Weight > weight || v.Weight == weight && start > longest {
			weight, longest = v.Weight, start
		}
	}
	return longest
}
