package worker_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

// heldJob is the job "a", which a worker runs until release is closed.
type heldJob struct {
	did         ledger
	release     chan struct{}
	environment map[string]string
	stop        func() error // of the worker
}

// hold starts a worker, and returns when it runs the job.
func (f *farm) hold(options ...worker.Option) *heldJob {
	f.t.Helper()
	a := &heldJob{release: make(chan struct{}), environment: f.worker(nil)}
	begun := make(chan struct{}, 2)
	a.stop = f.run(func(_ context.Context, job *worker.Job) error {
		a.did.note(job)
		begun <- struct{}{}
		<-a.release
		return nil
	}, a.environment, options...)
	f.post("a", "")
	await.Value(f.t, "the job runs", begun)
	return a
}

// A worker that leaves registers with the next producer as well, which lets its job
// go on: an upgrade restarts producers and workers at the same time.
func TestDrainOutlivesTheProducer(t *testing.T) {
	f := newFarm(t, map[string]string{podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: t.TempDir()})
	a := f.hold()
	ended := make(chan error, 1)
	go func() { ended <- a.stop() }()
	f.until("the worker leaves", func(s producer.Status) bool { return len(s.Workers) == 1 && s.Workers[0].Draining })

	f.stop()
	next := newFarm(t, f.ports)
	next.until("the job goes on at the worker that leaves", func(s producer.Status) bool {
		return len(s.Workers) == 1 && s.Workers[0].Draining && s.InFlight == 1
	})
	close(a.release)
	require.NoError(t, await.Value(t, "the worker ends", ended))
	next.becomes("a", producer.Done)
	require.Len(t, a.did.of("a"), 1)
}

// A job that ends while there is no producer is confirmed to the next one before the
// worker ends, which would not wait for a producer otherwise.
func TestDrainWaitsToTellWhatWasDone(t *testing.T) {
	f := newFarm(t, map[string]string{podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: t.TempDir()})
	clock := newDrainClock()
	a := f.hold(worker.WithClock(clock))
	f.stop()
	linked(t, a.environment, 0)
	close(a.release)
	await.True(t, "the job is done", func() bool {
		_, metrics := health(a.environment, podenv.MetricsPath)
		return strings.Contains(metrics, `workpull_worker_handler_duration_seconds_count{outcome="confirmed"} 1`)
	})

	ended := make(chan error, 1)
	go func() { ended <- a.stop() }()
	await.Value(t, "the drain begins", clock.timers)
	await.Value(t, "the drain looks for the producer", clock.tickers)
	for range 3 {
		clock.Step(time.Second)
		await.Value(t, "the drain goes on", clock.looks)
	}
	require.Empty(t, ended)
	next := newFarm(t, f.ports)
	require.NoError(t, await.Value(t, "the worker ends", ended))
	next.becomes("a", producer.Done)
	require.Len(t, a.did.of("a"), 1)
}
