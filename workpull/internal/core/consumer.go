package core

import (
	"fmt"
	"time"
)

// ConsumerConfig is the configuration of a consumer controller.
type ConsumerConfig struct {
	// Producer is the name of the producer endpoint to follow.
	Producer string
	// Endpoint is the name of the worker endpoint, Identity what tells it
	// from all others (rule 27), Incarnation what tells this start of its
	// controller from earlier ones, Host the host:port of its actor system.
	Endpoint, Identity, Incarnation, Host string
	// Actor is the address of the worker actor; confirmations from anybody
	// else are dropped (rule 81).
	Actor Peer
	// Window is the demand granted and the capacity of the buffer, in jobs,
	// 1 to MaxWindow.
	Window int
	// ResendInterval is the tick: the cadence of registrations while there is
	// silence, and the least time between two requests for a gap.
	ResendInterval time.Duration
	// Weight orders workers for packed dispatch; the greatest comes first. Zero is left out when an
	// endpoint moves, because members of the first release refuse a field that they do not know.
	Weight uint32 `json:",omitempty"`
	// FirstNonce is where the nonces of this incarnation begin: at random, so
	// that an answer to an earlier incarnation at the same address is not
	// taken for one to this (rule 75).
	FirstNonce uint64
}

// Consumer is the consumer controller of one worker endpoint.
type Consumer struct {
	cfg        ConsumerConfig
	out, taken []Effect

	producer  Peer // where it was resolved
	resolving bool
	nonce     uint64
	nonceAt   time.Duration // when that registration was sent
	answered  bool          // the registration of that nonce was; no job starts before that (B15)
	renewedAt time.Duration // when the last answered registration was sent: the lease began no earlier
	session   uint64        // 0 while there is no binding
	binding   uint64
	lease     time.Duration
	snoozes   bool // the producer knows the exceptions Snoozed and Dead

	announces bool // the producer's successors announce themselves

	heard, sent              bool // since the last tick
	silent                   int  // silent ticks in a row
	waitedTicks, answerTicks int  // ticks since the latest registration, and how many it may stay open
	overdue                  bool // it was open during a whole silent tick
	heartbeats               uint // registrations after silence

	control           uint64
	confirmed         uint64 // every sequence up to here is done
	reportedConfirmed uint64 // confirmed and, in begun, started, as last sent
	reportedStarted   uint64
	requested         uint64      // granted demand
	topUpAt           uint64      // confirmed at the last request
	highest           uint64      // highest sequence received
	buffer            []*Delivery // by sequence, modulo its length
	buffered          int
	running           *running // nil, or points to runningSlot, which saves an allocation for each job
	runningSlot       running
	skips             map[uint64]struct{} // sequences above confirmed with nothing to do
	exceptions        []exception
	results           unacknowledged
	flushing          bool
	gapAskedAt        time.Duration
	gapAsked          bool

	epoch    uint64        // of the producer
	heardAt  time.Duration // when it was heard last
	stalled  time.Duration // as its last Grant said
	outcomes outcomes      // of the last attempts (B15)
	done     uint64        // jobs that the worker has finished

	retiredBy uint64 // session that said last that this worker is retired (B13)
	draining  bool
	drainSent uint64 // control number of the last Drain
	drained   bool
}

// running is the one delivery that the worker actor has (rule 80). It is stale
// when the binding it came through is over: its outcome is a late one,
// and the worker is busy until it is there.
type running struct {
	session, binding uint64
	delivery         *Delivery
	sequence         uint64        // in the present binding
	began            time.Duration // when the worker actor got it first
	stale            bool
	queueReplaced    bool   // its queue is no more
	canceled         bool   // the worker actor was told to stop it
	announced        uint64 // control number that announced it, until that is acknowledged: the worker does not have it yet
}

type exception struct {
	Exception
	control uint64 // first control message that carried it, 0 before
}

// NewConsumer returns a consumer controller that waits for Start (rule 73).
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

// Start begins to look for the producer (rule 74).
func (c *Consumer) Start(time.Duration) { c.Look() }

