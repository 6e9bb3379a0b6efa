package producer

import (
	"crypto/tls"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/reftest"
	"github.com/workpull/operator/internal/testing/testkeys"
	"github.com/workpull/operator/workpull"
)

func TestServedMetricsAreDocumented(t *testing.T) {
	folder := t.TempDir()
	ca := testkeys.ServerCertificate(t, folder)
	set := map[string]string{
		podenv.IntakeTLSDir: folder, podenv.PeriodicFile: testkeys.Replace(t, t.TempDir(), "periodic", []byte(`[{"name":"sync","every":"1s"}]`)),
	}
	withLanes(t, set, `{"pools": {"light": []}}`)
	r := start(t, set)
	workerPod(t, set, "light-abcde", newBodyHandler().handle)
	connection, err := tls.Dial("tcp", strings.TrimPrefix(r.base, "http://"), trusting(ca))
	require.NoError(t, err)
	defer connection.Close()
	require.NoError(t, postOverTLS(connection, "ignored", 1, http.StatusAccepted))
	var metrics string
	await.True(t, "the request is counted, and a run has succeeded and is stored", func() bool {
		_, metrics = r.get(t, podenv.MetricsPath)
		missing := func(name string) bool { return !strings.Contains(metrics, name+"{") }
		return !slices.ContainsFunc([]string{"workpull_intake_requests_total", "workpull_periodic_last_success_timestamp_seconds", "workpull_kind_run_seconds_count"}, missing)
	})
	reftest.RequireMetrics(t, "../../docs/reference/metrics.md", metrics, "Producer")
}

func TestMetricsShowAHungJobAndTheJobsBehindIt(t *testing.T) {
	p, r := inProcess(t, settings(t, nil))
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")
	agesWith := func(inFlight int) (unstarted, running float64) {
		values := map[string]float64{}
		await.True(t, "the jobs are in flight, and none waits", func() bool {
			_, metrics := r.get(t, podenv.MetricsPath)
			for line := range strings.SplitSeq(metrics, "\n") {
				name, value, _ := strings.Cut(line, " ")
				values[name], _ = strconv.ParseFloat(value, 64)
			}
			return values["workpull_jobs_in_flight"] == float64(inFlight) && values["workpull_jobs_waiting"] == 0
		})
		return values["workpull_oldest_unstarted_job_age_seconds"], values["workpull_longest_running_job_age_seconds"]
	}
	worker := &stubborn{confirm: make(chan func(), 3)}
	_, err := workpull.Spawn(t.Context(), p.node.System, "w", worker, workpull.AsReliableWorkPullingWorker(p.settings.Endpoint()))
	require.NoError(t, err)
	r.answers(t, http.StatusAccepted, http.MethodPost, "/v1/jobs?id=hung", "x")
	r.becomes(t, "hung", Running)
	r.answers(t, http.StatusAccepted, http.MethodPost, "/v1/jobs", "x")

	unstarted, running := agesWith(2)
	require.Positive(t, unstarted)
	require.Greater(t, running, unstarted, "the hung job started before the other came")

	for range 2 {
		await.Value(t, "the worker has a job", worker.confirm)()
	}
	unstarted, running = agesWith(0)
	require.Zero(t, unstarted)
	require.Zero(t, running)
}
