package worker_test

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

func TestHandlerChoosesItsOutcome(t *testing.T) {
	parallel(t)
	f := newFarm(t, map[string]string{podenv.Backoff: "1h", podenv.BackoffMax: "1h"})
	outcomes := map[string]error{
		"snoozed":    fmt.Errorf("rate limit: %w", worker.Snooze(time.Hour)),
		"dead":       fmt.Errorf("send: %w", worker.Dead(errors.New("no such address"))),
		"no-reason":  worker.Dead(nil),
		"outer-wins": worker.Dead(worker.Snooze(time.Hour)),
		"rejected":   errors.New("try again"),
	}
	environment := f.worker(nil)
	f.run(func(_ context.Context, job *worker.Job) error { return outcomes[job.ID] }, environment)
	for id := range outcomes {
		f.post(id, "")
	}
	for id, want := range map[string]producer.JobStatus{
		"snoozed":    {State: producer.Delayed, Attempt: 1},
		"dead":       {State: producer.Dead, Attempt: 1, Reason: "send: no such address"},
		"no-reason":  {State: producer.Dead, Attempt: 1, Reason: "the handler declared the job dead"},
		"outer-wins": {State: producer.Dead, Attempt: 1, Reason: "snoozed for 1h0m0s"},
		"rejected":   {State: producer.Delayed, Attempt: 2, Reason: "try again"},
	} {
		got := f.becomes(id, want.State)
		require.Equal(t, want, producer.JobStatus{State: got.State, Attempt: got.Attempt, Reason: got.Reason}, id)
	}
	f.until("the outcomes are counted", func(s producer.Status) bool { return s.Snoozed == 1 && s.Rejected == 4 })
	_, metrics := health(environment, podenv.MetricsPath)
	require.Contains(t, metrics, `workpull_worker_handler_duration_seconds_count{outcome="snoozed"} 1`)
	require.Contains(t, metrics, `workpull_worker_handler_duration_seconds_count{outcome="dead"} 3`)
	_, metrics = health(f.ports, podenv.MetricsPath)
	require.Contains(t, metrics, "\nworkpull_jobs_snoozed_total 1\n")
}

func TestDeadKeepsItsCause(t *testing.T) {
	require.ErrorIs(t, worker.Dead(context.DeadlineExceeded), context.DeadlineExceeded)
}

func TestSnoozedJobRunsAgainInTheSameAttempt(t *testing.T) {
	parallel(t)
	f := newFarm(t, map[string]string{podenv.MaxAttempts: "1"})
	var runs ledger
	tokens := make(chan string, 2)
	f.run(func(ctx context.Context, job *worker.Job) error {
		tokens <- worker.DeliveryOf(ctx).Token
		if runs.note(job) == 1 {
			return worker.Snooze(-time.Hour)
		}
		return nil
	}, f.worker(nil))
	f.post("a", "")
	f.becomes("a", producer.Done)
	require.Len(t, runs.of("a"), 2)
	require.Equal(t, 1, runs.of("a")[1].Attempt)
	require.Less(t, <-tokens, <-tokens)
	require.Zero(t, worker.DeliveryOf(t.Context()))
}

// The longest backoff bounds stored delays at a restart. It must not cut a snooze short.
func TestSnoozeOutlivesTheProducer(t *testing.T) {
	first := newFarm(t, map[string]string{
		podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: t.TempDir(), podenv.Backoff: "1ms", podenv.BackoffMax: "1ms",
	})
	first.run(func(_ context.Context, job *worker.Job) error {
		if job.ID == "snoozed" {
			return worker.Snooze(time.Hour)
		}
		return nil
	}, first.worker(nil))
	first.post("snoozed", "")
	first.becomes("snoozed", producer.Delayed)
	// The queue's operations take turns, so the snooze is stored before this job is confirmed.
	first.post("before", "")
	first.becomes("before", producer.Done)
	first.stop()

	second := newFarm(t, first.ports)
	second.post("after", "")
	status := second.until("a new job is done", func(s producer.Status) bool { return s.Confirmed > 0 })
	require.Equal(t, 1, status.Delayed)
	require.Zero(t, status.Snoozed, "the job ran again")
}

func paused(s producer.Status) (n int) {
	for _, w := range s.Workers {
		if w.Draining {
			n++
		}
	}
	return n
}

func TestUnavailableWorkerTakesNoJobsUntilItsTimeIsOver(t *testing.T) {
	parallel(t)
	f := newFarm(t, map[string]string{podenv.MaxAttempts: "1"})
	var down atomic.Bool
	var calls atomic.Int32
	release := make(chan struct{})
	clock := clocktesting.NewFakeClock(time.Now())
	environment := f.worker(map[string]string{podenv.Concurrency: "2"})
	f.run(func(_ context.Context, job *worker.Job) error {
		if job.ID == "long" {
			<-release
			return nil
		}
		if calls.Add(1); down.Load() {
			return fmt.Errorf("the database is down: %w", worker.Unavailable(time.Second))
		}
		return nil
	}, environment, worker.WithClock(clock))
	becomesReady(t, environment)
	f.post("long", "")
	f.becomes("long", producer.Running)

	down.Store(true)
	for i := range 20 {
		f.post(strconv.Itoa(i), "")
	}
	f.until("all slots are paused, and only the long job is left at the worker", func(s producer.Status) bool {
		return paused(s) == 2 && s.InFlight == 1 && s.Waiting == 20
	})
	require.EqualValues(t, 1, calls.Load())
	becomesReady(t, environment) // because a job still runs

	// The free slot resumes without waiting for the long job.
	down.Store(false)
	await.True(t, "the worker waits for the end of its pause", clock.HasWaiters)
	clock.Step(time.Second)
	f.until("the jobs are done", func(s producer.Status) bool { return s.Confirmed == 20 })
	becomesReady(t, environment)
	close(release)
	status := f.until("the other slot has resumed", func(s producer.Status) bool {
		return s.Confirmed == 21 && len(s.Workers) == 2 && paused(s) == 0
	})
	require.Zero(t, status.Rejected)
}

func TestPausedWorkerShutsDownWithoutWaiting(t *testing.T) {
	parallel(t)
	f := newFarm(t, nil)
	environment := f.worker(map[string]string{podenv.DrainTimeout: "1h"})
	stop := f.run(func(context.Context, *worker.Job) error { return worker.Unavailable(time.Hour) }, environment)
	f.post("a", "")
	f.becomes("a", producer.Delayed)
	notReady(t, environment, "unavailable for 1h0m0s")
	require.NoError(t, stop())
}
