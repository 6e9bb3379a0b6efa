package main

import (
	"time"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/fullgroups"
)

// limits are those of a producer. The zero value has none.
type limits struct {
	jobs     int // that may start in any interval
	interval time.Duration
	group    int // groupConcurrency; all jobs are of one group

	starts []time.Duration
	alarm  time.Duration // of the last dispatch that was planned
}

// nextStart is the earliest time at which the rate limit allows a start.
func (l *limits) nextStart() time.Duration {
	if l.jobs == 0 || len(l.starts) < l.jobs {
		return 0
	}
	return l.starts[len(l.starts)-l.jobs] + l.interval
}

// mayStart reports whether the limits allow a start now. If the rate limit does not, it plans the next dispatch.
func (w *world) mayStart() bool {
	l := &w.limits
	next := l.nextStart()
	if next > max(w.now, l.alarm) {
		l.alarm = next
		w.at(next, w.dispatch)
	}
	return next <= w.now && (l.group == 0 || w.busy < l.group)
}

// reportLimits adds the limits to a snapshot.
func (w *world) reportLimits(s *scaling.Snapshot) {
	l := &w.limits
	if l.jobs > 0 {
		s.StartsPerSecond = float64(l.jobs) / l.interval.Seconds()
	}
	if next := l.nextStart(); next > w.now {
		s.RateWait = next - w.now
	}
	if blocked := len(w.queue) + w.busy - l.group; l.group > 0 && blocked > 0 {
		s.Blocked = blocked
		s.FullGroupClasses.Add(fullgroups.Class{Slots: l.group, Dispatched: w.busy, Blocked: blocked}, 1)
	}
}
