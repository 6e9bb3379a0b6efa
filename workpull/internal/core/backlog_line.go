package core

import (
	"cmp"
	"iter"
)

// line is a sequence of waiting jobs in which sources take turns, and within each source its groups. It has one list of
// jobs for each group and source.
type line struct {
	turns  turnOrder
	length int // jobs in all lists
	open   int // jobs in the lists of turns
	lists  int // lists that have jobs
	readAhead
	// heir has the turn in place of the passed groups, which are short of time. It is nil after each change of the line.
	heir   *groupList
	passed []*groupList
}

// head returns the job that has the turn, or nil.
func (l *line) head() *Job {
	if s := cmp.Or(l.heir, l.turns.first()); s != nil {
		return s.first()
	}
	return nil
}

// upcoming yields about n of the next jobs, beginning with the head. Several sources have equal shares of half of n,
// because the caller may stop there.
func (l *line) upcoming(n int) iter.Seq[*Job] {
	sources := len(l.turns.named) + min(1, l.turns.none.length)
	return func(yield func(*Job) bool) {
		head := l.head()
		if head == nil || !yield(head) {
			return
		}
		for from := l.turns.sources.head; from != nil; from = from.node.next {
			left := n / 2 / sources
			for j := range from.upcoming(n / sources) {
				if j != head && !yield(j) {
					return
				}
				if left--; left <= 0 && sources > 1 {
					break
				}
			}
		}
	}
}

// upcoming yields about n of the source's next jobs, in the order in which they would be dispatched. Each group
// contributes an equal share of n, and at least one job.
func (from *sourceTurns) upcoming(n int) iter.Seq[*Job] {
	type cursor struct {
		job  *Job
		left int
	}
	return func(yield func(*Job) bool) {
		var later []cursor
		for s := from.lists.head; s != nil || len(later) > 0; {
			var c cursor
			if s != nil {
				c, s = cursor{s.first(), n / s.sharers()}, s.node.next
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

// sharers returns the number of groups among which upcoming divides its jobs, including this one. For a group with a
// concurrency limit, the groups that are at their limits now count too.
func (s *groupList) sharers() int {
	if s.group.limit > 0 {
		return s.line.lists
	}
	return s.among.length
}

// groupList has the jobs of one group and one source in one line.
type groupList struct {
	jobList
	line           *line
	group          *group
	source         string
	among          *sourceTurns // nil while it takes no turns
	node           listNode[*groupList]
	counted        int  // its length as last added to the sums of the line
	usesGroupLimit bool // its jobs count against the limit of their group while they wait
	closed         bool // its group is at that limit
	yields         bool // another source has the next place of its group

	// firstInTime is where the search for a job that can meet its deadline continues. The jobs before it were short of
	// time, and are skipped while skipping is set.
	firstInTime *Job
	skipping    bool
}

// first returns the job that is next when the group has its turn.
func (s *groupList) first() *Job {
	if s.skipping {
		return s.firstInTime
	}
	return s.head
}

func (s *groupList) listNode() *listNode[*groupList] { return &s.node }

func (s *groupList) pushBack(j *Job) { s.jobList.pushBack(j); s.changed() }

func (s *groupList) pushFront(j *Job) { s.jobList.pushFront(j); s.changed() }

func (s *groupList) pushBehind(j, other *Job) { s.jobList.pushBehind(j, other); s.changed() }

func (s *groupList) remove(j *Job) {
	if s.skipping = false; j == s.firstInTime {
		s.firstInTime = cmp.Or(j.next, j.prev)
	}
	s.jobList.remove(j)
	s.changed()
}

// changed updates the line and the group after the jobs have changed.
func (s *groupList) changed() {
	if s.group.limit > 0 {
		s.group.index()
	} else {
		s.index()
	}
}

// index updates the line's sums and turns.
func (s *groupList) index() {
	l := s.line
	l.heir = nil
	if s.length > 0 != (s.counted > 0) {
		l.lists += sign(s.length > 0)
	}
	if s.among != nil {
		l.open += s.length - s.counted
	}
	l.length += s.length - s.counted
	s.counted = s.length
	switch open := s.length > 0 && !s.closed && !s.yields; {
	case open && s.among == nil:
		l.turns.join(s)
		l.open += s.counted
	case !open && s.among != nil:
		l.turns.leave(s)
		l.open -= s.counted
	}
}

// endTurn moves the list behind the others of its source, and the source behind the other sources.
func (s *groupList) endTurn() {
	if s.among != nil {
		s.among.lists.move(s, false)
		s.line.turns.sources.move(s.among, false)
	}
}
