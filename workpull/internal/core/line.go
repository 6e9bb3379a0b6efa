package core

import (
	"cmp"
	"iter"
)

// line is a list of waiting jobs in which groups take turns. It has a sublist for each group.
type line struct {
	turns    stack[*sublist] // the sublists that have jobs and are not closed, the next on top
	length   int             // jobs
	open     int             // jobs in turns
	sublists int             // that have jobs
	inTurns  int             // sublists
	readAhead
}

// head returns the job that has the turn, or nil.
func (l *line) head() *Job {
	if l.turns.head == nil {
		return nil
	}
	return l.turns.head.first()
}

// upcoming yields the jobs in the order of their turns. Each group has an equal part of n, and at least one job.
func (l *line) upcoming(n int) iter.Seq[*Job] {
	type cursor struct {
		job  *Job
		left int
	}
	return func(yield func(*Job) bool) {
		var later []cursor
		for s := l.turns.head; s != nil || len(later) > 0; {
			var c cursor
			if s != nil {
				c, s = cursor{s.first(), n / s.sharers()}, s.beside.below
			} else {
				c, later = later[0], later[1:]
			}
			for s == nil && len(later) == 0 && c.left > 1 && c.job.next != nil { // no other group is left
				if !yield(c.job) {
					return
				}
				c = cursor{c.job.next, c.left - 1}
			}
			if !yield(c.job) {
				return
			}
			if c.left > 1 && c.job.next != nil {
				later = append(later, cursor{c.job.next, c.left - 1})
			}
		}
	}
}

// sharers is the number of groups that have their turns with this one. A group that can be full also
// shares with those that are full now.
func (s *sublist) sharers() int {
	if s.group.limit > 0 {
		return s.line.sublists
	}
	return s.line.inTurns
}

// sublist has the jobs of one group in one line.
type sublist struct {
	pool
	line     *line
	group    *group
	beside   neighbours[*sublist]
	counted  int  // its length, as it is in the sums of the line
	reserves bool // its jobs take places of their group while they wait
	closed   bool // its group has no place for them
	inTurns  bool

	// The jobs before timely were short of time. It is the first job while passing is set. See overload.go.
	timely  *Job
	passing bool
}

// first returns the job that is next when the group has its turn.
func (s *sublist) first() *Job {
	if s.passing {
		return s.timely
	}
	return s.head
}

func (s *sublist) neighbours() *neighbours[*sublist] { return &s.beside }

func (s *sublist) pushBack(j *Job)  { s.pool.pushBack(j); s.changed() }
func (s *sublist) pushFront(j *Job) { s.pool.pushFront(j); s.changed() }

func (s *sublist) remove(j *Job) {
	if s.passing = false; j == s.timely {
		s.timely = cmp.Or(j.next, j.prev)
	}
	s.pool.remove(j)
	s.changed()
}

// changed updates the line and the group after the jobs have changed.
func (s *sublist) changed() {
	if s.group.limit > 0 {
		s.group.index()
	} else {
		s.index()
	}
}

// index updates the line's sums and turns.
func (s *sublist) index() {
	l := s.line
	if s.length > 0 != (s.counted > 0) {
		l.sublists += sign(s.length > 0)
	}
	if s.inTurns {
		l.open += s.length - s.counted
	}
	l.length += s.length - s.counted
	s.counted = s.length
	switch open := s.length > 0 && !s.closed; {
	case open && !s.inTurns:
		s.joinTurns()
	case !open && s.inTurns:
		s.leaveTurns()
	}
}

// endTurn moves the sublist behind the others.
func (s *sublist) endTurn() {
	if s.beside.below != nil {
		s.leaveTurns()
		s.joinTurns()
	}
}

func (s *sublist) joinTurns() {
	l := s.line
	l.turns.put(s, false)
	l.inTurns++
	l.open += s.counted
	s.inTurns = true
}

func (s *sublist) leaveTurns() {
	l := s.line
	l.turns.remove(s)
	l.inTurns--
	l.open -= s.counted
	s.inTurns = false
}
