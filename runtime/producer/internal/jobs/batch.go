package jobs

import (
	"cmp"
	"context"
	"fmt"
	"time"
)

const (
	// MaxBatchJobs bounds the jobs of a batch.
	MaxBatchJobs = 10_000
	// A batch's pipeline holds the jobs that wait to be stored. It has room for pipelineJobs jobs, or for more if
	// longestPipeline allows them. It is also full once its jobs have pipelineBytes in total.
	pipelineJobs  = 256
	pipelineBytes = 4 << 20
	// batchLookupTime bounds the total time that a batch spends on lookups of ids and of stored bodies. A slow queue
	// must not use up the time for the upload.
	batchLookupTime = 5 * time.Second
	// answeredLookupTime is added to that for each job whose digest, failures or record were read, because a whole batch may
	// repeat jobs from before a restart, or dead or dropped jobs.
	answeredLookupTime = 3 * time.Millisecond
)

// Batch submits jobs without waiting for each to be stored. It returns their outcomes in the order in which the jobs
// were added. Only one goroutine may use a Batch.
//
// After each Add, the caller calls Next for as long as Due is true. After the last job, it calls Next for each
// remaining outcome, then Verify, and then End.
type Batch struct {
	acceptor   *acceptor
	slots      *batchSlots
	clientGone <-chan struct{}
	began      time.Time
	state      batchState

	pipeline    []*batchJob   // the jobs whose outcomes were not taken yet, in order
	maxBytes    int           // pipelineBytes, or less while the jobs borrow from the buffers
	bytes       int           // the total size of the jobs in the pipeline
	accepted    bool          // some job has got a receipt
	contended   bool          // see batchSlots
	fromSource  bool          // a SourceBatch adds many jobs at once, and waits for all of them
	waited      time.Duration // the total time spent waiting for room in the backlog
	doneWaiting bool          // the batch waits for no more room, so batchState.refused is never cleared again
}

// batchState has the effects of a batch's earlier jobs on the acceptance of its later ones.
type batchState struct {
	combined bool
	refused  *refusals
	// halted is nil until the producer is unavailable for a job of the batch. It is then the refusal of all later new
	// jobs. So the jobs do not wait for a stalled queue one after the other, and no later job overtakes the refused
	// one. Jobs that are already in the pipeline may still be accepted.
	halted     error
	lookupTime time.Duration // what is left of batchLookupTime
}

