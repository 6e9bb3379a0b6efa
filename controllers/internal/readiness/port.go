package readiness

import (
	"context"
	"net"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
)

const (
	// dialTimeout bounds the wait for a connection that a NetworkPolicy drops. It holds up a reconcile.
	dialTimeout = time.Second
	// unusedPort is one at which no program of a worker's pod listens.
	unusedPort = 1
)

// PortIsOpen reports whether a program of a pod accepts a connection at a port. It sends nothing.
func PortIsOpen(ctx context.Context, pod *corev1.Pod, port int32) bool {
	return acceptsOnly(ctx, pod, port, unusedPort)
}

// acceptsOnly reports whether a pod accepts a connection at one port, and none at another. The proxy of a service mesh accepts
// one at every port, also for a program that listens on 127.0.0.1.
func acceptsOnly(ctx context.Context, pod *corev1.Pod, port, other int32) bool {
	return pod.Status.PodIP != "" && accepts(ctx, pod, port) && !accepts(ctx, pod, other)
}

func accepts(ctx context.Context, pod *corev1.Pod, port int32) bool {
	connection, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(int(port))))
	if err == nil {
		_ = connection.Close()
	}
	return err == nil
}
