package core

import "time"

// A worker sends registrations as its heartbeat. They go to the producer controller that the worker already knows, so
// they need no look-up. The worker looks up its producer when a registration gets no answer, or when the caller calls
// Look. A producer that was replaced can still answer heartbeats. A quiet worker therefore also looks it up now and
// then, unless the producer's successors announce themselves.
//
// The producer counts the lease from the arrival of a message. The worker counts it from when it
// sent the last registration that was answered, which is no later. It starts no job after that
// lease, because the producer may have requeued the job.

// silentTicks is the number of ticks without a message from the producer after which a worker no longer counts as
// registered.
const silentTicks = 3

// heartbeatsPerLease is how many heartbeats a lease spans. A quiet worker registers at every second tick.
const heartbeatsPerLease = 3

// maxAnswerTicks bounds how many ticks a worker waits for an answer before it registers again. Only the answer to the
// latest registration counts, so a worker that registered at every tick would never hear a slow producer.
const maxAnswerTicks = 4

// heartbeatsPerLook is how many heartbeats a quiet worker sends for each routine look-up.
const heartbeatsPerLook = 5

// Interval returns the time between two ticks. A short lease shortens it, so that a quiet worker is heard three times within the lease.
func (c *Consumer) Interval() time.Duration {
	if c.lease == 0 {
		return c.cfg.ResendInterval
	}
	return min(c.cfg.ResendInterval, max(time.Millisecond, c.lease/(2*heartbeatsPerLease)))
}

// leased reports whether the worker's lease is certainly still valid.
func (c *Consumer) leased(now time.Duration) bool { return now-c.renewedAt < c.lease }

// Lost reports whether the worker has no binding, or has waited a whole tick for an answer.
func (c *Consumer) Lost() bool { return c.session == 0 || c.overdue }

// Tick sends at most one message. The worker registers if it has not heard from the producer since the last tick, or if
// a third of its lease has passed. It also registers to learn whether a large result has arrived. Otherwise it repeats
// what was not acknowledged, asks for missing jobs, or sends a sign of life.
func (c *Consumer) Tick(now time.Duration) {
	heard, spoke := c.heard, c.sent
	c.heard, c.sent = false, false
	c.outcomes.trim(c.storedBefore())
	if !heard || c.session == 0 {
		c.silent = min(c.silent+1, silentTicks)
	}
	switch {
	case c.session == 0 || !c.answered:
		c.repeatRegistration(now, heard)
	case !heard:
		c.renew(now)
		if c.heartbeats++; c.heartbeats%heartbeatsPerLook == 0 && !c.announces {
			c.Look()
		}
	case now-c.renewedAt >= c.lease/heartbeatsPerLease:
		c.renew(now)
	case c.results.inTransit() && (c.results.full() || !spoke):
		c.renew(now)
	case c.draining && !c.drained:
		c.sendDrain()
	case c.running != nil && c.running.announced != 0:
		c.announce()
	case c.gap():
		c.askForGap(now)
	case len(c.exceptions) > 0 || len(c.results.list) > 0 || !spoke:
		c.ack()
	}
}

// repeatRegistration registers again if the last registration has been unanswered for answerTicks ticks. That wait
// doubles each time, up to maxAnswerTicks. During the wait, a control message at each tick keeps the lease alive at the
// producer.
func (c *Consumer) repeatRegistration(now time.Duration, heard bool) {
	switch c.waitedTicks++; {
	case c.waitedTicks >= c.answerTicks:
		c.answerTicks = min(2*c.waitedTicks, maxAnswerTicks)
		c.renew(now)
	case c.results.inTransit(): // an empty Ack need not repeat the results, and gets no ControlAck
		c.out.add(Effect{Kind: SendControl, Peer: c.producer, Message: c.emptyMessage(Ack)})
	case c.session != 0:
		c.ack()
	}
	if c.overdue = !heard; c.Lost() {
		c.Look()
	}
}

// Look asks the caller to look up the producer's address, unless a look-up is under way.
func (c *Consumer) Look() {
	if !c.resolving {
		c.resolving = true
		c.out.add(Effect{Kind: Resolve})
	}
}

// SendFailed reports that a message may not have reached the producer. The worker looks the producer up at once. If the
// producer has been silent for two ticks or more, the look-up is left to the next tick.
func (c *Consumer) SendFailed() {
	if c.silent <= 1 {
		c.Look()
	}
}

// Resolved answers a Resolve with the address of the producer's controller, or with none.
// The worker registers there, unless it already waits for that controller's answer.
func (c *Consumer) Resolved(now time.Duration, producer Peer) {
	c.resolving = false
	if producer != "" && (producer != c.producer || c.answered) {
		if producer != c.producer {
			c.producer, c.answerTicks = producer, 1
		}
		c.renew(now)
	}
}

