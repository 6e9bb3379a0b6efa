package scaling

import (
	"slices"
	"time"
)

// Pools may share nodes or a quota. A pool whose pods fail keeps one pod to try, and leaves the room to the others. If one of
// them has no room for its first pod, that pod goes too. Only for a while, because the room may be of no use to that pool.
const (
	yieldFor = StuckAfter
	tryFor   = 2 * StuckAfter
)

// Trouble is what is remembered of a pool whose pods fail.
type Trouble struct {
	// Since is when its pods had failed for StuckAfter. It is zero again when a pod is ready.
	Since time.Time
	// Yielded is when it last gave up its only pod for another pool.
	Yielded time.Time
}

// noteTrouble sets the trouble of a pool that is one of several.
func (v *view) noteTrouble(now time.Time) {
	failed := func(w Worker) bool { return w.Phase == Failing && !w.Leaving && !w.Extra && v.stuck(&w, now) }
	starts := func(w Worker) bool { return w.Phase == Starting && !w.Extra }
	switch {
	case v.Autoscaling == nil, slices.ContainsFunc(v.Workers, func(w Worker) bool { return w.Phase == Ready || orZero(w.Held) > 0 }):
	case !v.last.Trouble.Since.IsZero():
		v.trouble = v.last.Trouble
	case slices.ContainsFunc(v.Workers, failed) && !slices.ContainsFunc(v.Workers, starts):
		v.trouble.Since = now
	}
}

func (v *view) fails() bool { return !v.trouble.Since.IsZero() }

// starves reports whether a pool that has not failed finds no room for its first pod.
func (v *view) starves() bool {
	return !v.fails() && v.counts.Present == v.counts.Unscheduled && (v.Refused || v.counts.Stuck > 0)
}

// takeTurns lowers the maximum of the pools that fail.
func (d *deciding) takeTurns() {
	starved := slices.ContainsFunc(d.views, (*view).starves)
	for _, v := range d.views {
		if !v.fails() || d.unknown {
			continue
		}
		if starved && v.counts.Present > v.counts.Unscheduled && d.now.Sub(v.trouble.Yielded) >= yieldFor+tryFor {
			v.trouble.Yielded = d.now
		}
		pods := 1
		if d.now.Sub(v.trouble.Yielded) < yieldFor {
			pods = 0
		}
		if pods = max(pods, v.bounds.min.pods); pods < v.bounds.max.pods {
			v.bounds.max = bound{pods: pods, by: StuckPods}
		}
	}
}
