package core

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/workpull/operator/internal/idindex"
)

// The lane runs the controller's operations on its queue, one at a time (rules 55-63). The operations
// of the handshake go before confirmations, and confirmations keep their order. A queue that takes
// batches gets all pending writes in one commit (B8).
//
// The caller retries the operations, so an error here is final (rule 60).

// maxBatch bounds the operations of one commit, of each kind. The accepts that go with stores do not count.
const maxBatch = 1024

// storage is the producer controller's side of its queue.
type storage struct {
	durable    bool
	loading    bool
	epoch      uint64
	ownEpoch   uint64 // the epoch that this controller had when it restarted (B16)
	lastNumber uint64 // number of the last operation

	stores   []uint64 // tokens of handshakes that wait to be stored
	accepts  []acceptance
	confirms []*Job
	saves    []*Job // whose progress the queue shall keep
	// full is set if the queue had no room for more jobs. It is offered none until the next tick. closed
	// is set if it also refused an operation without new jobs. It gets no operation until then.
	full, blocked bool
	// storeLimit bounds the jobs that a commit stores after the queue was full: it may have room
	// for some of them. 0 is no bound.
	storeLimit int
	// lastWasCommit tells that the last operation was no save.
	lastWasCommit bool
	underWay      write // what is under way
	// delayUntil is the time until which confirmations wait for another write. See ride.go.
	delayUntil time.Duration
	// movedAt is when a write last succeeded, or no outcome waited for one.
	movedAt time.Duration

	// dropped are the MessageIDs of dropped jobs. The queue has them as confirmed, but a resubmission must
	// not get a confirmation.
	dropped map[string]struct{}
}

// write is the operation under way.
type write struct {
	operation *QueueOperation
	stores    []uint64
	accepts   []acceptance
	confirms  []*Job
	saves     []*Job
}

// acceptance is a job to be accepted, and the handshake that waits for it.
type acceptance struct {
	job     *Job
	token   uint64
	repeats bool
}

// load asks for the queue's state, under a new epoch. A controller that restarts loads the queue only
// if no other writer has taken it (B16).
func (p *Producer) load() {
	p.storage.loading = true
	p.storage.lastNumber++
	o := &QueueOperation{Number: p.storage.lastNumber}
	if p.cfg.Reloads {
		o.Epoch = p.storage.ownEpoch
	}
	p.emit(Effect{Kind: Load, Session: p.session, Operation: o})
}

// Loaded answers Load. The loaded jobs form the backlog in store order, and the cursor continues (rule
// 55). A load that has failed all its attempts ends the controller (rule 56).
func (p *Producer) Loaded(now time.Duration, session, number uint64, state QueueState, epoch uint64, err error) {
	if p.stopped || session != p.session || !p.storage.loading || number != p.storage.lastNumber { // rules 57, 63
		return
	}
	var queue *LoadedQueue
	if err == nil {
		queue, err = NewLoadedQueue(state, epoch)
	}
	if err != nil {
		p.fail(StageLoad, err)
		return
	}
	p.storage.loading = false
	p.holdLoaded(now, &queue.State, queue.Epoch)
	waiting := p.parked.list
	p.parked = parkedRegistrations{}
	for _, r := range waiting {
		p.Verified(now, r.peer, r.reg, true, r.binding)
	}
	p.pump(now)
}

// holdLoaded holds the jobs of a loaded queue. Jobs that are stored and not accepted run too. Only a
// resubmission accepts them, so that it still finds its first write (B1).
func (p *Producer) holdLoaded(now time.Duration, state *QueueState, epoch uint64) {
	p.startAdmissions()
	p.storage.epoch, p.cursor = epoch, state.Cursor
	p.storage.movedAt = now
	p.rate.takeOver(now, p.cfg.RateLimit, state.Starts, epoch, p.storage.ownEpoch)
	if p.cfg.Settle > 0 && state.Len > 0 {
		p.holdBackUntil = now + p.cfg.Settle
	}
	p.jobs, p.bySequence.jobs = idindex.WithRoom[*Job](state.Len), make([]*Job, 0, state.Len)
	var scheduled []timedJob
	for i := range state.Len {
		s := state.Job(i)
		j := &Job{ID: s.ID, StoreSequence: s.Sequence, Attempt: 1, accepted: s.Accepted, loaded: true}
		if !s.Paged {
			p.payloads.set(j, s.Payload)
		}
		p.setOptions(j, s.Options)
		if k := s.Progress; k != nil && !k.RunAt.IsZero() {
			if j.setRunAt(wallTimeOf(k.RunAt)); k.Scheduled {
				s.Progress = nil
			}
		}
		p.hold(j)
		p.deadlines.watch(j)
		if s.Progress == nil && p.schedule(now, j) {
			scheduled = append(scheduled, timedJob{j.runAt(), j})
		} else if s.Progress == nil || !p.restoreProgress(now, j, s.Progress) {
			p.enqueue(now, j)
		}
	}
	p.scheduled.addAll(scheduled)
}

