package workpull_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/queue/memory"
	"github.com/workpull/operator/workpull"
)

// hesitant is a queue that calls a function once, before it next returns progress.
type hesitant struct {
	*memory.Queue
	before atomic.Pointer[func() error]
}

func (q *hesitant) StoredProgress(ctx context.Context, ids []string) (map[string][]byte, error) {
	if before := q.before.Swap(nil); before != nil {
		if err := (*before)(); err != nil {
			return nil, err
		}
	}
	return q.Queue.StoredProgress(ctx, ids)
}

// pagedDeadLetters returns a producer without workers, whose dead letters have two paged failures each.
func pagedDeadLetters(t *testing.T, ids ...string) (*actor.PID, *hesitant) {
	t.Helper()
	system, q := startSystem(t), &hesitant{Queue: newQueue(t)}
	for n := range 20 { // their ids fill the memory in which failures are not paged
		ids = append(ids, fmt.Sprint(strings.Repeat("x", 800), n))
	}
	pid := spawnProducer(t, system, newDispatcher(ids...), durable(q, workpull.WithReliableRetryPolicy(2, time.Millisecond),
		workpull.WithReliableStoreAhead(100), workpull.WithReliableMemoryLimit(1<<20), workpull.WithReliablePagedFailures(),
		workpull.WithReliableRecords(workpull.RecordLimits{Age: time.Hour}))...)
	waiting := awaitProducer(t, pid, "the jobs wait", func(s workpull.Snapshot) bool { return s.Waiting == len(ids) })
	w := spawnWorker(t, system, "w", &reject{after: 2 * len(ids)})
	awaitProducer(t, pid, "the jobs are dead", func(s workpull.Snapshot) bool { return s.Dead == len(ids) })
	require.NoError(t, w.Shutdown(t.Context()))
	settled(t, pid)
	require.LessOrEqual(t, inspectProducer(t, pid).JobMemory, waiting.JobMemory)
	return pid, q
}

func TestEachDescriptionHasThePagedFailures(t *testing.T) {
	pid, q := pagedDeadLetters(t, "a")
	ctx := t.Context()
	a, err := workpull.Lookup(ctx, pid, "a")
	require.NoError(t, err)
	require.Len(t, a.Failures, 2)
	require.Equal(t, "no such printer", a.Reason)

	all, err := workpull.LookupAll(ctx, pid, []string{"unknown", "a"})
	require.NoError(t, err)
	require.Equal(t, map[string]job.Info{"a": a}, all)
	page, err := workpull.List(ctx, pid, job.Filter{State: job.Dead, Reason: "printer", Limit: 1})
	require.NoError(t, err)
	require.Equal(t, []job.Info{a}, page.Jobs)
	state, err := workpull.Explain(ctx, pid, "a")
	require.NoError(t, err)
	require.Equal(t, a.Failures, state.History)
	letters, err := workpull.DeadLetters(ctx, pid, 1)
	require.NoError(t, err)
	require.Len(t, letters[0].History, 2)

	lost := errors.New("the connection was lost")
	q.before.Store(new(func() error { return lost }))
	_, err = workpull.Lookup(ctx, pid, "a")
	require.ErrorIs(t, err, lost)
}

func TestTheRecordOfADroppedJobHasItsPagedFailures(t *testing.T) {
	pid, _ := pagedDeadLetters(t, "a")
	dead, err := workpull.Lookup(t.Context(), pid, "a")
	require.NoError(t, err)
	require.NoError(t, workpull.Drop(t.Context(), pid, "a"))
	dropped, err := workpull.Lookup(t.Context(), pid, "a")
	require.NoError(t, err)
	require.Equal(t, []any{job.Discarded, dead.Reason, dead.Failures}, []any{dropped.Detail, dropped.Reason, dropped.Failures})
}

func TestAJobThatChangesWhileItsFailuresAreReadIsDescribedAgain(t *testing.T) {
	pid, q := pagedDeadLetters(t, "a", "b", "c", "d")
	ctx := t.Context()
	q.before.Store(new(func() error { return errors.Join(workpull.Redrive(ctx, pid, "a"), workpull.Drop(ctx, pid, "b")) }))
	page, err := workpull.List(ctx, pid, job.Filter{Limit: 2})
	require.NoError(t, err)
	require.Equal(t, job.Waiting, page.Jobs[0].State)
	require.Empty(t, page.Jobs[0].Failures)
	require.Equal(t, "c", page.Jobs[1].ID)

	q.before.Store(new(func() error { return workpull.Redrive(ctx, pid, "c") }))
	state, err := workpull.Explain(ctx, pid, "c")
	require.NoError(t, err)
	require.Equal(t, "waiting", state.State)

	q.before.Store(new(func() error { return workpull.Drop(ctx, pid, "d") }))
	letters, err := workpull.DeadLetterHistories(ctx, pid, 100)
	require.NoError(t, err)
	require.Len(t, letters, inspectProducer(t, pid).Dead)
}
