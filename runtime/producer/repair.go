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
	if page, ok := askSelected(i, w, r, i.listStored, explicit, redrivable); ok {
		i.changeAll(w, r, page, "redriven", func(ctx context.Context, j *job.Info) error { return i.endpoint.redrive(ctx, j.ID) })
	}
}

// cancelAll cancels the selected jobs.
func (i *intake) cancelAll(w http.ResponseWriter, r *http.Request) {
	if page, ok := askSelected(i, w, r, i.listStored, explicit); ok {
		i.changeAll(w, r, page, "canceled", func(ctx context.Context, j *job.Info) error {
			if j.State == Dead { // this spares a job that is redriven meanwhile
				return i.endpoint.drop(ctx, j.ID)
			}
			_, err := i.endpoint.cancel(ctx, j.ID)
			return err
		})
	}
}

// listStored lists jobs when the queue has stored all earlier changes. A request that is repeated
// after a 503 no longer selects the jobs that it changed before, and must not answer 200 without them.
func (i *intake) listStored(ctx context.Context, filter job.Filter) (job.Page, error) {
	if err := filter.Validate(); err != nil {
		return job.Page{}, err
	}
	if err := i.endpoint.awaitStored(ctx); err != nil {
		return job.Page{}, err
	}
	return i.endpoint.list(ctx, filter)
}

// changeAll changes the jobs of a page, and answers when the queue has stored that. It skips the
// jobs that cannot be changed any more.
func (i *intake) changeAll(w http.ResponseWriter, r *http.Request, page job.Page, done string, change func(context.Context, *job.Info) error) {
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
				err = change(ctx, &j)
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
		answerWith(w, http.StatusOK, changes, noMatch(r, len(page.Jobs), page.Next))
		return
	}
	adviseRetry(w, http.StatusServiceUnavailable)
	answer(w, http.StatusServiceUnavailable, struct {
		Problem
		job.Changes
	}{
		Problem{Error: fmt.Sprintf("%d of %d jobs are %s, and the others may not be: %s", changes.Changed, len(page.Jobs), done, i.whyUnanswered(unansweredChange)), Wanted: "the same request later"},
		job.Changes{Changed: changes.Changed},
	})
}
