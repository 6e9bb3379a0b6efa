package core

import (
	"cmp"
	"slices"
	"time"
)

// The lanes of a set take turns at its workers, as the groups of a lane do. A lane passes its turn while it has more
// than its share of the jobs at those workers. Otherwise a lane with long jobs would come to occupy every slot.
//
// Only lanes that can dispatch a job take turns. A lane is parked while it rests or is at its rate limit.

// turns has the sets in which something may have to be done.
type turns struct {
	active   linkedList[*laneSet] // those with a lane that takes turns, or with dispatched or isolated jobs
	parked   []*lane
	unparkAt time.Duration // no parked lane has room earlier
	waiting  int           // lanes that have waiting jobs which are not blocked
	demand   uint64        // changes when a set gets its first such job, or loses its last
}

// setTurns has the lanes of a set that take turns, and sums over all its lanes.
type setTurns struct {
	order  linkedList[*lane] // the next at the head
	sums   laneSums
	number uint64
	active bool
	node   listNode[*laneSet]
}

func (s *laneSet) listNode() *listNode[*laneSet] { return &s.node }

// laneTurn is a lane's place in the turns.
type laneTurn struct {
	counted     laneSums // what it contributes to the sums of its set, as of the last call of index
	lastTurn    uint64   // the token of its last dispatch
	parkedUntil time.Duration
	parked      bool
	passed      bool // it is left out for the rest of this event, because its retries wait for other pods or it leaves workers idle
	node        listNode[*lane]
}

func (l *lane) listNode() *listNode[*lane] { return &l.node }

// laneSums counts the lanes of a set, and their jobs.
type laneSums struct {
	competing, competingJobs int // the lanes that take turns, and their dispatched jobs
	unbuffered               int // those of them whose jobs are not buffered
	open                     int // their waiting jobs that any worker may get
	waiting                  int // lanes that have waiting jobs which are not blocked
	dispatched               int
	isolated, openIsolated   int
}

func (s *laneSums) add(other *laneSums, n int) {
	s.competing, s.competingJobs, s.open = s.competing+n*other.competing, s.competingJobs+n*other.competingJobs, s.open+n*other.open
	s.unbuffered, s.waiting, s.dispatched = s.unbuffered+n*other.unbuffered, s.waiting+n*other.waiting, s.dispatched+n*other.dispatched
	s.isolated, s.openIsolated = s.isolated+n*other.isolated, s.openIsolated+n*other.openIsolated
}

// sums returns what a lane contributes to the sums of its set.
func (l *lane) sums() laneSums {
	bl := &l.backlog
	n := laneSums{dispatched: bl.dispatched, isolated: bl.isolated.length}
	if bl.length() == 0 || l.paused {
		return n
	}
	if bl.length() > l.blocked() {
		n.waiting = 1
	}
	if !l.full(true) {
		n.openIsolated = bl.isolated.open
	}
	if open := bl.waiting.open(); !l.parked && !l.passed && !l.full(false) && open+bl.retries.open()+bl.overflow.children.open > 0 {
		if n.competing, n.competingJobs, n.open = 1, bl.dispatched, open; !l.buffers() {
			n.unbuffered = 1
		}
	}
	return n
}

// index updates the turns and the sums after a lane has changed.
func (ls *lanes) index(l *lane) { ls.recount(l, l.sums(), false) }

// leaveTurns takes a lane out of the turns and the sums of its set.
func (ls *lanes) leaveTurns(l *lane) {
	l.parked = false
	ls.recount(l, laneSums{}, false)
}

func (ls *lanes) recount(l *lane, n laneSums, front bool) {
	if n == l.counted {
		return
	}
	s := l.set
	if n.competing > l.counted.competing {
		s.order.put(l, front)
	} else if n.competing < l.counted.competing {
		s.order.remove(l)
	}
	waited := s.sums.waiting > 0
	ls.waiting += n.waiting - l.counted.waiting
	s.sums.add(&l.counted, -1)
	s.sums.add(&n, 1)
	if l.counted = n; waited != (s.sums.waiting > 0) {
		ls.demand ^= scramble(s.number)
	}
	if !s.active && s.sums.competing+s.sums.dispatched+s.sums.isolated > 0 {
		s.active = true
		ls.active.put(s, false)
	}
}

// rest removes a set from the active ones if nothing is left to do there.
func (ls *lanes) rest(s *laneSet) {
	if s.sums.competing+s.sums.dispatched+s.sums.isolated+s.crew.isolation.emptying == 0 {
		s.active = false
		ls.active.remove(s)
	}
}

// buffers reports whether a busy worker may get the next job of a set. While a lane waits for an idle worker, no lane's
// jobs are buffered. Workers then become idle, and each job at a worker stands for one slot.
func (s *laneSet) buffers() bool { return s.sums.unbuffered == 0 }

// buffersLike is buffers for a certain job.
func (s *laneSet) buffersLike(j *Job) bool { return s.buffers() && j.buffers() }

// next returns the lane that has the turn, or nil.
func (s *laneSet) next() *lane {
	l := s.order.head
	for ; l != nil && l.counted.competingJobs*s.sums.competing > s.sums.competingJobs; l = s.order.head {
		s.order.move(l, false)
	}
	return l
}

// awaitsReservation reports whether a lane keeps its turn until the queue has stored its starts. If it passed that
// turn, its reservation could expire each time before another worker is free.
func (s *laneSet) awaitsReservation() bool {
	return slices.ContainsFunc(s.lanes, func(l *lane) bool { return l.counted.competing > 0 && l.rate.reservation.awaited() })
}

// endTurn moves a lane behind the others after the dispatch with a token.
func (ls *lanes) endTurn(l *lane, token uint64) {
	l.lastTurn = token
	if ls.index(l); l.counted.competing > 0 {
		l.set.order.move(l, false)
	}
}

// pass leaves a lane out of the turns until restore.
func (ls *lanes) pass(l *lane) {
	l.passed = true
	ls.index(l)
}

// restore gives passed lanes their places at the head of the turns again.
func (ls *lanes) restore(passed []*lane) {
	for _, l := range slices.Backward(passed) {
		l.passed = false
		ls.recount(l, l.sums(), true)
	}
}

// park leaves a lane out of the turns until a time.
func (ls *lanes) park(l *lane, until time.Duration) {
	if len(ls.parked) == 0 || until < ls.unparkAt {
		ls.unparkAt = until
	}
	if l.parkedUntil = until; !l.parked {
		l.parked, ls.parked = true, append(ls.parked, l)
		ls.index(l)
	}
}

// unpark lets the lanes whose time has come take turns again. Several of them may share a limit that has room for only
// one job, so they join in the order of their last turns, and their sets come first in that order too.
func (ls *lanes) unpark(now time.Duration) {
	if len(ls.parked) == 0 || now < ls.unparkAt {
		return
	}
	all := ls.parked
	slices.SortStableFunc(all, func(a, b *lane) int { return cmp.Compare(a.lastTurn, b.lastTurn) })
	ls.parked = nil
	for _, l := range all {
		if l.parked = false; l.parkedUntil > now {
			ls.park(l, l.parkedUntil)
		} else {
			ls.touch(l)
			ls.index(l)
		}
	}
	for _, l := range slices.Backward(all) {
		if !l.parked && l.set.active {
			ls.active.move(l.set, true)
		}
	}
}
