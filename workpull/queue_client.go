package workpull

import (
	"context"
	"errors"
	"fmt"
	"math"
	"runtime/debug"
	"slices"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/workpull/operator/internal/growstack"
	"github.com/workpull/operator/workpull/internal/core"
)

// do tries an operation until it succeeds, returns a final error, or has had all its attempts.
// A panic of the queue counts as an error.
func (r queueRetry) do(ctx context.Context, operation func(ctx context.Context) error) error {
	return r.within(ctx, queueTimeout, operation)
}

// within is like do, with the given time-out for each attempt.
func (r queueRetry) within(ctx context.Context, timeout time.Duration, operation func(ctx context.Context) error) error {
	for attempt := 1; ; attempt++ {
		err := attemptOnce(ctx, timeout, operation)
		if r.watch != nil {
			r.watch(err)
		}
		if err == nil || attempt >= r.Attempts || isFinal(err) {
			return err
		}
		if sleep.For(ctx, r.Delay) != nil {
			return err
		}
	}
}

// isFinal reports whether an operation must not be retried after this error. That is the case if the operation was
// fenced, if it contradicts what is stored, or if the queue has no room for its jobs. In the last case, the controller
// offers the jobs again later.
func isFinal(err error) bool {
	return errors.Is(err, ErrQueueFenced) || errors.Is(err, ErrQueueConflict) || errors.Is(err, ErrQueueFull)
}

// retryIfFull turns ErrQueueFull into an ordinary error, which is retried. Operations that write no jobs use it,
// because the controller does not repeat those later.
func retryIfFull(err error) error {
	if errors.Is(err, ErrQueueFull) {
		return errors.New(err.Error())
	}
	return err
}

func attemptOnce(ctx context.Context, timeout time.Duration, operation func(ctx context.Context) error) (err error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("the queue panicked: %v\n%s", cause, debug.Stack())
		}
	}()
	return operation(ctx)
}

// queueClient runs a controller's operations on its durable queue, with time-outs and retries. It has no state that
// changes. Its methods block, so the controller calls them in goroutines. Its clock converts between the queue's wall
// time and the controller's time.
type queueClient struct {
	*spec
	clock
}

func (n *node) queueClient(s *spec) queueClient {
	return queueClient{s, clock{n.origin}}
}

// load loads the queue, which begins a new epoch. The argument own is the controller's last epoch, or 0 if it has none.
// With an own epoch, a complete queue is loaded only if it is still in that epoch.
//
// If the answer to such a conditional load is lost, the retry is fenced and the controller ends. The retry cannot tell
// the first attempt from a load by another producer.
func (q queueClient) load(ctx context.Context, own uint64) (state core.QueueState, epoch uint64, err error) {
	used := usedTags{}
	err = q.retry.within(ctx, loadTimeout, func(ctx context.Context) error {
		ctx = q.loadContext(ctx)
		var loaded WorkQueueState
		var e QueueEpoch
		var err error
		if q.store != nil && own != 0 {
			loaded, e, err = q.store.Reload(ctx, QueueEpoch{own})
		} else {
			loaded, e, err = q.queue.Load(ctx)
		}
		if err == nil {
			epoch = e.Value()
			state, err = q.stateOf(loaded, used)
		}
		if err == nil && q.store != nil {
			state.Records, err = q.loadEnded(ctx, loaded.messages)
		}
		return retryIfFull(err)
	})
	if err == nil && q.store != nil {
		err = q.loadRest(ctx, epoch, &state, used)
	}
	if err != nil {
		return state, 0, fmt.Errorf("load the queue %s: %w", q.queue.ID(), err)
	}
	return state, epoch, nil
}

// loadRest sets the window of a complete queue that has just been loaded, and reads what it stores beside its jobs.
func (q queueClient) loadRest(ctx context.Context, epoch uint64, state *core.QueueState, used usedTags) error {
	err := q.retry.do(ctx, func(ctx context.Context) error {
		return retryIfFull(q.store.KeepCompleted(ctx, QueueEpoch{epoch}, q.producer.Remembered()))
	})
	if err == nil {
		state.Starts, err = q.loadStarts(ctx, epoch)
	}
	if err == nil {
		err = q.loadEntries(ctx, state)
	}
	if err == nil {
		err = q.loadTags(ctx, state, used)
	}
	return err
}

