package producer

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/worker"
)

// steps returns the steps of a job's timeline in words, without the waits, which may take no time. It checks that they have no gap.
func (r *running) steps(t *testing.T, id string) (all []string) {
	t.Helper()
	at := r.job(t, id).Accepted
	for _, s := range decoded[job.Timeline](t, r, "GET", "/v1/jobs/"+id+"/timeline").Steps {
		require.WithinDuration(t, at, s.From, time.Millisecond, "%+v", s)
		if at = s.To; s.Kind == job.StepRunning {
			all = append(all, strings.TrimSpace(fmt.Sprintln(s.Attempt, s.Outcome, s.Pod, s.Reason)))
		} else if s.Kind != job.StepWaiting {
			all = append(all, string(s.Kind))
		}
	}
	require.WithinDuration(t, r.job(t, id).Confirmed, at, time.Millisecond)
	return all
}

// linksWorker starts the worker "one", and waits until the producer knows its pod. A worker can get jobs before that.
func (r *running) linksWorker(t *testing.T, set map[string]string, handle worker.Handler) (stop func()) {
	t.Helper()
	stop = workerPod(t, set, "one", handle)
	r.until(t, "the pod is known", func(s Status) bool { return len(s.Workers) > 0 && s.Workers[0].Pod == "one" })
	return stop
}

func TestATimelineAndItsLogsOutliveTheWorkerAndTheProducer(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		set[podenv.RemotingPort], set[podenv.LinkPort], set[podenv.Backoff] = free(t), free(t), "50ms"
		_, r, _ := withAdmin(t, set)
		var runs atomic.Int32
		stop := r.linksWorker(t, set, func(ctx context.Context, j *worker.Job) error {
			run := runs.Add(1)
			slog.InfoContext(ctx, "connecting", "run", run, "to", "postgres://app:hunter2@db/shop")
			switch run {
			case 1:
				return errors.New("S3 said SlowDown")
			case 2:
				return worker.Snooze(time.Second)
			case 3:
				fmt.Fprint(worker.Log(ctx), strings.Repeat("a long line of output\n", 10_000), "the last line\n")
				return worker.Dead(errors.New("no such bucket"))
			}
			worker.SetResult(ctx, fmt.Append(nil, j.Group, " ", j.Submitted.UnixMilli()), "text/plain")
			return nil
		})
		before := time.Now()
		r.call(t, "POST", "/v1/jobs?id=export", "x", runAt, "1s", "Workpull-Group", "acme").hasCode(t, 202)
		after := time.Now()
		r.becomes(t, "export", Dead)
		r.call(t, "POST", "/v1/jobs/export/redrive", "").hasCode(t, 202)
		r.becomes(t, "export", Done)
		stop()
		require.NoError(t, r.stop())

		_, r, admin := withAdmin(t, set)
		steps := r.steps(t, "export")
		if steps[0] == "scheduled" { // a slow machine accepts the job after its run-at time
			steps = steps[1:]
		}
		require.Equal(t, []string{
			"1 failed one S3 said SlowDown", "backoff", "2 snoozed one", "snoozed", "2 dead one no such bucket", "dead", "1 succeeded one",
		}, steps)
		var submitted int64
		_, err := fmt.Sscanf(r.call(t, "GET", "/v1/jobs/export/result", "").body, "acme %d", &submitted)
		require.NoError(t, err)
		require.WithinRange(t, time.UnixMilli(submitted), before.Add(-time.Millisecond), after)

		r.call(t, "GET", "/v1/jobs/export/logs", "").hasCode(t, 403)
		logs := decoded[job.Logs](t, admin, "GET", "/v1/jobs/export/logs").Logs
		require.Len(t, logs, 2, "only failures keep their output")
		require.Regexp(t, `^time=\S+ level=INFO msg=connecting run=1 to=postgres://app:\S+@db/shop\n$`, logs[0].Text)
		require.NotContains(t, logs[0].Text, "hunter2")
		require.Equal(t, []any{1, 2, "one"}, []any{logs[0].Attempt, logs[1].Attempt, logs[1].Pod})
		require.Regexp(t, "^(a long line of output\n)+the last line\n$", logs[1].Text)
		require.InDelta(t, job.MaxLogBytes-50, len(logs[1].Text), 50)
	})
}

