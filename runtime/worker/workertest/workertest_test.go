package workertest_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/runtime/worker/workertest"
)

func ExampleRun() {
	shout := func(ctx context.Context, job *worker.Job) error {
		if len(job.Body) == 0 {
			return worker.Dead(errors.New("the job has no text"))
		}
		worker.SetResult(ctx, bytes.ToUpper(job.Body), "text/plain")
		return nil
	}

	got := workertest.Run(context.Background(), shout, worker.Job{Body: []byte("hello")})
	fmt.Printf("%s: %s\n", got.Outcome, got.Result.Body)

	got = workertest.Run(context.Background(), shout, worker.Job{})
	fmt.Printf("%s: %s\n", got.Outcome, got.Err)
	// Output:
	// confirmed: HELLO
	// dead: the job has no text
}

func TestTheReportHasTheLastValidProgress(t *testing.T) {
	var kept context.Context
	got := workertest.Run(t.Context(), worker.JSON(func(ctx context.Context, _ *worker.Job, file string) error {
		kept = ctx
		worker.SetProgress(ctx, 0.25, "")
		worker.SetProgress(ctx, 0.5, "copying\n"+file)
		worker.SetProgress(ctx, 50, "a percentage")
		return nil
	}), worker.Job{Body: []byte(`"a.tar"`)})
	require.Equal(t, workertest.Confirmed, got.Outcome)
	require.Equal(t, []any{0.5, "copying a.tar"}, []any{got.Progress.Fraction, got.Progress.Text})
	worker.SetProgress(kept, 1, "too late")
	worker.SetProgress(t.Context(), 1, "no job")
}

func TestTheErrorAndTheContextDecideTheOutcome(t *testing.T) {
	live, broken := t.Context(), errors.New("broken")
	canceled, cancel := context.WithCancelCause(live)
	cancel(worker.ErrCanceled)
	interrupted, interrupt := context.WithCancel(live)
	interrupt()
	late, release := context.WithTimeout(live, 0)
	defer release()
	early, release := context.WithTimeout(live, time.Hour)
	defer release()

	for name, c := range map[string]struct {
		ctx   context.Context
		err   error
		want  workertest.Outcome
		after time.Duration
	}{
		"nil":                  {live, nil, workertest.Confirmed, 0},
		"an error":             {live, broken, workertest.Failed, 0},
		"a wrapped snooze":     {live, fmt.Errorf("busy: %w", worker.Snooze(time.Minute)), workertest.Snoozed, time.Minute},
		"a short snooze":       {live, worker.Snooze(0), workertest.Snoozed, time.Second},
		"the longest backoff":  {live, worker.SnoozeForMaxBackoff(), workertest.Snoozed, 0},
		"a long outage":        {live, worker.Unavailable(48 * time.Hour), workertest.Unavailable, 24 * time.Hour},
		"the outermost choice": {live, worker.Dead(worker.Snooze(time.Minute)), workertest.Dead, 0},
		"no answer":            {live, worker.Unanswered(broken), workertest.Unanswered, 0},
		"canceled, nil":        {canceled, nil, workertest.Confirmed, 0},
		"canceled, a snooze":   {canceled, worker.Snooze(time.Minute), workertest.Canceled, 0},
		"interrupted, dead":    {interrupted, worker.Dead(broken), workertest.Interrupted, 0},
		"in time, an error":    {early, broken, workertest.Failed, 0},
		"late, an error":       {late, broken, workertest.TimedOut, 0},
		"late, no answer":      {late, worker.Unanswered(broken), workertest.TimedOut, 0},
		"late, dead":           {late, worker.Dead(broken), workertest.Dead, 0},
	} {
		got := workertest.Run(c.ctx, func(context.Context, *worker.Job) error { return c.err }, worker.Job{})
		require.Equal(t, workertest.Report{Outcome: c.want, Err: c.err, After: c.after}, got, name)
	}
}

func TestAPanicFailsTheJobAndLeavesNoResult(t *testing.T) {
	got := workertest.Run(t.Context(), func(ctx context.Context, _ *worker.Job) error {
		worker.SetResult(ctx, []byte("half"), "")
		panic("broken")
	}, worker.Job{})
	require.Equal(t, workertest.Failed, got.Outcome)
	require.EqualError(t, got.Err, "the handler panicked: broken")
	require.Zero(t, got.Result)
}

func TestAResultAboveTheLimitIsNotKept(t *testing.T) {
	for limit, want := range map[int]string{4: "four", 3: "", 0: "", -1: ""} {
		got := workertest.Run(t.Context(), func(ctx context.Context, _ *worker.Job) error {
			require.Equal(t, max(0, limit), worker.ResultLimit(ctx))
			worker.SetResult(ctx, []byte("four"), "")
			return nil
		}, worker.Job{}, workertest.WithResultLimit(limit))
		require.Equal(t, workertest.Confirmed, got.Outcome)
		require.Equal(t, want, string(got.Result.Body))
	}
}

func TestTheHandlerGetsDefaultsOrOptions(t *testing.T) {
	var first worker.Delivery
	require.NoError(t, workertest.Run(t.Context(), func(ctx context.Context, job *worker.Job) error {
		require.Equal(t, &worker.Job{ID: "test", Attempt: 1}, job)
		require.Equal(t, 8<<20, worker.ResultLimit(ctx))
		require.NotNil(t, worker.Draining(ctx))
		first = worker.DeliveryOf(ctx)
		return nil
	}, worker.Job{}).Err)

	draining := make(<-chan struct{})
	require.NoError(t, workertest.Run(t.Context(), func(ctx context.Context, job *worker.Job) error {
		require.Equal(t, &worker.Job{ID: "a", Attempt: 2}, job)
		require.Equal(t, draining, worker.Draining(ctx))
		second := worker.DeliveryOf(ctx)
		require.Greater(t, second.Token, first.Token)
		require.Equal(t, worker.Delivery{Token: second.Token, TraceParent: "parent", TraceState: "state"}, second)
		return nil
	}, worker.Job{ID: "a", Attempt: 2}, workertest.WithDraining(draining), workertest.WithTrace("parent", "state")).Err)
}

func TestAHandlerChangesOnlyItsCopyOfTheJob(t *testing.T) {
	submitted := worker.Job{Body: []byte("a"), Header: map[string]string{"size": "1"}}
	require.NoError(t, workertest.Run(t.Context(), func(_ context.Context, job *worker.Job) error {
		clear(job.Body)
		clear(job.Header)
		return nil
	}, submitted).Err)
	require.Equal(t, worker.Job{Body: []byte("a"), Header: map[string]string{"size": "1"}}, submitted)
}
