package workpull

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/goaktpb"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/codec"
	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/wire"
)

// producerController is the shell around core.Producer: it turns messages into
// events and carries out effects. No turn waits for anything.
type producerController struct {
	endpoint    *endpoint
	node        *node
	mailbox     *mailbox
	queueCtx    context.Context // of the queue's operations, from start to stop
	cancelQueue context.CancelFunc
	actor       *actor.PID // the producer endpoint
	actorPeer   core.Peer  // its ID, which GoAkt reads under a lock
	failed      atomic.Bool
	sends       endedSends

	// mu guards the turns against PostStop, which GoAkt runs beside them.
	mu           sync.Mutex
	begun        bool
	stopped      bool
	sealed       bool // see Seal
	core         *core.Producer
	self         *actor.PID
	peer         core.Peer // self
	noSender     *actor.PID
	timer        *time.Timer
	recall       *time.Timer
	alarm        *time.Timer
	bound        map[core.Peer]*carrier
	unbound      []*carrier // in this turn
	pulse        core.Pulse // after the last turn
	commands     []*command // that are not over
	reportedFull Full       // as the watch was last told
	full         bool       // the queue had no room for the last job

	committedHere   *committed // the answer to a commit of this turn, until the core has it
	committedHereAt time.Duration

	overdrawnWarned, stalledWarned time.Time
}

var _ actor.Actor = (*producerController)(nil)

func newProducerController(e *endpoint, self *actor.PID) (*producerController, error) {
	cfg := e.producerConfig()
	cfg.Name, cfg.Actor = e.spec.name, core.Peer(self.ID())
	machine, err := core.NewProducer(cfg)
	if err != nil {
		return nil, err
	}
	machine.Local = core.Local{Origin: e.node.origin, Jitter: true, StoresWaits: true, Budget: e.spec.budget(), History: e.spec.history, Limited: e.spec.backlogWatch != nil, Restarts: e.spec.restart != nil, ReportsFinished: e.spec.endWatch != nil || e.spec.finishWatch != nil, OneCommit: e.spec.oneCommit}
	machine.Gate, machine.PagesFailures, machine.Classify, machine.LanesChanged = e.spec.gate, e.spec.pagesFailures(), e.spec.classify, e.spec.lanesChanged
	machine.QueueInMemory = e.spec.queueInMemory
	c := &producerController{endpoint: e, node: e.node, mailbox: newMailbox(), actor: self, actorPeer: cfg.Actor, core: machine}
	machine.Room = c.room
	c.mailbox.ours, c.mailbox.at, c.mailbox.handle = c.frequent, c.fromActor, c.here
	return c, nil
}

// frequent tells whether a message comes with each job.
func (c *producerController) frequent(ctx *actor.ReceiveContext) bool {
	switch ctx.Message().(type) {
	case *Produced, *StoredAck, *control, *wire.Control:
		return true
	}
	return false
}

// fromActor tells whether a message is the producer actor's, whose goroutine
// runs the turn where it can.
func (c *producerController) fromActor(ctx *actor.ReceiveContext) bool {
	if ctx.Sender() != c.actor {
		return false
	}
	switch ctx.Message().(type) {
	case *Produced, *StoredAck:
		return true
	}
	return false
}

func (c *producerController) here(ctx *actor.ReceiveContext) {
	here(ctx.Self(), func() bool { return c.turn(ctx) })
}

// PreStart implements actor.Actor.
func (c *producerController) PreStart(*actor.Context) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stopped, c.sealed = false, false
	c.mailbox.start()
	c.failed.Store(false)
	c.queueCtx, c.cancelQueue = context.WithCancel(context.Background())
	c.bound = map[core.Peer]*carrier{}
	return nil
}

// PostStop implements actor.Actor.
func (c *producerController) PostStop(*actor.Context) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stopped = true
	if c.cancelQueue != nil {
		c.cancelQueue()
	}
	for _, t := range []*time.Timer{c.timer, c.recall, c.alarm} {
		if t != nil {
			t.Stop()
		}
	}
	for _, to := range c.bound {
		to.close()
	}
	if c.self != nil {
		c.node.leave(c.self)
	}
	return nil
}

// Receive implements actor.Actor.
func (c *producerController) Receive(ctx *actor.ReceiveContext) {
	if c.turn(ctx) {
		ctx.Shutdown()
	}
}

// endCommit gives the core the answer of the queue.
func (c *producerController) endCommit(now time.Duration, m *committed) {
	c.report(m)
	c.core.Committed(now, m.session, m.number, m.outcomes, m.err, randomID())
	c.tidy(now)
}

