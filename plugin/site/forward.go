package site

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/workpull/operator/internal/sleep"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/podenv"
)

const (
	// followInterval is how often a connection checks that its pod is still the active one.
	followInterval = 2 * time.Second
	// idleTimeout ends an unused connection, and with it that check.
	idleTimeout = 30 * time.Second
	// idleConnections is more than the requests that submit --results makes at once. A new connection takes several round trips.
	idleConnections = 32
	// probeTimeout bounds the opening of a port and its first answer.
	probeTimeout = 10 * time.Second
	// maxStatus is more than the status of a producer with 10,000 slots.
	maxStatus = 16 << 20
)

// forwarder connects to the active pod of a Producer. Each connection looks the pod up again, so a
// client that repeats its requests follows a fail-over.
type forwarder struct {
	*cluster
	producer string
}

// dial connects to the admin port. If the producer has none, it connects to the intake, which serves
// the other routes and says why it does not serve all.
func (f *forwarder) dial(ctx context.Context, _, _ string) (_ net.Conn, err error) {
	pod, err := f.activePod(ctx)
	if err != nil {
		return nil, finalIfRefused(err)
	}
	ctx, end := context.WithCancelCause(context.WithoutCancel(ctx))
	go f.follow(ctx, pod.Name, end)
	admin := portOf(pod, podenv.AdminPort, podenv.DefaultAdminPort)
	connection, err := f.open(ctx, pod.Name, admin)
	if errors.Is(err, errNoProducer) {
		if connection, err = f.open(ctx, pod.Name, portOf(pod, podenv.IntakePort, podenv.DefaultIntakePort)); err == nil {
			// The producer may have started between the two attempts.
			if second, err := f.open(ctx, pod.Name, admin); err == nil {
				connection.close()
				connection = second
			}
		}
	}
	if err != nil {
		end(err)
		return nil, finalIfRefused(explainPod(pod, err))
	}
	context.AfterFunc(connection.ended, func() { end(net.ErrClosed) })
	return connection, nil
}

// explainPod names the pod of an error. The ports of a sandbox are not in the network namespace to which the node forwards.
func explainPod(pod *corev1.Pod, err error) error {
	if class := pod.Spec.RuntimeClassName; class != nil && errors.Is(err, errNoProducer) {
		return fmt.Errorf("pod %s: %w; if its runtime class %s is a sandbox such as gVisor or Kata, no port can be forwarded: "+
			"use --url, with --token-file for a caller that has the role Operate", pod.Name, err, *class)
	}
	return fmt.Errorf("pod %s: %w", pod.Name, err)
}

// finalIfRefused marks the errors of the API server that a later attempt would get too.
func finalIfRefused(err error) error {
	if Forbidden(err) || apierrors.IsUnauthorized(err) {
		return httpapi.Final{Err: err}
	}
	return err
}

func (f *forwarder) activePod(ctx context.Context) (*corev1.Pod, error) {
	p, err := f.cluster.producer(ctx, f.producer)
	if apierrors.IsNotFound(err) {
		return nil, httpapi.Final{Err: fmt.Errorf("the Producer %s was deleted", f.producer)}
	}
	if err != nil {
		return nil, err
	}
	if p.Status.ActivePod == "" {
		if ready := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionReady); ready != nil && ready.Message != "" {
			return nil, fmt.Errorf("it has no active pod: %s", ready.Message)
		}
		return nil, errors.New("it has no active pod")
	}
	return f.core.Pods(f.namespace).Get(ctx, p.Status.ActivePod, metav1.GetOptions{})
}

// follow ends a connection when another pod is active. A pod on a lost node closes none.
func (f *forwarder) follow(ctx context.Context, pod string, end context.CancelCauseFunc) {
	for sleep.For(ctx, followInterval) == nil {
		if p, err := f.cluster.producer(ctx, f.producer); err == nil && p.Status.ActivePod != pod && p.Status.ActivePod != "" {
			end(fmt.Errorf("pod %s has taken over", p.Status.ActivePod))
		}
	}
}

// portOf returns the port in a variable of the producer's container.
func portOf(pod *corev1.Pod, variable string, port int) int {
	for i := range pod.Spec.Containers {
		for _, e := range pod.Spec.Containers[i].Env { // the last one of a name counts
			if n, err := strconv.Atoi(e.Value); err == nil && e.Name == variable && pod.Spec.Containers[i].Name == podenv.ProducerContainer {
				port = n
			}
		}
	}
	return port
}

var errNoProducer = errors.New("no producer answers")

// open connects to a port, and checks that this producer answers there. In a pod of an earlier
// release, a sidecar can have the admin port.
func (f *forwarder) open(ctx context.Context, pod string, port int) (*tunnel, error) {
	if port == 0 {
		return nil, errNoProducer
	}
	t, err := f.tunnel(ctx, pod, port)
	if err != nil {
		return nil, err
	}
	answer, keptOpen, err := probe(t)
	if err != nil {
		t.close()
		return nil, fmt.Errorf("%w on port %d: %w", errNoProducer, port, err)
	}
	switch status, err := statusOf(answer); {
	case needsCredentialsOrHTTPS(err): // not final, because a producer that is starting may yet open its admin port
		t.close()
		return nil, fmt.Errorf("the admin port does not answer, and the intake needs credentials or HTTPS: "+
			"if a sidecar listens on the admin port, list it in spec.template.spec.containers[].ports or initContainers[].ports; otherwise set %s to a free port, or use --url", podenv.AdminPort)
	case status == nil || status.Producer != f.producer:
		t.close()
		return nil, fmt.Errorf("%w on port %d, but another server does", errNoProducer, port)
	case !keptOpen: // it is starting, stopping or a standby
		t.close()
		return nil, notAccepting(status)
	}
	return t, nil
}

// probe asks for the producer's status.
func probe(connection net.Conn) (_ *httpapi.Answer, keptOpen bool, _ error) {
	_ = connection.SetDeadline(time.Now().Add(probeTimeout)) // a closed connection fails below
	defer func() { _ = connection.SetDeadline(time.Time{}) }()
	if _, err := io.WriteString(connection, "GET "+statusPath+" HTTP/1.1\r\nHost: localhost\r\n\r\n"); err != nil {
		return nil, false, err
	}
	response, err := http.ReadResponse(bufio.NewReader(io.LimitReader(connection, maxStatus)), nil)
	if err != nil {
		return nil, false, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return &httpapi.Answer{Status: response.StatusCode, Header: response.Header, Body: body}, !response.Close, err
}
