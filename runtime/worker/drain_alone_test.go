package worker_test

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

// loneWorker runs the job "a" until finish is called.
type loneWorker struct {
	environment map[string]string
	finish      func()
	stop        func() error
}

// handlerKinds start a worker of each kind, and return when its handler has the job.
var handlerKinds = map[string]func(f *farm, set map[string]string, timed worker.Option) loneWorker{
	"Go": func(f *farm, set map[string]string, timed worker.Option) loneWorker {
		environment, begun, release := f.worker(set), make(chan struct{}, 2), make(chan struct{})
		stop := f.run(func(ctx context.Context, _ *worker.Job) error {
			begun <- struct{}{}
			select {
			case <-release:
			case <-ctx.Done():
			}
			return ctx.Err()
		}, environment, timed)
		f.post("a", "")
		await.Value(f.t, "the job runs", begun)
		return loneWorker{environment, func() { close(release) }, stop}
	},
	"http": func(f *farm, set map[string]string, timed worker.Option) loneWorker {
		begun, release := make(chan struct{}, 2), make(chan struct{})
		environment, stop := f.agent(set, timed)
		serve(f.t, environment, func(_ http.ResponseWriter, r *http.Request) {
			begun <- struct{}{}
			select {
			case <-release:
			case <-r.Context().Done():
			}
		})
		f.post("a", "")
		await.Value(f.t, "the job runs", begun)
		return loneWorker{environment, func() { close(release) }, stop}
	},
	"exec": func(f *farm, set map[string]string, timed worker.Option) loneWorker {
		release := filepath.Join(f.t.TempDir(), "release")
		a := f.execWith(set, []worker.Option{timed}, "sh")
		f.post("a", "echo begun >&2; until [ -e '"+release+"' ]; do sleep 0.02; done")
		await.Value(f.t, "the job runs", a.stderr)
		return loneWorker{a.environment, func() { require.NoError(f.t, os.WriteFile(release, nil, 0o600)) }, func() error {
			a.drain()
			return a.wait()
		}}
	},
	"pull": func(f *farm, set map[string]string, timed worker.Option) loneWorker {
		set[podenv.Handler], set[podenv.PullPort] = podenv.HandlerPull, free(f.t)
		environment, stop := f.agent(set, timed)
		l := pullLoop{t: f.t, url: "http://127.0.0.1:" + set[podenv.PullPort] + "/v1/"}
		f.post("a", "")
		job, _ := l.next()
		return loneWorker{environment, func() { l.answer(job, "confirm", "") }, stop}
	},
}

// loneDrain is the drain of a worker whose producer has stopped. It has two hours.
type loneDrain struct {
	loneWorker
	farm  *farm
	clock *lateClock
	ended chan error
}

func drainAlone(t *testing.T, kind, queue string) *loneDrain {
	t.Helper()
	set := map[string]string{podenv.Queue: queue}
	if queue == podenv.QueueEmbedded {
		set[podenv.QueueDir] = t.TempDir()
	}
	d := &loneDrain{farm: newFarm(t, set), clock: &lateClock{drainClock: newDrainClock()}, ended: make(chan error, 1)}
	d.loneWorker = handlerKinds[kind](d.farm, map[string]string{podenv.DrainTimeout: "2h"}, worker.WithClock(d.clock))
	d.farm.stop()
	linked(t, d.environment, 0)
	d.clock.stopped.Store(true)
	go func() { d.ended <- d.stop() }()
	await.Value(t, "the drain begins", d.clock.timers)
	await.Value(t, "the drain looks for the producer", d.clock.tickers)
	return d
}

// lateClock is a drainClock once it is stopped. Before that its timers are real, for the ready check.
type lateClock struct {
	*drainClock
	stopped atomic.Bool
}

func (c *lateClock) NewTimer(d time.Duration) clock.Timer {
	if !c.stopped.Load() {
		return clock.RealClock{}.NewTimer(d)
	}
	return c.drainClock.NewTimer(d)
}

func (c *lateClock) Since(t time.Time) time.Duration {
	if !c.stopped.Load() {
		return c.FakeClock.Since(t)
	}
	return c.drainClock.Since(t)
}

