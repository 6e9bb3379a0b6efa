package workpull

import (
	"context"
	"errors"
	"fmt"
	"math"
	"runtime/debug"
	"slices"
	"time"

	"github.com/tochemey/goakt/v3/log"

	"github.com/workpull/operator/internal/growstack"
	"github.com/workpull/operator/workpull/internal/core"
)

// do tries an operation until it succeeds, fails for good, or has had all its
// attempts. A panic of the queue is an error like others.
func (r queueRetry) do(ctx context.Context, operation func(ctx context.Context) error) error {
	return r.within(ctx, queueTimeout, operation)
}

// within is do with another deadline of each attempt.
func (r queueRetry) within(ctx context.Context, timeout time.Duration, operation func(ctx context.Context) error) error {
	for attempt := 1; ; attempt++ {
		err := attemptOnce(ctx, timeout, operation)
		if r.watch != nil {
			r.watch(err)
		}
		if err == nil || attempt >= r.Attempts || isFinal(err) {
			return err
		}
		if sleep(ctx, r.Delay) != nil {
			return err
		}
	}
}

// isFinal reports whether an operation is not tried again after this error: it was
// fenced or contradicts what is stored (rule 60), or the queue has no room for its jobs,
// which the controller offers again later.
func isFinal(err error) bool {
	return errors.Is(err, ErrQueueFenced) || errors.Is(err, ErrQueueConflict) || errors.Is(err, ErrQueueFull)
}

