package core

// turnOrder has the lists of a line whose jobs can be dispatched, by source.
type turnOrder struct {
	sources linkedList[*sourceTurns] // those that have lists, the next at the head
	named   map[string]*sourceTurns  // the same, except none
	none    sourceTurns              // of the jobs without a source
}

// sourceTurns has the lists of one source in a turnOrder.
type sourceTurns struct {
	lists  linkedList[*groupList] // the next at the head
	length int
	node   listNode[*sourceTurns]
}

func (from *sourceTurns) listNode() *listNode[*sourceTurns] { return &from.node }

// first returns the list that has the turn, or nil.
func (o *turnOrder) first() *groupList {
	if o.sources.empty() {
		return nil
	}
	return o.sources.head.lists.head
}

// after returns the next list of the same source, or else the first of the next source, or nil.
func (o *turnOrder) after(s *groupList) *groupList {
	if next := s.among.node.next; s.node.next == nil && next != nil {
		return next.lists.head
	}
	return s.node.next
}

// join adds a list behind the others of its source.
func (o *turnOrder) join(s *groupList) {
	s.among = o.source(s.source)
	if s.among.length++; s.among.length == 1 {
		o.sources.put(s.among, false)
	}
	s.among.lists.put(s, false)
}

func (o *turnOrder) leave(s *groupList) {
	s.among.lists.remove(s)
	if s.among.length--; s.among.length == 0 {
		o.sources.remove(s.among)
		delete(o.named, s.source)
	}
	s.among = nil
}

func (o *turnOrder) source(name string) *sourceTurns {
	if name == "" {
		return &o.none
	}
	if o.named == nil {
		o.named = map[string]*sourceTurns{}
	}
	if o.named[name] == nil {
		o.named[name] = &sourceTurns{}
	}
	return o.named[name]
}
