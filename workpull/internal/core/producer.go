package core

import (
	"iter"
	"time"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/workpull/internal/ended"
)

// Producer is the producer controller. It handles each event by consulting its parts and moving jobs between them. Each
// call of Start begins a new session.
type Producer struct {
	Local
	cfg ProducerConfig
	out *effects

	session    uint64
	generation uint64
	stopped    bool
	lastTick   time.Duration
	alarm      time.Duration // 0 is none
	expiring   bool          // more expired jobs wait to be canceled, so dispatch is paused

	handshakes handshakes
	held       heldJobs
	lanes      lanes
	workers    workers
	storage    storage
	rates      rates
	waits      waits
	pastLanes  pastLanes
	keys       keys
	tags       tags
	periodic   periodic
	room       Room

	history      *ended.Memory // nil unless the program has supplied one, or no queue can keep the window
	lastCanceled *ended.Memory
}

// NewProducer returns a producer controller that waits for Start. It refuses an invalid configuration.
func NewProducer(cfg ProducerConfig) (*Producer, error) {
	cfg, err := withDefaults(cfg)
	if err != nil {
		return nil, err
	}
	p := &Producer{cfg: cfg, out: &effects{}, Local: Local{Budget: budget.Of(0)}}
	p.lanes.restart(&p.cfg, &p.rates) // callers read them before Start
	return p, nil
}

// Start begins a session. It discards all jobs, bindings and pending effects, and earlier
// timers become stale. If queue is nil, a durable controller loads it first.
func (p *Producer) Start(now time.Duration, session uint64, queue *LoadedQueue) {
	p.out.pending = p.out.pending[:0]
	p.start(now, session, queue)
}

func (p *Producer) start(now time.Duration, session uint64, queue *LoadedQueue) {
	cfg := &p.cfg
	p.session, p.generation = session, p.generation+1
	p.stopped, p.lastTick, p.alarm, p.expiring = false, now, 0, false
	p.history, p.lastCanceled = p.sessionHistory(), ended.NewMemory(maxCanceled, 0)
	p.handshakes = handshakes{out: p.out, session: session}
	p.held = heldJobs{out: p.out, memory: memoryEstimate{queued: p.QueueInMemory}, payloads: payloads{cached: cfg.Complete && !p.QueueInMemory, keepsBodies: cfg.Complete && cfg.HistoryAge > 0 && cfg.Results.Retention > 0}}
	p.keys, p.tags, p.periodic, p.waits = keys{}, tags{}, periodic{}, waits{}
	p.lanes.restart(cfg, &p.rates)
	p.workers.restart(p.out, session, workerLimits{lease: cfg.Lease, packed: cfg.Packed, bufferBytes: p.Budget.Slot, sendingBytes: p.Budget.Sending})
	p.storage.restart(p.out, session, queueMode{durable: cfg.Durable, complete: cfg.Complete, oneCommit: p.OneCommit && cfg.Complete})
	p.workers.setCrews(now, p.lanes.crews(), p.lanes.crewOf)
	p.rates.restart()
	p.pastLanes = pastLanes{}
	p.announceLanes()
	switch {
	case !cfg.Durable:
		p.openGate()
		p.followManifest(now)
	case queue == nil:
		p.storage.load()
	default:
		p.holdLoaded(now, &queue.State, queue.Epoch)
	}
	p.pump(now)
}

// restart ends every binding, and loads the queue again under a new epoch.
func (p *Producer) restart(now time.Duration, session uint64) {
	for b := range p.workers.all {
		p.workers.reportEnd(b, ReasonProducer, 0)
	}
	p.start(now, session, nil)
	p.out.add(Effect{Kind: Restarted, Session: session})
}

// sessionHistory returns the history for a new session, or nil if the session needs none. If the caller has supplied no
// history and the queue does not remember finished jobs, the controller creates a history for deduplication and
// results.
func (p *Producer) sessionHistory() *ended.Memory {
	if p.History == nil && p.cfg.Remembered() > 0 && !p.cfg.Complete {
		return ended.NewMemory(0, p.cfg.Remembered())
	}
	return p.History
}

// openGate starts to count jobs at the admission gate, if Local.Limited is set. A durable controller calls it only once
// the queue is loaded.
func (p *Producer) openGate() {
	if !p.Limited {
		return
	}
	gate := p.Gate
	if gate == nil {
		gate = admission.New(p.cfg.StoreAhead)
	}
	p.lanes.openGate(gate, p.cfg.StoreAhead)
}