// notFull makes ErrQueueFull an error like any other, for operations that write no jobs:
// they have nothing that could be offered again later, so they are tried again now.
func notFull(err error) error {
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

// queueLane carries out what a controller asks of its queue. Its clock turns
// what is persisted into the controller's time and back.
type queueLane struct {
	*spec
	clock
	logger log.Logger
}

func (n *node) laneOf(s *spec) queueLane { return queueLane{s, clock{n.origin}, n.system.Logger()} }

// load loads the endpoint's queue under a fresh epoch; with one of its own, only
// if the queue is still in that (B16). A load whose answer was lost fences the
// next attempt: nobody can tell it from that of another writer, and the
// controller ends.
func (l queueLane) load(ctx context.Context, own uint64) (state core.QueueState, epoch uint64, err error) {
	err = l.retry.within(ctx, loadTimeout, func(ctx context.Context) error {
		var loaded WorkQueueState
		var e QueueEpoch
		var err error
		if queue, ok := l.queue.(ConditionalWorkQueue); ok && own != 0 {
			loaded, e, err = queue.Reload(ctx, QueueEpoch{own})
		} else {
			loaded, e, err = l.queue.Load(ctx)
		}
		if err == nil {
			epoch = e.Value()
			state, err = l.stateOf(loaded)
		}
		return notFull(err)
	})
	if queue, ok := l.queue.(DeduplicatingWorkQueue); ok && err == nil {
		err = l.retry.do(ctx, func(ctx context.Context) error {
			return notFull(queue.KeepCompleted(ctx, QueueEpoch{epoch}, l.producer.Remembered()))
		})
	}
	if err == nil {
		state.Starts, err = l.loadStarts(ctx, epoch)
	}
	if err != nil {
		return state, 0, fmt.Errorf("load the queue %s: %w", l.queue.ID(), err)
	}
	return state, epoch, nil
}

// commit carries an operation out.
func (l queueLane) commit(ctx context.Context, o *core.QueueOperation) (outcomes []core.StoreOutcome, err error) {
	attempts := 0
	err = l.retry.do(ctx, func(ctx context.Context) error {
		attempts++
		results, err := l.operate(ctx, o)
		if err != nil {
			return err
		}
		outcomes = make([]core.StoreOutcome, len(results))
		for i, r := range results {
			outcomes[i] = core.StoreOutcome{
				Sequence: r.sequence, Payload: r.payload.payload,
				Already: r.already, Dropped: r.dropped, Unclear: r.already && attempts > 1,
			}
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("queue %s: %w", l.queue.ID(), err)
	}
	return outcomes, nil
}

// operate does one attempt. An accept of a job that was done before it was submitted
// is left out where the queue has forgotten it meanwhile: there is nothing left to
// accept, and no conflict. A conflict does not say which those are, so that they are
// accepted one at a time then.
func (l queueLane) operate(ctx context.Context, o *core.QueueOperation) ([]StoreResult, error) {
	results, err := l.operateOn(ctx, o, o.Accepts)
	if len(o.Finished) == 0 || !errors.Is(err, ErrQueueConflict) {
		return results, err
	}
	for _, id := range o.Finished {
		_, err := l.operateOn(ctx, &core.QueueOperation{Epoch: o.Epoch}, []string{id})
		if err != nil && !errors.Is(err, ErrQueueConflict) {
			return nil, err
		}
	}
	known := slices.DeleteFunc(slices.Clone(o.Accepts), func(id string) bool { return slices.Contains(o.Finished, id) })
	return l.operateOn(ctx, o, known)
}

func (l queueLane) operateOn(ctx context.Context, o *core.QueueOperation, accepts []string) ([]StoreResult, error) {
	epoch := QueueEpoch{o.Epoch}
	if o.Starts != nil {
		return nil, l.saveStarts(ctx, o.Starts)
	}
	if len(o.Saves) > 0 {
		progress, err := l.progress(o.Saves)
		if err != nil {
			return nil, err
		}
		return nil, l.queue.(AttemptWorkQueue).SaveProgress(ctx, epoch, progress)
	}
	stores := make([]StoreRequest, len(o.Stores))
	for i := range o.Stores {
		var err error
		if stores[i], err = storeRequest(&o.Stores[i]); err != nil {
			return nil, err
		}
	}
	if batches, ok := l.queue.(BatchWorkQueue); ok {
		results, err := l.storedResults(o.Results)
		if err != nil {
			return nil, err
		}
		return batches.Commit(ctx, epoch, WorkBatch{stores: stores, accepts: accepts, confirms: o.Confirms, results: results})
	}
	switch { // a plain queue gets one at a time (rule 57)
	case len(stores) > 0:
		result, err := l.queue.Store(ctx, epoch, stores[0])
		return []StoreResult{result}, err
	case len(accepts) > 0:
		return nil, l.queue.Accept(ctx, epoch, accepts[0])
	case len(o.Confirms) > 0:
		return nil, l.queue.ConfirmMessage(ctx, epoch, o.Confirms[0])
	}
	return nil, nil // a forgotten job's accept
}

// fetch reads payloads from the queue (B11). It may leave out those after maxBytes.
func (l queueLane) fetch(ctx context.Context, epoch uint64, ids []string, maxBytes int) (payloads []core.Payload, err error) {
	queue, ok := l.queue.(PagingWorkQueue)
	if !ok {
		return nil, fmt.Errorf("queue %s does not implement PagingWorkQueue: %w", l.queue.ID(), ErrQueueConflict)
	}
	err = l.retry.do(ctx, func(ctx context.Context) error {
		pages, err := queue.Payloads(WithPayloadsLimit(ctx, maxBytes), QueueEpoch{epoch}, ids)
		if err == nil {
			payloads = make([]core.Payload, len(pages))
			for i := range pages {
				payloads[i] = pages[i].payload
			}
		}
		return notFull(err)
	})
	if err != nil {
		return nil, fmt.Errorf("read payloads from the queue %s: %w", l.queue.ID(), err)
	}
	return payloads, nil
}

// withPayloads has the queue give out the payloads of those dead letters whose
// payload it keeps (B11), and leaves out those that are gone by now.
func (l queueLane) withPayloads(ctx context.Context, epoch uint64, letters []DeadLetter) ([]DeadLetter, error) {
	var paged []int
	for i := range letters {
		if letters[i].TypeURL == "" {
			paged = append(paged, i)
		}
	}
	if !l.producer.Pages || len(paged) == 0 {
		return letters, nil
	}
	gone := map[string]bool{}
	for len(paged) > 0 {
		page := paged[:min(len(paged), MaxPage)]
		paged = paged[len(page):]
		if err := l.fill(ctx, epoch, letters, page); err == nil {
			continue
		} else if !errors.Is(err, ErrQueueConflict) {
			return nil, err
		}
		for _, i := range page { // somebody dropped one of them meanwhile
			err := l.fill(ctx, epoch, letters, []int{i})
			if err != nil && !errors.Is(err, ErrQueueConflict) {
				return nil, err
			}
			gone[letters[i].MessageID] = err != nil
		}
	}
	return slices.DeleteFunc(letters, func(d DeadLetter) bool { return gone[d.MessageID] }), nil
}

// fill fetches the payloads of the letters at those places.
func (l queueLane) fill(ctx context.Context, epoch uint64, letters []DeadLetter, places []int) error {
	ids := make([]string, len(places))
	for n, i := range places {
		ids[n] = letters[i].MessageID
	}
	payloads, err := l.fetch(ctx, epoch, ids, math.MaxInt)
	if err != nil {
		return err
	}
	if len(payloads) != len(places) {
		return fmt.Errorf("got %d payloads for %d jobs: %w", len(payloads), len(places), ErrQueueConflict)
	}
	for n, i := range places {
		letters[i].TypeURL, letters[i].Payload = payloads[n].TypeURL, payloads[n].Value
	}
	return nil
}

// load, fetch and commit run beside the turn (rule 60).
func (c *producerController) load(e *core.Effect) {
	ctx, lane, self, session, o := c.laneCtx, c.node.laneOf(c.endpoint.spec), c.self, e.Session, e.Operation
	go func() {
		state, epoch, err := lane.load(ctx, o.Epoch)
		_ = self.Tell(context.Background(), self, &loaded{session: session, number: o.Number, state: state, epoch: epoch, err: err})
	}()
}

func (c *producerController) fetch(e *core.Effect) {
	ctx, lane, self, session, o := c.laneCtx, c.node.laneOf(c.endpoint.spec), c.self, e.Session, e.Operation
	go func() {
		payloads, err := lane.fetch(ctx, o.Epoch, o.Fetches, o.FetchBytes)
		_ = self.Tell(context.Background(), self, &fetched{session: session, number: o.Number, payloads: payloads, err: err})
	}()
}

func (c *producerController) commit(e *core.Effect) {
	ctx, lane, self, session, o := c.laneCtx, c.node.laneOf(c.endpoint.spec), c.self, e.Session, e.Operation
	go func() {
		growstack.Now()
		outcomes, err := lane.commit(ctx, o)
		_ = self.Tell(context.Background(), self, &committed{session: session, number: o.Number, outcomes: outcomes, err: err})
	}()
}
