package readiness

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/internal/podenv"
)

func TestRunsNoJob(t *testing.T) {
	const metrics = "# TYPE workpull_worker_jobs_running gauge\nworkpull_worker_jobs_running %d\nworkpull_worker_registered_endpoints %d\n"
	for body, want := range map[string]bool{
		fmt.Sprintf(metrics, 0, 0): true, fmt.Sprintf(metrics, 10, 0): false, fmt.Sprintf(metrics, 0, 1): false, "": false, "404 page not found": false,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, body) }))
		port := strconv.Itoa(server.Listener.Addr().(*net.TCPAddr).Port)
		pod := &corev1.Pod{
			Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: podenv.WorkerContainer, Env: []corev1.EnvVar{{Name: podenv.HealthPort, Value: port}}}}},
			Status: corev1.PodStatus{PodIP: "127.0.0.1", ContainerStatuses: []corev1.ContainerStatus{
				{Name: podenv.WorkerContainer, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}},
		}
		require.Equal(t, want, RunsNoJob(t.Context(), pod), body)
		server.Close()
	}
}
