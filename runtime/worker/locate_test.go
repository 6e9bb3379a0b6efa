package worker_test

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

// runOneJob starts a producer and a worker with these settings, runs a job, and stops the worker.
func runOneJob(t *testing.T, set map[string]string, options ...worker.Option) {
	t.Helper()
	f := newFarm(t, set)
	stop := f.run(func(context.Context, *worker.Job) error { return nil }, f.worker(set), options...)
	f.post("one", "hello")
	f.becomes("one", producer.Done)
	require.NoError(t, stop())
}

func TestJobsRunInPodsWhoseFirstAddressIsIPv6(t *testing.T) {
	runOneJob(t, map[string]string{podenv.PodIP: "::1", podenv.PodIPs: "::1,127.0.0.1"})
}

func TestAWorkerThatFindsItsProducerWarnsOfNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("on a busy machine, a worker may warn of a slow producer")
	}
	file, err := os.Create(filepath.Join(t.TempDir(), "log"))
	require.NoError(t, err)
	defer file.Close()
	runOneJob(t, nil, worker.WithLogger(node.NewLogger(file, slog.LevelWarn)))
	text, err := os.ReadFile(file.Name())
	require.NoError(t, err)
	require.Empty(t, string(text))
}
