package core

import (
	"cmp"
	"fmt"
	"slices"
)

// Check has each part recount its sums, sets and lists, and reports the first that is wrong. It takes
// time in proportion to jobs and workers, and is for tests.
func (p *Producer) Check() error {
	held := &p.held
	if err := held.check(); err != nil {
		return err
	}
	if err := cmp.Or(p.lanes.check(held), p.workers.check(held), p.storage.check(held.jobs.All()), p.checkUnstored(), p.keys.check(held.jobs.All()), p.tags.check(held, held.jobs.All()),
		p.periodic.check(), p.handshakes.check(p.cfg.Credits)); err != nil || p.stopped {
		return err
	}
	if bytes := held.payloads.needed.bytes + held.payloads.spare.bytes; bytes > p.Budget.Payloads {
		return fmt.Errorf("%d bytes of payloads are in memory, wanted at most %d", bytes, p.Budget.Payloads)
	}
	for _, r := range p.rates.all {
		starting := 0
		for b := range p.workers.all {
			if b.starting == r {
				starting++
			}
		}
		if starting != r.starting || r.pending < starting {
			return fmt.Errorf("%d starts are not reported, counted %d, and %d count against the rate limit", r.starting, starting, r.pending)
		}
	}
	return cmp.Or(p.checkBlocked(), p.checkDispatch())
}

// checkDispatch verifies that no job waits without a reason beside a worker that could take it.
func (p *Producer) checkDispatch() error {
	if p.dispatchPaused() || p.Overdrawn() || p.storage.fetch.number != 0 || p.workers.sendingFull() {
		return nil
	}
	allBuffer := p.keys.single.Len()+len(p.keys.rivals) == 0 && !slices.ContainsFunc(p.lanes.deadlines.entries, func(e timedJob) bool { return e.job.hasStartBy() })
	for _, s := range p.lanes.sets {
		for l := s.order.head; l != nil && !s.awaitsReservation(); l = l.node.next {
			if l.keepsFor(p.lastTick) != nil {
				continue
			}
			if open := l.backlog.waiting.open(); open > 0 && p.workers.nextWorker(s.crew, s.buffers() && allBuffer) != nil {
				return fmt.Errorf("%d jobs wait in the lane %s, and there is demand for %d", open, l.name, p.workers.demand)
			} else if open > 0 {
				break
			}
		}
	}
	return nil
}

// Explain returns the internal fields of a job that the controller holds. It is for tests.
func (p *Producer) Explain(id string) (Explanation, bool) {
	j := p.held.get(id)
	if j == nil {
		return Explanation{}, false
	}
	s := Explanation{State: j.Phase(), Worker: j.Worker(), Attempt: j.Attempt, Interruptions: j.Interruptions(), Failures: j.Failures(), Alone: j.isolated, Canceled: j.canceled}
	s.Spared, s.Withheld, s.Blocked = j.readRuns().spared, j.readRuns().withheld, j.state == jobBlocked
	s.Releasing = s.Blocked && p.tags.isWaiter(j) && !p.tags.awaitsMembers(j)
	if j.state == jobDelayed {
		s.Due, s.LongDelay = j.runs.due, j.runs.longDelay
	}
	if j.binding != nil {
		s.Binding, s.Sequence = j.binding.id, j.sequence
	}
	return s, true
}

// PayloadBytes sums the payloads in memory of the jobs that were accepted. It takes time in proportion
// to the jobs, and is for tests.
func (p *Producer) PayloadBytes() (bytes int) {
	for j := range p.held.jobs.All() {
		if j.state != jobStored {
			bytes += len(j.Body().Value)
		}
	}
	return bytes
}
