package core

import (
	"fmt"
	"slices"
)

// checkMemory recounts the payloads, the records and the bytes on their way, and compares them with the budget.
func (p *Producer) checkMemory() error {
	var needed, spare int
	var recount memoryEstimate
	for j := range p.jobs.All() {
		recount.count(j, !p.cfg.Pages, 1)
		recount.bytes += j.readRuns().countedBytes
		switch list := p.payloads.listFor(j.state); {
		case j.fetching != slices.Contains(p.fetch.jobs, j), j.readRuns().awaitsResend && (j.state != jobDispatched || !slices.Contains(p.resends, j)):
			return fmt.Errorf("job %s is in the state %s; being fetched: %v, lost: %v", j.ID, j.state, j.fetching, j.readRuns().awaitsResend)
		case j.payload == nil:
		case list == &p.payloads.needed:
			needed += j.payload.weight()
		case list == &p.payloads.spare:
			spare += j.payload.weight()
		case p.cfg.Pages && j.state != jobStored:
			return fmt.Errorf("job %s keeps its payload in the state %s", j.ID, j.state)
		}
	}
	for host, h := range p.processes {
		if own := p.sending.byHost[host]; h.congested && own == 0 || !h.congested && own >= p.Budget.Sending/hostShares {
			return fmt.Errorf("%d bytes are on their way to %s; congested: %v", own, host, h.congested)
		}
	}
	switch c := &p.payloads; {
	case recount != p.memory:
		return fmt.Errorf("the jobs have %d bytes, counted %d", p.memory.bytes, recount.bytes)
	case needed != c.needed.bytes || spare != c.spare.bytes:
		return fmt.Errorf("%d bytes of payloads are needed and %d spare, counted %d and %d", c.needed.bytes, c.spare.bytes, needed, spare)
	case needed+spare > p.Budget.Payloads && !p.stopped:
		return fmt.Errorf("%d bytes of payloads are in memory, wanted at most %d", needed+spare, p.Budget.Payloads)
	}
	return nil
}

// awaitsMemory reports whether dispatch may wait for a fetch, or for the end of a send.
func (p *Producer) awaitsMemory() bool {
	return p.fetch.number != 0 || p.sending.bytes >= p.Budget.Sending
}

// PayloadBytes sums the payloads in memory of the jobs that were accepted (B11). It takes time in proportion
// to the jobs, and is for tests.
func (p *Producer) PayloadBytes() (bytes int) {
	for j := range p.jobs.All() {
		if j.state != jobStored {
			bytes += len(j.Body().Value)
		}
	}
	return bytes
}
