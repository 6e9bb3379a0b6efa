package site

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"
	"k8s.io/streaming/pkg/httpstream"
)

// tunnel is a connection to a port of a pod, through the API server. Unlike kubectl port-forward, it
// opens no port on this machine, where other users could connect.
type tunnel struct {
	net.Conn                 // our end of a pipe
	ended    context.Context // its cause is why the tunnel has ended
	end      context.CancelCauseFunc
}

func (t *tunnel) close() { t.end(net.ErrClosed) }

func (t *tunnel) Close() error {
	t.close()
	return nil
}

func (t *tunnel) Read(p []byte) (int, error) {
	n, err := t.Conn.Read(p)
	return n, t.explain(err)
}

func (t *tunnel) Write(p []byte) (int, error) {
	n, err := t.Conn.Write(p)
	return n, t.explain(err)
}

// explain replaces an error of the pipe by its cause.
func (t *tunnel) explain(err error) error {
	if err == nil {
		return nil
	}
	return cmp.Or(context.Cause(t.ended), err)
}

// needsSPDY reports whether the API server or a proxy before it refuses WebSockets.
func needsSPDY(err error) bool {
	return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
}

// tunnel connects to a port. The connection lasts until it is closed, or ctx ends.
func (c *cluster) tunnel(ctx context.Context, pod string, port int) (*tunnel, error) {
	ours, theirs := net.Pipe()
	t := &tunnel{Conn: ours}
	t.ended, t.end = context.WithCancelCause(ctx)
	context.AfterFunc(t.ended, func() { _ = theirs.Close() }) // a pipe closes without an error
	connected := make(chan struct{})
	go func() { t.end(c.relay(t.ended, pod, port, theirs, connected)) }() // client-go cannot cancel the handshake
	select {
	case <-connected:
		return t, nil
	case <-t.ended.Done():
	case <-time.After(probeTimeout):
		t.end(fmt.Errorf("no port was forwarded within %s", probeTimeout))
	}
	return nil, context.Cause(t.ended)
}

// relay copies between a local connection and a port, and returns why that has ended.
func (c *cluster) relay(ctx context.Context, pod string, port int, local net.Conn, connected chan<- struct{}) error {
	streams, err := c.upgrade(pod)
	if err != nil {
		return fmt.Errorf("forward a port: %w", err)
	}
	context.AfterFunc(ctx, func() { _ = streams.Close() }) // nothing is left to send
	header := http.Header{}
	header.Set(corev1.PortHeader, strconv.Itoa(port))
	header.Set(corev1.PortForwardRequestIDHeader, "0")
	header.Set(corev1.StreamType, corev1.StreamTypeError)
	report, err := streams.CreateStream(header)
	if err != nil {
		return fmt.Errorf("forward a port: %w", err)
	}
	_ = report.Close() // only our side of it
	header.Set(corev1.StreamType, corev1.StreamTypeData)
	data, err := streams.CreateStream(header)
	if err != nil {
		return fmt.Errorf("forward a port: %w", err)
	}
	close(connected)

	failure := make(chan error, 1)
	go func() {
		if text, _ := io.ReadAll(io.LimitReader(report, 4<<10)); len(text) > 0 {
			failure <- errors.New(lastCause(string(text)))
		}
	}()
	go func() { _, _ = io.Copy(data, local) }() // a broken stream also ends the other direction
	copied := make(chan struct{})
	go func() {
		defer close(copied)
		_, _ = io.Copy(local, data)
	}()
	select {
	case err := <-failure:
		return err
	case <-copied:
		return io.EOF
	}
}

// upgrade opens the streams of pods/portforward as kubectl does.
func (c *cluster) upgrade(pod string) (httpstream.Connection, error) {
	address := c.core.RESTClient().Post().Namespace(c.namespace).Resource("pods").Name(pod).SubResource("portforward").Timeout(0).URL()
	transport, upgrader, err := spdy.RoundTripperFor(c.config)
	if err != nil {
		return nil, err
	}
	websocket, err := portforward.NewSPDYOverWebsocketDialerForStreaming(address, c.config)
	if err != nil {
		return nil, err
	}
	plain := spdy.NewDialerForStreaming(upgrader, &http.Client{Transport: transport}, http.MethodPost, address)
	streams, _, err := portforward.NewFallbackDialerForStreaming(websocket, plain, needsSPDY).Dial(portforward.PortForwardProtocolV1Name)
	return streams, err
}

// lastCause leaves out the ids of the sandbox and the namespace that a container runtime puts first.
func lastCause(message string) string {
	return strings.TrimSpace(message[strings.LastIndex(message, ": ")+1:])
}