// renew registers with the known controller, if there is one. Every registration has a nonce of
// its own.
func (c *Consumer) renew(now time.Duration) {
	if c.producer == "" {
		return
	}
	c.nonce++
	c.nonceAt, c.waitedTicks, c.answered, c.sent = now, 0, false, true
	c.out.add(Effect{Kind: SendRegister, Peer: c.producer, Registration: &Registration{
		Producer: c.cfg.Producer, Endpoint: c.cfg.Endpoint, Identity: c.cfg.Identity,
		Incarnation: c.cfg.Incarnation, Host: c.cfg.Host, Nonce: c.nonce, Draining: c.draining, RetiredBy: c.retiredBy, Held: c.runningAttempt(),
		Occupied: c.running != nil && c.running.announced == 0, RunningID: c.runningID(), Weight: c.cfg.Weight, Done: c.done, Unavailable: c.pausing,
	}})
}

// RegisterAck is the producer's answer. It counts only from the resolved address, and only for the latest
// registration. A new session or binding begins without jobs. The same binding continues where it was.
func (c *Consumer) RegisterAck(now time.Duration, from Peer, session, binding uint64, g Grant) {
	if g.Nonce < c.nonce && c.current(from, session, binding) { // the answer to the latest one may wait behind a large send
		c.hear(now)
	}
	if from != c.producer || g.Nonce != c.nonce || session == 0 || binding == 0 || c.fromReplacedProducer(now, g.Epoch) {
		return
	}
	if session != c.session || binding != c.binding {
		if c.answered { // two sessions have answered one registration, and it is not known which is the later
			return
		}
		c.forgetBinding()
		c.session, c.binding = session, binding
		c.confirmed, c.reportedConfirmed, c.requested, c.highest, c.topUpAt = g.Confirmed, g.Confirmed, g.Confirmed, g.Confirmed, g.Confirmed
		c.forgetReplacedQueue(g.Epoch)
		// The worker may return to an earlier binding, after a replaced controller has answered it.
		if r := c.running; r != nil && r.session == session && r.binding == binding && r.delivery.Sequence == g.Confirmed+1 {
			r.stale, r.queueReplaced, r.sequence, c.highest = false, false, g.Confirmed+1, g.Confirmed+1
		}
		if g.Adopted != nil {
			c.continueAdopted(g.Adopted)
		}
		c.repeatOutcomes(now, g.Adopted)
	}
	c.answered, c.renewedAt, c.overdue, c.announces = true, c.nonceAt, false, g.Announces
	c.answerTicks = min(c.waitedTicks+1, maxAnswerTicks) // the next answer may take as long
	if g.Epoch > 0 {                                     // 0 means that the producer has no queue, or has not loaded it yet
		c.epoch = g.Epoch
	}
	c.hear(now)
	c.results.registered(g)
	if c.checkpoints = g.Checkpoints; c.retiredBy == 0 {
		c.retiredAt = now
	}
	c.lease, c.retiredBy, c.stalled, c.stored = g.Lease, 0, g.Stalled, max(c.stored, g.Stored)
	if g.Retired {
		c.retiredBy = session
	}
	c.repeatProgress(now)
	if c.draining {
		c.sendDrain()
		return
	}
	c.deliver(now)
	c.request(now, true)
}

// forgetBinding drops all that belongs to the last binding. Control numbers continue, because the worker may return to that binding.
func (c *Consumer) forgetBinding() {
	clear(c.buffer)
	clear(c.skips)
	c.session, c.binding, c.reportedStarted, c.buffered, c.exceptions = 0, 0, 0, 0, nil
	c.outcomes.endBinding(c.stored)
	c.results, c.stored = unacknowledged{}, 0
	switch {
	case c.running == nil:
	case c.running.announced != 0:
		c.running = nil
	default:
		c.running.stale = true
	}
}

// hear notes a sign of life of the producer.
func (c *Consumer) hear(now time.Duration) { c.heard, c.silent, c.heardAt = true, 0, now }

// fromReplacedProducer reports whether an answer comes from a producer that has been replaced and does not know it yet.
// Such an answer has a lower epoch than a producer that the worker has heard within the last lease. After a lease of
// silence, a lower epoch means instead that the queue is a new one.
func (c *Consumer) fromReplacedProducer(now time.Duration, epoch uint64) bool {
	return epoch > 0 && epoch < c.epoch && now-c.heardAt < max(c.lease, time.Millisecond)
}

// runningAttempt returns the running attempt to name in a registration, or nil. It returns nil for a job that came from no
// durable queue, because a restarted producer could not identify that attempt.
func (c *Consumer) runningAttempt() *HeldAttempt {
	r := c.running
	if r == nil || r.announced != 0 || r.queueReplaced || r.delivery.Epoch == 0 {
		return nil
	}
	h := r.delivery.Held()
	return &h
}

// continueAdopted makes an adopted attempt the first sequence of the new binding. If the attempt still runs, it
// continues under that sequence. If it has ended, its outcome is reported under that sequence. If the worker no longer
// remembers the attempt, it returns the job as recalled.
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

// ProducerStopped reports that the watched producer controller on this node has ended. The ticks continue, and find its successor.
func (c *Consumer) ProducerStopped(_ time.Duration, peer Peer) {
	if peer != c.producer {
		return
	}
	c.forgetBinding()
	c.confirmed, c.reportedConfirmed, c.requested, c.highest, c.topUpAt = 0, 0, 0, 0, 0
	c.silent = silentTicks
}
