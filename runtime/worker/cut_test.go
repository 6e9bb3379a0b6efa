package worker_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

func TestTimeThatIsCutIsLoggedOnceAMinute(t *testing.T) {
	f := newFarm(t, nil)
	logger, log := warnings(t)
	outcomes := map[string]error{
		"longest": worker.Snooze(24 * time.Hour), "first": worker.Snooze(1000 * time.Hour),
		"second": worker.Snooze(2000 * time.Hour), "later": worker.Unavailable(3000 * time.Hour),
	}
	clock := clocktesting.NewFakeClock(time.Now())
	f.run(func(_ context.Context, job *worker.Job) error { return outcomes[job.ID] },
		f.worker(nil), worker.WithClock(clock), logger)
	for _, id := range []string{"longest", "first", "second", "later"} {
		if id == "later" {
			clock.Step(time.Minute)
		}
		f.post(id, "")
		f.becomes(id, producer.Delayed)
	}
	require.Equal(t, 2, strings.Count(log(), "milliseconds or Unix time"), log())
	require.Contains(t, log(), `"id":"first","asked":"1000h0m0s"`)
	require.Contains(t, log(), `"id":"later","asked":"3000h0m0s"`)
}
