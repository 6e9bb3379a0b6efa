package core

import (
	"fmt"
	"time"
)

// Until the queue has stored an outcome, only the worker's memory keeps the job from running again after a restart of
// the producer. So a worker gets no job whose outcome would take the place of an unstored one. That memory ends with
// the worker's process, so no worker gets a job while the queue is stalled.

// StalledAfter is how long an outcome may wait for the queue until the queue counts as stalled.
const StalledAfter = 2 * time.Second

// noteOutcome counts a job's outcome against its worker. The caller must then call index.
func (p *Producer) noteOutcome(now time.Duration, b *binding, j *Job, result *Result) {
	if p.cfg.Durable {
		b.countUnstored(1, result.Size())
		p.storage.noteUnstored(unstoredOutcome{job: j, from: b, at: now, bytes: result.Size(), confirmed: b.confirmed}, b.memoryHalfFull())
	}
}

// forgetStored lets the workers have new jobs in place of those whose outcomes are stored.
func (p *Producer) forgetStored() {
	for o, ok := p.storage.takeStored(); ok; o, ok = p.storage.takeStored() {
		b := o.from
		full := b.memoryFull()
		b.noteStored(o.confirmed)
		if b.countUnstored(-1, -o.bytes); full && !b.ended {
			p.workers.index(b)
		}
	}
}

// Unstored returns the number of outcomes that wait for a stalled queue. It is 0 while the queue keeps up.
func (p *Producer) Unstored() int {
	if p.storage.outcomeWait(p.lastTick) < StalledAfter {
		return 0
	}
	return len(p.storage.unstored)
}

// checkUnstored recounts each worker's share.
func (p *Producer) checkUnstored() error {
	shares := map[*binding]unstoredShare{}
	for _, o := range p.storage.unstored {
		share := shares[o.from]
		shares[o.from] = unstoredShare{share.outcomes + 1, share.bytes + o.bytes}
	}
	for b := range p.workers.all {
		if b.unstored != shares[b] {
			return fmt.Errorf("worker %s has the unstored outcomes %+v, counted %+v", b.reg.Identity, shares[b], b.unstored)
		}
	}
	return nil
}
