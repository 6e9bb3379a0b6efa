package core

import (
	"fmt"
	"time"
)

// ConsumerConfig is the configuration of a consumer controller.
type ConsumerConfig struct {
	// Producer is the name of the producer endpoint to follow.
	Producer string
	// Endpoint is the name of the worker endpoint, and Identity distinguishes it from all others. Incarnation
	// distinguishes this start of its controller from earlier ones. Host is the host:port of its actor system.
	Endpoint, Identity, Incarnation, Host string
	// Actor is the address of the worker actor. Confirmations from other senders are dropped.
	Actor Peer
	// Window is the most jobs that the worker asks for and holds, 1 to MaxWindow.
	Window int
	// ResendInterval is the time between two ticks. It is also the least time between two requests for missing jobs.
	ResendInterval time.Duration
	// Weight orders workers for packed dispatch; the greatest comes first.
	Weight uint32
	// FirstNonce is the number after which the nonces of the registrations begin. It should be random, so that an
	// answer to an earlier incarnation at the same address is not mistaken for an answer to this one.
	FirstNonce uint64
}

// Consumer is the controller of one worker. It asks the producer for jobs, buffers them, gives them to the worker actor
// one at a time in the order of their sequences, and reports their outcomes.
type Consumer struct {
	cfg ConsumerConfig
	out effects

	producer  Peer // the address of the producer's controller
	resolving bool
	nonce     uint64        // of the latest registration
	nonceAt   time.Duration // when that registration was sent
	answered  bool          // it has been answered; no job starts before that
	renewedAt time.Duration // when the last answered registration was sent: the lease began no earlier
	session   uint64        // 0 while there is no binding
	binding   uint64
	lease     time.Duration

	checkpoints bool // the producer keeps them
	announces   bool // the producer's successors announce themselves

	heard, sent              bool // a message was received, or was sent, since the last tick
	silent                   int  // ticks in a row without a message from the producer
	waitedTicks, answerTicks int  // ticks since the latest registration, and how many it may stay unanswered
	overdue                  bool // the registration stayed unanswered for a whole tick without any message
	heartbeats               uint // the number of registrations sent after a silent tick

	control           uint64 // number of the last control message
	confirmed         uint64 // every sequence up to here is done
	reportedConfirmed uint64 // as in the last control message
	reportedStarted   uint64
	requested         uint64      // highest sequence that was asked for
	topUpAt           uint64      // the value of confirmed at the last request
	highest           uint64      // highest sequence received
	buffer            []*Delivery // by sequence, modulo its length
	buffered          int
	running           *running // nil, or points to runningSlot, which saves an allocation for each job
	runningSlot       running
	skips             map[uint64]struct{} // sequences above confirmed that have no job
	exceptions        []exception
	results           unacknowledged
	flushing          bool // SetFlush was emitted, and Flush has not been called yet
	gapAskedAt        time.Duration
	gapAsked          bool

	epoch    uint64        // of the producer's queue
	heardAt  time.Duration // when the producer was last heard
	stalled  time.Duration // as its last Grant said
	stored   uint64        // the queue has the outcomes of the present binding up to this sequence
	outcomes outcomes      // of the last attempts
	done     uint64        // jobs that the worker has finished

	retiredBy uint64 // the session that last said that this worker is retired
	retiredAt time.Duration
	draining  bool
	pausing   bool   // the drain is a pause
	drainSent uint64 // control number of the last Drain
	drained   bool
}

// running is the one job that the worker actor has.
type running struct {
	session, binding uint64
	delivery         *Delivery
	sequence         uint64        // in the present binding
	began            time.Duration // when the worker actor first got it
	stale            bool          // its binding has ended, so its outcome is a late one
	queueReplaced    bool          // the queue that it came from was replaced by a new one
	canceled         bool          // the worker actor was told to stop it
	announced        uint64        // number of the unacknowledged message that announces its start; the job waits for that
	progress         progressSender
}

type exception struct {
	Exception
	control uint64 // first control message that carried it, 0 before
}

