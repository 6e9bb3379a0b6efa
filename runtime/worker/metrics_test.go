package worker_test

import (
	"context"
	"testing"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/reftest"
	"github.com/workpull/operator/runtime/worker"
)

func TestServedMetricsAreDocumented(t *testing.T) {
	f := newFarm(t, nil)
	environment := f.worker(nil)
	f.run(func(context.Context, *worker.Job) error { return nil }, environment)
	becomesReady(t, environment)
	_, metrics := health(environment, podenv.MetricsPath)
	reftest.RequireMetrics(t, "../../docs/reference/metrics.md", metrics, "Worker")
}
