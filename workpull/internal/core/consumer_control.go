package core

import "time"

// request asks for a whole window of jobs beyond the confirmed ones. If viaTimeout is true, it also asks the producer
// to send the missing jobs again.
func (c *Consumer) request(now time.Duration, viaTimeout bool) {
	kind := max(postponedRequest, c.results.postponed)
	if viaTimeout {
		kind = postponedResend
	}
	if c.results.postpones(kind) {
		return
	}
	c.requested = c.confirmed + uint64(c.cfg.Window)
	c.topUpAt = c.confirmed
	m := c.message(Request)
	m.RequestedUpTo = c.requested
	if kind == postponedResend {
		m.ViaTimeout = true
		m.Received = c.received()
		c.gapAsked, c.gapAskedAt = true, now
	}
	c.send(m)
}

// ack confirms the finished jobs. A draining worker sends a Drain instead of an Ack. Otherwise the producer's
// acknowledgement of the Ack could be taken to cover an earlier Drain that was lost.
func (c *Consumer) ack() {
	switch {
	case c.draining:
		c.sendDrain()
	case !c.results.postpones(postponedAck):
		c.send(c.message(Ack))
	}
}

// sendPostponed sends the message that had to wait for the acknowledgement of results.
func (c *Consumer) sendPostponed(now time.Duration) {
	switch {
	case c.results.postponed >= postponedRequest && !c.draining:
		c.request(now, false)
	case c.results.postponed != 0:
		c.ack()
	}
}

// announce tells the producer that the job is about to start. It starts only when that is acknowledged.
func (c *Consumer) announce() {
	m := c.message(Ack)
	m.Announce = true
	c.running.announced = m.Number
	c.send(m)
}

// emptyMessage returns the next control message, which confirms no job.
func (c *Consumer) emptyMessage(kind ControlKind) *Control {
	c.control++
	return &Control{
		Session: c.session, Binding: c.binding, Nonce: c.nonce, Number: c.control, Kind: kind,
		Occupied: c.running != nil && c.running.stale,
	}
}

// message returns the next control message, with the exceptions and results that are not acknowledged.
func (c *Consumer) message(kind ControlKind) *Control {
	m := c.emptyMessage(kind)
	m.Confirmed, m.Started = c.confirmed, c.expected()-1
	for i := range c.exceptions {
		r := &c.exceptions[i]
		if r.control == 0 {
			r.control = c.control
		}
		m.Exceptions = append(m.Exceptions, r.Exception)
	}
	c.results.addTo(m)
	if c.holds() {
		c.running.progress.addTo(m)
	}
	return m
}

func (c *Consumer) send(m *Control) {
	c.reportedConfirmed, c.reportedStarted = m.Confirmed, m.Started
	c.sent = true
	c.out.add(Effect{Kind: SendControl, Peer: c.producer, Message: m})
}

// received lists the sequences above the confirmed ones that the worker has.
func (c *Consumer) received() []Range {
	var ranges []Range
	add := func(s uint64) {
		if n := len(ranges); n > 0 && ranges[n-1].Last+1 == s {
			ranges[n-1].Last = s
			return
		}
		ranges = append(ranges, Range{First: s, Last: s})
	}
	if c.holds() {
		add(c.confirmed + 1)
	}
	for s := c.expected(); s <= c.highest; s++ {
		_, skipped := c.skips[s]
		if d := *c.bufferPlace(s); skipped || d != nil && d.Sequence == s {
			add(s)
		}
	}
	return ranges
}

// ControlAck reports that the producer has received every control message up to a number. Their exceptions and
// results need not be repeated, and a drain is complete once no job runs.
func (c *Consumer) ControlAck(now time.Duration, from Peer, session, binding, control uint64) {
	if !c.current(from, session, binding) || control > c.control {
		return
	}
	c.hear(now)
	n := 0
	for n < len(c.exceptions) && c.exceptions[n].control != 0 && c.exceptions[n].control <= control {
		n++
	}
	c.exceptions = c.exceptions[n:]
	if r := c.running; r != nil && r.announced != 0 && control >= r.announced && c.leased(now) {
		r.announced = 0
		c.begin(now)
	}
	if len(c.results.list) > 0 {
		c.results.release(control, 0)
		c.deliver(now)
		c.sendPostponed(now)
		c.setFlush()
	}
	if c.draining && c.drainSent > 0 && control >= c.drainSent && c.running == nil {
		c.finishDrain()
	}
}