// lasts lets that time pass, and reports whether the drain goes on after it.
func (d *loneDrain) lasts(pass time.Duration) bool {
	for _, step := range []time.Duration{pass, time.Second} { // the second look shows the decision of the first
		d.clock.Step(step)
		await.True(d.farm.t, "the drain looks or ends", func() bool { return len(d.clock.looks)+len(d.clock.timers)+len(d.ended) > 0 })
		if len(d.clock.timers)+len(d.ended) > 0 {
			return false
		}
		<-d.clock.looks
	}
	return true
}

// finishJob returns when the handler's result has reached the worker.
func (d *loneDrain) finishJob() {
	d.finish()
	await.True(d.farm.t, "the job is done", func() bool {
		_, metrics := health(d.environment, podenv.MetricsPath)
		return strings.Contains(metrics, `workpull_worker_handler_duration_seconds_count{outcome="confirmed"} 1`)
	})
}

// end lets seconds pass until the worker has ended, and returns their number.
func (d *loneDrain) end() (seconds int) {
	d.clock.Step(time.Second)
	await.True(d.farm.t, "the worker ends", func() bool {
		select {
		case <-d.clock.looks:
		case <-d.clock.timers: // handlers get a moment to return
		default:
			return len(d.ended) > 0
		}
		seconds++
		d.clock.Step(time.Second)
		return false
	})
	require.NoError(d.farm.t, <-d.ended)
	return seconds
}

// A node upgrade stops producer and workers together, and the volume takes minutes to move.
func TestJobOutlastsAnAbsentProducerAndRunsOnce(t *testing.T) {
	for kind := range handlerKinds {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			d := drainAlone(t, kind, podenv.QueueEmbedded)
			require.True(t, d.lasts(time.Hour), "the job runs on")
			d.finishJob()
			require.True(t, d.lasts(time.Second))
			require.True(t, d.lasts(9*time.Minute), "the worker keeps the result")
			next := newFarm(t, d.farm.ports)
			require.NoError(t, await.Value(t, "the worker ends", d.ended))
			next.becomes("a", producer.Done) // there is no worker that could run it again
		})
	}
}

// tellNoProducer sends the operator's request, and returns the status of the answer.
func tellNoProducer(t *testing.T, environment map[string]string, uid string) int {
	t.Helper()
	response, err := http.Post("http://127.0.0.1:"+environment[podenv.HealthPort]+podenv.NoProducerPath+uid, "", nil)
	require.NoError(t, err)
	defer response.Body.Close()
	return response.StatusCode
}

func TestWorkerOfADeletedNamespaceEndsWithItsJob(t *testing.T) {
	t.Parallel()
	d := drainAlone(t, "Go", podenv.QueueEmbedded)
	require.Equal(t, http.StatusNotFound, tellNoProducer(t, d.environment, "another"))
	require.Equal(t, http.StatusNoContent, tellNoProducer(t, d.environment, "uid"))
	require.True(t, d.lasts(time.Hour), "the job runs on")
	d.finishJob()
	require.Less(t, d.end(), 30)
}

// The Producer is deleted, so no producer comes.
func TestDrainEndsWithoutAProducer(t *testing.T) {
	t.Run("a running job has the whole timeout", func(t *testing.T) {
		t.Parallel()
		d := drainAlone(t, "Go", podenv.QueueMemory)
		require.True(t, d.lasts(2*time.Hour-2*time.Second))
		require.Less(t, d.end(), 30)
	})
	t.Run("a result is kept for ten minutes", func(t *testing.T) {
		t.Parallel()
		d := drainAlone(t, "Go", podenv.QueueEmbedded)
		d.finishJob()
		require.True(t, d.lasts(time.Second))
		require.True(t, d.lasts(9*time.Minute))
		require.Less(t, d.end(), 120)
	})
	t.Run("the result of a memory queue's job is not kept", func(t *testing.T) {
		t.Parallel()
		d := drainAlone(t, "Go", podenv.QueueMemory)
		d.finishJob()
		require.Less(t, d.end(), 30)
	})
}
