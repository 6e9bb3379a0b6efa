package producer

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/attempt"
	"github.com/workpull/operator/runtime/worker"
)

func TestAStartAndAHandledFailureOutliveTheProducer(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		set[podenv.RemotingPort], set[podenv.LinkPort], set[podenv.Backoff] = free(t), free(t), "50ms"
		_, r, _ := withAdmin(t, set)
		tokens, outcomes := make(chan string, 1), make(chan error)
		r.linksWorker(t, set, func(ctx context.Context, j *worker.Job) error {
			tokens <- worker.DeliveryOf(ctx).Token
			fmt.Fprintln(worker.Log(ctx), "a line")
			select {
			case err := <-outcomes:
				return err
			case <-ctx.Done():
				return ctx.Err()
			}
		})
		start := func(token string) job.Start {
			return decoded[job.Started](t, r, "POST", "/v1/jobs/task/start?unless=revoked&token="+token).Start
		}
		r.call(t, "POST", "/v1/jobs?id=task", "x").hasCode(t, 202)
		first := await.Value(t, "the first run", tokens)
		r.call(t, "POST", "/v1/jobs/task/start?token=1-2x", "").hasCode(t, 400)
		r.call(t, "POST", "/v1/jobs/other/start?token="+first, "").hasCode(t, 409)
		r.call(t, "POST", "/v1/jobs?id=revocation", "x", runAt, "1h", "Workpull-Unique-Key", "revoked").hasCode(t, 202)
		require.Equal(t, job.StartForbidden, start(first))
		r.call(t, "POST", "/v1/jobs/revocation/cancel", "").hasCode(t, 200)
		require.Equal(t, job.StartFirst, start(first))

		require.NoError(t, r.stop())
		_, r, _ = withAdmin(t, set)
		r.becomes(t, "task", Running)
		require.Equal(t, job.StartFirst, start(first), "the adopted run repeats its request")
		outcomes <- errors.New("lost")
		second := await.Value(t, "the second run", tokens)
		require.Equal(t, job.StartAgain, start(second))
		r.call(t, "POST", "/v1/jobs/task/start?token="+first, "").hasCode(t, 409)
		outcomes <- &attempt.Drop{Reason: errors.New("WorkerLostError"), Detail: job.Failed}
		r.becomes(t, "task", Dropped)

		require.NoError(t, r.stop())
		_, r, admin := withAdmin(t, set)
		j := r.job(t, "task")
		require.Equal(t, []any{job.Failed, "WorkerLostError"}, []any{j.Detail, j.Reason})
		steps := decoded[job.Timeline](t, r, "GET", "/v1/jobs/task/timeline").Steps
		last := steps[len(steps)-1]
		require.Equal(t, []any{job.StepRunning, 2, job.RunFailed, true}, []any{last.Kind, last.Attempt, last.Outcome, last.HasLog})
		require.Len(t, decoded[job.Logs](t, admin, "GET", "/v1/jobs/task/logs").Logs, 2)
	})
}