// NewConsumer returns a consumer controller that waits for Start.
func NewConsumer(cfg ConsumerConfig) (*Consumer, error) {
	switch {
	case cfg.Producer == "":
		return nil, fmt.Errorf("producer name: is empty, wanted the name of a producer endpoint")
	case cfg.Identity == "" || cfg.Incarnation == "":
		return nil, fmt.Errorf("worker identity %q, incarnation %q: wanted both", cfg.Identity, cfg.Incarnation)
	case cfg.Actor == "":
		return nil, fmt.Errorf("worker actor: no address, wanted a live local actor")
	case cfg.Window < 1 || cfg.Window > MaxWindow:
		return nil, fmt.Errorf("flow-control window: is %d, wanted 1 to %d", cfg.Window, MaxWindow)
	case cfg.ResendInterval <= 0:
		return nil, fmt.Errorf("resend interval: is %v, wanted more than zero", cfg.ResendInterval)
	}
	return &Consumer{
		cfg: cfg, nonce: cfg.FirstNonce, buffer: make([]*Delivery, cfg.Window), skips: map[uint64]struct{}{},
		outcomes: outcomes{most: Outcomes(cfg.Window)},
	}, nil
}

// Start begins to look for the producer.
func (c *Consumer) Start(time.Duration) { c.Look() }

// Take returns the pending effects in order, and forgets them. The slice is valid until the next Take.
func (c *Consumer) Take() []Effect { return c.out.take() }

// current reports whether a message is from the producer, and for the present binding.
func (c *Consumer) current(from Peer, session, binding uint64) bool {
	return c.session != 0 && from == c.producer && session == c.session && binding == c.binding
}

// expected returns the next sequence to give to the worker actor.
func (c *Consumer) expected() uint64 {
	if c.holds() {
		return c.confirmed + 2
	}
	return c.confirmed + 1
}

// holds reports whether the worker runs a job of the present binding.
func (c *Consumer) holds() bool { return c.running != nil && !c.running.stale }

// Batch handles jobs that the producer has dispatched on the binding. The caller must not change them afterwards.
func (c *Consumer) Batch(now time.Duration, from Peer, session, binding uint64, jobs []*Delivery) {
	if !c.current(from, session, binding) {
		return
	}
	c.hear(now)
	if c.draining {
		return // the Drain message has returned them
	}
	repeat := false
	for _, d := range jobs {
		switch {
		case d.Sequence > c.requested: // it was not asked for
		case d.Sequence <= c.confirmed:
			repeat = true
		case d.Sequence < c.expected(): // it is running
		case d.Skip:
			c.skip(d.Sequence)
		default:
			c.bufferJob(d)
		}
	}
	if repeat {
		c.ack()
	}
	c.deliver(now)
	if c.gap() {
		c.askForGap(now)
	}
	c.setFlush()
}

func (c *Consumer) bufferJob(d *Delivery) {
	if _, skipped := c.skips[d.Sequence]; skipped { // recalled before it came
		return
	}
	place := c.bufferPlace(d.Sequence)
	if *place != nil && (*place).Sequence == d.Sequence {
		return
	}
	*place = d
	c.buffered++
	c.highest = max(c.highest, d.Sequence)
	c.noteStored(d)
}

func (c *Consumer) bufferPlace(sequence uint64) **Delivery {
	return &c.buffer[sequence%uint64(len(c.buffer))]
}

// unbuffer removes the job of a sequence from the buffer, and returns it or nil.
func (c *Consumer) unbuffer(sequence uint64) *Delivery {
	place := c.bufferPlace(sequence)
	d := *place
	if d == nil || d.Sequence != sequence {
		return nil
	}
	*place = nil
	c.buffered--
	return d
}

// deliver starts the next job if the worker is idle and that job has arrived. No job starts while a registration is
// unanswered. The producer learns from the registration which job is running, and might dispatch a job that started
// later to another worker.
func (c *Consumer) deliver(now time.Duration) {
	if c.running != nil || c.buffered == 0 || !c.answered || !c.leased(now) || c.results.full() {
		return
	}
	d := c.unbuffer(c.confirmed + 1)
	if d == nil {
		return
	}
	c.running = &c.runningSlot
	*c.running = running{session: c.session, binding: c.binding, delivery: d, sequence: d.Sequence}
	if d.Announce {
		c.announce()
		return
	}
	c.begin(now)
}

// begin gives the worker actor its job, and starts the time-out.
func (c *Consumer) begin(now time.Duration) {
	c.running.began = now
	c.emitDeliver()
}

