package core

// stack is a list whose members have the links. Of workers and processes that could take a job, the last used is
// on top. One that was never used lies at the bottom: a pool that can shrink should not be woken up.
type stack[T member[T]] struct{ head, tail T }

type member[T any] interface {
	comparable
	neighbours() *neighbours[T]
}

type neighbours[T any] struct{ above, below T }

func (s *stack[T]) empty() bool {
	var none T
	return s.head == none
}

// put adds a member on top, or at the bottom.
func (s *stack[T]) put(m T, top bool) {
	var none T
	switch {
	case s.head == none:
		s.head, s.tail = m, m
	case top:
		m.neighbours().below, s.head.neighbours().above = s.head, m
		s.head = m
	default:
		m.neighbours().above, s.tail.neighbours().below = s.tail, m
		s.tail = m
	}
}

// remove takes a member out, wherever it lies.
func (s *stack[T]) remove(m T) {
	var none T
	n := m.neighbours()
	if n.above == none {
		s.head = n.below
	} else {
		n.above.neighbours().below = n.below
	}
	if n.below == none {
		s.tail = n.above
	} else {
		n.below.neighbours().above = n.above
	}
	*n = neighbours[T]{}
}
