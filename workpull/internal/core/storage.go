package core

import (
	"fmt"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/workpull/operator/workpull/internal/ended"
)

// storage runs the controller's operations on its durable queue. Without a queue, it only numbers the jobs and passes
// their results on.
//
// At most one write is under way, and beside it at most one fetch. Stores and accepts go before confirmations, and
// confirmations keep their order unless they are deferred. A complete queue gets all pending writes in one commit. A write is
// pending or under way until the queue has answered it, so none is lost when the queue is full.
//
// The caller retries the operations, so an error that arrives here is final.
type storage struct {
	out     *effects
	session uint64
	queue   queueMode

	loading    bool
	epoch      uint64 // under which the queue was loaded
	firstEpoch uint64 // the queue has lost writes of earlier epochs
	ownEpoch   uint64 // the epoch that this controller had before its restart, or 0
	lastNumber uint64 // the number of the latest operation
	cursor     uint64 // the highest store sequence
	loadedUpTo uint64 // the same at the load

	records any // of the QueueState

	pending   batch
	underWay  write
	fetch     fetch
	results   pendingResults
	lastRuns  map[*Job]lastRun // of the jobs that have ended at a worker, and are not finished
	runs      []ended.Run      // for the next commit
	runBytes  int
	room      queueRoom
	deferrals deferrals
	unstored  []unstoredOutcome // in the order of their arrival

	// savesMarked counts the jobs that were added to the pending saves, and savesStored those of them that the queue has.
	// No commit begins until it has savesFirst of them.
	savesMarked, savesStored, savesFirst uint64

	tidies        bool          // the caller wants a commit, even one without jobs
	lastWasCommit bool          // the last write was a commit, so a save goes next
	lastWasRead   bool          // tags were read since the last write, so a write goes next
	delayUntil    time.Duration // until then, confirmations wait to share a commit
	urgent        bool          // they do not wait, because a caller awaits one, or a worker would soon get no more jobs
	awaited       map[*Job]bool // the jobs that were looked up before they ended; at most maxAwaited

	// dropped has the MessageIDs of dropped jobs if the queue is plain. Such a queue records these jobs as
	// confirmed, but a resubmission of one must not get DeliveryConfirmed.
	dropped map[string]struct{}
}

// queueMode says how the queue is used. ProducerConfig and Local describe each field.
type queueMode struct{ durable, complete, oneCommit bool }

// batch is a set of changes to the queue.
type batch struct {
	stores   []uint64 // the tokens of the handshakes whose jobs are to be stored
	accepts  []acceptance
	confirms []*Job
	saves    []*Job // whose progress is to be stored
}

// write is a batch that the queue is carrying out. Its operation is nil if there is none.
type write struct {
	operation *QueueOperation
	batch
}

// acceptance is a job whose acknowledgement is to be stored, and the handshake that waits for that.
type acceptance struct {
	job     *Job
	token   uint64
	repeats bool
}

// restart begins a session without operations. It keeps only the epoch, on which the next load depends.
func (s *storage) restart(out *effects, session uint64, queue queueMode) {
	own := s.epoch
	if s.loading {
		own = s.ownEpoch
	}
	*s = storage{
		out: out, session: session, queue: queue, ownEpoch: own,
		results: pendingResults{of: map[*Job]*Result{}}, lastRuns: map[*Job]lastRun{}, dropped: map[string]struct{}{}, awaited: map[*Job]bool{},
	}
}

// newOperation returns an empty operation with the next number.
func (s *storage) newOperation() *QueueOperation {
	s.lastNumber++
	return &QueueOperation{Number: s.lastNumber, Epoch: s.epoch}
}

// load asks the caller to load the queue under a new epoch. After a restart, a complete queue is loaded
// only if no other writer has taken it since.
func (s *storage) load() {
	s.loading = true
	o := s.newOperation()
	if s.queue.complete {
		o.Epoch = s.ownEpoch
	}
	s.out.add(Effect{Kind: Load, Session: s.session, Operation: o})
}

// loaded continues from the state of a loaded queue.
func (s *storage) loaded(epoch uint64, state *QueueState) {
	s.loading, s.epoch, s.cursor, s.firstEpoch = false, epoch, state.Cursor, max(1, state.FirstEpoch)
	s.records, s.loadedUpTo = state.Records, state.Cursor
}

