package sim

import (
	"strconv"
	"strings"
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// process is one start of a worker: its endpoint, its controller, and
// what the shell around the controller does.
type process struct {
	index    int32
	slot     int32
	identity int32
	address  int32
	local    bool
	consumer *core.Consumer
	reg      core.Registration

	alive       bool
	ghost       bool          // its slot has another
	company     []int32       // jobs that others of its system ran when it died
	suspect     int32         // the last job that it announced, and
	suspectAt   time.Duration // when it did so first
	pausedUntil time.Duration
	cutUntil    time.Duration // nothing comes or goes
	deafUntil   time.Duration // nothing comes
	noDNSUntil  time.Duration // look-ups fail
	muteTicks   int           // since it sent something
	finished    bool          // its handler has completed a job
	lastIn      time.Duration // when what was sent last arrives, each way
	lastOut     time.Duration
	uplink      uplink

	leaving bool // it ends when it is drained
	paused  bool // it takes no jobs but keeps running; pausedUntil freezes the process
	evicted bool // it drains, and is killed soon
	drained bool
	resumed bool // it has resumed, and has had no job since

	run     uint64 // number of the delivery in the handler, 0 when idle
	running core.Delivery
	session uint64
	binding uint64
	givenAt time.Duration // when the handler got that first
	stuck   bool          // the handler never ends
	takenUp *binding      // that under which it goes on (B15)

	deadline  time.Duration // of the job, if it has a time-out
	panicking bool          // its worker actor is being restarted

	manner      manner
	interrupted bool // the handler was told that its job is canceled

	epoch   uint64 // of the producer whose binding it took last, and when it did
	epochAt time.Duration
	takenIn uint64 // session whose binding it took last, and when it did
	takenAt time.Duration
	// misledAt is when it last took one of an unknown session and an epoch that it knew:
	// that is how a queue looks which was made anew.
	misledAt time.Duration

	spoken core.Control // what it said last

	stored bindingPlace // its latest job has said that the queue has the outcomes up to there
}

// start lets a worker begin in a slot.
func (w *World) start(slot, id, address int32) *process {
	v := &process{index: int32(len(w.processes)), slot: slot, identity: id, address: address, alive: true}
	v.manner = w.mannerOf(v.index)
	v.local = int(slot) < w.opt.Local
	name := w.identities[id].name
	v.reg = core.Registration{Endpoint: name, Identity: name, Incarnation: strconv.Itoa(int(v.index)), Host: hostName(w.hosts[address]), Weight: uint32(slot % 3)}
	if v.local {
		v.reg.Host = ""
	}
	c, err := core.NewConsumer(core.ConsumerConfig{
		Producer: "jobs", Endpoint: name, Identity: name, Incarnation: v.reg.Incarnation,
		Host: v.reg.Host, Actor: "worker", Window: w.opt.Window, ResendInterval: resendInterval,
		FirstNonce: uint64(v.index) << 32, Weight: v.reg.Weight,
	})
	if err != nil {
		w.fail("a worker starts", "%s: %v", name, err)
		return v
	}
	v.consumer = c
	w.processes = append(w.processes, v)
	w.slots[slot], w.addresses[address] = v.index, v.index
	if !v.local {
		w.systems[w.hosts[address]] = append(w.systems[w.hosts[address]], v.index)
	}
	if w.tracing {
		w.say("%s starts at %s, process %d", name, peerOf(address), v.index)
	}
	c.Start(w.now)
	w.settleWorker(v)
	w.at(c.Interval(), tickWorker, v.index, 0, nil)
	return v
}

func (w *World) byIncarnation(incarnation string) *process {
	n, err := strconv.Atoi(strings.TrimRight(incarnation, resumeMark))
	if err != nil {
		w.fail("a worker starts", "incarnation %q", incarnation)
		return w.processes[0]
	}
	return w.processes[n]
}

// kill ends a process at once. A local one's end is told.
func (w *World) kill(v *process) {
	if !v.alive {
		return
	}
	v.alive = false
	if v.local {
		w.at(0, terminated, producerParty, uint64(v.address), nil)
	}
}

// atWorker lets an event reach a worker.
func (w *World) atWorker(v *process, e *event) {
	m := e.message
	switch e.kind {
	case arriveAtWorker:
		w.take(v, m)
	case tickWorker:
		w.judgeHeartbeat(v)
		v.consumer.Tick(w.now)
		w.reportProgress(v)
		d, k := w.roll(placeOf(v.slot, atTick))
		after := v.consumer.Interval()
		if w.strikes(&d, k, LateTick) {
			after += d.upTo(5 * time.Second)
		}
		w.at(after, tickWorker, v.index, 0, nil)
	case resolved:
		v.consumer.Resolved(w.now, m.from)
	case producerStopped:
		v.consumer.ProducerStopped(w.now, m.from)
	case flush:
		v.consumer.Flush(w.now)
	case finish:
		w.finish(v, e.arg>>outcomeBits, runOutcome(e.arg%(1<<outcomeBits)))
	case harm:
		w.harm(v, e.arg)
	case drainForRestart:
		w.drainForRestart(v)
	case unpause:
		v.paused = false
		w.resume(v)
	}
	w.checkWorker(v)
}

// take hands a message to the worker's controller.
func (w *World) take(v *process, m *message) {
	if w.tracing {
		w.say("%s takes %s of binding %d", w.identities[v.identity].name, nameOf(m.kind), m.binding)
	}
	switch m.kind {
	case core.RegisterAck:
		before := v.consumer.Status()
		v.consumer.RegisterAck(w.now, m.from, m.session, m.binding, core.Grant{
			Confirmed: m.number, Nonce: m.nonce, Lease: lease, Retired: m.retired, Epoch: m.epoch, Adopted: m.adopted, Stalled: m.stalled, Stored: m.stored,
			Announces: true, Checkpoints: true, // no replaced controller answers for long here
		})
		w.judgeTaken(v, before, m)
	case core.ControlAck:
		v.consumer.ControlAck(w.now, m.from, m.session, m.binding, m.number)
	case core.Recall:
		v.consumer.Recall(w.now, m.from, m.session, m.binding, m.number)
	case core.Cancel:
		w.takeCancel(v, m)
	case core.Dispatch:
		v.consumer.Batch(w.now, m.from, m.session, m.binding, m.jobs)
	}
}

// settleWorker carries out what a worker's controller asks for.
func (w *World) settleWorker(v *process) {
	for effects := v.consumer.Take(); len(effects) > 0; effects = v.consumer.Take() {
		for i := range effects {
			w.consume(v, &effects[i])
		}
	}
}

func (w *World) consume(v *process, e *core.Effect) {
	switch e.Kind {
	case core.Resolve:
		w.lookUp(v)
	case core.SendRegister:
		m := w.mail(e.Kind)
		m.reg, m.nonce = *e.Registration, e.Registration.Nonce
		w.transmitToProducer(v, e.Peer, m)
	case core.SendControl:
		w.judgeSentResults(&v.spoken, e.Message)
		v.spoken = *e.Message
		if e.Message.Announce {
			w.announced(v, e.Message)
		}
		m := w.mail(e.Kind)
		m.control = e.Message
		m.session, m.binding, m.number = e.Message.Session, e.Message.Binding, e.Message.Number
		w.transmitToProducer(v, e.Peer, m)
	case core.SendLate:
		m := w.mail(e.Kind)
		m.outcome, m.sentAt = e.Outcome, w.now
		w.noteTold(v, e.Outcome)
		w.transmitToProducer(v, e.Peer, m)
	case core.SetFlush:
		w.at(core.FlushDelay, flush, v.index, 0, nil)
	case core.Drained:
		w.drained(v)
	case core.Deliver:
		w.handle(v, e)
	case core.Interrupt:
		w.interrupt(v, e)
	}
}

// drained: a worker that is drained holds nothing, and the producer knows it (B13).
func (w *World) drained(v *process) {
	name := w.identities[v.identity].name
	if w.tracing {
		w.say("%s is drained", name)
	}
	if v.run != 0 {
		w.fail("who leaves holds nothing", "%s says that it is drained and runs %s", name, v.running.ID)
	}
	if b := w.bindingOf(v.consumer.Status().Binding); b != nil && b.process == v {
		if held := w.core.Worker(b.id).InFlight; held > 0 {
			w.fail("who leaves holds nothing", "%s left and the producer counts %d jobs on it", name, held)
		}
	}
	v.drained = true
	if v.leaving {
		w.kill(v)
	}
	w.resume(v)
}

// announced: from here on the producer cannot know whether the job ran, and
// takes it that it did (docs/decisions/003).
func (w *World) announced(v *process, m *core.Control) {
	n := w.bindings[m.Binding-1].entry(m.Started).job
	if v.suspect != n || v.suspectAt == 0 {
		v.suspect, v.suspectAt = n, w.now
	}
	j := &w.jobs[n]
	j.announced++
	j.announcedBy = v
	j.runsAt(v.identity)
}

// handle is the worker actor: it runs one job at a time (rule 80) and confirms
// or declines it.
func (w *World) handle(v *process, e *core.Effect) {
	name := w.identities[v.identity].name
	if w.tracing {
		w.say("%s runs %s, sequence %d of binding %d", name, e.Delivery.ID, e.Sequence, e.Binding)
	}
	if v.run != 0 {
		w.fail("one job at a time", "%s got %s while it runs %s", name, e.Delivery.ID, v.running.ID)
	}
	if v.drained {
		w.fail("who leaves holds nothing", "%s is drained and gets %s", name, e.Delivery.ID)
	}
	if v.resumed {
		w.Seen[RunAfterResume]++
		v.resumed = false
	}
	b := w.bindings[e.Binding-1]
	if r := &v.running; r.Epoch != e.Delivery.Epoch || r.Token != e.Delivery.Token {
		v.takenUp, v.givenAt = nil, w.now
		w.judgeLease(v, e.Delivery, b)
		w.judgeStart(b, e.Delivery)
	}
	w.judgeNotStopped(v, e, b)
	w.judgeRun(v, e.Delivery, b)
	w.noteGiven(v, e.Delivery)
	retold := v.panicking && v.session == e.Session && v.binding == e.Binding && v.running.Sequence == e.Sequence
	w.order++
	v.run, v.running, v.session, v.binding = w.order, *e.Delivery, e.Session, e.Binding
	w.judgeAlone(v)
	w.watchDeadline(v, retold)
	d, k := w.roll(placeOf(v.slot, atHandler))
	length := w.lengthOf(jobNumber(e.Delivery.ID), d.upTo(w.opt.Work))
	fate, ok := w.fate(&d, k, Hang, Rejection, Poison, ServerPoison, Eviction, Breakage, Snooze, Hopeless)
	outcome := finished
	j := &w.jobs[jobNumber(e.Delivery.ID)]
	pod := w.podOf(v.identity)
	pod.failed[jobNumber(e.Delivery.ID)]++ // until it is finished
	if ok {
		w.struck(k, fate)
		switch fate {
		case Poison, ServerPoison, Eviction:
			j.harm = fate
		case Breakage:
			w.podOf(v.identity).brokenUntil = w.now + d.upTo(30*time.Second)
		case Rejection:
			outcome = rejected
		case Snooze:
			outcome = snoozed
		case Hopeless:
			outcome = hopeless
		default:
			if length = d.between(lease, 6*lease); d.below(4) == 0 {
				v.stuck = true
				return
			}
		}
	}
	switch w.mayPoison(); {
	case !w.faults:
	case w.now < pod.brokenUntil, w.meetsIncident(v) && !w.opt.FailsSlowly:
		length, outcome = length/100, rejected
	case j.harm != 0:
		w.at(length, harm, v.index, v.run, nil)
		return
	case w.meetsIncident(v):
		outcome = rejected
	}
	if !j.options.Expires().IsZero() {
		w.longestRun = max(w.longestRun, length)
	}
	w.at(length, finish, v.index, v.run<<outcomeBits|uint64(outcome), nil)
}

func (w *World) finish(v *process, run uint64, outcome runOutcome) {
	if v.run != run {
		return // the handler panicked meanwhile
	}
	v.run, v.stuck = 0, false
	d := &v.running
	if w.tracing {
		w.say("%s ends %s, %s", w.identities[v.identity].name, d.ID, outcome)
	}
	w.noteEnd(v, w.counted(v, outcome))
	if outcome.declined() {
		x := outcome.exception(jobNumber(d.ID), d.Sequence)
		if w.opt.Moves {
			x.Checkpoint = attemptName(d.ID, d.Epoch, d.Token)
		}
		v.consumer.Declined(w.now, "worker", v.session, v.binding, d.ID, x)
		return
	}
	v.finished, w.podOf(v.identity).finishedAt = true, w.now
	w.podOf(v.identity).failed[jobNumber(d.ID)]--
	v.consumer.Confirmed(w.now, "worker", v.session, v.binding, d.Sequence, d.ID, resultOf(d.ID))
}

// panics restarts the worker actor: the delivery it had is told again (B2).
func (w *World) panics(v *process) {
	w.noteEnd(v, panicked)
	if v.interrupted { // it is given back, and runs again if a restart has lost its cancellation
		w.Seen[CanceledPanics]++
		w.jobs[jobNumber(v.running.ID)].last = lastRun{}
	}
	v.run, v.stuck = 0, false
	v.panicking = true
	v.consumer.HandlerRestarted(w.now)
	w.settleWorker(v)
	v.panicking = false
}