// writeNext begins the next operation when none is under way.
func (p *Producer) writeNext(now time.Duration) {
	l := &p.storage
	if !l.durable || l.loading || l.blocked || l.underWay.operation != nil || p.stopped {
		return
	}
	waits := len(l.accepts)+len(l.confirms) > 0 || len(l.stores) > 0 && !l.full
	if len(l.saves) > 0 && (l.lastWasCommit || !waits) { // in turn
		l.lastWasCommit = false
		if p.save() {
			return
		}
	}
	idle := !waits || p.awaitsRide(now)
	if (idle || l.lastWasCommit) && p.rate.unsaved(now, p.cfg.RateLimit) {
		l.lastWasCommit = false
		l.lastNumber++
		starts := &StoredStarts{Epoch: l.epoch, Tallies: p.rate.save(now, p.wallAtZero, p.cfg.RateLimit)}
		l.underWay.operation = &QueueOperation{Number: l.lastNumber, Epoch: l.epoch, Starts: starts}
		p.emit(Effect{Kind: Save, Session: p.session, Operation: l.underWay.operation})
		return
	}
	if idle {
		return
	}
	l.lastWasCommit = true
	n := 1
	if p.cfg.Batches {
		n = maxBatch
	}
	var c write
	if !l.full {
		stores := n
		if l.storeLimit > 0 {
			stores = min(n, l.storeLimit)
		}
		c.stores, l.stores = split(l.stores, stores)
	}
	if p.cfg.Batches || len(c.stores) == 0 {
		c.accepts, l.accepts = split(l.accepts, n)
	}
	if p.cfg.Batches || len(c.stores)+len(c.accepts) == 0 { // rule 58
		c.confirms, l.confirms = split(l.confirms, p.results.fitting(l.confirms, n))
	}
	if uint64(len(c.stores)) > math.MaxUint64-p.cursor { // rule 19
		p.fail(StageProtocol, ErrExhausted)
		return
	}
	l.lastNumber++
	o := &QueueOperation{Number: l.lastNumber, Epoch: l.epoch}
	o.Stores, o.Accepts, o.Confirms = slices.Grow(o.Stores, len(c.stores)), slices.Grow(o.Accepts, len(c.accepts)), slices.Grow(o.Confirms, len(c.confirms))
	for i, token := range c.stores {
		h := p.handshakes.find(token)
		s := StoredJob{ID: h.id, Payload: h.payload, Options: h.receipt.options()}
		if !p.cfg.Batches {
			s.Sequence = p.cursor + 1 + uint64(i)
		}
		o.Stores = append(o.Stores, s)
	}
	for _, a := range c.accepts {
		o.Accepts = append(o.Accepts, a.job.ID)
		if a.job.state == jobFinished {
			o.Finished = append(o.Finished, a.job.ID)
		}
	}
	p.acceptWithStores(o)
	for _, j := range c.confirms {
		o.Confirms = append(o.Confirms, j.ID)
	}
	o.Results = p.results.byID(c.confirms)
	c.operation = o
	l.underWay = c
	p.emit(Effect{Kind: Commit, Session: p.session, Operation: o})
}

// split takes up to n from the front.
func split[T any](from []T, n int) (front, rest []T) {
	if n >= len(from) {
		return from, nil
	}
	return from[:n:n], from[n:]
}

// Committed answers Commit, with one outcome for each store. A stale answer changes nothing (rules 57,
// 63). After an error that is neither a fence nor a conflict, the queue's content is unknown. The
// controller then restarts under the random session fresh (rule 62).
func (p *Producer) Committed(now time.Duration, session, number uint64, outcomes []StoreOutcome, err error, fresh uint64) {
	o := p.storage.underWay.operation
	if p.stopped || session != p.session || o == nil || o.Number != number {
		return
	}
	if err == nil && len(outcomes) != len(o.Stores) {
		err = fmt.Errorf("%d outcomes of %d stores: %w", len(outcomes), len(o.Stores), ErrQueueConflict)
	}
	if errors.Is(err, ErrQueueFenced) || errors.Is(err, ErrQueueConflict) { // rule 61
		p.fail(o.stage(), err)
		return
	}
	if errors.Is(err, ErrQueueFull) {
		p.retrySmaller()
		p.pump(now)
		return
	}
	if err != nil || p.unclear(o, outcomes) {
		p.restart(now, fresh)
		return
	}
	c := p.storage.underWay
	p.storage.underWay, p.storage.movedAt = write{}, now
	if o.Starts != nil {
		p.rate.reservation.granted = true
	}
	if l := &p.storage; l.storeLimit > 0 && len(c.stores) > 0 {
		if l.storeLimit *= 2; l.storeLimit > maxBatch {
			l.storeLimit = 0
		}
	}
	for i, token := range c.stores {
		p.storeCommitted(now, p.handshakes.find(token), &outcomes[i])
	}
	p.committedAsOne(now, &c)
	for _, a := range c.accepts {
		p.acceptCommitted(now, a)
	}
	for _, j := range c.confirms {
		p.confirmedJob(now, j)
	}
	for _, j := range c.saves {
		p.saved(now, j)
	}
	p.pump(now)
}

