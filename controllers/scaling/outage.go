package scaling

import (
	"slices"
	"time"
)

const (
	// longestHold is how long a job may wait for a worker until pools grow in spite of the breaker. Only running it shows
	// whether it is a good job behind bad ones.
	longestHold = 50 * time.Second
	// A producer's only pod gets a second beside it while jobs have failed for a time between these. That pod may be the cause.
	secondPodAfter, secondPodUntil = 5 * time.Minute, 15 * time.Minute
	// TripsAgainWithin is how long a restarted producer may take to notice an outage that it has forgotten.
	TripsAgainWithin = time.Minute
)

// Outage is what a tripped circuit breaker or a stalled queue means for the pools. It is zero while jobs succeed.
type Outage struct {
	// Tripped is true while the pools must not grow. Lasting is true too once the producer reports failing jobs.
	// Before that, a few quick bad jobs between two good ones may be the cause.
	Tripped, Lasting bool
	// OfQueue is true if the queue is the cause.
	OfQueue bool
}

func (o Outage) limit() Limit {
	if o.OfQueue {
		return QueueStalled
	}
	return CircuitBreaker
}

// advance returns the outage after a snapshot, which may be nil.
func (o Outage) advance(s *Snapshot) Outage {
	switch {
	case s == nil:
		return o
	case s.Unstored > 0:
		return Outage{Tripped: true, Lasting: true, OfQueue: true}
	case s.BreakerTripped && s.Waited < longestHold:
		return Outage{Tripped: true, Lasting: s.FailingFor > 0}
	}
	return Outage{}
}

// outageSize bounds the pods of a pool during an outage. It is zero at other times, and for a pool that may have no pod.
type outageSize struct {
	least, most int
	// forProbes is the part of them that the probes need. A budget may give the other places to other pools.
	forProbes int
}

// sizeForOutage keeps each pool from growing. A pool at zero may get one pod.
func (d *deciding) sizeForOutage() {
	s := d.producer.Snapshot
	if !d.outage.Tripped || s == nil {
		return
	}
	for _, v := range d.views {
		if v.Autoscaling != nil && v.bounds.max.pods > 0 {
			v.outage = outageSize{most: max(v.size(), v.bounds.min.pods, 1), forProbes: 1}
		}
	}
	hasJobs := d.demand.jobs > 0 || !d.rateSpent && s.Delayed > 0
	if hasJobs && s.FailingFor >= secondPodAfter && s.FailingFor < secondPodUntil {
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
		o.least, o.most, o.forProbes = 2, max(o.most, 2), 2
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
		v.limit = d.outage.limit()
	}
	return pods
}
