package core

// linkedList is a list whose members have the links. Of workers and processes that could take a job, the last used is
// on top. One that was never used lies at the bottom: a pool that can shrink should not be woken up.
type linkedList[T listMember[T]] struct{ head, tail T }

type listMember[T any] interface {
	comparable
	listNode() *listNode[T]
}

type listNode[T any] struct{ prev, next T }

func (s *linkedList[T]) empty() bool {
	var none T
	return s.head == none
}

// put adds a member on top, or at the bottom.
func (s *linkedList[T]) put(m T, top bool) {
	var none T
	switch {
	case s.head == none:
		s.head, s.tail = m, m
	case top:
		m.listNode().next, s.head.listNode().prev = s.head, m
		s.head = m
	default:
		m.listNode().prev, s.tail.listNode().next = s.tail, m
		s.tail = m
	}
}

// remove takes a member out, wherever it lies.
func (s *linkedList[T]) remove(m T) {
	var none T
	n := m.listNode()
	if n.prev == none {
		s.head = n.next
	} else {
		n.prev.listNode().next = n.next
	}
	if n.next == none {
		s.tail = n.prev
	} else {
		n.next.listNode().prev = n.prev
	}
	*n = listNode[T]{}
}
