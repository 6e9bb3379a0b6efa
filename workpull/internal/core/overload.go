package core

import (
	"math"
	"math/bits"
	"slices"
	"time"
)

// Under overload, the oldest job is the one with the least time left. If it were always next, every job would start
// just before its deadline, and none would finish. So a job is passed over if it is short of time and a later one
// is not. It keeps its place, and runs if no better job waits.

const (
	// recentRuns is how many runs the estimate of a job's time rests on.
	recentRuns = 16
	// passedPerTurn and groupsPerTurn bound the jobs and the groups that one dispatch passes over.
	passedPerTurn, groupsPerTurn = 1024, 64
)

// overload estimates how long jobs with deadlines take. Jobs whose lifetimes have the same power of two count as
// one kind, so that reports of an hour say nothing about calls of a second.
type overload struct {
	kinds   [64]*runTimes
	waiting [64]int // jobs of each kind
	// tight is set if a job since the last tick had too little time to wait in a worker's buffer.
	tight bool
}

// runTimes are the latest runs of one kind of job.
type runTimes struct {
	took [recentRuns]time.Duration
	runs int
	last time.Duration // when the latest ended
	need time.Duration // the time that a job should have left when it is dispatched
	// slots is the part of a slot in which the latest job would have finished in half of its lifetime.
	slots float64
}

// lifetime returns the time from a job's arrival to its deadline, or 0 if it has none. A loaded
// job counts from the start of the process.
func (p *Producer) lifetime(j *Job) time.Duration {
	if j.deadline() == 0 {
		return 0
	}
	return max(1, time.Duration(j.deadline()-max(j.runAt(), p.wall(j.storedAt()))))
}

// completed records a run that a worker has confirmed.
func (o *overload) completed(now, lifetime, took time.Duration) {
	if lifetime == 0 {
		return
	}
	kind := &o.kinds[bits.Len64(uint64(lifetime))]
	if *kind == nil || (*kind).stale(now, lifetime) {
		*kind = &runTimes{}
	}
	t := *kind
	t.took[t.runs%recentRuns], t.last = took, now
	t.runs++
	sorted := t.took
	slices.Sort(sorted[:])
	long := sorted[recentRuns-2] // the longest may be an exception
	t.need = long + long/4 + 2*ahead
	t.slots = min(1, 2*max(took, long).Seconds()/lifetime.Seconds())
}

// count adds a waiting job if n is 1, and removes it if n is -1. A job's kind changes if the clock is set.
func (o *overload) count(lifetime time.Duration, n int) {
	waiting := &o.waiting[bits.Len64(uint64(lifetime))]
	*waiting = max(0, *waiting+n)
}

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
	return min(t.need, lifetime-lifetime/16)
}

func (p *Producer) timeLeft(now time.Duration, j *Job) time.Duration {
	return time.Duration(j.deadline() - p.wall(now))
}

// shortOfTime reports whether a job would probably not finish before its deadline.
func (p *Producer) shortOfTime(now time.Duration, j *Job) bool {
	return j.deadline() != 0 && p.timeLeft(now, j) < p.overload.need(now, p.lifetime(j))
}

// passOver gives the turn of a line to a job that has time to finish, if there is one. A group gives
// its turn only to another job with a deadline, so a wrong estimate cannot starve it.
func (p *Producer) passOver(now time.Duration, l *line) {
	var short []*sublist
	s := l.turns.head
	for looked := 0; s != nil && looked < groupsPerTurn; s, looked = s.beside.below, looked+1 {
		if !p.findTimely(now, s) {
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
		need := p.overload.need(now, p.lifetime(j))
		p.overload.tight = p.overload.tight || need > 4*ahead && p.timeLeft(now, j) < 2*need
	}
}

// findTimely makes a group's first job one that has time to finish, or else its newest. It reports which.
func (p *Producer) findTimely(now time.Duration, s *sublist) bool {
	if s.passing = false; !p.shortOfTime(now, s.first()) {
		return true
	}
	if s.timely == nil {
		s.timely = s.first()
	}
	s.passing = true
	for range passedPerTurn {
		if !p.shortOfTime(now, s.timely) {
			return true
		}
		if s.timely.next == nil {
			break
		}
		s.timely = s.timely.next
	}
	return false
}
