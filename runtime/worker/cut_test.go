package worker_test

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

func TestTimeThatIsCutIsLoggedOnceAMinute(t *testing.T) {
	f := newFarm(t, nil)
	file, err := os.Create(filepath.Join(t.TempDir(), "log"))
	require.NoError(t, err)
	t.Cleanup(func() { _ = file.Close() })
	outcomes := map[string]error{
		"longest": worker.Snooze(24 * time.Hour), "first": worker.Snooze(1000 * time.Hour),
		"second": worker.Snooze(2000 * time.Hour), "later": worker.Unavailable(3000 * time.Hour),
	}
	clock := clocktesting.NewFakeClock(time.Now())
	f.run(func(_ context.Context, job *worker.Job) error { return outcomes[job.ID] },
		f.worker(nil), worker.WithClock(clock), worker.WithLogger(node.NewLogger(file, slog.LevelWarn)))
	for _, id := range []string{"longest", "first", "second", "later"} {
		if id == "later" {
			clock.Step(time.Minute)
		}
		f.post(id, "")
		f.becomes(id, producer.Delayed)
	}
	log, err := os.ReadFile(file.Name())
	require.NoError(t, err)
	require.Equal(t, 2, strings.Count(string(log), "milliseconds or Unix time"), "%s", log)
	require.Contains(t, string(log), `"id":"first","asked":"1000h0m0s"`)
	require.Contains(t, string(log), `"id":"later","asked":"3000h0m0s"`)
}
