package agent

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"
)

// findTimeout bounds one connection attempt of the ready check. A firewall may drop it without an answer.
const findTimeout = time.Second

// endCheckTimeout bounds the connections of hasEnded, which wait until the server accepts them.
const endCheckTimeout = 10 * time.Second

// server is the address of the handler.
type server struct {
	port int
	// candidates are the addresses on which it may listen. "localhost" means ::1 to some servers,
	// and others bind to the pod's host name.
	candidates []string
	found      atomic.Pointer[string] // the address that last accepted a connection
	claim      serveClaim             // once it is made, its address replaces the candidates

	// first is the connection of the last call of find. It is ahead of all later jobs in the listen queue.
	first net.Conn
	// accepting is closed when the server has accepted first, or has ended.
	accepting atomic.Pointer[chan struct{}]
	// failedToStart is true if the server ended before it accepted first. It has then read none of those jobs.
	failedToStart atomic.Bool
	// waiting is the latest check of hasEnded, until the server accepts it or ends.
	waiting atomic.Pointer[endCheck]
}

// endCheck is a connection without a request. It is ahead of all later jobs in the listen queue.
type endCheck struct {
	done  chan struct{}
	ended bool
}

// serverEnded waits for the check, and reports whether the server ended before it accepted the connection.
func (c *endCheck) serverEnded() bool {
	<-c.done
	return c.ended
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

// find returns nil if the handler accepts a connection, and remembers the address. Calls must not overlap.
func (s *server) find(ctx context.Context) error {
	dialer := net.Dialer{Timeout: findTimeout}
	candidates, claimed := s.candidates, s.claim.made()
	if claimed {
		candidates = []string{s.claim.address()}
	}
	var firstErr error
	for i := range candidates {
		connection, err := dialer.DialContext(ctx, "tcp", candidates[i])
		if err == nil {
			s.found.Store(&candidates[i])
			s.watchStart(ctx, connection.(*net.TCPConn))
			return nil
		}
		if firstErr == nil {
			firstErr = err
		}
	}
	if claimed {
		return s.claim.explain(&connectError{port: s.claim.port, cause: firstErr})
	}
	return &connectError{port: s.port, cause: firstErr}
}

// isServe reports whether find has remembered the address of serve.
func (s *server) isServe() bool { return s.claim.seen.Load() && *s.found.Load() == s.claim.address() }

// watchStart sets failedToStart. gunicorn, for example, opens its port before it imports the app.
func (s *server) watchStart(ctx context.Context, c *net.TCPConn) {
	if s.first != nil {
		_ = s.first.Close()
	}
	s.first = c
	s.failedToStart.Store(false)
	accepting := make(chan struct{})
	s.accepting.Store(&accepting)
	go func() {
		defer close(accepting)
		if s.endsBeforeAccepting(ctx, c) {
			s.failedToStart.Store(true)
		}
	}()
}

// hasEnded reports whether the server's process is gone. A dying process may close its connections before its port,
// so an open port is not enough. A server that is too busy to accept a connection counts as alive after crashPause.
func (s *server) hasEnded(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, endCheckTimeout)
	defer cancel()
	c, err := s.dial(ctx)
	if err != nil {
		return portClosed(err)
	}
	check := &endCheck{done: make(chan struct{})}
	s.waiting.Store(check)
	go func() {
		// The check outlasts this job, because a server may keep its port open for seconds while it exits.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), endCheckTimeout)
		defer cancel()
		check.ended = s.endsBeforeAccepting(ctx, c)
		s.waiting.CompareAndSwap(check, nil)
		close(check.done)
	}()
	select {
	case <-check.done:
		return check.ended
	case <-time.After(crashPause):
		return s.refuses(ctx) // a stalled agent may not have seen the reset yet
	}
}

// endsBeforeAccepting sends no request on c, and waits until the server closes it or ctx ends.
// The kernel resets the connections that are in the listen queue when a port closes.
func (s *server) endsBeforeAccepting(ctx context.Context, c *net.TCPConn) bool {
	defer c.Close()
	defer context.AfterFunc(ctx, func() { _ = c.Close() })()
	_ = c.CloseWrite() // the read reports a reset
	_, err := c.Read(make([]byte, 1))
	return portClosed(err) && s.refuses(ctx) // a living server may reset a connection too
}

// refuses reports whether the port is closed.
func (s *server) refuses(ctx context.Context) bool {
	c, err := s.dial(ctx)
	if err == nil {
		_ = c.Close()
	}
	return portClosed(err)
}

func portClosed(err error) bool {
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, syscall.ECONNRESET)
}

// dial connects to the address that find has remembered.
func (s *server) dial(ctx context.Context) (*net.TCPConn, error) {
	dialer := net.Dialer{KeepAlive: -1} // within one host, a dead peer closes its connections
	connection, err := dialer.DialContext(ctx, "tcp", *s.found.Load())
	switch {
	case err != nil && s.isServe():
		return nil, &connectError{port: s.claim.port, cause: err}
	case err != nil:
		return nil, &connectError{port: s.port, cause: err}
	}
	return connection.(*net.TCPConn), nil
}

// connectError is a failure to connect to the handler.
type connectError struct {
	port  int
	cause error
}

func (e *connectError) Unwrap() error { return e.cause }

func (e *connectError) Error() string {
	return fmt.Sprintf("the handler does not accept connections on port %d: %v", e.port, e.cause)
}