// report logs how an operation of the queue ended, if that is news. A full queue is
// asked at each retry interval.
func (c *producerController) report(m *committed) {
	name, log := c.endpoint.spec.name, c.node.system.Logger()
	switch full := errors.Is(m.err, ErrQueueFull); {
	case full && !c.full:
		c.full = true
		log.Warnf("%s: the queue is full; new jobs are not stored, and stored jobs are dispatched for as long as their outcomes can be stored: %v", name, m.err)
	case m.err != nil && !full:
		log.Errorf("%s: %v", name, m.err)
	case c.full && len(m.outcomes) > 0:
		c.full = false
		log.Infof("%s: the queue is no longer full", name)
	}
}

// warnIfStalled says once a minute why no job is dispatched.
func (c *producerController) warnIfStalled() {
	if n := c.core.Unstored(); n > 0 && time.Since(c.stalledWarned) >= time.Minute {
		c.stalledWarned = time.Now()
		c.node.system.Logger().Warnf("%s: the queue has not stored %d outcomes, so no job is dispatched, except joins if only results lack room; "+
			"if its disk is full, enlarge it or delete other data there", c.endpoint.spec.name, n)
	}
}

// turn handles one message and tells whether the controller has to stop.
func (c *producerController) turn(ctx *actor.ReceiveContext) (stop bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopped || c.sealed && fromWorker(ctx.Message()) {
		return false
	}
	now := c.node.now()
	switch m := ctx.Message().(type) {
	case *begin:
		c.begun = true
		c.start(ctx, now)
	case *goaktpb.PostStart:
		if c.begun { // restarted in place: the core is reset, not the actor
			c.start(ctx, now)
		}
	case *tick:
		c.core.SetClock(clock{c.node.origin}.now())
		c.obey(now)                 // a job that was held back is canceled before the tick dispatches it
		c.sends.report(now, c.core) // a restart of the actor loses the notice
		c.excuseWaiting(now)
		c.core.Tick(now, m.generation)
		c.tidy(now)
		c.warnIfOverdrawn()
		c.warnIfStalled()
		if m.generation == c.core.Generation() {
			c.arm()
		}
	case *Produced:
		c.core.Produced(now, c.local(ctx), m.session, m.token, m.id, m.payload, m.receipt(c.node.origin))
	case *StoredAck:
		c.core.StoredAck(now, c.local(ctx), m.session, m.token)
	case *registration:
		r := m.Registration
		r.Host = ""
		c.core.Register(now, c.local(ctx), c.endpoint.spec.withPool(r))
	case *control:
		c.core.Control(now, c.local(ctx), m.Control)
	case *wire.Register:
		if peer, r, ok := c.remoteRegistration(ctx, m); ok {
			c.core.Register(now, peer, c.endpoint.spec.withPool(r))
		}
	case *wire.Control:
		if decoded, ok := codec.DecodeControl(m); ok {
			c.core.Control(now, c.remote(ctx), decoded)
		}
	case *late:
		c.core.Late(now, c.local(ctx), m.Outcome)
	case *wire.Late:
		if decoded, ok := codec.DecodeLate(now, m); ok {
			c.core.Late(now, c.remote(ctx), decoded)
		}
	case *recallDue:
		c.core.RecallDue(now)
	case *alarmDue:
		c.core.AlarmDue(now)
	case *command:
		c.commands = append(c.commands, m)
	case *seal:
		c.sealed, c.commands = true, append(c.commands, &m.command)
	case *verified:
		c.core.Verified(now, m.from, c.endpoint.spec.withPool(m.reg), m.ok, randomID())
	case *probed:
		c.core.Probed(now, m.binding, m.result)
	case *sendFailed:
		c.core.SendFailed(now, m.binding)
	case *reached:
		c.core.Reached(m.binding)
	case *sendsEnded:
		c.sends.report(now, c.core)
	case *peerLost:
		c.lost(now, m)
	case *goaktpb.Terminated:
		c.core.Terminated(now, core.Peer(m.GetAddress()))
	case *loaded:
		c.core.Loaded(now, m.session, m.number, m.state, m.epoch, m.err)
		c.reportEnd(AnyJob)
	case *fetched:
		if m.err != nil {
			ctx.Logger().Errorf("%s: %v", c.endpoint.spec.name, m.err)
		}
		c.core.Fetched(now, m.session, m.number, m.payloads, m.err, randomID())
	case *tagsRead:
		if m.err != nil {
			ctx.Logger().Errorf("%s: read tags from the queue: %v", c.endpoint.spec.name, m.err)
		}
		c.core.TagsRead(now, m.session, m.number, m.found, m.err, randomID())
	case *committed:
		c.endCommit(now, m)
	case *halt:
	case *panicked:
		panic(m.String())
	case *tune:
		c.tune(now, m)
	case *inspect:
		m.reply <- c.snapshot(now)
	default:
		ctx.Unhandled()
	}
	c.carryOut(now)
	c.obey(now)
	return c.core.Stopped()
}

