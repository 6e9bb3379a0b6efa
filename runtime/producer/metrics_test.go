package producer

import (
	"net/http"
	"strings"
	"testing"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/reftest"
	"github.com/workpull/operator/runtime/podenv"
)

func TestServedMetricsAreDocumented(t *testing.T) {
	r := start(t, nil)
	r.answers(t, http.StatusAccepted, http.MethodPost, "/v1/jobs", "a job")
	var metrics string
	await.True(t, "the request and the job are counted", func() bool {
		_, metrics = r.get(t, podenv.MetricsPath)
		return strings.Contains(metrics, "workpull_intake_requests_total{") && strings.Contains(metrics, "workpull_jobs_accepted_total 1")
	})
	reftest.RequireMetrics(t, "../../docs/reference/metrics.md", metrics, "Producer")
}
