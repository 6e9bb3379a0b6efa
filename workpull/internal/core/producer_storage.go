package core

import (
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/internal/canary"
)

// Loaded answers Load. The loaded jobs form the backlog in store order. An error ends the controller, because the caller
// has tried again already.
func (p *Producer) Loaded(now time.Duration, session, number uint64, state QueueState, epoch uint64, err error) {
	if p.stopped || session != p.session || !p.storage.loading || number != p.storage.lastNumber {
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
	p.holdLoaded(now, &queue.State, queue.Epoch)
	for _, r := range p.workers.parked.take() {
		p.Verified(now, r.peer, r.reg, true, r.binding)
	}
	p.pump(now)
}

// holdLoaded takes on the jobs of a loaded queue. A job that was stored but not accepted runs too. Such a job is marked
// as accepted only when it is submitted again, so that the resubmission still finds the first write in the queue.
func (p *Producer) holdLoaded(now time.Duration, state *QueueState, epoch uint64) {
	p.openGate()
	p.storage.loaded(epoch, state)
	p.rates.takeOver(now, state.Starts, epoch, p.storage.ownEpoch)
	p.loadLanes(now, state.Starts)
	if p.cfg.Settle > 0 && state.Len > 0 {
		p.lanes.holdBack(now + p.cfg.Settle)
	}
	p.held.reserve(state.Len)
	p.tags.begin(state)
	p.measureRoom()
	p.loadEntries(now, state.Entries)
	scheduled := map[*backlog][]timedJob{}
	for i := range state.Len {
		s := state.Job(i)
		j := &Job{ID: s.ID, StoreSequence: s.Sequence, Attempt: 1, accepted: s.Accepted, loaded: true}
		if !s.Paged {
			p.held.payloads.set(j, s.Payload)
		}
		if p.lanes.setOptions(j, s.Options); !s.Paged && p.lacksKind(j) {
			p.classify(now, j, s.Payload)
		}
		if k := s.Progress; k != nil && !k.RunAt.IsZero() {
			if j.setRunAt(wallTimeOf(k.RunAt)); k.Scheduled {
				s.Progress = nil
			}
		}
		if p.held.add(j); j.linked() {
			p.tags.add(j)
		}
		p.lanes.deadlines.watch(j)
		if s.Progress == nil && p.schedule(now, j) {
			scheduled[p.backlogOf(j)] = append(scheduled[p.backlogOf(j)], timedJob{j.runAt(), j})
		} else if s.Progress == nil || !p.restoreProgress(now, j, s.Progress) {
			p.enqueueLoaded(now, j)
		}
		if j.FailuresPaged() {
			p.held.pageFailures(j)
		}
		if s.Paged && p.lacksKind(j) {
			p.held.beginSweep(j.StoreSequence)
		}
	}
	p.waits = waits{enabled: p.StoresWaits && state.Starts != nil, next: p.rates.completeFrom()}
	p.waits.restore(now, p.clock, state.Starts, &p.lanes, p.held.bySequence.jobs)
	for bl, jobs := range scheduled {
		bl.scheduled.addAll(jobs)
	}
	p.followManifest(now)
	if p.forgetEmptyLanes(now); state.Len > 0 {
		p.lanes.assumeUsed(now)
	}
}

// enqueueLoaded blocks each join at first, because a member of its tag may be loaded after it.
func (p *Producer) enqueueLoaded(now time.Duration, j *Job) {
	if j.after() == "" {
		p.enqueue(now, j)
		return
	}
	p.setState(j, jobBlocked)
	p.tags.wait(j, &p.tags.ripe)
}

// restoreProgress restores a job's progress, and reports whether the job is now dead, delayed or ended instead of
// waiting. If the wall clock was set back, the job waits no longer than the longest backoff or snooze.
func (p *Producer) restoreProgress(now time.Duration, j *Job, k *Progress) (elsewhere bool) {
	j.Attempt = max(1, k.Attempt)
	t := j.editRuns()
	t.interruptions, t.deaths, t.failures = k.Interruptions, k.Deaths, keepLast(k.Failures)
	t.paged, t.erased, t.handled, t.checkpoint = k.Paged, k.Erased, k.Failed, k.Checkpoint
	if k.SavedBy.Epoch < p.lastingEpoch() { // otherwise it was saved in another queue, or one whose tokens begin again
		t.savedBy = k.SavedBy
	}
	for _, f := range t.failures {
		if !k.Dead {
			t.podFailures = append(t.podFailures, podFailure{pod: podName(f.Worker), at: f.At})
		}
	}
	t.spared = len(t.failures) > 0 && t.failures[len(t.failures)-1].Attempt == j.Attempt && !k.Snoozed
	j.isolated = k.Deaths >= deathsBeforeIsolation
	if k.ReplacedBy != "" && j.uniqueKey() != "" {
		j.setSuccessor(k.ReplacedBy)
	}
	if k.Paged && (k.Dropped || k.Done) { // they lack their reasons
		t.failures = nil
	}
	switch {
	case k.Dropped:
		j.dropped, j.canceled = true, k.Canceled
		p.complete(now, j)
	case k.Done && p.cfg.Results.MaxBytes > 0: // its result is lost, so the cancellation counts
		j.canceled = true
		p.drop(now, j)
	case k.Done:
		p.complete(now, j)
	case k.Dead:
		p.setState(j, jobDead)
		p.lanes.dead.pushBack(j)
	case k.Snoozed && k.Due > now:
		t.due, t.snoozed = min(k.Due, now+MaxSnooze), true
		p.delay(now, j)
	case k.Delayed && k.Due > now && t.spared:
		t.due = min(k.Due, now+canary.LongestSpare)
		p.delay(now, j)
	case k.Delayed && k.Due > now:
		t.due = min(k.Due, now+p.cfgOf(j).LastBackoff)
		p.delay(now, j)
	case k.Delayed:
		t.due = k.Due
	}
	t.revision = k.Revision // undo the revision that delay derived from the present clock
	return j.state != jobStored
}

// Hold holds the loaded jobs back until d from now. It has no effect once the hold-back has ended.
func (p *Producer) Hold(now, d time.Duration) {
	if p.lanes.holdsBack() {
		p.lanes.holdBack(now + d)
	}
}

// Reload restarts the controller, as a failed commit does. The argument fresh is a random id for the new session.
// Reload has no effect unless the controller has loaded its queue under the given epoch.
func (p *Producer) Reload(now time.Duration, epoch, fresh uint64) {
	if !p.stopped && epoch != 0 && epoch == p.storage.epoch {
		p.restart(now, fresh)
	}
}

// Await notes that a caller wants to see the end of a job. Its confirmation then does not wait to share a commit.
func (p *Producer) Await(now time.Duration, id string) {
	if j := p.held.get(id); j != nil && p.storage.queue.oneCommit {
		p.storage.await(j)
		p.writeNext(now)
	}
}

// writeNext begins the next write to the queue, unless one is under way.
func (p *Producer) writeNext(now time.Duration) {
	s := &p.storage
	if p.stopped || !s.canWrite() {
		return
	}
	s.deferRefused()
	stores, entries := p.storable(now), p.cfg.Complete && p.entriesReady(now)
	commit := s.commitPending(stores) || entries || p.cfg.Complete && p.tags.unwritten()
	if !s.lastWasRead && p.beginTagRead(now) || s.beginSave(commit) { // reads take turns with writes
		return
	}
	if commit && p.tags.closing.length == 0 && s.delaysCommit(now, p.resultsBudget()) {
		commit = false
		p.setAlarm(now, p.clock.wall(s.delayUntil))
	}
	switch {
	case (!commit || s.lastWasCommit) && (p.rates.unsaved(now) || p.waits.unsaved):
		s.beginSaveStarts(StoredStarts{Tallies: p.rates.save(now, p.clock), Waits: p.waits.save(), Lanes: p.pastLanes.save()})
	case (!commit || s.lastWasCommit) && p.pastLanes.unsaved: // the lanes cannot wait until the tallies are complete
		s.beginSaveStarts(StoredStarts{Tallies: p.rates.save(now, p.clock), Incomplete: now < p.rates.completeFrom(), Waits: p.waits.save(), Lanes: p.pastLanes.save()})
	case commit:
		p.beginCommit(now, stores, entries)
	default:
		p.beginTagRead(now)
	}
}

// recordsPending reports whether the queue lacks changes of tags or of periodic entries.
func (p *Producer) recordsPending() bool {
	return p.cfg.Complete && p.tags.closing.length+len(p.tags.expiry.pending)+len(p.periodic.unwritten) > 0
}

// beginCommit begins a commit with at most that many pending stores.
func (p *Producer) beginCommit(now time.Duration, stores int, withEntries bool) {
	s := &p.storage
	var entries []*EntryChange
	if withEntries {
		entries = p.takeEntries(now, s.roomForJobs())
	}
	if len(entries) == 0 && withEntries && len(p.periodic.unwritten) == 0 && !s.commitPending(stores) && !p.tags.unwritten() {
		p.writeNext(now) // the entries have no room, so other writes have the turn
		return
	}
	err := s.beginCommit(&p.handshakes, stores, entries, func(o *QueueOperation, confirms []*Job) {
		if p.cfg.Complete {
			o.Ended = p.records(now, confirms)
			o.Tags = p.planTags(now, confirms, o.Ended, o.Stores)
		}
	})
	if err != nil {
		p.fail(StageProtocol, err)
	}
}

// runsCommitted continues after the queue has stored the changes of entries. The outcomes are those of their runs.
func (p *Producer) runsCommitted(now time.Duration, changes []*EntryChange, runs []StoredJob, outcomes []StoreOutcome) {
	for _, c := range changes {
		p.periodic.apply(p.clock.wall(now), c)
		if _, ok := c.run(); ok {
			run := runs[0]
			if run.Sequence = outcomes[0].Sequence; !outcomes[0].Already {
				p.holdRun(now, c, &run)
			}
			runs, outcomes = runs[1:], outcomes[1:]
		}
	}
}

// awaitedOperation returns the write or the read of tags that an answer belongs to, or nil if the answer is stale.
func (p *Producer) awaitedOperation(session, number uint64) *QueueOperation {
	o := p.storage.underWay.operation
	if p.stopped || session != p.session || o == nil || o.Number != number {
		return nil
	}
	return o
}

// Committed answers Commit and Save, with one outcome for each job that was to be stored. A stale answer changes
// nothing. ErrQueueFenced and ErrQueueConflict end the controller. After ErrQueueFull, the write is tried again with
// fewer new jobs. After any other error the queue's content is unknown, so the controller restarts. The argument fresh
// is a random id for that new session.
func (p *Producer) Committed(now time.Duration, session, number uint64, outcomes []StoreOutcome, err error, fresh uint64) {
	o := p.awaitedOperation(session, number)
	if o == nil {
		return
	}
	if err == nil && len(outcomes) != len(o.Stores) {
		err = fmt.Errorf("%d outcomes of %d stores: %w", len(outcomes), len(o.Stores), ErrQueueConflict)
	}
	if errors.Is(err, ErrQueueFenced) || errors.Is(err, ErrQueueConflict) {
		p.fail(o.stage(), err)
		return
	}
	if errors.Is(err, ErrQueueFull) && o.Starts != nil && !p.rates.awaitGrant() {
		p.storage.abandonWrite() // no job needs the waits, so they must not hold up the writes that make room
		p.waits.refuse()
		p.pastLanes.refuse()
		p.pump(now)
		return
	}
	if errors.Is(err, ErrQueueFull) {
		p.storage.retrySmaller()
		p.periodic.refuse(o.Entries)
		p.pump(now)
		return
	}
	if err != nil || p.unclear(o, outcomes) {
		p.restart(now, fresh)
		return
	}
	c := p.storage.endWrite(now, outcomes)
	if o.Starts != nil {
		p.rates.grant()
	}
	if p.tags.apply(o.Tags); o.Need != NeedsNoRoom {
		p.measureRoom()
	}
	p.releaseJoins(now) // before a new job of its key replaces a join that is released
	for i, token := range c.stores {
		p.storeCommitted(now, p.handshakes.find(token), &outcomes[i], o.Stores[i].Options)
	}
	p.runsCommitted(now, o.Entries, o.Stores[len(c.stores):], outcomes[len(c.stores):])
	for _, a := range c.accepts {
		p.acceptCommitted(now, a)
	}
	for i, j := range c.confirms {
		if p.storage.rememberDrop(j); p.cfg.Complete {
			p.finish(now, j, &o.Ended[i])
		} else {
			p.finish(now, j, nil)
		}
	}
	for _, j := range c.saves {
		if j.state == jobEnding && !j.unsaved { // otherwise it has changed since the write began
			p.complete(now, j)
		}
		if p.PagesFailures && !j.unsaved && (j.FailuresPaged() || p.JobBytes() >= p.Budget.Unpaged()) {
			p.held.pageFailures(j)
		}
	}
	p.handshakes.sendWithheld(p.storage.hasDrop)
	p.tags.evict()
	p.pump(now)
}

// unclear reports whether an outcome has two explanations: the job was done before it was
// submitted, or this operation stored it in an attempt whose answer was lost. The queue
// knows the job in both cases, and the controller holds it in neither.
func (p *Producer) unclear(o *QueueOperation, outcomes []StoreOutcome) bool {
	for i := range outcomes {
		if outcomes[i].Unclear && p.held.get(o.Stores[i].ID) == nil {
			return true
		}
	}
	return false
}

// pageBytes returns about how much is fetched at once. The pages of all lanes with waiting jobs must fit into memory.
func (p *Producer) pageBytes() int {
	return max(1, min(p.cfg.PageBytes, p.payloadsBudget()/max(8, 4*p.lanes.waiting)))
}

// prefetch frees the payloads beyond the budget, and begins the next fetch unless one is under way. Payloads that
// workers lack come first, and then those of some joins.
func (p *Producer) prefetch(joins []*Job) {
	if !p.held.payloads.cached {
		return
	}
	p.held.payloads.trim(p.payloadsBudget())
	if p.storage.fetch.number != 0 {
		return
	}
	var of *readAhead
	jobs := p.workers.resendsWithoutPayload()
	if len(jobs) == 0 {
		jobs = joins
	}
	if len(jobs) == 0 {
		jobs, of = p.lanes.nextPage(p.pageBytes())
	}
	sweeps := len(jobs) == 0
	if sweeps {
		jobs = p.nextSwept()
	}
	p.storage.beginFetch(jobs, of, sweeps, p.pageBytes())
}

// Fetched answers Fetch. The payloads belong to the first of the requested jobs, and there must be at least one. A
// stale answer changes nothing. ErrQueueFenced and ErrQueueConflict end the controller. Any other error restarts it
// under the random session id fresh.
func (p *Producer) Fetched(now time.Duration, session, number uint64, payloads []Payload, err error, fresh uint64) {
	f := p.storage.fetch
	if p.stopped || session != p.session || f.number == 0 || number != f.number {
		return
	}
	if err == nil && (len(payloads) == 0 || len(payloads) > len(f.jobs)) {
		err = fmt.Errorf("the queue returned %d payloads, wanted 1 to %d: %w", len(payloads), len(f.jobs), ErrQueueConflict)
	}
	if errors.Is(err, ErrQueueFenced) || errors.Is(err, ErrQueueConflict) {
		p.fail(StageLoad, err)
		return
	}
	if err != nil {
		p.restart(now, fresh)
		return
	}
	p.storage.endFetch()
	bytes := 0
	for i, payload := range payloads {
		j := f.jobs[i]
		if p.classify(now, j, payload); f.sweeps {
			p.held.swept(j)
		} else {
			p.held.payloads.set(j, payload)
		}
		bytes += payload.weight()
	}
	if f.of != nil {
		f.of.fetched(len(payloads), bytes, p.pageBytes())
	}
	p.sendResends(now)
	p.pump(now)
}
