package agent

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"sync/atomic"
	"time"
)

// findTimeout bounds one connection attempt of the ready check. A firewall may drop it without an answer.
const findTimeout = time.Second

// server is the address of the handler.
type server struct {
	port int
	// candidates are the addresses on which it may listen. "localhost" means ::1 to some servers,
	// and others bind to the pod's host name.
	candidates []string
	found      atomic.Pointer[string] // the candidate that last accepted a connection
}

func newServer(port int, podIP string) *server {
	hosts := []string{"127.0.0.1", "::1"}
	if _, err := netip.ParseAddr(podIP); err == nil && !slices.Contains(hosts, podIP) {
		hosts = append(hosts, podIP)
	}
	s := &server{port: port}
	for _, host := range hosts {
		s.candidates = append(s.candidates, net.JoinHostPort(host, strconv.Itoa(port)))
	}
	s.found.Store(&s.candidates[0])
	return s
}

// find returns nil if the handler accepts a connection, and remembers the address.
func (s *server) find(ctx context.Context) error {
	dialer := net.Dialer{Timeout: findTimeout}
	var first error
	for i := range s.candidates {
		connection, err := dialer.DialContext(ctx, "tcp", s.candidates[i])
		if err == nil {
			_ = connection.Close() // nothing was sent
			s.found.Store(&s.candidates[i])
			return nil
		}
		if first == nil {
			first = err
		}
	}
	return &connectError{port: s.port, cause: first}
}

// dial connects to the address that find has remembered.
func (s *server) dial(ctx context.Context) (*net.TCPConn, error) {
	dialer := net.Dialer{KeepAlive: -1} // within one host, a dead peer closes its connections
	connection, err := dialer.DialContext(ctx, "tcp", *s.found.Load())
	if err != nil {
		return nil, &connectError{port: s.port, cause: err}
	}
	return connection.(*net.TCPConn), nil
}

// connectError is a failure to connect to the handler.
type connectError struct {
	port  int
	cause error
}

func (e *connectError) Error() string {
	return fmt.Sprintf("the handler does not accept connections on port %d: %v", e.port, e.cause)
}
