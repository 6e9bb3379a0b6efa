package jobs

import (
	"cmp"
	"context"
	"fmt"
	"time"
)

const (
	// MaxBatchJobs bounds the jobs of a batch. With more than the history has, the memory queue would run the
	// first jobs of a repeated batch again.
	MaxBatchJobs = historyJobs
	// A batch may have pipelineJobs jobs waiting to be stored, and more while the backlog has room. It takes
	// no further job while they have pipelineBytes.
	pipelineJobs  = 256
	pipelineBytes = 4 << 20
	// batchLookupTime is how long a batch waits in total for the queue to return bodies, and to
	// look up the ids that find no room. A slow queue must not use up the time for the upload.
	batchLookupTime = 5 * time.Second
)

// Batch submits jobs in order, without waiting for each to be stored. Its caller adds jobs, takes an outcome with
// Next whenever one is Due, takes the rest when it has no more jobs, and calls End. One goroutine uses a Batch.
type Batch struct {
	acceptor   *acceptor
	slots      *batchSlots
	clientGone <-chan struct{}
	began      time.Time
	sequence   sequence

	pipeline    []*batchJob   // the jobs whose outcomes were not taken yet, in order
	bytes       int           // of those jobs
	accepted    bool          // some job has got a receipt
	contended   bool          // see batchSlots
	waited      time.Duration // for room in the backlog
	doneWaiting bool          // it waits for no more room, so the refused kinds stay refused
}

// sequence is what the earlier jobs of a batch mean for the acceptance of the later ones.
type sequence struct {
	combined bool
	refused  refusedKinds
	// halted is the refusal of all further new jobs, once the producer was unavailable for one. So the jobs do not
	// wait for a stalled queue one after the other, and no later job overtakes the refused one.
	// Jobs that are in the pipeline already may still be accepted.
	halted     error
	lookupTime time.Duration // what is left of batchLookupTime
}

// limitLookup bounds a lookup by what is left of a batch's time for them. The sequence may be nil.
func (s *sequence) limitLookup(ctx context.Context) (_ context.Context, done func()) {
	if s == nil {
		return ctx, func() {}
	}
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, s.lookupTime)
	return ctx, func() {
		cancel()
		s.lookupTime -= time.Since(began)
	}
}

// haltAfter halts the batch if the producer was unavailable for a job. The jobs of a combined batch do not depend on each other.
func (s *sequence) haltAfter(err error) {
	if cause := causeOf(err); !s.combined && (cause == Unavailable || cause == Undecided) {
		s.halted = refuse(Skipped, "the job was not submitted, because the producer was unavailable for an earlier one", TryLater)
	}
}

// batchJob is a job in the pipeline. It has its outcome, unless its ticket has an entry in the inbox.
type batchJob struct {
	ticket  ticket
	bytes   int
	outcome Outcome
}

// Outcome is what has become of a job of a batch. It has a Receipt or an Err, as the results of [Service.Submit].
type Outcome struct {
	Receipt Receipt
	Err     error
	// GeneratedID is the id that the service gave to a job without one. It is empty if the job was refused before
	// it had a place in the backlog.
	GeneratedID string
}

// BeginBatch returns a batch, or refuses it if too many are in progress. The batch stops waiting for room in the
// backlog when ctx ends.
//
// A combined batch has the single submissions of unrelated callers. None of its jobs waits for room, because that
// would delay the others.
func (s *Service) BeginBatch(ctx context.Context, combined bool) (*Batch, error) {
	switch {
	case combined && !s.batches.takeCombined():
		return nil, refuse(Full, fmt.Sprintf("the producer is at its limit of %d combined batches at a time", maxCombined), "each job in a request of its own")
	case !combined && !s.batches.take(s.Availability.Context(), s.Timeouts.BatchSlot, s.inbox.gate):
		return nil, cmp.Or(s.Availability.Check(), unavailable(fmt.Sprintf("the producer is at its limit of %d batches at a time", maxBatches)))
	}
	return &Batch{
		acceptor: s.acceptor, slots: s.batches, clientGone: ctx.Done(), began: time.Now(), doneWaiting: combined,
		sequence: sequence{combined: combined, refused: refusedKinds{}, lookupTime: batchLookupTime},
	}, nil
}

// Add begins to submit a job, with the checks of [Service.Submit]. The size is what the job counts towards the
// batch's memory, in bytes. Add reports whether the job is valid and its id is not that of a finished job.
func (b *Batch) Add(ctx context.Context, r Request, size int, read func() (Job, error)) (isNew bool) {
	j := &batchJob{ticket: ticket{Request: r}}
	if isNew = b.acceptor.begin(ctx, &j.ticket, read, &b.sequence); isNew {
		j.bytes = size
		if j.ticket.own.Options.Group != "" && !b.sequence.combined {
			b.contend()
		}
	}
	if j.ticket.entry == nil {
		b.finish(ctx, j)
	}
	b.pipeline, b.bytes = append(b.pipeline, j), b.bytes+j.bytes
	return isNew
}

