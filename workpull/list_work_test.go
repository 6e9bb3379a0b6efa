package workpull_test

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/workpull"
)

// metered is a queue that counts the work on its jobs' progress.
type metered struct {
	*pebble.Queue
	rows, saves atomic.Int64
	failing     atomic.Int64 // so many saves fail
}

func (q *metered) StoredProgress(ctx context.Context, ids []string) (map[string][]byte, error) {
	q.rows.Add(int64(len(ids)))
	return q.Queue.StoredProgress(ctx, ids)
}

func (q *metered) SaveProgress(ctx context.Context, epoch workpull.QueueEpoch, progress []workpull.JobProgress) error {
	if q.saves.Add(1); q.failing.Add(-1) >= 0 {
		return errors.New("the connection was lost")
	}
	return q.Queue.SaveProgress(ctx, epoch, progress)
}

// reasonOfJob has escapes in JSON, and one of ten patterns.
func reasonOfJob(n int) string {
	return fmt.Sprintf("order %d has no \"%c\"\n\tat <main>", n, 'a'+n%10)
}

// loadedDeadJobs returns a producer without workers, whose dead jobs have three paged failures each.
func loadedDeadJobs(t *testing.T, jobs int) (*actor.PID, *metered) {
	t.Helper()
	ctx, q := t.Context(), &metered{Queue: pebble.New(t.TempDir(), pebble.WithMemory(4<<20), pebble.WithReserve(1))}
	t.Cleanup(func() { require.NoError(t, q.Close()) })
	_, epoch, err := q.Load(ctx)
	require.NoError(t, err)
	var stores []workpull.StoreRequest
	var progress []workpull.JobProgress
	for n, id := range jobNames(jobs) {
		stores = append(stores, must(workpull.NewStoreRequest(id, 0, must(workpull.NewReliablePayload("type.googleapis.com/google.protobuf.Empty", nil)))))
		failures := []job.Failure{{Attempt: 1, Reason: "earlier"}, {Attempt: 2}, {Attempt: 3, Time: time.Unix(int64(n), 0), Reason: reasonOfJob(n)}}
		progress = append(progress, must(workpull.NewJobProgress(id, workpull.ProgressCounts{Attempt: 4}, failures, time.Time{}, workpull.FateDead)))
	}
	must(q.Commit(ctx, epoch, workpull.NewWorkBatch(stores, jobNames(jobs), nil)))
	require.NoError(t, q.Queue.SaveProgress(ctx, epoch, progress))
	pid := spawnProducer(t, startSystem(t), newDispatcher(), durable(q, workpull.WithReliableMemoryLimit(1<<20), workpull.WithReliablePagedFailures())...)
	awaitProducer(t, pid, "the jobs are loaded", func(s workpull.Snapshot) bool { return s.Dead == jobs })
	return pid, q
}

// A collection visits all jobs, so garbage for each job would make a search quadratic.
func TestASearchReadsEachJobOnceAndAllocatesNothingForIt(t *testing.T) {
	const jobs = 2000
	pid, q := loadedDeadJobs(t, jobs)
	ctx := t.Context()
	searches := map[string]func(){"count": func() {
		got := must(workpull.CountReasons(ctx, pid, job.Filter{}))
		require.Len(t, got.Reasons, 10)
		require.Equal(t, job.Reason{
			Pattern: `order * has no "a" at <main>`, Count: jobs / 10, Reason: reasonOfJob(jobs - 10), ID: fmt.Sprint("job-", jobs-10), Last: time.Unix(jobs-10, 0).UTC(),
		}, got.Reasons[0])
	}}
	for name, filter := range map[string]job.Filter{"reason": {Reason: "earlier"}, "pattern": {Pattern: "order *"}, "until": {Until: time.Unix(-1, 0)}} {
		searches[name] = func() { require.Equal(t, job.Page{Jobs: []job.Info{}}, must(workpull.List(ctx, pid, filter))) }
	}
	for name, search := range searches {
		q.rows.Store(0)
		require.Less(t, testing.AllocsPerRun(1, search), float64(jobs), name)
		require.InDelta(t, jobs, q.rows.Load()/2, jobs/20, "%s: it runs twice, and the first jobs are not paged", name)
	}
}

func TestAShortPageByReasonReadsFewJobs(t *testing.T) {
	const jobs, limit = 1500, 20
	pid, q := loadedDeadJobs(t, jobs)
	var reasons []string
	for filter := (job.Filter{Reason: `"b"`, Limit: limit}); reasons == nil || filter.After != ""; {
		page := must(workpull.List(t.Context(), pid, filter))
		for _, j := range page.Jobs {
			require.Len(t, j.Failures, 3)
			reasons = append(reasons, j.Reason)
		}
		filter.After = page.Next
	}
	require.Len(t, reasons, jobs/10)
	for n, reason := range reasons {
		require.Equal(t, reasonOfJob(10*n+1), reason, "a later search must not overwrite it")
	}
	require.InDelta(t, 1.5*jobs, q.rows.Load(), 0.6*jobs)
}

func TestTheChangesOfASelectionShareTheirWrites(t *testing.T) {
	const jobs = job.MaxLimit
	for name, change := range map[string]func(context.Context, *actor.PID, []workpull.SelectedJob) (int, error){
		"redrive": workpull.RedriveAll, "cancel": workpull.CancelAll,
	} {
		t.Run(name, func(t *testing.T) {
			pid, q := loadedDeadJobs(t, jobs)
			selection := must(workpull.Select(t.Context(), pid, job.Filter{State: job.Dead, Limit: jobs}))
			require.Zero(t, q.rows.Load(), "the selection needs no failures")
			require.NoError(t, workpull.Redrive(t.Context(), pid, selection.Jobs[500].ID))
			q.saves.Store(0)

			require.Equal(t, jobs-1, must(change(t.Context(), pid, selection.Jobs)))
			require.LessOrEqual(t, q.saves.Load(), int64(2))
			require.Zero(t, inspectProducer(t, pid).Dead)
			require.Equal(t, job.Waiting, must(workpull.Lookup(t.Context(), pid, selection.Jobs[500].ID)).State)
		})
		t.Run(name+" with a reload", func(t *testing.T) {
			pid, q := loadedDeadJobs(t, 200)
			selection, before := must(workpull.Select(t.Context(), pid, job.Filter{Limit: jobs})), inspectProducer(t, pid)
			q.failing.Store(3)
			require.Equal(t, 200, must(change(t.Context(), pid, selection.Jobs)))
			after := inspectProducer(t, pid)
			require.NotEqual(t, before.Session, after.Session)
			require.Zero(t, after.Dead)
		})
	}
}
