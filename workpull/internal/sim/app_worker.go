package sim

import (
	"slices"
	"strconv"
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// appWorker is a consumer controller with its handler.
type appWorker struct {
	host     string
	paused   bool
	peer     core.Peer
	consumer *core.Consumer
	dead     bool
	cutUntil time.Duration
	running  *core.Effect // that delivered the job in its handler
}

const appHop = 200 * time.Microsecond

func (a *app) startProcess() {
	host := strconv.Itoa(len(a.workers))
	for range a.opt.together {
		a.startWorker(host)
	}
}

func (a *app) startWorker(host string) {
	name := strconv.Itoa(len(a.workers))
	c, err := core.NewConsumer(core.ConsumerConfig{
		Producer: "jobs", Endpoint: name, Identity: host + "/" + name, Incarnation: name, Host: host, Actor: "worker",
		Window: a.opt.window, ResendInterval: resendInterval,
	})
	if err != nil {
		a.fail("a worker starts", "%v", err)
		return
	}
	v := &appWorker{host: host, peer: peerOf(int32(len(a.workers))), consumer: c}
	a.workers = append(a.workers, v)
	a.atWorker(v, func(c *core.Consumer) { c.Start(a.now) })
	a.tickWorker(v)
}

func (a *app) tickWorker(v *appWorker) {
	a.after(v.consumer.Interval(), func() {
		if a.atWorker(v, func(c *core.Consumer) { c.Tick(a.now) }); !v.dead {
			a.tickWorker(v)
		}
	})
}

func (v *appWorker) probe(now time.Duration) core.ProbeResult {
	switch {
	case v.dead:
		return core.Gone
	case now < v.cutUntil:
		return core.Unknown
	}
	return core.Alive
}

// harmWorkers may cut a worker off, pause it, or replace its process.
func (a *app) harmWorkers() {
	v := oneOf(a.rand, slices.DeleteFunc(slices.Clone(a.workers), func(v *appWorker) bool { return v.dead })...)
	switch {
	case a.strikes(partition):
		a.say("%s is cut off", v.peer)
		v.cutUntil = a.now + a.upTo(2*lease)
	case a.strikes(workerDeath):
		a.say("the process of %s dies", v.peer)
		for _, other := range a.workers {
			other.dead = other.dead || other.host == v.host
		}
		a.toCore(func(p *core.Producer) { p.PeerLost(a.now, v.host) })
		a.startProcess()
	case !v.paused && a.strikes(workerPause):
		a.say("%s drains", v.peer)
		v.paused = true
		a.atWorker(v, func(c *core.Consumer) { c.Drain(a.now) })
	}
}

// transmit carries a message to or from a worker, unless it is lost.
func (a *app) transmit(v *appWorker, arrive func()) {
	if a.now >= v.cutUntil && !a.strikes(lostMessage) {
		a.after(appHop, arrive)
	}
}

func (a *app) toWorker(v *appWorker, event func(*core.Consumer)) {
	a.transmit(v, func() { a.atWorker(v, event) })
}

// atWorker lets an event reach a worker, and carries out its effects.
func (a *app) atWorker(v *appWorker, event func(*core.Consumer)) {
	if v.dead {
		return
	}
	event(v.consumer)
	for effects := v.consumer.Take(); len(effects) > 0; effects = v.consumer.Take() {
		for _, e := range effects {
			a.consume(v, e)
		}
	}
}

func (a *app) consume(v *appWorker, e core.Effect) {
	send := func(event func(*core.Producer)) { a.transmit(v, func() { a.toCore(event) }) }
	switch e.Kind {
	case core.Resolve:
		v.consumer.Resolved(a.now, appController)
	case core.SendRegister:
		send(func(p *core.Producer) { p.Register(a.now, v.peer, *e.Registration) })
	case core.SendControl:
		send(func(p *core.Producer) { p.Control(a.now, v.peer, e.Message) })
	case core.SendLate:
		send(func(p *core.Producer) { p.Late(a.now, v.peer, e.Outcome) })
	case core.SetFlush:
		a.after(core.FlushDelay, func() { a.atWorker(v, func(c *core.Consumer) { c.Flush(a.now) }) })
	case core.Drained:
		a.after(a.upTo(2*time.Second), func() {
			v.paused = false
			a.atWorker(v, func(c *core.Consumer) { c.Resume(a.now, a.now.String()) })
		})
	case core.Deliver:
		a.handle(v, &e)
	case core.Interrupt:
		if run := v.running; run != nil && a.oneIn(2) {
			a.after(time.Millisecond, func() { a.endRun(v, run, core.Rejected) })
		}
	}
}

// handle is the worker actor.
func (a *app) handle(v *appWorker, run *core.Effect) {
	a.say("%s runs %s", v.peer, run.Delivery.ID)
	a.judgeOverlap(a.jobs[run.Delivery.ID])
	v.running = run
	length, declined := a.upTo(a.opt.work), core.ExceptionKind(0)
	if a.strikes(longRun) {
		length = a.upTo(3 * lease)
	}
	if a.strikes(failedRun) {
		declined = oneOf(a.rand, core.Rejected, core.Rejected, core.Snoozed, core.Dead)
	}
	a.after(length, func() { a.endRun(v, run, declined) })
}

// endRun confirms a job if declined is 0.
func (a *app) endRun(v *appWorker, run *core.Effect, declined core.ExceptionKind) {
	if v.running != run || v.dead {
		return
	}
	d := run.Delivery
	a.say("%s ends %s with the exception %d", v.peer, d.ID, declined)
	v.running = nil
	a.atWorker(v, func(c *core.Consumer) {
		if declined != 0 {
			x := core.Exception{Sequence: d.Sequence, Kind: declined, After: time.Second, Unanswered: declined == core.Rejected && a.oneIn(3)}
			c.Declined(a.now, "worker", run.Session, run.Binding, d.ID, x)
			return
		}
		a.jobs[d.ID].done = true
		c.Confirmed(a.now, "worker", run.Session, run.Binding, d.Sequence, d.ID, a.resultOf(d.ID))
	})
}
