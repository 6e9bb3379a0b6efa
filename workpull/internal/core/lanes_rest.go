package core

import (
	"slices"
	"time"
)

// A job can take its worker away from the other lanes: it crashes the process, or its handler says that it is
// unavailable. A lane whose jobs keep doing so would take one worker after the other. So it runs only one job at a
// time, and rests after each such job until that worker is probably back. A success ends this. A single job that
// keeps crashing rests by itself instead: see countCrash.

const (
	// crashRest is about how long a crashed worker is away.
	crashRest = 15 * time.Second
	// longestRest bounds one rest, however long a handler is unavailable.
	longestRest = time.Minute
	// sameHarm is the time within which the jobs that one event ends count once.
	sameHarm = time.Second
	// forgetHarm is how long after its last rest a lane runs as usual again, even without a success.
	forgetHarm = time.Minute
	// laneInUse is how long a lane counts as used after its last success.
	laneInUse = 10 * time.Minute
)

// harm is what a lane has done to its workers since its last success.
type harm struct {
	harms   streak
	restEnd time.Duration
}

// harmful reports whether the lane has taken workers away repeatedly. Once could be the worker's own fault.
func (h *harm) harmful() bool { return h.harms.failures > 1 }

// resting returns how long the lane may still start no job.
func (h *harm) resting(now time.Duration) time.Duration {
	if !h.harmful() {
		return 0
	}
	return max(0, h.restEnd-now)
}

// countHarm notes that a job of a lane has taken its worker away for a time. That matters only beside other lanes in use.
func (ls *lanes) countHarm(now time.Duration, l *lane, away time.Duration) {
	if !slices.ContainsFunc(l.set.lanes, func(other *lane) bool {
		return other != l && (other.backlog.length()+other.backlog.dispatched > 0 || other.confirmedAt != 0 && now-other.confirmedAt < laneInUse)
	}) {
		return
	}
	if l.harms.failures == 0 || now-l.harms.failed >= sameHarm {
		l.harms.extend(now, 0)
	}
	l.restEnd = max(l.restEnd, now+min(2*away, longestRest)) // the other lanes need time at a pool's only worker
	ls.touch(l)
}

// endHarm lets a lane run as usual.
func (ls *lanes) endHarm(now time.Duration, l *lane) {
	if l.harmful() && l.parked {
		ls.park(l, now)
	}
	l.harm = harm{}
}

// slots returns the limit of the lane's dispatched jobs, or 0.
func (l *lane) slots() int {
	if l.harmful() {
		return 1
	}
	return l.limit
}