func TestAnUnfinishedJobKeepsItsRunsOverARestart(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		set[podenv.RemotingPort], set[podenv.LinkPort], set[podenv.Backoff], set[podenv.BackoffMax] = free(t), free(t), "1h", "1h"
		_, r, _ := withAdmin(t, set)
		stop := r.linksWorker(t, set, func(ctx context.Context, j *worker.Job) error {
			fmt.Fprintln(worker.Log(ctx), "reading", string(j.Body))
			return errors.New("no disk")
		})
		for _, id := range []string{"a", "b"} {
			r.answers(t, 202, "POST", "/v1/jobs?id="+id, id+".csv")
			r.becomes(t, id, job.Delayed)
		}
		stop()
		require.NoError(t, r.stop())

		_, r, admin := withAdmin(t, set)
		r.dropsByCancel(t, "b")
		for _, id := range []string{"a", "b"} {
			require.Equal(t, []string{"1 failed one no disk", "backoff"}, r.steps(t, id))
			logs := decoded[job.Logs](t, admin, "GET", "/v1/jobs/"+id+"/logs").Logs
			require.Len(t, logs, 1)
			require.Equal(t, "reading "+id+".csv\n", logs[0].Text)
		}
		require.Equal(t, job.Canceled, decoded[job.Timeline](t, r, "GET", "/v1/jobs/b/timeline").Detail)
	})
}

func TestAJobDoesNotShowTheRunsOfAnEarlierOneWithItsID(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	set[podenv.RemotingPort], set[podenv.LinkPort], set[podenv.DeduplicationWindow], set[podenv.ResultRetention] = free(t), free(t), "0s", "0s"
	_, r, admin := withAdmin(t, set)
	r.linksWorker(t, set, func(ctx context.Context, j *worker.Job) error {
		fmt.Fprintln(worker.Log(ctx), string(j.Body))
		return worker.Dead(errors.New(string(j.Body)))
	})
	r.answers(t, 202, "POST", "/v1/jobs?id=a", "first")
	r.becomes(t, "a", Dead)
	r.answers(t, 200, "POST", "/v1/jobs/a/drop", "")
	await.True(t, "the id is free", func() bool { return r.call(t, "POST", "/v1/jobs?id=a", "second").code == 202 })
	r.becomes(t, "a", Dead)
	require.Equal(t, []string{"1 dead one second", "dead"}, r.steps(t, "a"))
	require.Len(t, decoded[job.Logs](t, admin, "GET", "/v1/jobs/a/logs").Logs, 1)
}

// waitsLong logs a line, and waits until it is stopped.
func waitsLong(ctx context.Context, _ *worker.Job) error {
	fmt.Fprintln(worker.Log(ctx), "waiting for the bucket")
	<-ctx.Done()
	return ctx.Err()
}

func TestInterruptedAndCanceledRunsAreInTheTimeline(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		set[podenv.RemotingPort], set[podenv.LinkPort] = free(t), free(t)
		_, r, _ := withAdmin(t, set)
		stop := r.linksWorker(t, set, waitsLong)
		r.answers(t, 202, "POST", "/v1/jobs?id=a", "x")
		r.becomes(t, "a", job.Running)
		stop()
		r.becomes(t, "a", job.Waiting)
		require.NoError(t, r.stop())

		_, r, admin := withAdmin(t, set)
		require.Equal(t, []string{"1 interrupted one"}, r.steps(t, "a"))
		r.linksWorker(t, set, waitsLong)
		r.becomes(t, "a", job.Running)
		r.call(t, "POST", "/v1/jobs/a/cancel", "")
		r.becomes(t, "a", Dropped)
		require.Equal(t, []string{"1 interrupted one", "1 canceled one"}, r.steps(t, "a"))
		logs := decoded[job.Logs](t, admin, "GET", "/v1/jobs/a/logs").Logs
		require.Len(t, logs, 1)
		require.Equal(t, "waiting for the bucket\n", logs[0].Text)
	})
}

func TestATimelineDoesNotGuessTheStartOfAnAdoptedRun(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	set[podenv.RemotingPort], set[podenv.LinkPort] = free(t), free(t)
	_, r := ready(t, set)
	r.linksWorker(t, set, waitsLong)
	r.answers(t, 202, "POST", "/v1/jobs?id=a", "x")
	r.becomes(t, "a", job.Running)
	require.NoError(t, r.stop())
	_, r = ready(t, set)
	r.becomes(t, "a", job.Running)
	steps := decoded[job.Timeline](t, r, "GET", "/v1/jobs/a/timeline").Steps
	require.Len(t, steps, 1)
	require.Equal(t, [2]any{job.StepUnknown, 1}, [2]any{steps[0].Kind, steps[0].Attempt})
}
