package worker_test

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

func TestBrokenHandlerEndsItsWorkerAfterTheOtherJobs(t *testing.T) {
	f, clock := newFarm(t, map[string]string{podenv.MaxAttempts: "1"}), newHurried(t)
	environment := f.worker(map[string]string{podenv.Concurrency: "3", podenv.DrainTimeout: "24h"})
	goOn := make(chan struct{})
	stop := f.run(func(_ context.Context, job *worker.Job) error {
		if job.ID == "poison" {
			return worker.Broken(errors.New("device-side assert"))
		}
		<-goOn
		return map[string]error{"victim": errors.New("the device is lost")}[job.ID]
	}, environment, worker.WithClock(clock))
	for _, id := range []string{"long", "victim"} {
		f.post(id, "")
		f.becomes(id, producer.Running)
	}
	f.post("poison", "")
	clock.until("the poison is a suspect", func() bool {
		var poison struct{ Interruptions int }
		return f.get("/v1/jobs/poison", &poison) == nil && poison.Interruptions > 0
	})
	f.post("next", "")
	close(goOn)
	clock.until("the worker exits", exits(environment))
	require.EqualError(t, stop(), `the handler needs a restart, because job "poison" has broken it: device-side assert`)
	f.becomes("long", producer.Done)
	for _, id := range []string{"poison", "victim", "next"} {
		require.Equal(t, 1, f.becomes(id, producer.Waiting).Attempt, id)
	}
}