// AddRefused adds a job that the caller has refused, so that its outcome keeps its place in the order.
func (b *Batch) AddRefused(err error) {
	b.pipeline = append(b.pipeline, &batchJob{outcome: Outcome{Err: err}})
}

// Due reports whether Next must be called before the next Add: the oldest job has its outcome, or the pipeline is full.
func (b *Batch) Due() bool {
	if len(b.pipeline) == 0 {
		return false
	}
	oldest := b.pipeline[0].ticket.entry
	return b.pipelineFull() || oldest == nil || isClosed(oldest.settled)
}

// Next waits for the oldest job whose outcome was not taken yet, and returns that outcome. There must be such a job.
func (b *Batch) Next(ctx context.Context) Outcome {
	j := b.pipeline[0]
	if t := &j.ticket; t.entry != nil {
		if b.acceptor.wait(ctx, t); t.noRoom() && b.sequence.halted == nil && !b.doneWaiting {
			b.waitForRoom(ctx, t)
		}
		if b.finish(ctx, j); t.ID == "" && !t.noRoom() {
			j.outcome.GeneratedID = t.entry.id
		}
	}
	b.bytes -= j.bytes
	b.pipeline[0], b.pipeline = nil, b.pipeline[1:]
	return j.outcome
}

// Verify returns an error if the batch's receipts are void, because the database has lost writes since it began.
func (b *Batch) Verify() error {
	if b.accepted && b.acceptor.verifier.reloadedSince(b.began) {
		return refuse(Unavailable, "the batch's jobs may not be stored: the database went back in time or had another writer meanwhile", "the whole batch again")
	}
	return nil
}

// End frees the batch's slot.
func (b *Batch) End() { b.slots.release(b.sequence.combined, b.contended) }

func (b *Batch) finish(ctx context.Context, j *batchJob) {
	j.outcome.Receipt, j.outcome.Err = b.acceptor.finish(ctx, &j.ticket, &b.sequence)
	j.ticket.own.Payload = nil // the job may stay in the pipeline, where a duplicate's bytes are not counted
	b.accepted = b.accepted || j.outcome.Err == nil
	b.sequence.haltAfter(j.outcome.Err)
}

// contend lets other batches wait for this one's slot.
func (b *Batch) contend() {
	if !b.contended {
		b.contended = true
		b.slots.contended.Add(1)
	}
}

func (b *Batch) pipelineFull() bool {
	jobs := len(b.pipeline)
	return b.bytes >= pipelineBytes || jobs >= pipelineJobs && jobs >= b.longestPipeline()
}

// longestPipeline returns how many jobs may wait. Beyond pipelineJobs, they only serve to fill the commits.
func (b *Batch) longestPipeline() int {
	if b.contended { // other groups would wait behind them, or they would be enqueued again for each job that leaves the backlog
		return pipelineJobs
	}
	return min(credits, int(b.acceptor.maxPending.Load())/(2*maxBatches)) // single jobs keep half of maxPending
}

// waitForRoom enqueues the jobs that found no room again, each time that workers have made some, until
// the oldest has a place. A batch arrives faster than any worker runs, so it would otherwise be
// refused after maxPending jobs. If no room comes in time, the batch waits for no later job either.
func (b *Batch) waitForRoom(ctx context.Context, oldest *ticket) {
	a, began := b.acceptor, time.Now()
	defer func() { b.waited += time.Since(began) }()
	b.contend()
	timeout := min(a.timeouts.LineRoom, a.timeouts.BatchRoom-b.waited)
	if snapshot, err := a.config.Controller.Inspect(ctx); err == nil && len(snapshot.Workers) == 0 {
		timeout = 0
	}
	for oldest.noRoom() {
		b.doneWaiting = !b.roomComes(&oldest.own, began.Add(timeout))
		if b.sequence.halted = a.availability.Check(); b.sequence.halted != nil || b.doneWaiting {
			return
		}
		clear(b.sequence.refused)
		for _, j := range b.pipeline {
			if j.ticket.noRoom() {
				a.enqueue(ctx, &j.ticket, &b.sequence)
			}
		}
		a.wait(ctx, oldest)
	}
}

// roomComes waits until the backlog has room for a job. It does not wait while another batch needs
// a slot, because that batch's jobs may have room.
func (b *Batch) roomComes(s *submission, deadline time.Time) bool {
	for {
		has, changed := b.acceptor.inbox.gate.HasRoom(s.kind(), s.Child)
		if has || b.slots.queued.Load() > 0 {
			return has
		}
		select {
		case <-changed:
			continue
		case <-time.After(time.Until(deadline)):
		case <-b.clientGone:
		case <-b.acceptor.availability.Context().Done():
		}
		return false
	}
}
