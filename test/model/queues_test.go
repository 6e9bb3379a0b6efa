package model

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/queue/memory"
	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/queue/postgres"
	"github.com/workpull/operator/workpull"
)

func TestMain(m *testing.M) { os.Exit(pgtest.Main(m)) }

type queue = workpull.CompleteWorkQueue

// newQueue returns an empty queue, or nil for a producer without one. It must be called outside of virtual time.
type newQueue func() (q queue, remove func())

var queuesMade atomic.Int64

// onEachQueue runs a test without a queue, and with each kind of queue.
func onEachQueue(t *testing.T, test func(*testing.T, newQueue)) {
	t.Helper()
	name := func() string { return fmt.Sprint("model-", queuesMade.Add(1)) }
	t.Run("none", func(t *testing.T) { test(t, func() (queue, func()) { return nil, func() {} }) })
	t.Run("memory", func(t *testing.T) {
		test(t, func() (queue, func()) {
			name := name()
			return memory.New(name), func() { memory.Drop(name) }
		})
	})
	t.Run("pebble", func(t *testing.T) {
		parent := t.TempDir()
		test(t, func() (queue, func()) {
			dir := parent + "/" + name()
			q := pebble.New(dir)
			return inRealTime(q, func() {
				require.NoError(t, q.Close())
				require.NoError(t, os.RemoveAll(dir))
			})
		})
	})
	t.Run("postgres", func(t *testing.T) {
		url := pgtest.Shared(t).Database(t)
		test(t, func() (queue, func()) {
			q := postgres.New(url, name())
			return inRealTime(q, func() { require.NoError(t, q.Close()) })
		})
	})
}

// hurried reports whether a test must be short although its queue writes to a disk.
func hurried(t *testing.T) bool {
	t.Helper()
	return testing.Short() && (strings.HasSuffix(t.Name(), "/pebble") || strings.HasSuffix(t.Name(), "/postgres"))
}

// realTimeQueue runs a queue's calls outside of virtual time, which its sockets and its tickers would hold up. Virtual time
// stands still during a call, because the caller waits on a channel that was made outside.
type realTimeQueue struct {
	queue
	calls chan func()
	done  chan struct{}
}

func inRealTime(q queue, remove func()) (queue, func()) {
	r := &realTimeQueue{q, make(chan func()), make(chan struct{})}
	go func() {
		for call := range r.calls {
			call()
			r.done <- struct{}{}
		}
	}()
	return r, func() {
		close(r.calls)
		remove()
	}
}

func (r *realTimeQueue) call(ctx context.Context, f func(context.Context)) {
	r.calls <- func() { f(context.WithoutCancel(ctx)) }
	<-r.done
}

func (r *realTimeQueue) Load(ctx context.Context) (state workpull.WorkQueueState, epoch workpull.QueueEpoch, err error) {
	r.call(ctx, func(ctx context.Context) { state, epoch, err = r.queue.Load(ctx) })
	return state, epoch, err
}

func (r *realTimeQueue) Reload(ctx context.Context, own workpull.QueueEpoch) (state workpull.WorkQueueState, epoch workpull.QueueEpoch, err error) {
	r.call(ctx, func(ctx context.Context) { state, epoch, err = r.queue.Reload(ctx, own) })
	return state, epoch, err
}

func (r *realTimeQueue) Starts(ctx context.Context, epoch workpull.QueueEpoch) (starts []byte, err error) {
	r.call(ctx, func(ctx context.Context) { starts, err = r.queue.Starts(ctx, epoch) })
	return starts, err
}

func (r *realTimeQueue) SaveStarts(ctx context.Context, epoch workpull.QueueEpoch, starts []byte) (err error) {
	r.call(ctx, func(ctx context.Context) { err = r.queue.SaveStarts(ctx, epoch, starts) })
	return err
}

func (r *realTimeQueue) Commit(ctx context.Context, epoch workpull.QueueEpoch, batch workpull.WorkBatch) (results []workpull.StoreResult, err error) {
	r.call(ctx, func(ctx context.Context) { results, err = r.queue.Commit(ctx, epoch, batch) })
	return results, err
}

func (r *realTimeQueue) SaveProgress(ctx context.Context, epoch workpull.QueueEpoch, progress []workpull.JobProgress) (err error) {
	r.call(ctx, func(ctx context.Context) { err = r.queue.SaveProgress(ctx, epoch, progress) })
	return err
}

func (r *realTimeQueue) StoredProgress(ctx context.Context, ids []string) (progress map[string][]byte, err error) {
	r.call(ctx, func(ctx context.Context) { progress, err = r.queue.StoredProgress(ctx, ids) })
	return progress, err
}

func (r *realTimeQueue) Payloads(ctx context.Context, epoch workpull.QueueEpoch, ids []string) (payloads []workpull.ReliablePayload, err error) {
	r.call(ctx, func(ctx context.Context) { payloads, err = r.queue.Payloads(ctx, epoch, ids) })
	return payloads, err
}

func (r *realTimeQueue) Records(ctx context.Context, from, to string) (records []workpull.Record, err error) {
	r.call(ctx, func(ctx context.Context) { records, err = r.queue.Records(ctx, from, to) })
	return records, err
}

func (r *realTimeQueue) KeepCompleted(ctx context.Context, epoch workpull.QueueEpoch, window time.Duration) (err error) {
	r.call(ctx, func(ctx context.Context) { err = r.queue.KeepCompleted(ctx, epoch, window) })
	return err
}

func (r *realTimeQueue) Completed(ctx context.Context, id string) (m workpull.CompletedMessage, ok bool, err error) {
	r.call(ctx, func(ctx context.Context) { m, ok, err = r.queue.Completed(ctx, id) })
	return m, ok, err
}

func (r *realTimeQueue) AllCompleted(ctx context.Context, ids []string) (all map[string]workpull.CompletedMessage, err error) {
	r.call(ctx, func(ctx context.Context) { all, err = r.queue.AllCompleted(ctx, ids) })
	return all, err
}
