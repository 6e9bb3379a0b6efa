package core

import (
	"math"
	"math/bits"
	"time"
)

// Under overload, the oldest job is the one with the least time left. If it were always next, every job would start
// just before its deadline, and none would finish. So a job is passed over if it is short of time and a later one
// is not. It keeps its place, and runs if no better job waits.

const (
	// periodRuns is the least number of runs in a period. A period also lasts at least one lifetime.
	periodRuns = 128
	// passedPerTurn and groupsPerTurn bound the jobs and the groups that one dispatch passes over.
	passedPerTurn, groupsPerTurn = 1024, 64
)

// overload estimates how long jobs with deadlines take. Jobs whose lifetimes have the same power of two count as
// one kind, so that reports of an hour say nothing about calls of a second.
type overload struct {
	kinds   [64]*runTimes
	waiting [64]int // jobs of each kind
	// nearDeadline is set if a job since the last tick had too little time to wait in a worker's buffer.
	nearDeadline bool
}

// runTimes describes the runs of one kind of job. A few long runs can take most of the time, so the longest one counts.
type runTimes struct {
	longest, earlier time.Duration // run of this period, and of the one before
	runs             int           // of this period
	began, last      time.Duration // the start of this period, and the end of the latest run
	// slots is the part of a slot in which a job would finish in half of its lifetime. It is a moving mean.
	slots float64
}

// completed records a run that a worker has confirmed.
func (o *overload) completed(now, lifetime, took time.Duration) {
	if lifetime == 0 {
		return
	}
	kind, slots := &o.kinds[bits.Len64(uint64(lifetime))], min(1, 2*took.Seconds()/lifetime.Seconds())
	if *kind == nil || (*kind).stale(now, lifetime) {
		*kind = &runTimes{began: now, slots: slots}
	}
	t := *kind
	if t.runs >= periodRuns && now-t.began >= lifetime {
		t.earlier, t.longest, t.runs, t.began = t.longest, 0, 0, now
	}
	t.longest, t.runs, t.last = max(t.longest, took), t.runs+1, now
	t.slots += (slots - t.slots) / 16
}

// count adds a waiting job if n is 1, and removes it if n is -1. A job's kind changes if the clock is set.
func (o *overload) count(lifetime time.Duration, n int) {
	waiting := &o.waiting[bits.Len64(uint64(lifetime))]
	*waiting = max(0, *waiting+n)
}

// forgetWaiting corrects the counts when no job waits. They can be wrong after the clock was set.
func (o *overload) forgetWaiting() { clear(o.waiting[:]) }

// slots returns the DeadlineSlots of a Snapshot. A kind of job counts once one of them has run.
func (o *overload) slots() int {
	sum := 0.0
	for kind, t := range o.kinds {
		if t != nil {
			sum += t.slots * float64(o.waiting[kind])
		}
	}
	return int(math.Ceil(sum))
}

// cutOff records a run that its deadline has ended. It is taken to have needed twice as long. No order of dispatch
// could have saved a run that had most of its lifetime, so that one does not count.
func (o *overload) cutOff(now, lifetime, took time.Duration) {
	if took < lifetime-lifetime/4 {
		o.completed(now, lifetime, max(took, min(2*took, lifetime/2)))
	}
}

// stale reports whether the runs are too old. A wrong estimate could otherwise keep the jobs from running that would correct it.
func (t *runTimes) stale(now, lifetime time.Duration) bool { return (now-t.last)/2 > lifetime }

// need returns the time that a job should have left at its dispatch, or 0 if that is unknown. A new job always has enough.
func (o *overload) need(now, lifetime time.Duration) time.Duration {
	t := o.kinds[bits.Len64(uint64(lifetime))]
	if t == nil || t.stale(now, lifetime) {
		return 0
	}
	longest := max(t.longest, t.earlier)
	return min(longest+longest/4+2*bufferedWork, lifetime-lifetime/16)
}

// shortOfTime reports whether a job would probably not finish before its deadline.
func (bl *backlog) shortOfTime(now time.Duration, clock wallClock, j *Job) bool {
	return j.deadline() != 0 && clock.timeLeft(now, j) < bl.overload.need(now, clock.lifetime(j))
}

// passOver gives the turn of a line to a job that has time to finish, if there is one. A group gives
// its turn only to another job with a deadline, so a wrong estimate cannot starve it.
func (bl *backlog) passOver(now time.Duration, clock wallClock, l *line) {
	var short []*groupList
	s := l.turns.head
	for looked := 0; s != nil && looked < groupsPerTurn; s, looked = s.node.next, looked+1 {
		if !bl.findInTime(now, clock, s) {
			short = append(short, s)
		} else if looked == 0 || s.first().deadline() != 0 {
			l.turns.remove(s)
			l.turns.put(s, true)
			break
		}
	}
	if s != nil { // otherwise no group is better
		for _, s := range short {
			s.endTurn()
		}
	}
	if j := l.head(); j != nil && j.deadline() != 0 {
		need := bl.overload.need(now, clock.lifetime(j))
		bl.overload.nearDeadline = bl.overload.nearDeadline || need > 4*bufferedWork && clock.timeLeft(now, j) < 2*need
	}
}

// findInTime makes a group's first job one that has time to finish, or else its newest. It reports which.
func (bl *backlog) findInTime(now time.Duration, clock wallClock, s *groupList) bool {
	if s.skipping = false; !bl.shortOfTime(now, clock, s.first()) {
		return true
	}
	if s.firstInTime == nil {
		s.firstInTime = s.first()
	}
	s.skipping = true
	for range passedPerTurn {
		if !bl.shortOfTime(now, clock, s.firstInTime) {
			return true
		}
		if s.firstInTime.next == nil {
			break
		}
		s.firstInTime = s.firstInTime.next
	}
	return false
}
