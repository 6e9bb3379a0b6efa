package core

import "time"

// unstoredOutcome is an outcome that a worker has reported, and that the queue may not have yet.
type unstoredOutcome struct {
	job   *Job
	from  *binding
	at    time.Duration
	bytes int // of its result
	// confirmed is the binding's confirmed sequence at that time. No outcome up to it comes later in the list.
	confirmed uint64
}

// noteUnstored adds an outcome. An urgent one does not wait to share a commit.
func (s *storage) noteUnstored(o unstoredOutcome, urgent bool) {
	s.unstored, s.urgent = append(s.unstored, o), s.urgent || urgent
}

// takeStored removes the oldest outcome if the queue has it. A later one stays even if it is stored, because a worker
// forgets its outcomes in their order.
func (s *storage) takeStored() (o unstoredOutcome, ok bool) {
	if s.underWay.operation != nil || len(s.unstored) == 0 {
		return o, false
	}
	o = s.unstored[0]
	if j := o.job; j.state != jobFinished && (j.unsaved || j.state == jobEnding || j.state == jobConfirming) {
		return o, false
	}
	s.unstored[0], s.unstored = unstoredOutcome{}, s.unstored[1:]
	return o, true
}

// outcomeWait returns how long the oldest unstored outcome had waited at a time.
func (s *storage) outcomeWait(at time.Duration) time.Duration {
	if len(s.unstored) == 0 {
		return 0
	}
	return max(0, at-s.unstored[0].at)
}