// Take returns the pending effects in order, and forgets them. The slice is valid until the next Take.
func (p *Producer) Take() []Effect { return p.out.take() }

// fail ends the controller with a terminal failure.
func (p *Producer) fail(stage Stage, err error) {
	p.stopped = true
	p.out.add(Effect{Kind: Failed, Session: p.session, Terminal: &Terminal{Stage: stage, Err: err}})
}

// Tune changes settings while the controller runs. A delayed job keeps its due time, and a dead job stays dead. The
// caller must restart its timer, because the controller expects the next tick one RetryInterval from now.
func (p *Producer) Tune(now time.Duration, t Tuning) {
	p.cfg, p.lastTick = t.Over(p.cfg), now
	p.lanes.setLimit(t.StoreAhead)
	if p.tuneLanes(now, p.lanes.table.Memory()); !p.storage.loading && !p.stopped {
		p.followManifest(now)
	}
	p.pump(now)
}

// Tick repeats unanswered messages, returns delayed jobs that are due to the backlog, and ends the bindings whose
// leases have expired. It ignores a tick whose generation belongs to an earlier session.
func (p *Producer) Tick(now time.Duration, generation uint64) {
	if p.stopped || generation != p.generation {
		return
	}
	// 1. Excuse the time for which the controller could not hear its workers, before step 5 judges their leases.
	p.workers.pauseLeases(now - p.lastTick - p.cfg.RetryInterval)
	p.lastTick = now

	// 2. Let each part try again what was refused or not answered, and forget what is too old. The tags come first,
	// because the storage then forgets that the queue was full.
	p.tags.tick(p.storage.room.full || len(p.tags.crowded) > 0)
	p.measureRoom()
	p.storage.tick()
	p.rates.tick()
	p.repeatHandshakes(now)
	if p.history != nil {
		p.history.Expire(p.Origin.Add(now))
	}
	p.workers.forgetEnded(now)
	p.workers.forgetPods(now)
	p.periodic.retry()
	p.lanes.tickKinds(now)
	p.pastLanes.tick()
	p.forgetEmptyLanes(now)
	p.waits.update(now, p.clock, p.storage.cursor, p.lanes.all)
	if p.storage.underWay.operation == nil {
		p.tags.evict()
	}

	// 3. End the hold-back, and update the breakers and the comparisons of releases. They decide which delays step 4 ends.
	released := p.lanes.endHoldBack(now)
	for _, l := range p.lanes.all {
		if l.backlog.tick(); released {
			l.backlog.releaseLoaded()
		}
		l.breaker.tick(now, p.running(now, l), l.backlog.length()+l.backlog.delayedJobs() == 0)
	}
	p.compareRunning(now)

	// 4. Return delayed jobs to the backlog, and settle what had to wait until the workers had said what they run.
	p.retryForLastGood(now)
	for _, s := range p.lanes.sets {
		p.retryCured(now, s)
	}
	p.releaseForRoom(now)
	for _, l := range p.lanes.all {
		p.endDelays(now, l)
	}
	if released {
		p.keys.touchAll(p.held.bySequence.jobs)
		p.tags.ripen(&p.tags.heldBack)
		p.resumeRemovals(now)
	}

	// 5. End the bindings of silent workers. Their jobs return to the backlog, so this comes before the backlog is judged.
	for b := range p.workers.all {
		if p.workers.leaseExpired(now, b) {
			p.endBinding(now, b, ReasonLease)
		} else {
			p.workers.tick(now, b, p.runsCanceled(b), p.misplaced(b))
			p.considerRestart(now, b)
		}
	}

	// 6. Look at the jobs that still wait, and dispatch what all these steps have freed.
	for _, l := range p.lanes.all {
		p.tickLane(now, l)
	}
	for _, s := range p.lanes.sets {
		p.makeRoom(now, s)
	}
	p.pump(now)
}

// tickLane does the periodic work for a lane's waiting jobs.
func (p *Producer) tickLane(now time.Duration, l *lane) {
	bl := &l.backlog
	for i := range bl.retries {
		p.rotate(now, &bl.retries[i])
	}
	p.rotate(now, &bl.isolated)
	bl.watchChildren(now, l.parked || l.paused || !l.served, p.shortOfMemory(), p.running(now, l))
	if bl.length() == 0 {
		bl.overload.forgetWaiting()
	}
	l.tickUse(now)
	if l.harms.failures > 0 && now > l.restEnd+forgetHarm {
		p.lanes.endHarm(now, l)
	}
	p.lanes.touch(l)
	p.lanes.index(l)
}