// retrySmaller retries the commit that a full queue has refused, with half as many new jobs. If a single
// job was refused, the rest is tried without new jobs, because confirmations make room.
func (p *Producer) retrySmaller() {
	l := &p.storage
	c := l.underWay
	l.underWay = write{}
	l.storeLimit = max(1, len(c.stores)/2)
	l.full, l.blocked = len(c.stores) <= 1, len(c.stores) == 0
	l.stores = append(c.stores, l.stores...)
	l.accepts = append(c.accepts, l.accepts...)
	l.confirms = append(c.confirms, l.confirms...)
	for _, j := range c.saves {
		p.markUnsaved(j)
	}
}

// unclear reports whether an outcome has two explanations: the job was done before it was
// submitted, or this operation stored it in an attempt whose answer was lost. The queue
// knows the job in both cases, and the controller holds it in neither.
func (p *Producer) unclear(o *QueueOperation, outcomes []StoreOutcome) bool {
	for i := range outcomes {
		if outcomes[i].Unclear && p.jobs.Get(o.Stores[i].ID) == nil {
			return true
		}
	}
	return false
}

// storeCommitted continues with what the queue returned, never with what was proposed (rules 12, 13).
func (p *Producer) storeCommitted(now time.Duration, h *handshake, s *StoreOutcome) {
	p.cursor = max(p.cursor, s.Sequence)
	switch job := p.jobs.Get(h.id); {
	case job != nil:
		p.answer(h, job, true)
	case s.Already: // and not held: it is done, whether or not it was accepted, and runs no more (rule 16, B1)
		_, dropped := p.storage.dropped[h.id]
		job = &Job{ID: h.id, StoreSequence: s.Sequence, dropped: dropped || s.Dropped}
		p.setState(job, jobFinished)
		p.answer(h, job, true)
	default:
		if s.Payload.TypeURL != "" {
			h.payload = s.Payload
		}
		job = p.newJob(now, h, s.Sequence)
		p.hold(job)
		p.answer(h, job, false)
	}
}

// accept has the queue store that the producer actor acknowledged the job. With batches, that can be
// part of any later commit, because a stored job is not lost (B1).
func (p *Producer) accept(now time.Duration, h *handshake) {
	job, a := h.job, h.acceptance()
	if job.accepted || job.accepting { // by its store, or by an earlier submission
		p.handshakes.complete(h)
		if job.accepted {
			p.admit(now, job)
		}
		p.repeatConfirmation(a)
		return
	}
	job.accepting = true
	p.storage.accepts = append(p.storage.accepts, a)
	if p.cfg.Batches {
		p.handshakes.complete(h)
		p.admit(now, job)
		return
	}
	h.state = accepting
}

// acceptCommitted notes that the queue has stored an acceptance.
func (p *Producer) acceptCommitted(now time.Duration, a acceptance) {
	j := a.job
	j.accepted, j.accepting = true, false
	if h := p.handshakes.find(a.token); h != nil && h.state == accepting {
		p.handshakes.complete(h)
	}
	p.admit(now, j)
	p.repeatConfirmation(a)
}

// repeatConfirmation repeats the confirmation of a job that was done before it was submitted again (B9).
func (p *Producer) repeatConfirmation(a acceptance) {
	if a.repeats {
		p.tellConfirmed(a.job)
	}
}

// admit adds an accepted job to the backlog or the schedule, once (rule 16).
func (p *Producer) admit(now time.Duration, j *Job) {
	if j.state == jobStored && p.jobs.Get(j.ID) == j {
		p.accepted++
		p.deadlines.watch(j)
		if p.schedule(now, j) {
			p.scheduled.add(j)
		} else {
			p.arrive(now, j)
		}
	}
}

// confirmedJob finishes a job whose confirmation the queue has stored (B10).
func (p *Producer) confirmedJob(now time.Duration, j *Job) {
	if j.dropped && !p.cfg.Keeps {
		p.storage.dropped[j.ID] = struct{}{}
	}
	p.finish(now, j)
}

// Reload restarts the controller under the random session fresh, as a failed commit does. It has no effect unless
// the controller has loaded its queue under that epoch.
func (p *Producer) Reload(now time.Duration, epoch, fresh uint64) {
	if !p.stopped && epoch != 0 && epoch == p.storage.epoch {
		p.restart(now, fresh)
	}
}

// restart restarts the controller. Every binding ends, and the queue is loaded again under a new epoch
// (rule 62).
func (p *Producer) restart(now time.Duration, session uint64) {
	for _, b := range p.ordered {
		if b != nil {
			p.emit(Effect{Kind: Unbound, Peer: b.peer, Link: &b.link, Binding: b.id, Registration: &b.reg, Reason: ReasonProducer})
		}
	}
	out := p.out
	p.out = nil
	p.Start(now, session, nil)
	p.out = append(out, p.out...)
	p.emit(Effect{Kind: Restarted, Session: session})
}

// QueueSettled reports whether no load or write is pending.
func (p *Producer) QueueSettled() bool {
	l := &p.storage
	return !l.loading && l.underWay.operation == nil && len(l.stores)+len(l.accepts)+len(l.confirms)+len(l.saves) == 0
}
