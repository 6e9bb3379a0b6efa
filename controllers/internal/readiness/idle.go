package readiness

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
)

const (
	// idleTimeout bounds RunsNoJob and TellNoProducer, for which a reconcile waits.
	idleTimeout = time.Second
	// metricsBytes is how much of a worker's metrics is read.
	metricsBytes = 4 << 20
)

// RunsNoJob reports whether the metrics of a worker that is not ready say that it runs no job, and has no producer that could
// give it one. It returns false without an answer.
func RunsNoJob(ctx context.Context, pod *corev1.Pod) bool {
	p, ok := unreadyProgram(pod)
	if !ok {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, idleTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(p.port))+"/metrics", nil)
	if err != nil {
		return false
	}
	response, err := client.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	missing := map[string]bool{"workpull_worker_jobs_running 0": true, "workpull_worker_registered_endpoints 0": true}
	for lines := bufio.NewScanner(io.LimitReader(response.Body, metricsBytes)); lines.Scan(); {
		delete(missing, lines.Text())
	}
	return len(missing) == 0
}