// running yields the oldest job of each worker if it is in a lane, and the time since that worker last made progress.
func (p *Producer) running(now time.Duration, l *lane) iter.Seq2[*Job, time.Duration] {
	return func(yield func(*Job, time.Duration) bool) {
		for b := range p.workers.all {
			if b.held > 0 && p.lanes.of(b.first()) == l && !yield(b.first(), now-b.progressedAt) {
				return
			}
		}
	}
}

// pump runs at the end of an event, and starts the work that the event has made possible. It dispatches jobs, asks the
// producer actor for more, and begins the next operations on the queue.
func (p *Producer) pump(now time.Duration) {
	if p.stopped || p.storage.loading {
		return
	}
	// 1. Make the periodic runs that are due, and drop the failed ones that have become useless. A late run may be past
	// its deadline, so this comes before the clock.
	if len(p.periodic.byName) > 0 {
		p.followEntries(now)
	}
	if len(p.periodic.failed) > 0 {
		p.dropUselessRuns(now)
	}

	// 2. Cancel the expired jobs, so that none is dispatched, and enqueue the scheduled ones that are due.
	if p.lanes.scheduled+p.lanes.deadlines.Len() > 0 || p.expiring {
		p.followClock(now)
	}

	// 3. Settle keys and joins. Each earlier step can change them, and dispatch trusts that no job in the backlog must wait.
	if len(p.tags.byName)+len(p.keys.unsettled) > 0 || p.tags.expiry.looks {
		p.followLinks(now)
	}

	// 4. Find out what the workers may get now, and which lanes have a turn. Then dispatch.
	p.workers.limitSending(p.Budget.Sending / p.squeeze())
	p.inviteResults()
	p.forgetStored()
	p.indexTouched(now)
	for s := p.lanes.active.head; s != nil && !p.stopped && !p.dispatchPaused(); s = s.node.next {
		p.dispatch(now, s)
	}
	var joins []*Job
	if p.storage.defers() {
		joins = p.dispatchJoins(now)
	}
	if p.stopped {
		return
	}

	// 5. Ask for new jobs. Their room depends on what dispatch has left in the backlog.
	p.lanes.setMemory(p.JobBytes(), p.Budget.Jobs, p.squeeze())
	p.settleTouched(now)
	p.handshakes.grantUpTo(min(p.cfg.Credits, p.creditsWanted()))

	// 6. Read the payloads that are next now, and write last, so that one commit has all changes of the event.
	p.prefetch(joins)
	p.writeNext(now)

	// 7. A worker that is still idle has found nothing in the backlog, so a buffered job may be recalled for it.
	p.considerRecall(now)
}

// followLinks releases the jobs that no tag and no key blocks any more.
func (p *Producer) followLinks(now time.Duration) {
	p.settleKeys(now)
	p.releaseJoins(now)
	if p.settleKeys(now); !p.cfg.Complete {
		p.followTagsInMemory(now)
	}
}

// dispatchPaused reports whether the lanes get no turns, whichever workers are free.
func (p *Producer) dispatchPaused() bool {
	return p.expiring || p.storage.defers() || p.storage.results.full(p.resultsBudget()) || p.Unstored() > 0
}

// setState changes the state of a job that is in no list of the backlog.
func (p *Producer) setState(j *Job, to jobState) {
	p.follow(j, to)
	p.held.setState(j, to)
}

// follow tells the parts that count jobs of a change to the state to.
func (p *Producer) follow(j *Job, to jobState) {
	p.lanes.deadlines.follow(j, to)
	if p.lanes.follow(j, to, p.workers.lastToken, p.clock); !j.linked() {
		return
	}
	if p.tags.follow(j, to); j.uniqueKey() != "" {
		p.keys.follow(j, to)
		p.periodic.follow(j, to)
	}
}

// totalsOf returns the counters for a job.
func (p *Producer) totalsOf(j *Job) *totals { return &p.lanes.optionsOf(j).kind.totals }

// backlogOf returns the backlog of a job's lane.
func (p *Producer) backlogOf(j *Job) *backlog { return &p.lanes.of(j).backlog }

// cfgOf returns the settings of a job's lane.
func (p *Producer) cfgOf(j *Job) *ProducerConfig { return &p.lanes.of(j).cfg }
