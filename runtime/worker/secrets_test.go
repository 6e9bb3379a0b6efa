package worker_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/mask"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

func TestNoTextOfAHandlerShowsASecret(t *testing.T) {
	parallel(t)
	const text, masked = "GET https://a.example/?key=hunter as partner-code", "GET https://a.example/?key=*** as ***"
	f := newFarm(t, map[string]string{podenv.Backoff: "1h", podenv.BackoffMax: "1h"})
	environment := f.worker(map[string]string{mask.NamesVariable: "PARTNER", "PARTNER": "partner-code"})
	logger, log := warnings(t)
	var ready atomic.Bool
	f.run(func(_ context.Context, j *worker.Job) error {
		switch j.ID {
		case "panics":
			panic(text)
		case "dies":
			return worker.Dead(errors.New(text))
		}
		return errors.New(text)
	}, environment, logger, worker.WithReadyCheck(func(context.Context) error {
		if ready.Load() {
			return nil
		}
		return errors.New(text)
	}))
	await.True(t, "the readiness names the check's error", func() bool {
		_, body := health(environment, podenv.ReadinessPath)
		return strings.Contains(body, masked)
	})
	ready.Store(true)
	for id, state := range map[string]job.State{"fails": producer.Delayed, "panics": producer.Delayed, "dies": producer.Dead} {
		f.post(id, "")
		require.Contains(t, f.becomes(id, state).Reason, masked)
	}
	require.Contains(t, log(), masked)
	require.NotRegexp(t, "hunter|partner-code", log())
}

func TestStderrOfACommandIsMaskedBeforeItIsCut(t *testing.T) {
	parallel(t)
	f := newFarm(t, nil)
	a := f.exec(map[string]string{"API_TOKEN": "partner-code"}, "sh")
	f.post("a", `printf 'postgres://shop:%02000d@db %s\n' 7 "$API_TOKEN" >&2; exit 65`)
	require.Equal(t, "exit code 65: postgres://shop:***@db ***", f.becomes("a", producer.Dead).Reason)
	require.Equal(t, "postgres://shop:***@db *** job=a attempt=1", strings.TrimSpace(await.Value(t, "the log has the line", a.stderr)))
}
