package scaling

import (
	"slices"
	"time"
)

const (
	// secondPodAfter is how long jobs must fail until a producer's only pod gets a second beside it. That pod may be the cause.
	secondPodAfter = 5 * time.Minute
	// TripsAgainWithin is how long a restarted producer may take to notice an outage that it has forgotten.
	TripsAgainWithin = time.Minute
)

// Outage is what is remembered of a tripped circuit breaker. It is zero while jobs succeed.
type Outage struct {
	// Tripped is true while the pools must not grow. Lasting is true too once the producer reports failing jobs.
	// Before that, a few quick bad jobs between two good ones may be the cause.
	Tripped, Lasting bool
	// Session is the session whose breaker has tripped. Restarted is when a later one first answered, or zero.
	Session   uint64
	Restarted time.Time
}

// advance returns the outage after a snapshot, which may be nil.
func (o Outage) advance(s *Snapshot, now time.Time) Outage {
	switch {
	case s == nil:
	case s.BreakerTripped:
		return Outage{Tripped: true, Lasting: s.FailingFor > 0 || o.Lasting && s.Confirmed == 0, Session: s.Session}
	case !o.Tripped || s.Session == o.Session || s.Confirmed > 0:
		return Outage{}
	case o.Restarted.IsZero():
		o.Restarted = now
	case now.Sub(o.Restarted) >= TripsAgainWithin:
		return Outage{}
	}
	return o
}

// outageSize bounds the pods of a pool during an outage. It is zero at other times, and for a pool that may have no pod.
type outageSize struct {
	least, most int
	// forProbes is the part of them that the probes need. A budget may give the other places to other pools.
	forProbes int
}

// sizeForOutage keeps each pool at its size. A pool at zero may get one pod, and no pool keeps more than the jobs could occupy.
func (d *deciding) sizeForOutage() {
	s := d.producer.Snapshot
	if !d.outage.Tripped || s == nil {
		return
	}
	jobs := int(d.demand.jobs)
	if !d.rateSpent {
		jobs += int(orZero(s.Delayed)) // a job is delayed after each failure
	}
	for _, v := range d.views {
		if v.Autoscaling != nil && v.bounds.max.pods > 0 {
			v.outage = outageSize{least: min(v.size(), (jobs+v.Slots-1)/v.Slots), most: max(v.size(), v.bounds.min.pods, 1), forProbes: 1}
		}
	}
	if jobs > 0 && s.FailingFor >= secondPodAfter {
		d.keepSecondPod()
	}
}

// size is the number of pods that the pool was to have before this decision, within its maximum.
func (v *view) size() int {
	switch {
	case v.Autoscaling == nil:
		return v.bounds.max.pods
	case v.last.Suspended:
		return 0
	}
	return min(v.base, v.bounds.max.pods)
}

// keepSecondPod gives the probes two pods if all pods are in one pool. If that pool may have only one, another pool gets the second.
func (d *deciding) keepSecondPod() {
	used := slices.DeleteFunc(slices.Clone(d.views), func(v *view) bool { return v.size() == 0 })
	if len(used) != 1 {
		return
	}
	only := used[0]
	if o := &only.outage; o.most > 0 && only.bounds.max.pods > 1 {
		o.least, o.most, o.forProbes = max(o.least, 2), max(o.most, 2), 2
		return
	}
	var next *view
	for _, v := range d.views {
		if v != only && v.outage.most > 0 && (next == nil || v.Weight > next.Weight) {
			next = v
		}
	}
	if next != nil && only.size() == 1 {
		next.outage.least = 1
	}
}

// withinOutage returns the number of pods that the pool gets in place of those that its jobs want.
func (d *deciding) withinOutage(v *view, wanted int) int {
	o := v.outage
	if o.most == 0 {
		return wanted
	}
	pods := min(max(wanted, o.least), o.most)
	switch {
	case v.bounds.max.by == Budget && pods == v.bounds.max.pods:
		v.limit = Budget
	case pods != wanted || d.outage.Lasting && o.least > 0:
		v.limit = CircuitBreaker
	}
	return pods
}
