package core

// line is a list of waiting jobs in which groups take turns. It has a sublist for each group.
type line struct {
	turns    stack[*sublist] // the sublists that have jobs and are not closed, the next on top
	length   int             // jobs
	open     int             // jobs in turns
	sublists int             // that have jobs
	inTurns  int             // sublists

	// The first payloads of the sublists before rest were asked for, and fetched counts these sublists.
	rest    *sublist
	fetched int
	crowded bool // there is no room in memory for one payload of each sublist
}

// head returns the job that has the turn, or nil.
func (l *line) head() *Job {
	if l.turns.head == nil {
		return nil
	}
	return l.turns.head.head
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
	fetched  bool // is before line.rest
}

func (s *sublist) neighbours() *neighbours[*sublist] { return &s.beside }

func (s *sublist) pushBack(j *Job)  { s.pool.pushBack(j); s.changed() }
func (s *sublist) pushFront(j *Job) { s.pool.pushFront(j); s.changed() }
func (s *sublist) remove(j *Job)    { s.pool.remove(j); s.changed() }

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
	if s.inTurns = true; l.rest == nil {
		l.rest = s
	}
	if l.crowded && s.covered == 1 { // it was fetched for a turn that the group did not use
		s.head.Payload, s.head.covered, s.covered, s.rest, s.returned = nil, false, 0, s.head, nil
	}
}

func (s *sublist) leaveTurns() {
	l := s.line
	if l.rest == s {
		l.rest = s.beside.below
	}
	if s.fetched {
		l.fetched--
	}
	l.turns.remove(s)
	l.inTurns--
	l.open -= s.counted
	s.inTurns, s.fetched = false, false
}
