package worker_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

// newTimedFarm returns a farm whose jobs have one attempt of one second.
func newTimedFarm(t *testing.T) *farm {
	return newFarm(t, map[string]string{podenv.JobTimeout: "1s", podenv.MaxAttempts: "1"})
}

func (f *farm) timesOut(id string) {
	f.t.Helper()
	require.Equal(f.t, "timed out after 1s", f.becomes(id, producer.Dead).Reason)
}

func TestAnswersAfterTheDeadline(t *testing.T) {
	f := newFarm(t, map[string]string{podenv.JobTimeout: "1s", podenv.Backoff: "1ms", podenv.MaxAttempts: "2"})
	environment := f.worker(map[string]string{podenv.Concurrency: "6"})
	f.run(func(ctx context.Context, j *worker.Job) error {
		if j.ID == "retried" && j.Attempt == 2 {
			return nil
		}
		if <-ctx.Done(); !errors.Is(ctx.Err(), context.DeadlineExceeded) {
			return worker.Dead(ctx.Err())
		}
		return map[string]error{
			"retried": ctx.Err(), "failed": ctx.Err(), "unanswered": worker.Unanswered(nil),
			"snoozed": worker.Snooze(time.Hour), "dead": worker.Dead(io.EOF), "done": nil,
		}[j.ID]
	}, environment)
	f.until("all slots are bound", func(s producer.Status) bool { return len(s.Workers) == 6 })
	for _, id := range []string{"retried", "failed", "unanswered", "snoozed", "dead", "done"} {
		f.post(id, "")
	}
	f.becomes("retried", producer.Done)
	f.becomes("done", producer.Done)
	f.timesOut("failed")
	f.timesOut("unanswered")
	require.Equal(t, 1, f.becomes("snoozed", producer.Delayed).Attempt)
	require.Equal(t, "EOF", f.becomes("dead", producer.Dead).Reason)
	await.True(t, "the worker counts the outcome", func() bool {
		_, metrics := health(environment, podenv.MetricsPath)
		return strings.Contains(metrics, `workpull_worker_handler_duration_seconds_count{outcome="timed_out"} 5`)
	})
}

func TestTimeoutStopsEachKindOfHandler(t *testing.T) {
	f := newTimedFarm(t)
	environment, stop := f.agent(map[string]string{podenv.Concurrency: "2", podenv.FlowControlWindow: "1", podenv.HandlerStopsOnClose: "true"})
	serve(t, environment, func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		<-r.Context().Done() // and then it answers 200
		if r.Header.Get("Workpull-Id") == "hangs up" {
			panic(http.ErrAbortHandler)
		}
	})
	f.post("http", "")
	f.post("hangs up", "")
	f.timesOut("http")
	f.timesOut("hangs up")
	require.NoError(t, stop())

	l := f.pull("1")
	f.post("pull", "")
	taken, _ := l.next()
	await.True(t, "a heartbeat gets 410", func() bool {
		response, err := http.Post(l.url+"attempts/"+taken.Get("Workpull-Token")+"/heartbeat", "", nil)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		return response.StatusCode == http.StatusGone
	})
	f.becomes("pull", producer.Running) // the loop may still work on it
	response, err := http.Get(l.url + "next?wait=0s")
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	f.timesOut("pull")
	require.NoError(t, l.stop())

	a := f.exec(nil, "sh")
	f.post("exec", `trap 'exit 0' TERM; sleep 100000 & wait`)
	f.timesOut("exec")
	require.Zero(t, a.running.Load())
}

func TestHandlerThatIgnoresItsTimeoutKeepsItsSlotAndEndsItsWorker(t *testing.T) {
	f, clock := newTimedFarm(t), newHurried(t)
	environment := f.worker(map[string]string{podenv.DrainTimeout: "24h"})
	var runs atomic.Int32
	stop := f.run(func(context.Context, *worker.Job) error {
		runs.Add(1)
		<-t.Context().Done()
		return nil
	}, environment, worker.WithClock(clock))
	f.post("hung", "")
	f.becomes("hung", producer.Running)
	f.post("next", "")
	clock.until("the worker exits", exits(environment))
	require.EqualError(t, stop(), `job "hung" timed out, and the handler did not stop within 30s`)
	f.timesOut("hung")
	require.Equal(t, 1, f.becomes("next", producer.Waiting).Attempt)
	require.EqualValues(t, 1, runs.Load())
}