// commit writes an operation to the queue, and returns an outcome for each job that it stores.
func (q queueClient) commit(ctx context.Context, o *core.QueueOperation) (outcomes []core.StoreOutcome, err error) {
	attempts, changes, stored := 0, &recordWriter{}, func() {}
	err = q.retry.do(ctx, func(ctx context.Context) error {
		if attempts == 0 && o.Records != nil { // each attempt must write the same records
			planned, apply, err := q.planRecords(ctx, o)
			if err != nil {
				return retryIfFull(err)
			}
			changes, stored = planned, apply
		}
		attempts++
		results, err := q.commitOnce(ctx, o, changes)
		if err != nil {
			return err
		}
		stored()
		outcomes = make([]core.StoreOutcome, len(results))
		for i, r := range results {
			outcomes[i] = core.StoreOutcome{
				Sequence: r.sequence, Payload: r.payload.payload,
				Already: r.already, Dropped: r.dropped, Unclear: r.already && attempts > 1,
			}
			outcomes[i].Digest, outcomes[i].FirstOptions = decodeDigest(r.digest)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("queue %s: %w", q.queue.ID(), err)
	}
	return outcomes, nil
}

// commitOnce makes one attempt at an operation.
//
// A finished job may be submitted again, and the queue may forget that job before the operation marks it as accepted.
// The queue then reports a conflict, which is harmless. A conflict does not name its job. So commitOnce then accepts
// the finished jobs one at a time and ignores their conflicts. It repeats the rest of the operation without them.
func (q queueClient) commitOnce(ctx context.Context, o *core.QueueOperation, changes *recordWriter) ([]StoreResult, error) {
	results, err := q.write(ctx, o, o.Accepts, changes)
	if len(o.Finished) == 0 || !errors.Is(err, ErrQueueConflict) {
		return results, err
	}
	for _, id := range o.Finished {
		_, err := q.write(ctx, &core.QueueOperation{Epoch: o.Epoch}, []string{id}, &recordWriter{})
		if err != nil && !errors.Is(err, ErrQueueConflict) {
			return nil, err
		}
	}
	known := slices.DeleteFunc(slices.Clone(o.Accepts), func(id string) bool { return slices.Contains(o.Finished, id) })
	return q.write(ctx, o, known, changes)
}

// write translates an operation into one call of the queue. The argument accepts replaces o.Accepts.
func (q queueClient) write(ctx context.Context, o *core.QueueOperation, accepts []string, changes *recordWriter) ([]StoreResult, error) {
	epoch := QueueEpoch{o.Epoch}
	if o.Starts != nil {
		return nil, q.saveStarts(ctx, o.Starts)
	}
	if len(o.Saves) > 0 {
		return nil, q.saveProgress(ctx, epoch, o.Saves)
	}
	stores := make([]StoreRequest, len(o.Stores))
	for i := range o.Stores {
		var err error
		if stores[i], err = q.storeRequest(&o.Stores[i]); err != nil {
			return nil, err
		}
	}
	if q.store != nil {
		return q.store.Commit(ctx, epoch, WorkBatch{stores: stores, accepts: accepts, confirms: o.Confirms, resultIDs: changes.resultIDs, sweeps: changes.sweeps, records: changes.records})
	}
	switch { // for a plain queue, an operation has only one change
	case len(stores) > 0:
		result, err := q.queue.Store(ctx, epoch, stores[0])
		return []StoreResult{result}, err
	case len(accepts) > 0:
		return nil, q.queue.Accept(ctx, epoch, accepts[0])
	case len(o.Confirms) > 0:
		return nil, q.queue.ConfirmMessage(ctx, epoch, o.Confirms[0])
	}
	return nil, nil // the only change was the accept of a finished job, which commitOnce has left out
}

// fetch reads the payloads of jobs from the queue. The queue may leave out the remaining payloads once it has read
// maxBytes.
func (q queueClient) fetch(ctx context.Context, epoch uint64, ids []string, maxBytes int) (payloads []core.Payload, err error) {
	err = q.retry.do(ctx, func(ctx context.Context) error {
		pages, err := q.store.Payloads(WithPayloadsLimit(ctx, maxBytes), QueueEpoch{epoch}, ids)
		if err == nil {
			payloads = make([]core.Payload, len(pages))
			for i := range pages {
				payloads[i] = pages[i].payload
			}
		}
		return retryIfFull(err)
	})
	if err != nil {
		return nil, fmt.Errorf("read payloads from the queue %s: %w", q.queue.ID(), err)
	}
	return payloads, nil
}

// withPayloads fills in the payloads of the dead letters whose payloads are only in the queue. It leaves out the dead
// letters that have been dropped meanwhile.
func (q queueClient) withPayloads(ctx context.Context, epoch uint64, letters []DeadLetter) ([]DeadLetter, error) {
	var paged []int
	for i := range letters {
		if letters[i].TypeURL == "" {
			paged = append(paged, i)
		}
	}
	if q.store == nil || len(paged) == 0 {
		return letters, nil
	}
	gone := map[string]bool{}
	for len(paged) > 0 {
		page := paged[:min(len(paged), MaxPage)]
		paged = paged[len(page):]
		if err := q.fillPayloads(ctx, epoch, letters, page); err == nil {
			continue
		} else if !errors.Is(err, ErrQueueConflict) {
			return nil, err
		}
		for _, i := range page {
			// The conflict means that one of these jobs was dropped meanwhile. Single reads show which.
			err := q.fillPayloads(ctx, epoch, letters, []int{i})
			if err != nil && !errors.Is(err, ErrQueueConflict) {
				return nil, err
			}
			gone[letters[i].MessageID] = err != nil
		}
	}
	return slices.DeleteFunc(letters, func(d DeadLetter) bool { return gone[d.MessageID] }), nil
}

// fillPayloads reads the payloads of the dead letters at the given indexes.
func (q queueClient) fillPayloads(ctx context.Context, epoch uint64, letters []DeadLetter, indexes []int) error {
	ids := make([]string, len(indexes))
	for n, i := range indexes {
		ids[n] = letters[i].MessageID
	}
	payloads, err := q.fetch(ctx, epoch, ids, math.MaxInt)
	if err != nil {
		return err
	}
	if len(payloads) != len(indexes) {
		return fmt.Errorf("got %d payloads for %d jobs: %w", len(payloads), len(indexes), ErrQueueConflict)
	}
	for n, i := range indexes {
		letters[i].TypeURL, letters[i].Payload = payloads[n].TypeURL, payloads[n].Value
	}
	return nil
}

// The controller's methods load, fetch and commit call the queue in a goroutine, so that the controller never waits for
// the queue. The result returns to the controller as a message.
func (c *producerController) load(e *core.Effect) {
	ctx, queue, self, session, o := c.queueCtx, c.node.queueClient(c.endpoint.spec), c.self, e.Session, e.Operation
	go func() {
		state, epoch, err := queue.load(ctx, o.Epoch)
		_ = self.Tell(context.Background(), self, &loaded{session: session, number: o.Number, state: state, epoch: epoch, err: err})
	}()
}

func (c *producerController) fetch(e *core.Effect) {
	ctx, queue, self, session, o := c.queueCtx, c.node.queueClient(c.endpoint.spec), c.self, e.Session, e.Operation
	go func() {
		payloads, err := queue.fetch(ctx, o.Epoch, o.Fetches, o.FetchBytes)
		c.awaitBrake(ctx, payloads)
		_ = self.Tell(context.Background(), self, &fetched{session: session, number: o.Number, payloads: payloads, err: err})
	}()
}

// commitHereGap is the least time between two commits that a controller makes in its own turn.
const commitHereGap = 100 * time.Microsecond

// commit calls a queue in memory at once, which costs less than a goroutine and a message. In a burst it uses the
// goroutine too, so that the jobs which arrive meanwhile share the next commit.
func (c *producerController) commit(now time.Duration, e *core.Effect) {
	ctx, queue, self, session, o := c.queueCtx, c.node.queueClient(c.endpoint.spec), c.self, e.Session, e.Operation
	if queue.queueInMemory && now-c.committedHereAt >= commitHereGap {
		outcomes, err := queue.commit(ctx, o)
		c.committedHereAt, c.committedHere = now, &committed{session: session, number: o.Number, outcomes: outcomes, err: err}
		return
	}
	go func() {
		growstack.Now()
		outcomes, err := queue.commit(ctx, o)
		_ = self.Tell(context.Background(), self, &committed{session: session, number: o.Number, outcomes: outcomes, err: err})
	}()
}
