package sim

import (
	"time"

	"github.com/workpull/operator/internal/lanes"
	described "github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// appProducer is the controller of an application, and what the shell around it knows.
type appProducer struct {
	core     *core.Producer // nil during an outage
	session  uint64
	loading  bool
	loadedAt time.Duration
	binding  uint64 // the latest id
	token    uint64 // of the latest dispatch
	variant  int    // of the lanes
}

const appController = core.Peer("controller")

// up reports whether a controller has the jobs.
func (a *app) up() bool { return a.core != nil && !a.loading }

func (a *app) tuning() core.Tuning {
	t := core.Tuning{
		RetryInterval: retryInterval, StoreAhead: 2000, MaxAttempts: a.opt.attempts, FirstBackoff: firstBackoff, LastBackoff: lastBackoff,
		Periodic: a.manifest,
	}
	if a.opt.rateLimit {
		t.RateLimit = core.RateLimit{Jobs: 10, Interval: time.Second}
	}
	if a.opt.lanes {
		heavy := lanes.Lane{Name: "heavy", Kinds: []string{"scan"}, Concurrency: 2, Paused: a.variant == pausedLane}
		if t.GroupConcurrency = 1; a.variant == regrouped {
			heavy.Kinds = []string{"mail"}
		}
		t.Lanes, _ = lanes.New(lanes.Config{Lanes: []lanes.Lane{heavy}}) // it is valid
	}
	return t
}

// mayTune changes the lanes and the manifest at some ticks.
func (a *app) mayTune() {
	switch {
	case a.calm && a.variant != usual:
		a.variant = usual
	case !a.calm && a.oneIn(12):
		a.variant = a.rand.IntN(variants)
		a.changeManifest()
	default:
		return
	}
	a.toCore(func(p *core.Producer) { p.Tune(a.now, a.tuning()) })
}

// startProducer starts a controller in a new process.
func (a *app) startProducer() {
	o := &a.opt
	cfg := a.tuning().Over(core.ProducerConfig{
		Name: "jobs", Actor: "actor", Credits: o.credits, Lease: lease, Settle: o.settle, PageBytes: 2 << 10, Window: time.Hour, Packed: o.packed,
		Durable: o.queue != inMemory, Complete: o.complete(),
		Results: core.Results{Retention: time.Second, MaxBytes: 2 * largeResult}, HistoryAge: time.Hour,
	})
	p, err := core.NewProducer(cfg)
	if err != nil {
		a.fail("a producer starts", "%v", err)
		return
	}
	p.Limited, p.OneCommit, p.ReportsFinished, p.Jitter, p.Budget.Payloads = o.limited, o.oneCommit, true, true, 8*cfg.PageBytes
	p.SetClock(a.now, a.wall())
	if o.setRoom > 0 {
		p.Room = a.room
	}
	a.core = p
	a.beginSession(a.session + 1)
	a.toCore(func(p *core.Producer) { p.Start(a.now, a.session, nil) })
}

func (a *app) beginSession(session uint64) {
	a.say("session %d begins", session)
	a.session, a.token, a.loading = session, 0, a.opt.queue != inMemory
	a.resubmit()
}

// mayFailOver ends the producer's process, which loses all that the queue lacks.
func (a *app) mayFailOver() {
	if a.core != nil && a.opt.queue != inMemory && a.strikes(failOver) {
		a.crash()
	}
}

func (a *app) crash() {
	a.say("the producer ends")
	a.core = nil
	a.after(a.upTo(oneOf(a.rand, time.Millisecond, time.Second, 8*time.Second)), a.startProducer)
}

// toCore lets an event reach the controller if there is one, and carries out its effects.
func (a *app) toCore(event func(*core.Producer)) {
	p := a.core
	if p == nil {
		return
	}
	event(p)
	effects := p.Take()
	if a.opt.queue == inMemory {
		a.meetRuns(effects)
		a.meetSets()
	}
	for _, e := range effects {
		a.carryOutEffect(p, e)
	}
	if a.up() {
		a.noteWrittenEntries()
	}
}

func (a *app) carryOutEffect(p *core.Producer, e core.Effect) {
	switch e.Kind {
	case core.RequestNext:
		a.credit(e.Token)
	case core.Stored:
		a.acknowledge(&e)
	case core.Finished:
		a.judgeFinished(e.Job)
	case core.DeadLettered:
		a.say("%s is dead", e.Job.ID)
		a.jobs[e.Job.ID].everDead = true
		if !a.opt.complete() {
			a.noteDead(a.jobs[e.Job.ID], true)
		}
	case core.Load, core.Commit, core.Save, core.Fetch, core.ReadTags:
		a.launch(&e)
	case core.Restarted:
		a.beginSession(e.Session)
	case core.Failed:
		if !isTerminal(e.Err) {
			a.fail("no terminal failure", "%v", e.Err)
		}
		a.crash()
	case core.IllegalChange:
		a.fail("each change of state is allowed", "%s", e.Reason)
	case core.SetRecall:
		a.after(core.RecallDelay, func() { a.toCore(func(p *core.Producer) { p.RecallDue(a.now) }) })
	case core.SetAlarm:
		at := p.Alarm()
		a.after(max(0, at-a.now), func() {
			if a.core == p && p.Alarm() == at {
				a.toCore(func(p *core.Producer) { p.AlarmDue(a.now) })
			}
		})
	default:
		a.carryToWorker(e)
	}
}

// carryToWorker carries out the effects that concern a worker.
func (a *app) carryToWorker(e core.Effect) {
	v := a.workers[addressOf(e.Peer)]
	switch e.Kind {
	case core.Verify:
		a.binding++
		id := a.binding
		a.after(0, func() { a.toCore(func(p *core.Producer) { p.Verified(a.now, e.Peer, *e.Registration, true, id) }) })
	case core.Probe:
		a.after(time.Millisecond, func() { a.toCore(func(p *core.Producer) { p.Probed(a.now, e.Binding, v.probe(a.now)) }) })
	case core.RegisterAck:
		if e.Adopted != nil {
			a.noteAdopted(a.jobs[e.Adopted.ID])
		}
		a.toWorker(v, func(c *core.Consumer) { c.RegisterAck(a.now, appController, e.Session, e.Binding, *e.Grant) })
	case core.ControlAck:
		a.toWorker(v, func(c *core.Consumer) { c.ControlAck(a.now, appController, e.Session, e.Binding, e.Control) })
	case core.Recall:
		a.toWorker(v, func(c *core.Consumer) { c.Recall(a.now, appController, e.Session, e.Binding, e.Sequence) })
	case core.Cancel:
		a.toWorker(v, func(c *core.Consumer) { c.Cancel(a.now, appController, e.Session, e.Binding, e.Sequence) })
	case core.Dispatch:
		if d := e.Delivery; !d.Skip && d.Token > a.token {
			a.token = d.Token
			a.say("%s is dispatched to %s", d.ID, e.Peer)
			a.judgeDispatch(a.jobs[d.ID])
		}
		a.toWorker(v, func(c *core.Consumer) {
			c.Batch(a.now, appController, e.Session, e.Binding, []*core.Delivery{e.Delivery})
		})
	}
}

func (a *app) noteAdopted(j *appJob) {
	a.say("%s is adopted", j.id)
	j.adopted, j.barred = true, ""
}

func (a *app) judgeDispatch(j *appJob) {
	switch {
	case j.ended:
		a.fail("what is done runs no more", "%s is dispatched", j.id)
	case j.barred != "":
		a.fail(j.barred, "%s is dispatched", j.id)
	case !j.options.Deadline.IsZero() && !j.options.Deadline.After(a.wall()):
		a.fail(expires, "%s is dispatched after its deadline", j.id)
	}
	a.judgeDeferral(j, j.dispatched)
	j.dispatched = true
	a.judgeKey(j)
	a.judgeJoin(j)
}

// judgeFinished checks that a job ends for a reason.
func (a *app) judgeFinished(held *core.Job) {
	j, info := a.jobs[held.ID], a.core.Describe(held)
	a.meetSet(held)
	a.say("%s is %s %s", j.id, info.State, info.Detail)
	j.ended = j.ended || !a.opt.complete()
	j.verdict, j.replacedBy = info.State, info.ReplacedBy
	a.wall()
	switch expired := !j.options.Deadline.IsZero() && !j.options.Deadline.After(a.latest); {
	case info.State == described.Confirmed && !j.done:
		a.fail("only what was done is confirmed", "no handler has finished %s", j.id)
	case info.Detail == described.Replaced:
		a.judgeSuccessor(j, a.jobs[info.ReplacedBy])
	case info.State == described.Dropped && !j.givenUp && !expired && (!j.isRun() || !j.everDead): // an entry keeps few dead runs
		a.fail(lastWins, "%s is dropped without a reason", j.id)
	}
}
