package queuetest_test

import (
	"bytes"
	"context"
	"sync"

	"github.com/workpull/operator/workpull"
)

// optionless writes options in Commit, but not in Store.
type optionless struct{ whole }

func (q *optionless) Store(ctx context.Context, epoch workpull.QueueEpoch, r workpull.StoreRequest) (workpull.StoreResult, error) {
	r, err := r.WithOptions(nil)
	if err != nil {
		return workpull.StoreResult{}, err
	}
	return q.whole.Store(ctx, epoch, r)
}

// bare loads options only with payloads.
type bare struct{ whole }

func (q *bare) Load(ctx context.Context) (workpull.WorkQueueState, workpull.QueueEpoch, error) {
	state, epoch, err := q.whole.Load(ctx)
	if err != nil {
		return state, epoch, err
	}
	messages := state.Messages()
	for i, m := range messages {
		if m.Paged() {
			messages[i], _ = m.WithOptions(nil) // empty options are valid
		}
	}
	state, err = workpull.NewWorkQueueState(state.Cursor(), messages)
	return state, epoch, err
}

// caching gives a MessageID the first options that the writer has seen for it, as a C string.
type caching struct {
	whole
	options sync.Map
}

func (q *caching) cached(r workpull.StoreRequest) workpull.StoreRequest {
	text, _, _ := bytes.Cut(r.Options(), []byte{0})
	first, _ := q.options.LoadOrStore(r.MessageID(), text)
	r, _ = r.WithOptions(first.([]byte)) // they were valid before
	return r
}

func (q *caching) Store(ctx context.Context, epoch workpull.QueueEpoch, r workpull.StoreRequest) (workpull.StoreResult, error) {
	return q.whole.Store(ctx, epoch, q.cached(r))
}

func (q *caching) Commit(ctx context.Context, epoch workpull.QueueEpoch, b workpull.WorkBatch) ([]workpull.StoreResult, error) {
	stores := b.Stores()
	for i, r := range stores {
		stores[i] = q.cached(r)
	}
	return q.whole.Commit(ctx, epoch, workpull.NewWorkBatch(stores, b.Accepts(), b.Confirms()))
}

// undigested leaves the digest out of Completed.
type undigested struct{ whole }

func (q *undigested) Completed(ctx context.Context, id string) (workpull.CompletedMessage, bool, error) {
	m, ok, err := q.whole.Completed(ctx, id)
	return m.WithDigest(""), ok, err
}
