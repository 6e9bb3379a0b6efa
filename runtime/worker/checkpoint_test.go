package worker_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/runtime/worker/workertest"
)

func TestADrainMovesAJobAndItsCheckpointOutlivesTheProducer(t *testing.T) {
	for _, queue := range []string{podenv.QueueEmbedded, podenv.QueuePostgres} {
		t.Run(queue, func(t *testing.T) {
			set := map[string]string{podenv.Queue: queue, podenv.QueueDir: t.TempDir(), podenv.MaxAttempts: "1"}
			if queue == podenv.QueuePostgres {
				set[podenv.QueueURL] = pgtest.Shared(t).Database(t)
			}
			f, last := newFarm(t, set), make(chan int, 1)
			stop := f.run(func(ctx context.Context, _ *worker.Job) error {
				step := 1
				for ; worker.Save(ctx, step) == nil; step++ {
					time.Sleep(time.Millisecond)
				}
				last <- step
				return nil // it swallows the signal
			}, f.worker(map[string]string{podenv.DrainTimeout: "24h"}))
			f.post("a", "")
			f.becomes("a", producer.Running)
			require.NoError(t, stop())
			require.Equal(t, 1, f.becomes("a", producer.Waiting).Attempt)

			f.stop()
			next, found := newFarm(t, f.ports), make(chan int, 1)
			next.run(func(_ context.Context, job *worker.Job) error {
				var step int
				err := json.Unmarshal(job.Checkpoint, &step)
				found <- step
				return err
			}, next.worker(nil))
			require.Equal(t, <-last, await.Value(t, "the job goes on", found))
		})
	}
}

func TestAnInvalidCheckpointIsRefused(t *testing.T) {
	for wanted, value := range map[string]any{
		"more than 4096 bytes": strings.Repeat("x", 4095), "is not JSON": json.RawMessage("page 7"), "unsupported type": func() {},
	} {
		r := workertest.Run(t.Context(), func(ctx context.Context, _ *worker.Job) error {
			require.NoError(t, worker.Save(ctx, "earlier"))
			return worker.Save(ctx, value)
		}, worker.Job{})
		require.ErrorContains(t, r.Err, wanted)
		require.JSONEq(t, `"earlier"`, r.Checkpoint)
	}
}