// reportIdle tells the producer at once that the job of an earlier binding has ended. The producer dispatches no jobs
// to this worker until it knows that.
func (c *Consumer) reportIdle() {
	if c.session != 0 {
		c.ack()
	}
}

// report tells the producer of an outcome. It sends a request once half of the window is used, and an Ack if the outcome
// is urgent or the worker is idle. Otherwise the outcome waits up to FlushDelay, to share a message with later ones.
func (c *Consumer) report(now time.Duration, urgent bool) {
	switch {
	case c.running == nil && c.gap():
		c.request(now, true)
	case 2*(c.confirmed-c.topUpAt) >= uint64(c.cfg.Window):
		c.request(now, false)
	case urgent || c.running == nil:
		c.ack()
	}
	c.setFlush()
}

// setFlush makes sure that the producer learns within FlushDelay which jobs are done and which have started.
func (c *Consumer) setFlush() {
	if !c.flushing && c.unreported() {
		c.flushing = true
		c.out.add(Effect{Kind: SetFlush})
	}
}

func (c *Consumer) unreported() bool {
	return c.session != 0 && (c.reportedConfirmed < c.confirmed || c.reportedStarted < c.expected()-1)
}

// Flush answers SetFlush. It sends what has not been reported yet.
func (c *Consumer) Flush(time.Duration) {
	c.flushing = false
	if c.unreported() {
		c.ack()
	}
}

// Drain stops the worker from taking jobs, and returns the buffered ones at once. The running job continues. The effect
// Drained follows when no job is left and the producer has acknowledged the last outcome.
func (c *Consumer) Drain(time.Duration) {
	c.pausing = false
	if c.draining {
		return
	}
	c.draining = true
	clear(c.buffer)
	clear(c.skips)
	c.buffered, c.highest = 0, 0
	c.afterDrainStep()
}

// Pause is Drain for a worker that will resume. Its next registration tells the producer so.
func (c *Consumer) Pause(now time.Duration) {
	c.Drain(now)
	c.pausing = true
}

// Resume ends a drain that is complete. The worker registers under a new incarnation, because the
// producer never reopens a draining binding. It keeps its outcomes, its count of jobs and its retirement.
func (c *Consumer) Resume(now time.Duration, incarnation string) {
	if !c.drained {
		return
	}
	c.forgetBinding()
	c.cfg.Incarnation = incarnation
	c.draining, c.pausing, c.drained, c.drainSent = false, false, false, 0
	c.renew(now)
}

// afterDrainStep runs at the start of a drain and after each outcome during it. A worker with a binding sends a Drain
// message. A worker without a binding completes its drain if it runs no job.
func (c *Consumer) afterDrainStep() {
	if c.session != 0 {
		c.sendDrain()
		return
	}
	if c.running == nil {
		c.finishDrain()
	}
}

func (c *Consumer) sendDrain() {
	if c.results.postpones(postponedAck) {
		return
	}
	m := c.message(Drain)
	m.KeepUpTo = c.confirmed
	if c.holds() {
		m.KeepUpTo++
	}
	c.drainSent = m.Number
	c.send(m)
}

// Stop tells the producer that this controller ends. Its jobs are requeued at once, even while its handler runs. The
// message is not repeated. If it is lost, the producer finds out by a probe or the lease.
func (c *Consumer) Stop(time.Duration) {
	if c.session != 0 {
		c.send(c.message(Stop))
	}
}

func (c *Consumer) finishDrain() {
	if c.drained {
		return
	}
	c.drained = true
	c.out.add(Effect{Kind: Drained})
}
