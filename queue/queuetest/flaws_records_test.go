package queuetest_test

import (
	"context"
	"math"
	"slices"

	"github.com/workpull/operator/workpull"
)

// unremoving ignores empty values.
type unremoving struct{ whole }

func (q *unremoving) Commit(ctx context.Context, epoch workpull.QueueEpoch, b workpull.WorkBatch) ([]workpull.StoreResult, error) {
	records := slices.DeleteFunc(b.Records(), func(r workpull.Record) bool { return len(r.Value) == 0 })
	return q.whole.Commit(ctx, epoch, b.WithRecords(b.Sweeps(), records))
}

// recordsFirst writes the records in a commit of their own, before the rest of the batch.
type recordsFirst struct{ whole }

func (q *recordsFirst) Commit(ctx context.Context, epoch workpull.QueueEpoch, b workpull.WorkBatch) ([]workpull.StoreResult, error) {
	if _, err := q.whole.Commit(ctx, epoch, workpull.WorkBatch{}.WithRecords(nil, b.Records())); err != nil {
		return nil, err
	}
	return q.whole.Commit(ctx, epoch, b.WithRecords(b.Sweeps(), nil))
}

// unlimited ignores the limit of a page's bytes.
type unlimited struct{ whole }

func (q *unlimited) Records(ctx context.Context, from, to string) ([]workpull.Record, error) {
	return q.whole.Records(workpull.WithPayloadsLimit(ctx, math.MaxInt), from, to)
}
