package producer

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/podenv"
)

func TestAMemoryQueueRefusesAtItsShareOfTheLimit(t *testing.T) {
	t.Parallel()
	r, body := start(t, map[string]string{podenv.MemoryLimit: strconv.Itoa(leastMemoryLimit)}), strings.Repeat("x", 1<<20)
	for n := range 16 {
		require.Equal(t, http.StatusAccepted, r.call(t, "POST", fmt.Sprint("/v1/jobs?id=", n), body).code)
	}
	for _, header := range [][]string{nil, {"Workpull-Group", "new"}, {"Workpull-Run-At", "1h"}} {
		a := r.call(t, "POST", "/v1/jobs", "x", header...)
		require.Equal(t, http.StatusTooManyRequests, a.code)
		require.Equal(t, "unfinished and dead jobs have used up their 16 MiB of the producer's memory limit of 32 MiB", a.problem(t).Error)
	}
	require.Equal(t, http.StatusTooManyRequests, r.call(t, "POST", "/v1/batch", `{"id":"line","text":"x"}`).code)
	require.Equal(t, http.StatusAccepted, r.call(t, "POST", "/v1/jobs?id=3", body).code, "a known job needs no room")
	await.True(t, "a metric shows it", func() bool {
		_, metrics := r.get(t, podenv.MetricsPath)
		return strings.Contains(metrics, "\nworkpull_job_memory_ratio 1.0")
	})

	require.Equal(t, http.StatusOK, r.call(t, "POST", "/v1/jobs/3/cancel", "").code)
	r.answers(t, http.StatusAccepted, "POST", "/v1/jobs", body)
}

func TestTheMemoryLimitIsFoundOrSetInBytes(t *testing.T) {
	require.GreaterOrEqual(t, settings(t, nil).MemoryLimit, leastMemoryLimit)
	for value, want := range map[string]string{"512": "a number of bytes of at least 32 MiB", "512Mi": "in digits only"} {
		require.ErrorContains(t, node.Parse(new(Settings), map[string]string{podenv.Producer: "jobs", podenv.MemoryLimit: value}), want)
	}
}
