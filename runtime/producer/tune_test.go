package producer

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/workpull"
)

// The operator writes other settings on the pod. The producer goes on with them, and
// keeps the jobs that are in its memory.
func TestSettingsChangeWhileItRuns(t *testing.T) {
	client, err := kubernetes.NewForConfig(sharedAPIServer(t))
	require.NoError(t, err)
	pods := client.CoreV1().Pods("default")
	_, err = pods.Create(t.Context(), &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: "thumbs-0"},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "producer", Image: "none"}}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	annotate := func(values map[string]string) {
		t.Helper()
		text, err := json.Marshal(values)
		require.NoError(t, err)
		patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"annotations": map[string]string{podenv.SettingsAnnotation: string(text)}}})
		require.NoError(t, err)
		_, err = pods.Patch(t.Context(), "thumbs-0", types.MergePatchType, patch, metav1.PatchOptions{})
		require.NoError(t, err)
	}

	p, r := inProcess(t, settings(t, map[string]string{podenv.PodName: "thumbs-0", podenv.MaxPending: "2", podenv.Backoff: "1h", podenv.BackoffMax: "1h"}))
	p.pods = node.NewPods(client.CoreV1(), "default", p.logger)
	r.runs(t, p)
	r.becomesReady(t, "the producer is ready")
	for _, id := range []string{"a", "b"} {
		r.answers(t, 202, "POST", "/v1/jobs?id="+id, "x")
	}
	r.answers(t, 429, "POST", "/v1/jobs?id=c", "x")
	before, _ := r.until(t, "two jobs wait", func(s Status) bool { return s.Waiting == 2 })
	require.Equal(t, "2", before.Settings[podenv.MaxPending])

	annotate(map[string]string{podenv.JobTimeout: "1ns"})
	r.logged(t, `setting WORKPULL_JOB_TIMEOUT (--job-timeout) is \"1ns\": want at least 1s, or 0s for no time-out`)
	annotate(map[string]string{podenv.MaxPending: "3", podenv.MaxJobBytes: "10", podenv.MaxAttempts: "1", podenv.RetryInterval: "20ms", podenv.DeduplicationWindow: "1m", podenv.JobTimeout: "2h"})
	s, _ := r.until(t, "the settings are in force", func(s Status) bool { return s.Settings[podenv.MaxPending] == "3" })
	require.Equal(t, before.Since, s.Since, "it is the same process")
	require.Equal(t, 2, s.Waiting, "with the same jobs")
	require.Equal(t, map[string]string{
		podenv.MaxPending: "3", podenv.MaxJobBytes: "10", podenv.MaxAttempts: "1", podenv.RetryInterval: "20ms",
		podenv.Backoff: "1h0m0s", podenv.BackoffMax: "1h0m0s", podenv.JobTimeout: "2h0m0s",
		podenv.RateLimitJobs: "0", podenv.RateLimitInterval: "1s", podenv.GroupConcurrency: "0",
		podenv.BreakerFailedJobs:   "10",
		podenv.DeduplicationWindow: "1m0s", podenv.QueueAttempts: "3", podenv.QueueBackoff: "100ms",
	}, s.Settings, "what the annotation does not name is as at the start")
	r.answers(t, 413, "POST", "/v1/jobs?id=c", strings.Repeat("x", 11))
	r.answers(t, 202, "POST", "/v1/jobs?id=c", "x")
	r.answers(t, 429, "POST", "/v1/jobs?id=d", "x")

	// One value that is refused changes none.
	annotate(map[string]string{podenv.MaxPending: "4", podenv.MaxAttempts: "none"})
	r.logged(t, `setting WORKPULL_MAX_ATTEMPTS (--max-attempts) is \"none\": want a whole number from 1 to 1000`)
	require.Equal(t, "3", r.status(t).Settings[podenv.MaxPending])

	spawnScripted(t, p, func(d *workpull.Delivery) (proto.Message, error) {
		deadline, _ := d.Deadline()
		return workpull.NewRejected(d, time.Until(deadline).Round(time.Hour).String())
	})
	for _, id := range []string{"a", "b", "c"} {
		r.becomes(t, id, Dead)
		require.Equal(t, "2h0m0s", r.job(t, id).Reason)
	}

	// Limits are set, changed and removed.
	shows := func(metric string) {
		t.Helper()
		await.True(t, metric, func() bool {
			_, metrics := r.get(t, podenv.MetricsPath)
			return strings.Contains(metrics, "\n"+metric+"\n")
		})
	}
	limit := func(jobs, ofGroup string) {
		t.Helper()
		annotate(map[string]string{podenv.MaxPending: "100", podenv.MaxAttempts: "1",
			podenv.RateLimitJobs: jobs, podenv.RateLimitInterval: "24h", podenv.GroupConcurrency: ofGroup})
		r.logged(t, podenv.RateLimitJobs+`":"`+jobs+`"`)
	}
	limit("1", "1")
	for _, id := range []string{"d", "e", "f", "g"} {
		require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id="+id, "x", "Workpull-Group", "acme").code)
	}
	r.becomes(t, "d", Dead)
	shows("workpull_jobs_blocked 2")
	shows("workpull_groups 1")
	limit("2", "2")
	r.becomes(t, "e", Dead)
	shows("workpull_jobs_blocked 0")
	shows("workpull_jobs_waiting 2")
	limit("0", "0")
	r.becomes(t, "g", Dead)
	shows("workpull_rate_limit_wait_seconds 0")

	// The circuit breaker gets a lower threshold amid failures.
	annotate(map[string]string{podenv.BreakerFailedJobs: "1"})
	r.logged(t, `setting WORKPULL_BREAKER_FAILED_JOBS (--breaker-failed-jobs) is \"1\"`)
	annotate(map[string]string{podenv.BreakerFailedJobs: "2"})
	shows("workpull_circuit_breaker_tripped 1")
}

// FuzzSettings checks that the settings which a producer shows are read back unchanged.
func FuzzSettings(f *testing.F) {
	var first Settings
	require.NoError(f, node.Parse(&first, map[string]string{podenv.Producer: "jobs"}))
	for name, value := range first.changeable() {
		f.Add(name, value+"\r\n")
	}
	f.Fuzz(func(t *testing.T, name, value string) {
		if next, err := first.changed(map[string]string{name: value}); err == nil {
			again, err := first.changed(next.changeable())
			require.NoError(t, err)
			require.Equal(t, next, again)
		}
	})
}
