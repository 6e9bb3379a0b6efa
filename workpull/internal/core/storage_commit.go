package core

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// maxBatch bounds the stores, the accepts and the confirmations of one commit, each separately. The accepts that
// OneCommit adds for the stores do not count.
const maxBatch = 1024

// With OneCommit, one commit both stores and accepts a job. The job's confirmation then waits briefly, so that it can
// share the commit that stores the next job. Otherwise that next job would wait for two disk syncs. If no job follows
// in time, the confirmation gets a commit of its own.
const (
	// storeWait is how long confirmations wait for another store after a commit that stored jobs. A client that submits
	// jobs one after the other sends its next job within that time.
	storeWait = 2 * time.Millisecond
	// confirmWait is how long confirmations wait for further writes after a commit that stored no jobs.
	confirmWait = 10 * time.Millisecond
)

// maxAwaited bounds the jobs whose confirmations are known to be awaited. A forgotten one only waits like any other.
const maxAwaited = 16 << 10

// await has the confirmation of a job committed as soon as there is one.
func (s *storage) await(j *Job) {
	if j.state == jobConfirming {
		s.urgent = s.urgent || !slices.Contains(s.underWay.confirms, j)
		return
	}
	if len(s.awaited) == maxAwaited {
		clear(s.awaited)
	}
	s.awaited[j] = true
}

// queueRoom limits the writes to a queue that has answered ErrQueueFull.
type queueRoom struct {
	full    bool // it has refused a single new job, so it is offered none until the next tick
	blocked bool // it has refused a write without new jobs and results, so it gets no write until the next tick
	limit   int  // the most new jobs in a commit, since the queue may have room for only a few; 0 is no limit
}

// canWrite reports whether a write may begin now.
func (s *storage) canWrite() bool {
	return s.queue.durable && !s.loading && !s.fetch.holdsWrites && !s.room.blocked && s.underWay.operation == nil
}

// commitPending reports whether a commit with that many stores would have anything to write.
func (s *storage) commitPending(stores int) bool {
	return stores+len(s.pending.accepts)+len(s.pending.confirms) > 0 || s.tidies
}

// delaysCommit reports whether the pending confirmations should wait until delayUntil, to share a commit with other writes.
func (s *storage) delaysCommit(now time.Duration, resultBudget int) bool {
	n := &s.pending
	return now < s.delayUntil && !s.urgent && len(n.stores)+len(n.saves) == 0 && len(n.confirms) < maxBatch && !s.results.full(resultBudget)
}

// roomForJobs returns how many new jobs the next commit may have.
func (s *storage) roomForJobs() int {
	switch {
	case s.room.full:
		return 0
	case !s.queue.complete:
		return 1
	}
	return cmp.Or(s.room.limit, maxBatch)
}

// beginCommit gives the queue the changes of some periodic entries, and as many pending stores, accepts and
// confirmations as it takes at once. The function records gives the new jobs their sets, and adds what goes with
// the confirmations.
func (s *storage) beginCommit(handshakes *handshakes, stores int, entries []*EntryChange, records func(*QueueOperation, []*Job)) error {
	s.lastWasCommit, s.urgent, s.tidies = true, false, false
	c := s.takeBatch(min(stores, s.roomForJobs()-needingRoom(entries)))
	if uint64(len(c.stores)+len(entries)) > math.MaxUint64-s.cursor {
		return ErrExhausted
	}
	o := s.newOperation()
	o.Entries, o.Cursor, o.Records = entries, s.cursor, s.records
	o.Runs, s.runs, s.runBytes = s.runs, nil, 0
	o.Stores, o.Accepts, o.Confirms = slices.Grow(o.Stores, len(c.stores)), slices.Grow(o.Accepts, len(c.accepts)), slices.Grow(o.Confirms, len(c.confirms))
	for i, token := range c.stores {
		h := handshakes.find(token)
		j := StoredJob{ID: h.id, Payload: h.payload, Options: h.receipt.options(), Digest: h.receipt.digest()}
		if !s.queue.complete {
			j.Sequence = s.cursor + 1 + uint64(i)
		}
		o.Stores = append(o.Stores, j)
	}
	for _, a := range c.accepts {
		o.Accepts = append(o.Accepts, a.job.ID)
		if a.job.state == jobFinished {
			o.Finished = append(o.Finished, a.job.ID)
		}
	}
	if s.queue.oneCommit {
		for i := range o.Stores {
			o.Accepts = append(o.Accepts, o.Stores[i].ID)
		}
	}
	for _, e := range entries {
		if run, ok := e.run(); ok {
			o.Stores, o.Accepts = append(o.Stores, run), append(o.Accepts, run.ID)
		}
	}
	for _, j := range c.confirms {
		o.Confirms, o.Need = append(o.Confirms, j.ID), max(o.Need, s.results.need(j))
	}
	records(o, c.confirms)
	s.underWay = write{o, c}
	s.out.add(Effect{Kind: Commit, Session: s.session, Operation: o})
	return nil
}