// box implements controller.
func (c *producerController) box() *mailbox { return c.mailbox }

// hasFailed implements controller.
func (c *producerController) hasFailed() bool { return c.failed.Load() }

// start begins an incarnation under a new session.
func (c *producerController) start(ctx *actor.ReceiveContext, now time.Duration) {
	c.self, c.noSender = ctx.Self(), ctx.ActorSystem().NoSender()
	c.peer = core.Peer(c.self.ID())
	c.node.enter(companion{pid: c.self, endpoint: c.endpoint})
	c.core.SetClock(clock{c.node.origin}.now())
	c.core.Start(now, randomID(), c.endpoint.takeQueue())
	if gate := c.endpoint.spec.arrivals; gate != nil {
		gate.SetReceiver(c.awaitHandled)
	}
	c.reportBacklog(true)
	c.reportEnd(AnyJob)
	c.arm()
}

// local is the sender within this system, or nobody.
func (c *producerController) local(ctx *actor.ReceiveContext) core.Peer {
	switch sender := ctx.Sender(); sender {
	case c.actor:
		return c.actorPeer
	case nil, c.noSender:
		return ""
	default:
		return core.Peer(sender.ID())
	}
}

// remote is the sender on another node, as it says itself, or nobody.
func (c *producerController) remote(ctx *actor.ReceiveContext) core.Peer {
	if sender := ctx.RemoteSender(); sender != nil && ctx.Sender() == c.noSender {
		return core.Peer(sender.String())
	}
	return ""
}

// remoteRegistration drops what cannot be genuine before anything is looked up.
// The host is the sender's, not what the message says.
func (c *producerController) remoteRegistration(ctx *actor.ReceiveContext, m *wire.Register) (core.Peer, core.Registration, bool) {
	peer := c.remote(ctx)
	a, err := c.node.remotePeer(peer)
	if err != nil {
		return "", core.Registration{}, false
	}
	r, ok := codec.DecodeRegister(m)
	r.Host = a.HostPort()
	return peer, r, ok
}

// arm sets the timer of the present generation.
func (c *producerController) arm() {
	if c.timer != nil {
		c.timer.Stop()
	}
	self, message := c.self, &tick{generation: c.core.Generation()}
	c.timer = time.AfterFunc(c.core.RetryInterval(), func() {
		_ = self.Tell(context.Background(), self, message)
	})
}

func (c *producerController) setRecall() {
	if c.recall != nil {
		c.recall.Reset(core.RecallDelay)
		return
	}
	self := c.self
	c.recall = time.AfterFunc(core.RecallDelay, func() { _ = self.Tell(context.Background(), self, &recallDue{}) })
}

func (c *producerController) setAlarm(after time.Duration) {
	if c.alarm != nil {
		c.alarm.Stop()
	}
	self := c.self
	c.alarm = time.AfterFunc(after, func() { _ = self.Tell(context.Background(), self, &alarmDue{}) })
}

// lost reports each matching worker address to the core as lost.
func (c *producerController) lost(now time.Duration, m *peerLost) {
	hosts := map[string]struct{}{}
	for _, to := range c.bound {
		if to.host != "" && m.matches(to.host) {
			hosts[to.host] = struct{}{}
		}
	}
	for host := range hosts {
		c.core.PeerLost(now, host)
	}
}

// carryOut does what the core asks for, in order, until it asks for nothing.
func (c *producerController) carryOut(now time.Duration) {
	c.reportBacklog(false) // before the producer actor hears of this turn
	for effects := c.core.Take(); len(effects) > 0; effects = c.core.Take() {
		for i := range effects {
			c.do(now, &effects[i])
		}
		if m := c.committedHere; m != nil {
			c.committedHere = nil
			c.endCommit(now, m)
		}
		c.reportBacklog(false)
	}
	for i, from := range c.unbound {
		c.drop(from)
		c.unbound[i] = nil
	}
	c.unbound = c.unbound[:0]
	if pulse := c.core.Pulse(); pulse != c.pulse {
		c.pulse = pulse
		c.endpoint.pulses.beat()
	}
}

