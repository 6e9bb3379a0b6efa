package scaling

import (
	"math"
	"slices"
	"time"
)

// fewPods is how many pods a pool may have while none works. The fault may be that of one node.
const fewPods = 3

// stuck reports whether a pod has been without use for so long that other pods get its share of the jobs.
//
// Workers are not ready while their producer is away. So the producer has to answer for StuckAfter
// before a worker that is not ready counts as stuck.
func (v *view) stuck(w *Worker, now time.Time) bool {
	if w.Paused {
		return true
	}
	if orZero(w.Held) > 0 {
		return false // it works, whatever its readiness probe says
	}
	if v.fails() {
		return true // none is ready
	}
	switch w.Phase {
	case Unscheduled, Failing:
		return now.Sub(w.Since) > StuckAfter
	case NotReady:
		return !v.unknown && now.Sub(w.Since) > StuckAfter && now.Sub(v.heardSince) > StuckAfter
	default:
		return false // a starting pod counts as capacity, so that slow starts do not create extra pods
	}
}

// mostPods is the greatest number of pods that the pool may have now, stuck ones included, however many jobs there are.
func (v *view) mostPods() int {
	most, present := min(v.bounds.max.pods, v.growth), v.counts.Present
	switch {
	case v.refused: // more pods would be refused too
		return min(most, present)
	case v.broken > v.pending && v.ready == 0:
		return min(most, max(present, fewPods))
	default:
		return most
	}
}

// mostForJobs is the greatest number of pods that the present jobs allow in a pool with stuck pods, those included.
//
// A worker that is no longer ready gets another pod beside it. A pod that cannot start gets none, because the pool
// replaces it. Neither depends on the pods that were added, so their start does not reverse the decision.
func (v *view) mostForJobs() int {
	if v.counts.Stuck == 0 {
		return math.MaxInt
	}
	need, unready := max(v.all()+v.spare, v.bounds.min.pods), v.counts.Stuck-v.broken
	return need + min(unready, max(need, fewPods))
}

// offer sets the share that each pool with stuck or refused pods would have without that trouble. A pool that gets none if
// all pools work is tried alone: it may be next in line behind another one in trouble.
func (d *deciding) offer(slots float64) {
	offer := func(to ...*view) {
		for _, v := range to {
			v.setCaps(true)
		}
		share(d.views, slots)
		for _, v := range to {
			v.full = v.share
			v.setCaps(false)
		}
		for _, v := range d.views {
			v.limit = Unlimited
		}
	}
	troubled := slices.DeleteFunc(slices.Clone(d.views), func(v *view) bool { return v.counts.Stuck == 0 && !v.refused })
	if len(troubled) > 0 {
		offer(troubled...)
	}
	for _, v := range troubled {
		v.beside = v.full
	}
	for _, v := range troubled {
		if v.full == 0 && len(troubled) > 1 && slots > 0 {
			offer(v)
		}
	}
}

// kept is the number of stuck pods that stay in addition to the share. They stay while the pool would get jobs if they
// worked. After a refusal it tries one more pod. If no other pool can take its jobs, a pool that waits for nodes has all the
// pods that it would have otherwise, because pending pods make a cluster add nodes.
func (v *view) kept() int {
	if v.full+v.spare == 0 {
		return 0
	}
	kept := min(v.counts.Stuck, max(v.most-v.withSpare(), 0))
	if v.refused && v.share == v.cap && v.full > v.share+kept {
		kept++
	}
	if v.asksForNodes {
		kept = max(kept, min(v.beside+v.spare, v.most)-v.withSpare())
	}
	return kept
}
