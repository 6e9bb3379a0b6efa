package producer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// changesAtOnce is how many jobs of a selection wait for the queue together. Each is looked at in
// every turn of the controller.
const changesAtOnce = 64

// redriveAll redrives the selected jobs.
func (i *intake) redriveAll(w http.ResponseWriter, r *http.Request) {
	filter, refused := parseFailed(r, parseChange)
	if page, ok := selected(i, w, r, filter, refused, i.endpoint.list); ok {
		i.changeAll(w, r, page, "redriven", i.endpoint.redrive)
	}
}

// cancelAll cancels the selected jobs.
func (i *intake) cancelAll(w http.ResponseWriter, r *http.Request) {
	filter, refused := parseChange(r)
	cancel := func(ctx context.Context, id string) error {
		_, err := i.endpoint.cancel(ctx, id)
		return err
	}
	if filter.State == Dead { // this spares a job that is redriven meanwhile
		cancel = i.endpoint.drop
	}
	if page, ok := selected(i, w, r, filter, refused, i.endpoint.list); ok {
		i.changeAll(w, r, page, "canceled", cancel)
	}
}

// changeAll changes the jobs of a page, and answers when the queue has stored that. It skips the
// jobs that cannot be changed any more.
func (i *intake) changeAll(w http.ResponseWriter, r *http.Request, page job.Page, done string, change func(context.Context, string) error) {
	ctx, release := i.orderContext(r)
	defer release()
	var changed atomic.Int64
	var group errgroup.Group
	group.SetLimit(changesAtOnce)
	for _, j := range page.Jobs {
		if j.Canceling {
			continue
		}
		group.Go(func() error {
			err := ctx.Err()
			if err == nil {
				err = change(ctx, j.ID)
			}
			switch {
			case err == nil:
				changed.Add(1)
			case !errors.Is(err, workpull.ErrUnknownJob) && !errors.Is(err, workpull.ErrNoDeadLetter):
				return err
			}
			return nil
		})
	}
	err := group.Wait()
	changes := job.Changes{Changed: int(changed.Load()), Next: page.Next}
	i.logger.Info("jobs were "+done+" by selection", "selection", r.URL.RawQuery, "changed", changes.Changed, "complete", err == nil)
	if err == nil {
		answer(w, http.StatusOK, changes)
		return
	}
	adviseRetry(w, http.StatusServiceUnavailable)
	answer(w, http.StatusServiceUnavailable, struct {
		Problem
		job.Changes
	}{
		Problem{fmt.Sprintf("%d of %d jobs are %s, and the others may not be: %s", changes.Changed, len(page.Jobs), done, i.whyUnanswered(unansweredChange)), "the same request later"},
		job.Changes{Changed: changes.Changed},
	})
}
