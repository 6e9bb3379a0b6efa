package room

import "time"

// unseenFor is how long the load of other pods is remembered.
const unseenFor = time.Hour

// unseen is the least that pods outside the operator's view hold on a node. It shows when a pod stays pending although it seems to fit there.
type unseen struct {
	holds amounts
	at    time.Time
}

// noteUnseen learns from a pending pod. Of each resource that is short, less than its request is free on the nodes that it seems to fit.
func (s *survey) noteUnseen(c *Claim) {
	known, requests := s.makers.unseen, requestsOf(c.pod)
	for node, u := range known {
		if free, exists := s.freeOnNodes()[node]; !exists || !free.covers(u.holds) || s.now.Sub(u.at) >= unseenFor {
			delete(known, node)
		}
	}
	for node, free := range s.freeOnNodes() {
		if !free.covers(requests) || !s.admits(node, c.pod) {
			continue
		}
		holds := amounts{}
		for name, need := range c.needs {
			holds[name] = free[name] - need + 1
		}
		known[node] = unseen{holds.atLeast(known[node].holds), s.now}
	}
}

// openOn returns the most that a node can have free, with what is known of other pods.
func (s *survey) openOn(node string) amounts {
	return s.freeOnNodes()[node].minus(s.makers.unseen[node].holds)
}
