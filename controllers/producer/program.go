package producer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/internal/podenv"
)

const (
	// askTimeout bounds the wait for a pod's answer, which holds up the reconcile.
	askTimeout = 2 * time.Second
	// statusBytes is more than a producer with 1,000 workers of 100 endpoints says.
	statusBytes = 64 << 20
)

// statusClient asks pods without a proxy, and follows no redirect.
var statusClient = &http.Client{
	Transport:     &http.Transport{DisableKeepAlives: true},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// programStatus is what the program of a producer's pod says of itself.
type programStatus struct {
	active                                      bool
	Waiting, InFlight, Delayed, Scheduled, Dead int
}

// ask returns the status of a pod's program, and nil before there is one.
func ask(ctx context.Context, pod *corev1.Pod) (*programStatus, error) {
	if pod.Status.PodIP == "" {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	url := "http://" + net.JoinHostPort(pod.Status.PodIP, healthPort(pod)) + podenv.SummaryPath
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	response, err := statusClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	// A standby answers 503, and so does a producer that starts.
	if response.StatusCode != http.StatusOK && response.StatusCode != http.StatusServiceUnavailable {
		return nil, fmt.Errorf("GET %s: %s", url, response.Status)
	}
	s := &programStatus{active: response.StatusCode == http.StatusOK}
	if err := json.NewDecoder(io.LimitReader(response.Body, statusBytes)).Decode(s); err != nil {
		return nil, fmt.Errorf("GET %s: %w", url, err)
	}
	return s, nil
}

// healthPort returns the port that a pod's program was told to serve its probes on.
func healthPort(pod *corev1.Pod) string {
	for _, c := range pod.Spec.Containers {
		for _, variable := range c.Env {
			if c.Name == podenv.ProducerContainer && variable.Name == podenv.HealthPort {
				return variable.Value
			}
		}
	}
	return strconv.Itoa(podenv.DefaultHealthPort)
}

// unfinished asks a producer's pod how many accepted jobs it holds that are not done.
func unfinished(ctx context.Context, pod *corev1.Pod) (int, error) {
	s, err := ask(ctx, pod)
	switch {
	case err != nil || s == nil:
		return 0, err
	case !s.active:
		return 0, errors.New("the producer is not responding")
	}
	return s.Waiting + s.InFlight + s.Delayed + s.Scheduled + s.Dead, nil
}
