package workpull_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/queue/memory"
	"github.com/workpull/operator/workpull"
)

// unreadable is a queue that can fail to return payloads.
type unreadable struct {
	*memory.Queue
	fails atomic.Bool
}

func (q *unreadable) Payloads(ctx context.Context, epoch workpull.QueueEpoch, ids []string) ([]workpull.ReliablePayload, error) {
	if q.fails.Load() {
		return nil, errors.New("the connection was lost")
	}
	return q.Queue.Payloads(ctx, epoch, ids)
}

func TestPayloadReadsAPagedJobFromTheQueue(t *testing.T) {
	q := &unreadable{Queue: newQueue(t)}
	pid := spawnProducer(t, startSystem(t), newDispatcher("dead"), durable(q, workpull.WithReliableRetryPolicy(1, time.Second))...)
	require.NoError(t, workpull.KeepNoPayloads(t.Context(), pid))
	spawnWorker(t, pid.ActorSystem(), "w", &reject{after: 1})
	session := awaitProducer(t, pid, "the job is dead", func(s workpull.Snapshot) bool { return s.Dead == 1 }).Session
	q.fails.Store(true)
	_, err := workpull.Payload(t.Context(), pid, "dead")
	require.ErrorContains(t, err, "the connection was lost")
	q.fails.Store(false)
	payload, err := workpull.Payload(t.Context(), pid, "dead")
	require.NoError(t, err)
	require.Contains(t, string(payload.Value()), "dead")
	require.Equal(t, session, inspectProducer(t, pid).Session, "a failed read does not restart the controller")

	require.NoError(t, workpull.Drop(t.Context(), pid, "dead"))
	_, err = workpull.Payload(t.Context(), pid, "dead")
	require.ErrorIs(t, err, workpull.ErrUnknownJob)
}

func TestLookupFindsAJobThatOnlyTheQueueRemembers(t *testing.T) {
	options := durable(newQueue(t), workpull.WithReliableDeduplicationWindow(time.Hour))
	pid := waitingJobs(t, 2, options...)
	_, err := workpull.Cancel(t.Context(), pid, "job-1")
	require.NoError(t, err)
	spawnWorker(t, pid.ActorSystem(), "w", &worker{})
	awaitProducer(t, pid, "the other job is confirmed", func(s workpull.Snapshot) bool { return s.Confirmed == 1 })
	pid = again(t, pid, newDispatcher(), options...)
	for id, state := range map[string]job.State{"job-0": job.Confirmed, "job-1": job.Dropped} {
		info, err := workpull.Lookup(t.Context(), pid, id)
		require.NoError(t, err)
		require.Equal(t, state, info.State)
		require.NotZero(t, info.Confirmed)
	}
	_, err = workpull.Lookup(t.Context(), pid, "job-2")
	require.ErrorIs(t, err, workpull.ErrUnknownJob)
}

func TestAHistoryOutlivesItsEndpoint(t *testing.T) {
	history, l := workpull.NewHistory(2, time.Hour), newLedger()
	pid := waitingJobs(t, 3, workpull.WithReliableHistory(history))
	spawnWorker(t, pid.ActorSystem(), "w", &worker{ledger: l})
	await.True(t, "three jobs are finished", func() bool { return history.Total() == 3 })
	_, ok := history.Lookup("job-0")
	require.False(t, ok, "the history has room for two jobs")

	known := make(chan job.Info, 1)
	d := newDispatcher("job-2", "job-0")
	d.onMessage = func(ctx *actor.ReceiveContext) bool {
		if m, ok := ctx.Message().(*workpull.Stored); ok && len(known) == 0 {
			if info, ok := m.Known(); ok {
				known <- info
			}
		}
		return false
	}
	pid = again(t, pid, d, workpull.WithReliableHistory(history))
	await.True(t, "the forgotten job runs again", func() bool { return history.Total() == 4 })
	require.Equal(t, []int{2, 1}, []int{l.ran("job-0"), l.ran("job-2")})
	info, err := workpull.Lookup(t.Context(), pid, "job-2")
	require.NoError(t, err)
	require.Equal(t, job.Confirmed, info.State)
	require.Equal(t, info, await.Value(t, "Stored describes the known job", known))
}

func TestAHistoryForgetsOldJobs(t *testing.T) {
	history := workpull.NewHistory(0, time.Millisecond)
	pid := waitingJobs(t, 1, workpull.WithReliableHistory(history))
	_, err := workpull.Cancel(t.Context(), pid, "job-0")
	require.NoError(t, err)
	require.NoError(t, pid.Shutdown(t.Context()))
	await.True(t, "the job is forgotten", func() bool { _, ok := history.Lookup("job-0"); return !ok })
	require.EqualValues(t, 1, history.Total())
}

func TestLookupReportsTheReceipt(t *testing.T) {
	received := time.Now().Add(-time.Minute)
	d := newDispatcher()
	d.onMessage = func(ctx *actor.ReceiveContext) bool {
		m, ok := ctx.Message().(*workpull.RequestNext)
		if ok {
			ctx.Tell(ctx.Sender(), must(workpull.NewProduced(m, "a", wrapperspb.String("a"))).WithReceipt(received, 7))
		}
		return ok
	}
	pid := spawnProducer(t, startSystem(t), d, workpull.WithReliableStoreAhead(1))
	awaitProducer(t, pid, "the job waits", func(s workpull.Snapshot) bool { return s.Waiting == 1 })
	info, err := workpull.Lookup(t.Context(), pid, "a")
	require.NoError(t, err)
	require.WithinDuration(t, received, info.Received, 30*time.Second)
	require.EqualValues(t, 7, info.Digest)
}

func TestTheWatchHearsOfEachChangeOfTheBacklog(t *testing.T) {
	full := make(chan bool, 10)
	pid := waitingJobs(t, 2, workpull.WithReliableBacklogLimit(func(is workpull.Full) { full <- is.Backlog }))
	_, err := workpull.Cancel(t.Context(), pid, "job-0")
	require.NoError(t, err)
	require.Len(t, full, 3, "the watch is called before Cancel returns")
	require.Equal(t, []bool{false, true, false}, []bool{<-full, <-full, <-full})
}
