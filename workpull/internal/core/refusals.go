package core

// refusals has the workers whose results were refused for lack of memory. A worker repeats its results when its
// registration is answered. So the producer withholds that answer until there is room, and invites the workers in turn.
// Otherwise all would send their results at every tick, and leave no processor time to store any.
type refusals struct {
	of      map[*binding]*refusal
	waiting []*binding // for an invitation, the first at the head
	invited int        // bytes that are expected
}

type refusal struct {
	bytes    int
	withheld bool // the answer to a registration is
	invited  bool
}

// refuses reports whether a control message has results for which there is no room. Otherwise they are no longer expected.
func (p *Producer) refuses(b *binding, m *Control) bool {
	if len(m.Results) == 0 {
		return false
	}
	s := &p.results.refusals
	r := s.of[b]
	if r != nil && r.invited {
		s.invited -= r.bytes
		delete(s.of, b)
		r = nil
	}
	if m.Kind == Stop || p.results.bytes <= refusedResults*p.Budget.Results {
		return false
	}
	if r == nil {
		r = &refusal{}
		for _, result := range m.Results {
			r.bytes += result.size()
		}
		if s.of == nil {
			s.of = map[*binding]*refusal{}
		}
		s.of[b], s.waiting = r, append(s.waiting, b)
	}
	return true
}

// withholds reports whether the answer to a registration has to wait, and notes it then.
func (s *refusals) withholds(b *binding) bool {
	r := s.of[b]
	if r != nil {
		r.withheld = !r.invited
	}
	return r != nil && r.withheld
}

// invite lets the next workers repeat their results, as far as there is room.
func (p *Producer) invite() {
	for s := &p.results.refusals; len(s.waiting) > 0 && !p.resultsFull(); s.waiting = s.waiting[1:] {
		b := s.waiting[0]
		r := s.of[b]
		r.invited, s.invited = true, s.invited+r.bytes
		if r.withheld && !b.ended && !b.ignored {
			p.acknowledge(b)
		}
	}
}

// expire frees the room of all invitations, so that a slow or silent worker holds up no other.
func (s *refusals) expire() {
	for b, r := range s.of {
		if r.invited {
			delete(s.of, b)
		}
	}
	s.invited = 0
}
