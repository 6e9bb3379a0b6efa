package worker_test

import (
	"context"
	"errors"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

// Each handler fails with what it was told. The tests of serve cover HTTP handlers.
func TestEachKindOfHandlerKnowsItsLastAttempt(t *testing.T) {
	parallel(t)
	for kind, c := range map[string]struct {
		run  func(*farm)
		want []string
	}{
		"Go": {func(f *farm) {
			f.run(func(ctx context.Context, _ *worker.Job) error {
				return errors.New(strconv.FormatBool(worker.LastAttempt(ctx)))
			}, f.worker(nil))
		}, []string{"false", "true"}},
		"exec": {func(f *farm) { f.exec(nil, "sh") }, []string{"exit code 1: false", "exit code 1: true"}},
		"pull": {func(f *farm) {
			loop := f.pull("1")
			for range 2 {
				header, _ := loop.next()
				loop.answer(header, "reject", "header:"+header.Get("Workpull-Last-Attempt"))
			}
		}, []string{"header:", "header:true"}},
	} {
		t.Run(kind, func(t *testing.T) {
			f := newFarm(t, map[string]string{podenv.MaxAttempts: "2", podenv.Backoff: "1ms", podenv.BackoffMax: "1ms"})
			f.post("a", "echo $WORKPULL_JOB_LAST_ATTEMPT >&2; false")
			c.run(f)
			f.becomes("a", producer.Dead)
			var info job.Info
			require.NoError(t, f.get("/v1/jobs/a", &info))
			var reasons []string
			for _, failure := range info.Failures {
				reasons = append(reasons, failure.Reason)
			}
			require.Equal(t, c.want, reasons)
		})
	}
	require.False(t, worker.LastAttempt(t.Context()))
}
