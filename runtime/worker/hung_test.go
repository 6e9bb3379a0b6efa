package worker_test

import (
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/agent"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

// hurried is a clock that advances only while a test waits through it.
type hurried struct {
	*clocktesting.FakeClock
	t *testing.T
}

func newHurried(t *testing.T) hurried { return hurried{clocktesting.NewFakeClock(time.Now()), t} }

func (c hurried) until(what string, happened func() bool) {
	c.t.Helper()
	await.True(c.t, what, func() bool {
		c.Step(10 * time.Second)
		return happened()
	})
}

// exits returns the condition that a worker has closed its health port.
func exits(environment map[string]string) func() bool {
	return func() bool {
		code, _ := ready(environment)
		return code == 0
	}
}

// hang starts a worker that runs the jobs "hung" and "other", and cancels the first. It returns when
// the worker has paused. Each job ignores its context, and ends when its channel is closed.
func (f *farm) hang(clock hurried) (environment map[string]string, ends map[string]chan struct{}, stop func() error) {
	f.t.Helper()
	environment = f.worker(map[string]string{podenv.Concurrency: "3", podenv.DrainTimeout: "24h"})
	ends = map[string]chan struct{}{"hung": make(chan struct{}), "other": make(chan struct{})}
	started := make(chan struct{}, 3)
	stop = f.run(func(ctx context.Context, job *worker.Job) error {
		started <- struct{}{}
		if end, waits := ends[job.ID]; waits {
			select {
			case <-end:
			case <-f.t.Context().Done():
			}
		}
		return ctx.Err()
	}, environment, worker.WithClock(clock))
	f.until("all slots are bound", func(s producer.Status) bool { return len(s.Workers) == 3 })
	for id := range ends {
		f.post(id, "")
		await.Value(f.t, "the job starts", started)
	}
	f.cancel("hung")
	clock.until("all slots are paused", func() bool { return paused(f.status()) == 3 })
	f.post("next", "")
	return environment, ends, stop
}

func TestHungHandlerEndsItsWorkerAfterTheOtherJobs(t *testing.T) {
	f, clock := newFarm(t, map[string]string{podenv.MaxAttempts: "1"}), newHurried(t)
	environment, ends, stop := f.hang(clock)
	clock.Step(48 * time.Hour) // the drain timeout does not apply to the other job
	require.True(t, f.becomes("hung", producer.Running).Canceling)
	becomesReady(t, environment)

	close(ends["other"])
	clock.until("the worker exits", exits(environment))
	err := stop()
	require.ErrorIs(t, err, worker.ErrHung)
	require.EqualError(t, err, `job "hung" was canceled, and the handler did not stop within 30s`)
	f.becomes("hung", producer.Dropped)
	f.becomes("other", producer.Done)
	require.Equal(t, 1, f.becomes("next", producer.Waiting).Attempt)
}

func TestHandlerThatStopsLateKeepsItsWorker(t *testing.T) {
	f := newFarm(t, nil)
	_, ends, stop := f.hang(newHurried(t))
	close(ends["hung"])
	f.becomes("hung", producer.Dropped)
	f.becomes("next", producer.Done)
	close(ends["other"])
	require.NoError(t, stop())
}

// The test plays the operator, which reads the readiness and deletes the pod, and the preStop hook.
func TestAttemptOfAHungHandlerEndsWithItsKill(t *testing.T) {
	for _, kind := range []string{"http", podenv.HandlerPull} {
		t.Run(kind, func(t *testing.T) {
			parallel(t)
			f, clock, port := newTimedFarm(t), newHurried(t), free(t)
			dir, err := os.MkdirTemp("", "") //nolint:usetesting // the path of t.TempDir can be too long for a socket
			require.NoError(t, err)
			defer os.RemoveAll(dir)
			environment, stop := f.agent(map[string]string{
				podenv.Handler: kind, podenv.PullPort: port, podenv.HungFile: filepath.Join(dir, "hung"), podenv.DrainTimeout: "1s",
			}, worker.WithClock(clock))
			var arrived atomic.Bool
			server := serve(t, environment, func(http.ResponseWriter, *http.Request) {
				arrived.Store(true)
				<-t.Context().Done()
			})
			f.post("hung", "")
			if kind == podenv.HandlerPull {
				clock.until("the loop takes the job", func() bool {
					response, err := http.Get("http://127.0.0.1:" + port + "/v1/next?wait=0s")
					return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
				})
			} else {
				// On a busy machine the job can time out before it is sent. It then runs again after a pause. If the
				// clock advanced during that first run, the agent would take its own delay for a hung handler.
				await.True(t, "the server gets the job", func() bool {
					if f.status().InFlight == 0 {
						clock.Step(time.Second)
					}
					return arrived.Load()
				})
			}
			clock.until("the agent asks for the kill", func() bool {
				_, body := ready(environment)
				return strings.HasPrefix(body, podenv.Hung+`: job "hung" timed out`)
			})

			stopped := make(chan error, 1)
			go func() { stopped <- stop() }()
			notReady(t, environment, podenv.Draining)
			clock.Step(10 * time.Second) // the drain timeout does not end the wait
			var hook net.Conn
			await.Until(t, "the agent listens for the hook", func() (err error) {
				hook, err = net.Dial("unix", filepath.Join(dir, podenv.KillSocket))
				return err
			})
			f.becomes("hung", producer.Running)
			require.NoError(t, server.Close())
			require.NoError(t, hook.Close())
			f.timesOut("hung")
			require.NoError(t, await.Value(t, "the agent exits", stopped))
		})
	}
}

// Nothing kills this server.
func TestHungServerGetsNoJobFromTheNextAgentOfItsPod(t *testing.T) {
	f, clock := newFarm(t, nil), newHurried(t)
	environment, stop := f.agent(map[string]string{podenv.HungFile: filepath.Join(t.TempDir(), "hung"), podenv.DrainTimeout: "24h"}, worker.WithClock(clock))
	arrived := make(chan struct{}, 2)
	serve(t, environment, func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		arrived <- struct{}{}
		<-t.Context().Done()
	})
	f.post("hung", "")
	clock.until("the job starts", func() bool { return len(arrived) == 1 })
	f.post("next", "")
	f.cancel("hung")
	clock.until("the agent exits", exits(environment))
	require.ErrorIs(t, stop(), worker.ErrHung)
	f.becomes("hung", producer.Dropped)
	f.becomes("next", producer.Waiting)
	require.Len(t, arrived, 1)

	require.EqualError(t, agent.Run(await.Context(t), environment, worker.WithLogger(slog.New(slog.DiscardHandler))),
		`job "hung" was canceled, and the handler did not stop within 30s; the pod takes no jobs, and waits to be replaced`)
}