func (c *Consumer) emitDeliver() {
	r := c.running
	c.out.add(Effect{Kind: Deliver, Session: r.session, Binding: r.binding, Sequence: r.delivery.Sequence, Delivery: r.delivery})
}

// skip notes that a sequence has no job any more, although that job may still arrive.
func (c *Consumer) skip(sequence uint64) {
	c.unbuffer(sequence)
	c.skips[sequence] = struct{}{}
	c.highest = max(c.highest, sequence)
	if !c.holds() {
		c.advance(c.confirmed)
	}
}

// advance confirms the sequences up to and including to, and any skipped sequences that directly follow.
func (c *Consumer) advance(to uint64) {
	c.confirmed = to
	for len(c.skips) > 0 {
		if _, ok := c.skips[c.confirmed+1]; !ok {
			return
		}
		c.confirmed++
		delete(c.skips, c.confirmed)
	}
}

// Recall returns a job to the producer, unless it has started. The producer gets an answer at once in both cases.
func (c *Consumer) Recall(now time.Duration, from Peer, session, binding, sequence uint64) {
	if !c.current(from, session, binding) {
		return
	}
	c.hear(now)
	if _, skipped := c.skips[sequence]; !skipped && sequence >= c.expected() && sequence <= c.requested {
		c.returnJob(now, sequence)
		return
	}
	c.ack()
}

// returnJob returns a job that the worker actor does not have. A draining worker returns it with its Drain message.
func (c *Consumer) returnJob(now time.Duration, sequence uint64) {
	if !c.draining {
		c.exceptions = append(c.exceptions, exception{Exception: Exception{Sequence: sequence, Kind: Recalled}})
		c.skip(sequence)
		c.deliver(now) // the one recalled may be all that the next one waited for
		// If no requested sequence is left, no later outcome would send a request. So ask for more jobs now.
		if c.confirmed == c.requested {
			c.request(now, false)
			return
		}
	}
	c.ack()
}

// Cancel returns a job that has not started, as Recall does. If the job runs, the worker actor is told
// once to stop it.
func (c *Consumer) Cancel(now time.Duration, from Peer, session, binding, sequence uint64) {
	if r := c.running; c.current(from, session, binding) && r != nil && r.cancelSequence() == sequence {
		switch {
		case r.announced != 0: // the worker actor does not have it yet
			c.running = nil
		case !r.canceled:
			r.canceled = true
			c.out.add(Effect{Kind: Interrupt, Session: r.session, Binding: r.binding, Sequence: r.delivery.Sequence, Delivery: r.delivery})
		}
	}
	c.Recall(now, from, session, binding, sequence)
}

// cancelSequence is the sequence by which a Cancel names the job.
func (r *running) cancelSequence() uint64 {
	if r.stale {
		return staleRun
	}
	return r.sequence
}

// runningID is the MessageID of the job that the worker actor has, or "".
func (c *Consumer) runningID() string {
	if r := c.running; r != nil && r.announced == 0 {
		return r.delivery.ID
	}
	return ""
}

// returnCanceled returns the canceled job of a worker actor that was restarted.
func (c *Consumer) returnCanceled(now time.Duration) {
	sequence := c.running.sequence
	c.running = nil
	c.returnJob(now, sequence)
}

// gap reports whether a sequence is missing below the highest received.
func (c *Consumer) gap() bool {
	return c.highest >= c.expected() && uint64(c.buffered+len(c.skips)) < c.highest-c.expected()+1
}

// askForGap asks for the missing jobs, at most once in a ResendInterval.
func (c *Consumer) askForGap(now time.Duration) {
	if c.gapAsked && now-c.gapAskedAt < c.cfg.ResendInterval {
		return
	}
	c.request(now, true)
}

// Confirmed is the worker actor's confirmation. One that does not match the running job is dropped. The result may be nil.
func (c *Consumer) Confirmed(now time.Duration, from Peer, session, binding, sequence uint64, id string, result *Result) {
	c.finish(now, from, session, binding, sequence, id, nil, result)
}

// Rejected reports that the job has failed, or could not be decoded. The producer retries it later.
func (c *Consumer) Rejected(now time.Duration, from Peer, session, binding, sequence uint64, id, reason string) {
	c.Declined(now, from, session, binding, id, Exception{Sequence: sequence, Kind: Rejected, Reason: reason})
}

