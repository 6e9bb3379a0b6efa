// Package httpserver manages the connections of a producer's HTTP ports. It bounds their number, makes their TLS
// handshakes, and closes idle ones. Its shutdown answers every request that has arrived. It knows nothing of jobs.
package httpserver

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"time"

	"k8s.io/utils/clock"
)

const (
	// ReadTimeout bounds the time to read a request.
	ReadTimeout = 30 * time.Second
	// WriteTimeout bounds the time to read a request and write its answer. It adds 10 s for the queue to store a job,
	// and 10 s for the writing. A handler may set other deadlines.
	WriteTimeout = 50 * time.Second

	readHeaderTimeout = 5 * time.Second
	maxHeaderBytes    = 64 << 10

	// ShutdownGrace is how long Shutdown lets requests go on. It then interrupts them, and waits for their
	// answers for at most interruptGrace.
	ShutdownGrace  = 3 * time.Second
	interruptGrace = 2 * time.Second
)

// Server owns the connections of all ports. It never closes a connection whose request has no answer yet, unless
// Shutdown runs out of time.
type Server struct {
	// After an early answer, the server reads and discards the rest of the request's body. LingerTime bounds that
	// reading, and LingerSilence bounds the wait for the next byte.
	LingerTime, LingerSilence time.Duration
	// Squeeze returns the number by which the limit of connections is divided at the moment. Set it before Serve.
	Squeeze func() int

	logger *slog.Logger
	open   chan struct{} // has a token for each connection of a listener that Limit has returned
	idle   idleConnections
	busy   *busyConnections
	ports  []*Port
}

// New returns a server without ports. MaxConnections is the limit that Limit enforces.
func New(maxConnections int, logger *slog.Logger) *Server {
	return &Server{
		LingerTime: 30 * time.Second, LingerSilence: 5 * time.Second, Squeeze: func() int { return 1 },
		logger: logger, open: make(chan struct{}, maxConnections), busy: newBusyConnections(),
	}
}

// Listen opens a TCP port. The kernel ends each of its connections 150 s after the peer has vanished.
func Listen(address string) (net.Listener, error) {
	config := net.ListenConfig{KeepAliveConfig: net.KeepAliveConfig{Enable: true, Idle: time.Minute, Interval: 15 * time.Second, Count: 6}}
	return config.Listen(context.Background(), "tcp", address)
}

// Port serves one handler.
type Port struct {
	// UnwantedTLS is told of each client that begins a TLS handshake at a port without HTTPS. Set it before Serve.
	UnwantedTLS func(from net.Addr)

	server *http.Server
	https  *HTTPS
	idle   *idleConnections
}

// AddPort returns a port that does not serve yet. With a nil https, the port serves plain HTTP. AddPort is not safe for
// concurrent use.
func (s *Server) AddPort(handler http.Handler, https *HTTPS) *Port {
	p := &Port{UnwantedTLS: func(net.Addr) {}, https: https, idle: &s.idle}
	p.server = &http.Server{
		Handler:           s.lingering(handler),
		ReadHeaderTimeout: readHeaderTimeout, ReadTimeout: ReadTimeout, WriteTimeout: WriteTimeout,
		IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeaderBytes,
		ConnState: func(connection net.Conn, state http.ConnState) {
			s.idle.note(connection, state == http.StateIdle)
			s.busy.note(connection, state)
			if c, ok := connection.(*peekedConnection); ok && state == http.StateNew && https == nil && c.beginsTLS() {
				p.UnwantedTLS(c.RemoteAddr())
			}
		},
		ErrorLog: slog.NewLogLogger(s.logger.Handler(), slog.LevelDebug),
	}
	s.ports = append(s.ports, p)
	return p
}

// Serve returns an error when the listener fails or is closed. The connections that it has accepted are still served.
func (p *Port) Serve(listener net.Listener) error {
	return p.server.Serve(newDeferredListener(listener, p.https, p.idle))
}

// Context returns a context that ends with Interrupt. Handlers must then answer at once.
func (s *Server) Context() context.Context { return s.busy.ctx }

// Interrupt ends Context, and makes every current and future read of a request fail.
func (s *Server) Interrupt() { s.busy.interrupt() }

// AwaitAnswers waits until all requests have their answers. It returns false if the given time ends first. Only one
// goroutine may wait at a time.
func (s *Server) AwaitAnswers(c clock.Clock, within time.Duration) bool {
	timer := c.NewTimer(within)
	defer timer.Stop()
	select {
	case <-s.busy.allAnswered():
		return true
	case <-timer.C():
		return false
	}
}

// Shutdown waits until all requests have their answers, interrupts those that take too long, and closes all
// connections. Each call of Serve must have returned, so that the server knows every accepted connection.
func (s *Server) Shutdown(c clock.Clock) {
	if !s.AwaitAnswers(c, ShutdownGrace) {
		s.Interrupt()
		if !s.AwaitAnswers(c, interruptGrace) {
			s.logger.Warn("closing connections with unfinished HTTP requests")
		}
	}
	for _, p := range s.ports {
		_ = p.server.Close() // only a listener can fail to close, and none is left
	}
}
