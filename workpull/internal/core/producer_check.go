package core

import (
	"cmp"
	"fmt"
)

// Check has each part recount its sums, sets and lists, and reports the first that is wrong. It takes
// time in proportion to jobs and workers, and is for tests.
func (p *Producer) Check() error {
	held := &p.held
	if err := held.check(); err != nil {
		return err
	}
	if err := cmp.Or(p.backlog.check(held), p.workers.check(held), p.storage.check(held.jobs.All()), p.checkUnstored(), p.handshakes.check(p.cfg.Credits)); err != nil || p.stopped {
		return err
	}
	if bytes := held.payloads.needed.bytes + held.payloads.spare.bytes; bytes > p.Budget.Payloads {
		return fmt.Errorf("%d bytes of payloads are in memory, wanted at most %d", bytes, p.Budget.Payloads)
	}
	if p.rate.pending < p.workers.starting {
		return fmt.Errorf("%d starts are not reported, and %d count against the rate limit", p.workers.starting, p.rate.pending)
	}
	w := &p.workers
	paused := p.dispatchPaused() || p.Overdrawn() || p.rate.atLimit || p.rate.reservation.awaited() || p.storage.fetch.number != 0 || w.sendingFull()
	if !paused && p.backlog.waiting.open() > 0 && !w.eligible.empty() && (w.buffers() || w.idle.first(nil) != nil) {
		return fmt.Errorf("%d jobs wait and there is demand for %d", p.backlog.waiting.length(), w.demand)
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
	s.Spared, s.Withheld = j.readRuns().spared, j.readRuns().withheld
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
