package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/workpull"
)

// scheduling gives each job but the first of a commit its own run-at time, at least an hour ahead.
type scheduling struct{ *pebble.Queue }

func (s scheduling) Commit(ctx context.Context, epoch workpull.QueueEpoch, b workpull.WorkBatch) ([]workpull.StoreResult, error) {
	stores := b.Stores()
	for i := 1; i < len(stores); i++ {
		at := time.Now().UTC().Add(time.Hour + rand.N(24*time.Hour))
		var err error
		if stores[i], err = stores[i].WithOptions(fmt.Appendf(nil, `{"runAt":%q}`, at.Format(time.RFC3339Nano))); err != nil {
			return nil, err
		}
	}
	return s.Queue.Commit(ctx, epoch, workpull.NewWorkBatch(stores, b.Accepts(), nil))
}
