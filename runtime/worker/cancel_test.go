package worker_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

// cancel cancels a job, and repeats the request after a 503.
func (f *farm) cancel(id string) {
	f.t.Helper()
	await.Until(f.t, "the job is canceled", func() error {
		response, err := http.Post(f.intake+"/v1/jobs/"+url.PathEscape(id)+"/cancel", "", nil)
		require.NoError(f.t, err)
		require.NoError(f.t, response.Body.Close())
		if response.StatusCode == http.StatusServiceUnavailable {
			return errors.New(response.Status)
		}
		require.Contains(f.t, []int{http.StatusOK, http.StatusAccepted}, response.StatusCode)
		return nil
	})
}

func TestCancelEndsTheContextOfOneJob(t *testing.T) {
	parallel(t)
	f := newFarm(t, nil)
	environment := f.worker(map[string]string{podenv.Concurrency: "2"})
	causes, release := make(chan error, 2), make(chan struct{})
	f.run(func(ctx context.Context, _ *worker.Job) error {
		select {
		case <-ctx.Done():
			causes <- context.Cause(ctx)
			return worker.Dead(ctx.Err())
		case <-release:
			return ctx.Err()
		}
	}, environment)
	f.until("both slots are bound", func(s producer.Status) bool { return len(s.Workers) == 2 })
	for _, id := range []string{"a", "b"} {
		f.post(id, "")
		f.becomes(id, producer.Running)
	}
	f.cancel("a")
	require.ErrorIs(t, await.Value(t, "the context ends", causes), worker.ErrCanceled)
	f.becomes("a", producer.Dropped)
	close(release)
	s := f.until("the other job is done", func(s producer.Status) bool { return s.Confirmed == 1 })
	require.Equal(t, []uint64{1, 0, 0}, []uint64{s.Canceled, s.Rejected, s.Snoozed})
	await.True(t, "the worker counts the outcome", func() bool {
		_, metrics := health(environment, podenv.MetricsPath)
		return strings.Contains(metrics, `workpull_worker_handler_duration_seconds_count{outcome="canceled"} 1`)
	})
}

// A handler may keep its context, for example in a connection.
func TestTheContextOutlivesItsJob(t *testing.T) {
	parallel(t)
	f := newFarm(t, nil)
	contexts := make(chan context.Context, 1)
	stop := f.run(func(ctx context.Context, _ *worker.Job) error { contexts <- ctx; return nil }, f.worker(nil))
	f.post("a", "")
	f.becomes("a", producer.Done)
	kept := await.Value(t, "the job runs", contexts)
	require.NoError(t, kept.Err())
	require.NoError(t, stop())
	require.Error(t, kept.Err())
}

func TestCancelClosesTheConnectionOfAnHTTPHandler(t *testing.T) {
	parallel(t)
	f := newFarm(t, nil)
	environment, _ := f.agent(map[string]string{podenv.HandlerStopsOnClose: "true"})
	events := make(chan string, 2)
	serve(t, environment, func(_ http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); string(body) == "endless" {
			events <- "started"
			<-r.Context().Done()
			events <- "closed"
		}
	})
	f.post("a", "endless")
	await.Value(t, "the job starts", events)
	f.cancel("a")
	await.Value(t, "the connection closes", events)
	f.becomes("a", producer.Dropped)
	f.post("b", "")
	f.becomes("b", producer.Done)
}

func TestCancelStopsACommand(t *testing.T) {
	parallel(t)
	f := newFarm(t, nil)
	a := f.exec(nil, "sh")
	f.post("a", `trap 'exit 0' TERM; sh -c 'echo started >&2; exec sleep 100000' & wait`)
	await.Value(t, "the job starts", a.stderr)
	f.cancel("a")
	f.becomes("a", producer.Dropped)
	require.Zero(t, a.running.Load())
	f.post("b", "")
	f.becomes("b", producer.Done)
}

func TestCancelEndsAPulledJobWhenItsLoopAsksAgain(t *testing.T) {
	parallel(t)
	f := newFarm(t, nil)
	l := f.pull("1")
	f.post("a", "")
	job, _ := l.next()
	f.cancel("a")
	require.True(t, f.becomes("a", producer.Running).Canceling, "the loop still works on the job")
	await.True(t, "a heartbeat gets 410", func() bool {
		response, err := http.Post(l.url+"attempts/"+job.Get("Workpull-Token")+"/heartbeat", "", nil)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		return response.StatusCode == http.StatusGone
	})
	f.post("b", "")
	job, _ = l.next()
	f.becomes("a", producer.Dropped)

	f.cancel("b")
	l.answer(job, "confirm", "")
	f.becomes("b", producer.Done)
}
