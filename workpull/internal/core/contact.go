package core

import "time"

// A worker's heartbeat is a registration. It goes to the controller that the worker knows, so
// it needs no look-up. The worker looks for its producer when a registration gets no answer, or
// when the caller has news. A producer that was replaced can still answer. So a quiet
// worker also looks now and then, unless its producer's successors announce themselves.
//
// The producer counts the lease from the arrival of a message. The worker counts it from when it
// sent the last registration that was answered, which is no later. It starts no job after that
// lease, because the producer may have requeued the job.

// silentTicks is how many silent ticks in a row a worker still counts as
// registered; a registration answers within one.
const silentTicks = 3

// heartbeatsPerLease is how many signs of life a lease spans. A quiet worker
// registers at every second tick, hence the tick is half as long again.
const heartbeatsPerLease = 3

// maxAnswerTicks bounds the ticks for which a registration stays open. Only the latest one counts,
// so a worker that registered at each tick would never hear a slow producer.
const maxAnswerTicks = 4

// heartbeatsPerLook is how many heartbeats a quiet worker sends for each routine look-up.
const heartbeatsPerLook = 5

// Interval is how often Tick is wanted. The lease shortens it, so that a quiet
// worker is heard three times within it (B5).
func (c *Consumer) Interval() time.Duration {
	if c.lease == 0 {
		return c.cfg.ResendInterval
	}
	return min(c.cfg.ResendInterval, max(time.Millisecond, c.lease/(2*heartbeatsPerLease)))
}

// leased reports whether the lease cannot have ended.
func (c *Consumer) leased(now time.Duration) bool { return now-c.renewedAt < c.lease }

// Lost reports whether the worker has no binding, or has waited a whole tick for an answer.
func (c *Consumer) Lost() bool { return c.session == 0 || c.overdue }

// Tick does one thing: register after silence, a third of the lease or a large result, repeat a farewell
// that was not acknowledged, ask for a gap, or give a sign of life (rule 84).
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

// repeatRegistration repeats a registration after its patience, which doubles each time. Until then, a
// confirmation keeps the lease.
func (c *Consumer) repeatRegistration(now time.Duration, heard bool) {
	switch c.waitedTicks++; {
	case c.waitedTicks >= c.answerTicks:
		c.answerTicks = min(2*c.waitedTicks, maxAnswerTicks)
		c.renew(now)
	case c.results.inTransit(): // an Ack that confirms nothing needs no result, and gets no ControlAck
		c.emit(Effect{Kind: SendControl, Peer: c.producer, Message: c.emptyMessage(Ack)})
	case c.session != 0:
		c.ack()
	}
	if c.overdue = !heard; c.Lost() {
		c.Look()
	}
}

// Look looks for the producer, unless a look-up is under way.
func (c *Consumer) Look() {
	if !c.resolving {
		c.resolving = true
		c.emit(Effect{Kind: Resolve})
	}
}

// SendFailed tells that a message may not have reached the producer. The worker looks for it at
// once. After a second silent tick, only the ticks do.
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
// its own (rule 74).
func (c *Consumer) renew(now time.Duration) {
	if c.producer == "" {
		return
	}
	c.nonce++
	c.nonceAt, c.waitedTicks, c.answered, c.sent = now, 0, false, true
	c.emit(Effect{Kind: SendRegister, Peer: c.producer, Registration: &Registration{
		Producer: c.cfg.Producer, Endpoint: c.cfg.Endpoint, Identity: c.cfg.Identity,
		Incarnation: c.cfg.Incarnation, Host: c.cfg.Host, Nonce: c.nonce, Draining: c.draining, RetiredBy: c.retiredBy, Held: c.held(),
		Occupied: c.running != nil && c.running.announced == 0, RunningID: c.runningID(), Weight: c.cfg.Weight, Done: c.done,
	}})
}