func (c *producerController) do(now time.Duration, e *core.Effect) {
	switch e.Kind {
	case core.Dispatch:
		c.dispatch(e)
	case core.RequestNext:
		c.tellActor(&RequestNext{parties: c.parties(), spec: c.endpoint.spec, session: e.Session, token: e.Token})
	case core.Stored:
		m := &Stored{
			parties: c.parties(), storedAck: storedAck{e.Session, e.Token},
			id: e.Job.ID, sequence: e.Job.StoreSequence, known: c.known(now, e), doubt: c.core.DoubtOf(e.Job),
		}
		if e.KeyLinks != nil {
			m.links = *e.KeyLinks
		}
		c.tellActor(m)
	case core.DeliveryConfirmed:
		c.tellActor(&DeliveryConfirmed{
			parties: c.parties(), session: e.Session,
			id: e.Job.ID, sequence: e.Job.StoreSequence,
		})
	case core.DeliveryCanceled:
		c.tellActor(&DeliveryCanceled{parties: c.parties(), session: e.Session, id: e.Job.ID})
	case core.Verify:
		c.verify(now, e.Peer, *e.Registration)
	case core.Probe:
		c.probe(now, e)
	case core.Bound:
		c.bind(now, e)
	case core.Unbound:
		c.unbind(e)
	case core.RegisterAck:
		if to := c.carrier(e); to.local != nil {
			c.tell(to.local, &registered{Effect: *e})
		} else {
			c.post(to, e.Binding, codec.EncodeRegisterAck(e))
		}
	case core.ControlAck:
		if to := c.carrier(e); to.local != nil {
			c.tell(to.local, &acknowledged{session: e.Session, binding: e.Binding, control: e.Control})
		} else {
			c.post(to, e.Binding, &wire.ControlAck{Session: e.Session, Binding: e.Binding, Control: e.Control})
		}
	case core.Recall, core.Cancel:
		cancel := e.Kind == core.Cancel
		if to := c.carrier(e); to.local != nil {
			c.tell(to.local, &recall{session: e.Session, binding: e.Binding, sequence: e.Sequence, cancel: cancel})
		} else {
			c.post(to, e.Binding, &wire.Recall{Session: e.Session, Binding: e.Binding, Sequence: e.Sequence, Cancel: cancel})
		}
	case core.SetRecall:
		c.setRecall()
	case core.SetAlarm:
		c.setAlarm(c.core.Alarm() - now)
	case core.Load:
		c.load(e)
	case core.Fetch:
		c.fetch(e)
	case core.ReadTags:
		c.readTags(e)
	case core.Commit, core.Save:
		c.commit(now, e)
	case core.Restarted:
		c.arm()
	case core.DeadLettered:
		c.reportDead(e.Job)
		c.reportEnd(e.Job.ID)
	case core.Finished:
		if watch := c.endpoint.spec.finishWatch; watch != nil {
			watch(FinishedJob{e.Ended})
		}
		c.reportEnd(e.Job.ID)
	case core.RestartWorker:
		c.endpoint.spec.restart(e.Registration.Identity, time.Duration(e.Sequence))
	case core.IllegalChange:
		c.node.system.Logger().Errorf("%s: illegal change of state: %s; this is a bug in Workpull, please report it", c.endpoint.spec.name, e.Reason)
	case core.Failed:
		c.failed.Store(true)
		c.node.publish(c.endpoint, ReliableDeliveryStage(e.Stage), e.Err)
	}
}

// known describes the job of a Stored if it existed before. Otherwise it returns nil.
func (c *producerController) known(now time.Duration, e *core.Effect) *job.Info {
	if !e.Known {
		return nil
	}
	info, ok := c.core.Lookup(now, e.Job.ID)
	if !ok { // only the queue knows it
		info = c.core.Describe(e.Job)
	}
	return &info
}

func (c *producerController) parties() parties { return parties{endpoint: c.actor, controller: c.self} }

func (c *producerController) tellActor(m protoMessage) { c.tell(c.actor, m) }

// tell never blocks: every receiver has an unbounded mailbox. One that is gone
// is found out by its watch.
func (c *producerController) tell(to *actor.PID, m protoMessage) {
	_ = c.self.Tell(context.Background(), to, m)
}

// verify answers at once for a sender of this system and beside the turn for
// others.
func (c *producerController) verify(now time.Duration, from core.Peer, r core.Registration) {
	way := c.node.verifier(r.Host == "")
	if r.Host == "" {
		c.core.Verified(now, from, r, way.Verify(context.Background(), from, r), randomID())
		return
	}
	self := c.self
	started := c.node.aside(verifyTimeout, func(ctx context.Context) {
		ok := way.Verify(ctx, from, r)
		_ = self.Tell(context.Background(), self, &verified{from: from, reg: r, ok: ok})
	})
	if !started {
		c.core.Verified(now, from, r, false, 0)
	}
}

func (c *producerController) probe(now time.Duration, e *core.Effect) {
	binding, peer, incarnation := e.Binding, e.Peer, e.Registration.Incarnation
	if e.Registration.Host == "" {
		result := core.Gone
		if _, ok := c.node.live(peer); ok {
			result = core.Alive
		}
		c.core.Probed(now, binding, result)
		return
	}
	self := c.self
	started := c.node.aside(lookupTimeout, func(ctx context.Context) {
		result := c.node.probe(ctx, peer, incarnation)
		_ = self.Tell(context.Background(), self, &probed{binding: binding, result: result})
	})
	if !started {
		c.core.Probed(now, binding, core.Skipped)
	}
}
