package scaling

import (
	"math"
	"time"
)

const (
	// idleStarts is the idle timeout that the operator chooses, as a multiple of the time by which a pod's start outlasts a job.
	idleStarts = 10
	// longestIdle bounds that choice. A start may have included a long wait for a node.
	longestIdle = 20 * time.Minute
	// warmDeviations is the margin above the usual load, in square roots of it, for which workers stay that long.
	warmDeviations = 4
)

// chooseIdleTimeout sets the longest time for which a pool keeps surplus workers. Long jobs get no extra time, because a
// start adds little to their cost or to their time to a result. Whole minutes change the pool's status less often.
func (v *view) chooseIdleTimeout(jobTime float64) {
	a := v.Autoscaling
	if v.idle = a.IdleTimeout; !a.ChoosesIdleTimeout {
		return
	}
	chosen := v.LastIdleTimeout
	if v.StartTime > 0 {
		chosen = secondsOf(idleStarts * max(0, v.StartTime.Seconds()-jobTime)).Round(time.Minute)
	}
	if v.counts.IdleTimeout = max(a.IdleTimeout, min(chosen, longestIdle)); v.RoomWantedBy == "" || v.WarmAtMost > 0 {
		v.idle = v.counts.IdleTimeout
	}
}

// warm returns PoolHistory.Warm with the pods that are needed now. A queue can ask for many times the pods that the load keeps
// busy. It would cost too much to keep them all, so those beyond a margin stay only for Autoscaling.IdleTimeout.
func (d *deciding) warm(v *view, last []Wanted, needed int) []Wanted {
	busy := d.demand.pace.Busy
	pods := math.Ceil(math.Round(busy+warmDeviations*math.Sqrt(busy)) / float64(v.Slots))
	if needed = min(needed, max(1, int(pods))+v.Autoscaling.SpareReplicas); d.unknown {
		needed = 0 // or each restart of the producer would start the timeout again
	}
	warm := remember(last, needed, d.now, d.now.Add(-v.idle), more)
	for i := 0; v.RoomWantedBy != "" && i < len(warm); i++ {
		warm[i].Count = min(warm[i].Count, v.WarmAtMost)
	}
	return warm
}

// due returns when the next idle timeout of a pool ends: that of an earlier need for more workers, or of the last
// arrival. It returns wakeAt if that is earlier, or if no such timeout limits the pool.
func (d *deciding) due(v *view, h *PoolHistory) time.Time {
	next := d.wakeAt
	if v.limit != IdleTime && v.limit != RecentArrival {
		return next
	}
	consider := func(peaks []Wanted, timeout time.Duration) {
		ends := []time.Time{orZero(orZero(d.producer.Snapshot).LastArrival)}
		for _, w := range peaks[:len(peaks)-1] { // the last one is needed now
			ends = append(ends, w.Until)
		}
		for _, since := range ends {
			if end := since.Add(timeout); end.After(d.now) && (next.IsZero() || end.Before(next)) {
				next = end
			}
		}
	}
	consider(h.Peaks, v.Autoscaling.IdleTimeout)
	consider(h.Warm, v.idle)
	return next
}
