package core

import "time"

// A restart of the producer does not run again what is running (B15). A worker
// that registers says which attempt it holds; where the new controller has that
// job waiting, the attempt goes on under the new binding, as its first sequence.
// So that there is time for that, jobs that were loaded are held back for a
// while; new ones are not.

// HeldAttempt is an attempt that a worker runs, under the epoch and the token of
// its dispatch.
type HeldAttempt struct {
	ID           string
	Epoch, Token uint64
	// StoreSequence identifies the job among all that were submitted under the MessageID.
	// It is 0 if a node of an earlier release sent the attempt.
	StoreSequence uint64
	// Attempt and Revision are those of the job at the dispatch. An earlier release sends neither.
	Attempt  uint32
	Revision Revision
}

// is reports whether it is the attempt of that epoch and token.
func (h *HeldAttempt) is(epoch, token uint64) bool { return h.Epoch == epoch && h.Token == token }

// of reports whether it is an attempt of the job, and not of an earlier one under the
// same MessageID.
func (h *HeldAttempt) of(j *Job) bool {
	return h.StoreSequence == 0 || h.StoreSequence == j.StoreSequence
}

// holdsBack tells that jobs which were loaded are held back.
func (p *Producer) holdsBack() bool { return p.holdBackUntil != 0 }

// Hold moves the end of the settling time to d from now. It has no effect once that time is over.
func (p *Producer) Hold(now, d time.Duration) {
	if p.holdsBack() {
		p.holdBackUntil = now + d
	}
}

// endHoldBack gives out what is still there of the jobs that were loaded, before all
// that came since.
func (p *Producer) endHoldBack(now time.Duration) {
	if !p.holdsBack() || now < p.holdBackUntil {
		return
	}
	p.holdBackUntil = 0
	p.deadlines.resume()
	for g := p.groups.all.head; g != nil; g = g.node.next {
		for _, s := range g.lists {
			if s.length > 0 && s.line == &p.loaded[s.head.priority()] {
				p.prepend(s, p.listOf(s.head))
			}
		}
	}
}

// prepend moves the loaded jobs of a group before its waiting ones.
func (p *Producer) prepend(loaded, waiting *groupList) {
	for j := waiting.head; j != nil; j = waiting.head {
		waiting.remove(j)
		loaded.pushBack(j)
	}
	waiting.jobList, loaded.jobList = loaded.jobList, jobList{}
	waiting.group.index()
}

// adopt lets the attempt that a worker holds go on under its binding. It has
// to be one of an earlier epoch, of a job that nobody else has.
func (p *Producer) adopt(now time.Duration, b *binding) {
	h := b.reg.Held
	if h == nil || p.cfg.Settle == 0 || h.Epoch == 0 || h.Epoch >= p.storage.epoch {
		return
	}
	j := p.jobs.Get(h.ID)
	if j == nil || j.state != jobWaiting || !h.of(j) {
		return
	}
	if p.cfg.Keeps && h.current(j) {
		p.catchUp(j, h)
	}
	p.listOf(j).remove(j)
	p.place(now, b, j)
	b.runsIsolated, b.adopted, b.occupied = j.isolated, h, false
	p.noteStarted(now, b, b.dispatched)
	p.adopted++
	p.deadlines.watch(j) // it may be postponed
}

// fromEarlierEpoch tells that the late outcome of an attempt of an earlier epoch
// comes from a worker that is bound by now. It counts, whoever gave the job
// out (B6).
func (p *Producer) fromEarlierEpoch(from Peer, epoch uint64) bool {
	return epoch > 0 && epoch < p.storage.epoch && p.byPeer[from] != nil
}

// Held names the attempt that a delivery is.
func (d *Delivery) Held() HeldAttempt {
	return HeldAttempt{ID: d.ID, Epoch: d.Epoch, Token: d.Token, StoreSequence: d.StoreSequence, Attempt: d.Attempt, Revision: d.Revision}
}

// held is the attempt that the worker runs, for a registration. One that was
// given out without a queue cannot be told from others after a restart.
func (c *Consumer) held() *HeldAttempt {
	r := c.running
	if r == nil || r.announced != 0 || r.queueReplaced || r.delivery.Epoch == 0 {
		return nil
	}
	h := r.delivery.Held()
	return &h
}

// continueAdopted takes up the attempt that the new binding begins with: it runs on, or
// has an outcome by now, or is given back.
func (c *Consumer) continueAdopted(h *HeldAttempt) {
	sequence := c.confirmed + 1
	c.highest = sequence
	if r := c.running; r != nil && r.stale && h.is(r.delivery.Epoch, r.delivery.Token) {
		r.stale, r.sequence = false, sequence
		return
	}
	x := Exception{Sequence: sequence, Kind: Recalled}
	for _, o := range c.outcomes.list {
		if !h.is(o.Epoch, o.Token) {
			continue
		}
		if o.Declined == nil {
			c.results.add(sequence, o.Result)
			c.advance(sequence)
			return
		}
		x = *o.Declined
		x.Sequence = sequence
	}
	c.exceptions = append(c.exceptions, exception{Exception: x})
	c.advance(sequence)
}

// fromReplacedProducer tells that a producer of a lower epoch answers while that of the higher
// one was heard within a lease: it does not know yet that it was replaced (B6).
// A queue that was made anew begins its epochs again, hence the lease.
func (c *Consumer) fromReplacedProducer(now time.Duration, epoch uint64) bool {
	return epoch > 0 && epoch < c.epoch && now-c.heardAt < max(c.lease, time.Millisecond)
}

// parkedRegistrations are the registrations that wait until the queue is loaded, one for each address.
type parkedRegistrations struct {
	list []pendingRegistration
	at   map[Peer]int
}

// put adds a registration, in place of an earlier one from the same address: that controller
// may be gone.
func (e *parkedRegistrations) put(s pendingRegistration) {
	if i, again := e.at[s.peer]; again {
		e.list[i] = s
		return
	}
	if e.at == nil {
		e.at = map[Peer]int{}
	}
	e.at[s.peer] = len(e.list)
	e.list = append(e.list, s)
}
