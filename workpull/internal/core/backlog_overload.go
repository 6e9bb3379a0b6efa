package core

import (
	"iter"
	"math"
	"math/bits"
	"time"
)

// Under overload, the oldest job is the one with the least time left. If it were always next, every job would start
// just before its deadline, and none would finish. So a job is passed over if it is short of time and a later one
// is not. It keeps its place, and runs if no better job waits.

const (
	// periodRuns is the least number of runs in one measuring period of runTimes. A period also lasts at least one job
	// lifetime.
	periodRuns = 128
	// passedPerTurn and groupsPerTurn bound the jobs and the groups that one dispatch passes over.
	passedPerTurn, groupsPerTurn = 1024, 64
)

// overload estimates how long jobs with deadlines take to run. It keeps one estimate for each kind of job. Here a kind
// means the jobs whose lifetimes round to the same power of two, and not the header "kind". Reports with an hour to
// finish thus do not distort the estimate for calls with a second.
type overload struct {
	byLifetime [64]*runTimes
	waiting    [64]int // jobs of each kind
	// nearDeadline is set if, since the last tick, a job was too near its deadline to wait in a worker's buffer.
	nearDeadline bool
}

// runTimes describes the recent runs of the jobs with similar lifetimes. The estimate uses the longest run, because a
// few long runs can take most of the time.
type runTimes struct {
	longest, earlier time.Duration // the longest run of this period, and of the period before
	runs             int           // of this period
	began, last      time.Duration // the start of this period, and the end of the latest run
	// slots is the moving mean of the share of a slot that one job needs to finish in half of its lifetime.
	slots float64
}

// completed records a run that a worker has confirmed.
func (o *overload) completed(now, lifetime, took time.Duration) {
	if lifetime == 0 {
		return
	}
	kind, slots := &o.byLifetime[bits.Len64(uint64(lifetime))], min(1, 2*took.Seconds()/lifetime.Seconds())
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

// count adds a waiting job if n is 1, and removes it if n is -1. The count stops at 0, because a job's lifetime can
// change when the wall clock is adjusted.
func (o *overload) count(lifetime time.Duration, n int) {
	waiting := &o.waiting[bits.Len64(uint64(lifetime))]
	*waiting = max(0, *waiting+n)
}

// forgetWaiting resets the counts when no job waits. They can be wrong after the wall clock was adjusted.
func (o *overload) forgetWaiting() { clear(o.waiting[:]) }

// slots returns Snapshot.DeadlineSlots. Waiting jobs count only once a job with a similar lifetime has run.
func (o *overload) slots() int {
	sum := 0.0
	for kind, t := range o.byLifetime {
		if t != nil {
			sum += t.slots * float64(o.waiting[kind])
		}
	}
	return int(math.Ceil(sum))
}

// mostUrgent returns Snapshot.Urgent and Snapshot.UrgentLifetime, for the waiting jobs and the given buffered ones.
func (o *overload) mostUrgent(clock wallClock, buffered iter.Seq[*Job]) (jobs int, lifetime time.Duration) {
	counts := o.waiting
	for j := range buffered {
		counts[bits.Len64(uint64(clock.lifetime(j)))]++
	}
	for kind := 1; kind < len(counts); kind++ { // the first kind has no deadline
		if counts[kind] > 0 {
			return counts[kind], 1 << (kind - 1)
		}
	}
	return 0, 0
}

// cutOff records a run that was stopped at its job's deadline. The job is assumed to have needed twice as long, but the
// doubling stops at half of its lifetime. A run that had three quarters of the lifetime is ignored, because no order of
// dispatch could have saved it.
func (o *overload) cutOff(now, lifetime, took time.Duration) {
	if took < lifetime-lifetime/4 {
		o.completed(now, lifetime, max(took, min(2*took, lifetime/2)))
	}
}

// stale reports whether the latest run ended more than two lifetimes ago. An estimate must expire, because a wrong one
// could hold back the very jobs whose runs would correct it.
func (t *runTimes) stale(now, lifetime time.Duration) bool { return (now-t.last)/2 > lifetime }

// timeNeeded returns how much time a job should have left at its dispatch, or 0 if there is no estimate. The result is less
// than the lifetime, so a new job always has enough time.
func (o *overload) timeNeeded(now, lifetime time.Duration) time.Duration {
	t := o.byLifetime[bits.Len64(uint64(lifetime))]
	if t == nil || t.stale(now, lifetime) {
		return 0
	}
	longest := max(t.longest, t.earlier)
	return min(longest+longest/4+2*bufferedWork, lifetime-lifetime/16)
}

// shortOfTime reports whether a job would probably not finish before its deadline.
func (bl *backlog) shortOfTime(now time.Duration, clock wallClock, j *Job) bool {
	return j.deadline() != 0 && time.Duration(j.deadline()-clock.wall(now)) < bl.overload.timeNeeded(now, clock.lifetime(j))
}

// passOver looks for an heir to the turn in a line: a job that has time to finish, while the groups before it have none.
// A group loses its turn only to another job with a deadline, so a wrong estimate cannot starve the group. A source
// loses its turn only if all its groups are short of time, and only to a source whose own next job is the heir. So no
// third group is delayed. The order changes only when the heir is dispatched, because jobs can expire until then.
func (bl *backlog) passOver(now time.Duration, clock wallClock, l *line) {
	l.heir, l.passed = nil, l.passed[:0]
	first := l.turns.first()
	s, looked, sourceHasTime := first, 0, false
	for ; s != nil && looked < groupsPerTurn; looked++ {
		if !bl.findInTime(now, clock, s) {
			l.passed = append(l.passed, s)
		} else if s == first || s.first().deadline() != 0 {
			break
		} else if s.among == first.among {
			sourceHasTime = true
		} else if s == s.among.lists.head {
			s = s.among.lists.tail
		}
		if s = l.turns.after(s); sourceHasTime && s != nil && s.among != first.among {
			s = nil
		}
	}
	switch {
	case s == nil || s == first: // no group is better
	case looked < groupsPerTurn:
		l.heir = s
	default: // the source keeps its turn, and the next search looks at other groups
		l.endPassedTurns(false)
	}
	if j := l.head(); j != nil && j.deadline() != 0 {
		need := bl.overload.timeNeeded(now, clock.lifetime(j))
		bl.overload.nearDeadline = bl.overload.nearDeadline || need > 4*bufferedWork && clock.timeLeft(now, j) < 2*need
	}
}

// endPassedTurns moves the groups that passOver has passed behind the others. With ofSources, it also moves each source
// all of whose groups were passed.
func (l *line) endPassedTurns(ofSources bool) {
	for _, s := range l.passed {
		s.among.lists.move(s, false)
	}
	for _, s := range l.passed {
		if ofSources && s.among.lists.head == s {
			l.turns.sources.move(s.among, false)
		}
	}
}

// findInTime skips the jobs at the front of a group's list that are short of time, and reports whether it found a job
// with enough time. If not, the list offers the job at which the search stopped. That is the newest job, unless the
// search reached passedPerTurn.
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