// beginTagRead asks the queue for tags. It takes the place of a write, so that the answer includes all earlier writes.
func (s *storage) beginTagRead(read *TagRead) {
	o := s.newOperation()
	s.lastWasRead, o.Read, s.underWay = true, read, write{operation: o}
	s.out.add(Effect{Kind: ReadTags, Session: s.session, Operation: o})
}

// takeBatch removes the changes of the next commit from the pending ones. A plain queue gets one change.
func (s *storage) takeBatch(stores int) (c batch) {
	n, pending := 1, &s.pending
	if s.queue.complete {
		n = maxBatch
	}
	if stores > 0 {
		c.stores, pending.stores = split(pending.stores, stores)
	}
	if s.queue.complete || len(c.stores) == 0 {
		c.accepts, pending.accepts = split(pending.accepts, n)
	}
	if s.queue.complete || len(c.stores)+len(c.accepts) == 0 {
		c.confirms, pending.confirms = split(pending.confirms, s.results.fitting(pending.confirms, n))
	}
	return c
}

// split takes up to n elements from the front of a slice.
func split[T any](from []T, n int) (front, rest []T) {
	if n >= len(from) {
		return from, nil
	}
	return from[:n:n], from[n:]
}

// endWrite notes that the write under way has succeeded, and returns its changes.
func (s *storage) endWrite(now time.Duration, outcomes []StoreOutcome) batch {
	c, added := s.underWay.batch, s.underWay.added()
	if s.underWay, s.lastWasRead = (write{}), false; len(c.saves) > 0 {
		s.countStoredSaves()
	}
	for i := 0; s.defers() && i < len(c.confirms); i++ {
		delete(s.results.deferred, c.confirms[i])
	}
	for i := range outcomes {
		s.cursor = max(s.cursor, outcomes[i].Sequence)
	}
	if r := &s.room; r.limit > 0 && added > 0 {
		if r.limit *= 2; r.limit > maxBatch {
			r.limit = 0
		}
	}
	switch {
	case !s.queue.oneCommit:
	case len(c.stores) > 0:
		s.delayUntil = now + storeWait
	case len(c.saves) > 0: // a caller may wait for the confirmation that ends a drop
		s.delayUntil = now
	default:
		s.delayUntil = now + confirmWait
	}
	return c
}

// retrySmaller returns a write that a full queue has refused to the pending writes. The next commit has half as many
// new jobs. If the queue refused a single new job, the other changes are tried without new jobs, because confirmations
// make room. If it refused those too, they are tried without the results that need the most room.
func (s *storage) retrySmaller() {
	c, added, pending := s.underWay.batch, s.underWay.added(), &s.pending
	need := s.underWay.operation.Need
	s.underWay, s.lastWasRead = write{}, false
	s.room = queueRoom{limit: max(1, added/2), full: added <= 1, blocked: added == 0 && need == NeedsNoRoom}
	pending.stores = append(c.stores, pending.stores...)
	pending.accepts = append(c.accepts, pending.accepts...)
	pending.confirms = append(c.confirms, pending.confirms...)
	for _, j := range c.saves {
		j.unsaved = true // if it has changed again, it is listed twice
	}
	pending.saves = append(c.saves, pending.saves...)
	if added == 0 && need != NeedsNoRoom {
		s.deferrals.refused = need
		s.deferRefused()
	}
}

// added counts what a write adds to the queue, and so needs room for.
func (w *write) added() int { return len(w.stores) + needingRoom(w.operation.Entries) }