// Declined is the worker's outcome for a job that it did not complete: Rejected, Snoozed or Dead.
func (c *Consumer) Declined(now time.Duration, from Peer, session, binding uint64, id string, x Exception) {
	c.finish(now, from, session, binding, x.Sequence, id, &x, nil)
}

func (c *Consumer) finish(now time.Duration, from Peer, session, binding, sequence uint64, id string, declined *Exception, result *Result) {
	r := c.running
	if from != c.cfg.Actor || r == nil || r.announced != 0 || r.session != session || r.binding != binding ||
		r.delivery.Sequence != sequence || r.delivery.ID != id {
		return
	}
	r = new(*r) // the next job overwrites the slot
	c.running, c.runningSlot = nil, running{}
	c.done++
	r.explainTimeout(now, declined)
	result = result.Within(r.delivery.ResultLimit)
	o := r.outcome(now, declined, result)
	if !r.stale {
		o.sequence = r.sequence
	}
	c.outcomes.note(o)
	if !r.stale {
		c.results.add(r.sequence, result)
		c.advance(r.sequence)
		if declined != nil {
			declined.Sequence = r.sequence // it differs from that of the delivery after an adoption
			if c.exceptions = append(c.exceptions, exception{Exception: *declined}); len(c.exceptions) > maxLogs {
				c.exceptions[len(c.exceptions)-1].Log = ""
			}
		}
	} else if !r.queueReplaced && c.producer != "" {
		c.sendLate(&o)
	}
	if c.draining {
		c.afterDrainStep()
		return
	}
	c.deliver(now)
	if r.stale {
		c.reportIdle()
	} else {
		c.report(now, declined != nil)
	}
}

// HandlerRestarted reports that the worker actor was restarted. It gets its job again, with the same deadline. This is the
// only case in which a worker actor gets one delivery twice. A canceled job is returned instead.
func (c *Consumer) HandlerRestarted(now time.Duration) {
	switch {
	case c.running == nil || c.running.announced != 0:
	case c.holds() && c.running.canceled:
		c.returnCanceled(now)
	case !c.running.stale:
		c.emitDeliver()
	default:
		c.running = nil
		if c.draining {
			c.afterDrainStep()
			return
		}
		c.deliver(now)
		c.reportIdle()
	}
}

// ConsumerStatus is the state of a consumer controller at one moment.
type ConsumerStatus struct {
	// Registered is set if it has a binding and the producer has answered recently.
	Registered, Draining bool
	Session, Binding     uint64
	// InFlightID is the MessageID of the job that runs, if one does.
	InFlightID string
	// Buffered counts the jobs that wait behind it.
	Buffered int
	// Confirmed is the highest sequence of the binding that is done.
	Confirmed uint64
}

// Status returns the state of the controller.
func (c *Consumer) Status() ConsumerStatus {
	s := ConsumerStatus{
		Registered: c.session != 0 && c.silent < silentTicks, Draining: c.draining,
		Session: c.session, Binding: c.binding, Buffered: c.buffered, Confirmed: c.confirmed,
	}
	if c.running != nil {
		s.InFlightID = c.running.delivery.ID
	}
	return s
}

// Check recounts the controller's sums, and reports the first that is wrong. It takes time in
// proportion to the window, and is for tests.
func (c *Consumer) Check() error {
	buffered := 0
	for i := range c.buffer {
		if c.buffer[i] == nil {
			continue
		}
		s := c.buffer[i].Sequence
		buffered++
		if s < c.expected() || s > c.requested || s > c.highest || s%uint64(len(c.buffer)) != uint64(i) {
			return fmt.Errorf("sequence %d is kept in place %d, wanted %d to %d, highest %d", s, i, c.expected(), c.requested, c.highest)
		}
		if _, skipped := c.skips[s]; skipped {
			return fmt.Errorf("sequence %d is kept and skipped", s)
		}
	}
	if buffered != c.buffered {
		return fmt.Errorf("%d jobs are kept, counted %d", c.buffered, buffered)
	}
	for s := range c.skips {
		if s < c.expected() || s > c.highest {
			return fmt.Errorf("sequence %d is skipped, wanted %d to %d", s, c.expected(), c.highest)
		}
	}
	return nil
}