// continues reports whether an epoch is an earlier one, whose writes the queue has all kept. Only then do its attempts
// count. A restore may also have undone what their handlers did, so the jobs of the backup run again.
func (s *storage) continues(epoch uint64) bool { return s.firstEpoch <= epoch && epoch < s.epoch }

// nextSequence returns the store sequence of a new job if there is no queue. It reports false if all are used.
func (s *storage) nextSequence() (uint64, bool) {
	if s.cursor == math.MaxUint64 {
		return 0, false
	}
	s.cursor++
	return s.cursor, true
}

// store adds the job of a handshake to the pending writes.
func (s *storage) store(token uint64) { s.pending.stores = append(s.pending.stores, token) }

// withdraw removes the job of a handshake from the pending writes.
func (s *storage) withdraw(token uint64) {
	s.pending.stores = slices.DeleteFunc(s.pending.stores, func(t uint64) bool { return t == token })
}

// accept adds a pending write which records that the producer actor has acknowledged a job.
func (s *storage) accept(a acceptance) {
	a.job.accepting = true
	s.pending.accepts = append(s.pending.accepts, a)
}

// confirm adds a pending write that removes an ended job from the queue. If the job's payload is being fetched,
// that write waits for the end of the fetch.
func (s *storage) confirm(j *Job) {
	if s.awaited[j] {
		delete(s.awaited, j)
		s.urgent = true
	}
	if j.fetching && s.keepsPlace(j) {
		s.fetch.holdsWrites = true
	} else if j.fetching {
		return
	}
	s.pending.confirms = append(s.pending.confirms, j)
}

// keepsPlace reports whether no later confirmation may pass that of a job. After a restart, the job could otherwise run
// after a later one with its unique key.
func (s *storage) keepsPlace(j *Job) bool { return j.uniqueKey() != "" && !j.dropped }

// rememberDrop notes that the queue has removed a dropped job, unless the queue remembers that itself.
func (s *storage) rememberDrop(j *Job) {
	if j.dropped && !s.queue.complete {
		s.dropped[j.ID] = struct{}{}
	}
}

func (s *storage) keepLastRun(j *Job, run lastRun) { s.lastRuns[j] = run }

func (s *storage) forgetLastRun(j *Job) { delete(s.lastRuns, j) }

func (s *storage) tidy() { s.tidies = true }

// tick allows writes to a full queue again. It also releases the memory that was reserved for results which workers
// have not sent.
func (s *storage) tick() {
	s.room.full, s.room.blocked = false, false
	s.retryDeferred()
	s.results.refusals.expire()
}

// idle reports whether no load or write is pending.
func (s *storage) idle() bool {
	n := &s.pending
	return !s.loading && !s.defers() && s.underWay.operation == nil && len(n.stores)+len(n.accepts)+len(n.confirms)+len(n.saves)+len(s.runs) == 0
}

// outcomesStored reports whether the queue has every confirmation and all progress.
func (s *storage) outcomesStored() bool {
	return !s.defers() && len(s.pending.confirms)+len(s.underWay.confirms)+len(s.pending.saves)+len(s.underWay.saves) == 0 &&
		!slices.ContainsFunc(s.fetch.jobs, func(j *Job) bool { return j.state == jobConfirming })
}

// check verifies the jobs that are being fetched, and that only confirmed jobs have a pending result.
func (s *storage) check(jobs iter.Seq[*Job]) error {
	for j := range jobs {
		if j.fetching != slices.Contains(s.fetch.jobs, j) {
			return fmt.Errorf("job %s is in the state %s; being fetched: %v", j.ID, j.state, j.fetching)
		}
	}
	bytes := 0
	for j, r := range s.results.of {
		if bytes += r.Size(); j.dropped || j.state != jobEnding && j.state != jobConfirming {
			return fmt.Errorf("job %s has an unstored result in state %d; dropped: %v", j.ID, j.state, j.dropped)
		}
	}
	if bytes != s.results.bytes {
		return fmt.Errorf("unstored results have %d bytes, counted %d", s.results.bytes, bytes)
	}
	return nil
}
