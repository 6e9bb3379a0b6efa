package core

// linkedList is a doubly linked list whose members contain their nodes. So no operation allocates, and each takes constant time.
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

// put adds a member at the front or at the back.
func (s *linkedList[T]) put(m T, front bool) {
	var none T
	switch {
	case s.head == none:
		s.head, s.tail = m, m
	case front:
		m.listNode().next, s.head.listNode().prev = s.head, m
		s.head = m
	default:
		m.listNode().prev, s.tail.listNode().next = s.tail, m
		s.tail = m
	}
}

// remove takes a member out of the list.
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

// move makes a member the first or the last.
func (s *linkedList[T]) move(m T, front bool) {
	if s.head != s.tail {
		s.remove(m)
		s.put(m, front)
	}
}

// sign returns the change of a count: 1 for one more, -1 for one less.
func sign(more bool) int {
	if more {
		return 1
	}
	return -1
}

// scramble maps each number to another that looks random. It has the constants of SplitMix64.
func scramble(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