// Take returns what is to be done, in order, and forgets it. The slice is
// valid until the next Take.
func (c *Consumer) Take() []Effect {
	clear(c.taken)
	c.out, c.taken = c.taken[:0], c.out
	return c.taken
}

func (c *Consumer) emit(e Effect) { c.out = append(c.out, e) }

// RegisterAck is the producer's answer, taken only from where the producer was
// resolved and only for the latest registration (rule 75). A new session or
// binding begins afresh; the same one goes on where it was (rule 76).
func (c *Consumer) RegisterAck(now time.Duration, from Peer, session, binding uint64, g Grant) {
	if g.Nonce < c.nonce && c.current(from, session, binding) { // the later one may wait behind a large send
		c.hear(now)
	}
	if from != c.producer || g.Nonce != c.nonce || session == 0 || binding == 0 || c.fromReplacedProducer(now, g.Epoch) {
		return
	}
	if session != c.session || binding != c.binding {
		if c.answered { // by two sessions, of which a copy reached the later one: it is not known which that is
			return
		}
		c.forgetBinding()
		c.session, c.binding = session, binding
		c.confirmed, c.reportedConfirmed, c.requested, c.highest, c.topUpAt = g.Confirmed, g.Confirmed, g.Confirmed, g.Confirmed, g.Confirmed
		c.forgetReplacedQueue(g.Epoch)
		// One that comes back to a binding, from that of a controller which was replaced.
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
	if g.Epoch > 0 {                                     // else the producer has no queue, or has not loaded it yet
		c.epoch = g.Epoch
	}
	c.hear(now)
	c.results.registered(g)
	c.lease, c.retiredBy, c.snoozes, c.stalled = g.Lease, 0, g.Snoozes, g.Stalled
	if g.Retired {
		c.retiredBy = session
	}
	if c.draining {
		c.sendDrain()
		return
	}
	c.deliver(now)
	c.request(now, true)
}

// forgetBinding drops everything that belongs to the binding that was. Control numbers
// go on: it may come back to that binding, from that of a controller which was
// replaced.
func (c *Consumer) forgetBinding() {
	clear(c.buffer)
	clear(c.skips)
	c.session, c.binding, c.reportedStarted, c.buffered, c.exceptions = 0, 0, 0, 0, nil
	c.results = unacknowledged{}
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

func (c *Consumer) current(from Peer, session, binding uint64) bool {
	return c.session != 0 && from == c.producer && session == c.session && binding == c.binding
}

// expected is the next sequence to hand to the worker.
func (c *Consumer) expected() uint64 {
	if c.holds() {
		return c.confirmed + 2
	}
	return c.confirmed + 1
}

// holds tells whether the worker runs a delivery of the present binding.
func (c *Consumer) holds() bool { return c.running != nil && !c.running.stale }

// Batch brings jobs of the binding, which nobody changes any more (rules 77,
// 78).
func (c *Consumer) Batch(now time.Duration, from Peer, session, binding uint64, jobs []*Delivery) {
	if !c.current(from, session, binding) {
		return
	}
	c.hear(now)
	if c.draining {
		return // handed back already
	}
	repeat := false
	for _, d := range jobs {
		switch {
		case d.Sequence > c.requested: // outside the grant
		case d.Sequence <= c.confirmed:
			repeat = true
		case d.Sequence < c.expected(): // equal to the one in flight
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
}

func (c *Consumer) bufferPlace(sequence uint64) **Delivery {
	return &c.buffer[sequence%uint64(len(c.buffer))]
}

// unbuffer takes a sequence out of the buffer; nil is none.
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

// deliver hands the next job to the worker when it is idle and the job is there. While a
// registration is open no job starts: it names the job that runs, and the producer might
// give a later one to another worker.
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
	c.emit(Effect{Kind: Deliver, Session: r.session, Binding: r.binding, Sequence: r.delivery.Sequence, Delivery: r.delivery})
}

// skip leaves a tombstone: there is nothing to do under this sequence, though
// it may still arrive.
func (c *Consumer) skip(sequence uint64) {
	c.unbuffer(sequence)
	c.skips[sequence] = struct{}{}
	c.highest = max(c.highest, sequence)
	if !c.holds() {
		c.advance(c.confirmed)
	}
}

// advance moves the confirmed sequences up, over tombstones too.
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

// Recall gives back a job that has not started; what has is kept. Either way
// the producer hears at once (B4).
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

// returnJob returns a job that the worker actor does not have. A draining worker returns it
// with its farewell.
func (c *Consumer) returnJob(now time.Duration, sequence uint64) {
	if !c.draining {
		c.exceptions = append(c.exceptions, exception{Exception: Exception{Sequence: sequence, Kind: Recalled}})
		c.skip(sequence)
		c.deliver(now) // the one recalled may be all that the next one waited for
		// No job may be left whose outcome would renew the demand.
		if c.confirmed == c.requested {
			c.request(now, false)
			return
		}
	}
	c.ack()
}

// gap tells whether a sequence is missing below the highest received.
func (c *Consumer) gap() bool {
	return c.highest >= c.expected() && uint64(c.buffered+len(c.skips)) < c.highest-c.expected()+1
}

// askForGap asks at most once per interval (rule 79).
func (c *Consumer) askForGap(now time.Duration) {
	if c.gapAsked && now-c.gapAskedAt < c.cfg.ResendInterval {
		return
	}
	c.request(now, true)
}

// Confirmed is the worker's confirmation. One that does not match the delivery
// in flight is dropped (rule 81). The result may be nil.
func (c *Consumer) Confirmed(now time.Duration, from Peer, session, binding, sequence uint64, id string, result *Result) {
	c.finish(now, from, session, binding, sequence, id, nil, result)
}

// Rejected tells that the worker did not do the job, or that it could not be
// decoded (rule 85); the producer gives it out again later.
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
	c.outcomes.note(o)
	if !r.stale {
		c.results.add(r.sequence, result)
		c.advance(r.sequence)
		if declined != nil {
			declined.Sequence = r.sequence // it differs from that of the delivery after an adoption
			c.exceptions = append(c.exceptions, exception{Exception: *declined})
		}
	} else if !r.queueReplaced && c.producer != "" { // B6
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

// reportIdle tells the producer at once that the job of another binding is over: it gave the
// worker none meanwhile.
func (c *Consumer) reportIdle() {
	if c.session != 0 {
		c.ack()
	}
}

// report tells the producer of a confirmation, in company where it can: with a
// request once half the window is used up, at once when nothing is left to do,
// else within FlushDelay (rules 79, 82, 83).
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

// setFlush sees to it that the producer knows within FlushDelay what is done
// and what has started (rule 83, B3).
func (c *Consumer) setFlush() {
	if !c.flushing && c.unreported() {
		c.flushing = true
		c.emit(Effect{Kind: SetFlush})
	}
}

func (c *Consumer) unreported() bool {
	return c.session != 0 && (c.reportedConfirmed < c.confirmed || c.reportedStarted < c.expected()-1)
}

// Flush sends what waited for company.
func (c *Consumer) Flush(time.Duration) {
	c.flushing = false
	if c.unreported() {
		c.ack()
	}
}

// HandlerRestarted tells that the worker actor was restarted: the delivery it
// had is told again. This is the only way that a worker is told twice (B2).
// A canceled job is given back instead. Any other job keeps its deadline.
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

// ProducerStopped tells that the watched producer controller on this node
// ended. The ticks go on and find its successor (rule 86).
func (c *Consumer) ProducerStopped(_ time.Duration, peer Peer) {
	if peer != c.producer {
		return
	}
	c.forgetBinding()
	c.confirmed, c.reportedConfirmed, c.requested, c.highest, c.topUpAt = 0, 0, 0, 0, 0
	c.silent = silentTicks
}

// ConsumerStatus is the state of a consumer controller at one moment.
type ConsumerStatus struct {
	// Registered: it has a binding and the producer answered of late.
	Registered, Draining bool
	Session, Binding     uint64
	// InFlightID is the MessageID of the job that runs, if one does.
	InFlightID string
	// Buffered counts the jobs that wait behind it.
	Buffered int
	// Confirmed is the highest sequence of the binding that is done.
	Confirmed uint64
}

// Status tells what the controller holds.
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
