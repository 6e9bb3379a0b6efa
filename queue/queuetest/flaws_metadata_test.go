package queuetest_test

import (
	"bytes"
	"context"
	"errors"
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

// caching answers from a map of each result that the writer was given, by MessageID.
type caching struct {
	whole
	results sync.Map
}

func (q *caching) Commit(ctx context.Context, epoch workpull.QueueEpoch, b workpull.WorkBatch) ([]workpull.StoreResult, error) {
	for _, id := range b.Confirms() {
		if result, ok := b.Result(id); ok {
			q.results.Store(id, result.Value())
		}
	}
	return q.whole.Commit(ctx, epoch, b)
}

func (q *caching) Result(_ context.Context, id string) ([]byte, bool, error) {
	stored, ok := q.results.Load(id)
	value, _ := stored.([]byte)
	return value, ok, nil
}

// textual takes a result for a C string.
type textual struct{ whole }

func (q *textual) Result(ctx context.Context, id string) ([]byte, bool, error) {
	value, _, err := q.whole.Result(ctx, id)
	value, _, _ = bytes.Cut(value, []byte{0})
	return value, len(value) > 0, err
}

// silent reports a result that is gone as none.
type silent struct{ whole }

func (q *silent) Result(ctx context.Context, id string) ([]byte, bool, error) {
	value, ok, err := q.whole.Result(ctx, id)
	if errors.Is(err, workpull.ErrResultGone) {
		err = nil
	}
	return value, ok, err
}

// undigested leaves the digest out of Completed.
type undigested struct{ whole }

func (q *undigested) Completed(ctx context.Context, id string) (workpull.CompletedMessage, bool, error) {
	m, ok, err := q.whole.Completed(ctx, id)
	return m.WithDigest(""), ok, err
}