// limitLookup returns a context that ends when the batch's time for lookups is used up. The function done charges the
// elapsed time to the batch. With a nil receiver, which stands for a single job, the context is unchanged.
func (s *batchState) limitLookup(ctx context.Context) (_ context.Context, done func()) {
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

// creditLookup gives the batch more time for lookups, after the queue has answered one.
func (s *batchState) creditLookup() {
	if s != nil {
		s.lookupTime += answeredLookupTime
	}
}

// noteInvalid records the tag of a job that can never be accepted as it is. The jobs of a combined batch do not depend on each other.
func (s *batchState) noteInvalid(tag string) {
	if s != nil && !s.combined {
		s.refused.noteInvalid(tag)
	}
}

// haltAfter halts the batch if the producer was unavailable for a job. A combined batch never halts, because its jobs
// do not depend on each other.
func (s *batchState) haltAfter(err error) {
	if cause := causeOf(err); !s.combined && (cause == Unavailable || cause == Undecided) {
		s.halted = refuse(Skipped, "the job was not submitted, because the producer was unavailable for an earlier one", TryLater)
	}
}

// batchJob is a job in the pipeline. If its ticket has an entry in the inbox, Next sets its outcome. Otherwise the
// outcome is set when the job is added.
type batchJob struct {
	ticket  ticket
	bytes   int
	outcome Outcome
}

// Outcome is the result for one job of a batch. It has either a Receipt or an Err, like the results of
// [Service.Submit].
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
// In a combined batch, a client has collected the single submissions of unrelated senders. None of its jobs waits for
// room, because that would delay the others.
func (s *Service) BeginBatch(ctx context.Context, combined bool) (*Batch, error) {
	switch {
	case combined && !s.batches.takeCombined():
		return nil, refuse(Full, fmt.Sprintf("the producer is at its limit of %d combined batches at a time", maxCombined), "each job in a request of its own")
	case !combined && !s.batches.take(s.Availability.Context(), s.Timeouts.BatchSlot, s.inbox.gate):
		return nil, cmp.Or(s.Availability.Check(), unavailable(fmt.Sprintf("the producer is at its limit of %d batches at a time", maxBatches)))
	}
	return &Batch{maxBytes: pipelineBytes / s.Brake.Squeeze(),
		acceptor: s.acceptor, slots: s.batches, clientGone: ctx.Done(), began: time.Now(), doneWaiting: combined,
		state: batchState{combined: combined, refused: newRefusals(), lookupTime: batchLookupTime},
	}, nil
}

// NeverWait makes the batch refuse a job without room at once.
func (b *Batch) NeverWait() { b.doneWaiting = true }

// Add begins to submit a job, with the checks of [Service.Submit]. The size is the number of bytes that the job counts
// towards the pipeline's limit. Add returns true if the producer accepts jobs, and the job could be read.
func (b *Batch) Add(ctx context.Context, r Request, size int, read func() (Job, error)) (wasRead bool) {
	j := &batchJob{ticket: ticket{Request: r}}
	if wasRead = b.acceptor.begin(ctx, &j.ticket, read, &b.state); wasRead {
		j.bytes = size
		if j.ticket.submitted.Options.Group != "" && !b.state.combined {
			b.markContended()
		}
	}
	if j.ticket.entry == nil {
		b.finish(ctx, j)
	}
	b.pipeline, b.bytes = append(b.pipeline, j), b.bytes+j.bytes
	return wasRead
}

// AddRefused adds a job that the caller has refused, so that its outcome keeps its place in the order. The tag is that
// of the job, if it is known.
func (b *Batch) AddRefused(err error, tag string) {
	b.state.noteInvalid(tag)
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

// Next waits for the outcome of the oldest job in the pipeline, and returns it. The pipeline must not be empty.
func (b *Batch) Next(ctx context.Context) Outcome {
	j := b.pipeline[0]
	if t := &j.ticket; t.entry != nil {
		if b.acceptor.wait(ctx, t); t.noRoom() && b.state.halted == nil && !b.doneWaiting {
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

// Verify returns an error if the batch's receipts cannot be trusted. That is the case if the producer has found, since
// the batch began, that the database lost writes or had another writer.
func (b *Batch) Verify() error {
	if b.accepted && b.acceptor.verifier.reloadedSince(b.began) {
		return refuse(Unavailable, "the batch's jobs may not be stored: the database went back in time or had another writer meanwhile", "the whole batch again")
	}
	return nil
}

// End frees the batch's slot.
func (b *Batch) End() { b.slots.release(b.state.combined, b.contended) }

func (b *Batch) finish(ctx context.Context, j *batchJob) {
	j.outcome.Receipt, j.outcome.Err = b.acceptor.finish(ctx, &j.ticket, &b.state)
	b.accepted = b.accepted || j.outcome.Err == nil
	b.state.haltAfter(j.outcome.Err)
}

// markContended makes new batches wait for a free slot while this batch is in progress.
func (b *Batch) markContended() {
	if !b.contended {
		b.contended = true
		b.slots.contended.Add(1)
	}
}

func (b *Batch) pipelineFull() bool {
	jobs := len(b.pipeline)
	return b.bytes >= b.maxBytes || jobs >= pipelineJobs && jobs >= b.longestPipeline()
}

// longestPipeline returns the bound of a pipeline that has grown to pipelineJobs. The only gain of a longer pipeline is
// fuller commits.
func (b *Batch) longestPipeline() int {
	if b.contended && !b.fromSource {
		// Other groups would wait behind a long pipeline. With a full backlog, all its jobs would also be enqueued
		// again each time that one job leaves the backlog.
		return pipelineJobs
	}
	// All batches together leave half of maxPending to single jobs.
	return min(credits, int(b.acceptor.maxPending.Load())/(2*maxBatches))
}

// waitForRoom waits until the oldest job of the pipeline has a place in the backlog. Each time that workers make room,
// it enqueues all jobs again that found none. A batch arrives faster than workers run it, so without this wait it would
// be refused after maxPending jobs. If no room comes in time, the batch does not wait for any later job either. A batch
// does not wait at all while the producer has no workers.
func (b *Batch) waitForRoom(ctx context.Context, oldest *ticket) {
	a, began := b.acceptor, time.Now()
	defer func() { b.waited += time.Since(began) }()
	b.markContended()
	timeout := min(a.timeouts.LineRoom, a.timeouts.BatchRoom-b.waited)
	if snapshot, err := a.config.Controller.Inspect(ctx); err == nil && len(snapshot.Workers) == 0 {
		timeout = 0
	}
	for oldest.noRoom() {
		b.doneWaiting = !b.awaitRoom(&oldest.submitted, began.Add(timeout))
		if b.state.halted = a.availability.Check(); b.state.halted != nil || b.doneWaiting {
			return
		}
		b.state.refused.forgetNoRoom()
		for _, j := range b.pipeline {
			if j.ticket.noRoom() {
				a.enqueue(ctx, &j.ticket, &b.state)
			}
		}
		a.wait(ctx, oldest)
	}
}

// awaitRoom waits until the backlog has room for a job, and reports whether it has. It gives up while another batch
// waits for a slot, because that batch's jobs may have room.
func (b *Batch) awaitRoom(s *submission, deadline time.Time) bool {
	for {
		has, changed := b.acceptor.inbox.gate.HasRoom(s.kind(), s.Child)
		if has || b.slots.waiting.Load() > 0 {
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
