package readiness

import (
	"context"
	"net"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// dialTimeout bounds the wait for a connection that a NetworkPolicy drops. It holds up a reconcile.
const dialTimeout = time.Second

// PortIsOpen reports whether a pod accepts a connection at a port. It sends nothing.
func PortIsOpen(ctx context.Context, pod *corev1.Pod, port int32) bool {
	if pod.Status.PodIP == "" {
		return false
	}
	connection, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(int(port))))
	if err == nil {
		_ = connection.Close()
	}
	return err == nil
}
