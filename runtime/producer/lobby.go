package producer

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"
)

// lobby is a listener that keeps each connection until its first byte, for up to idleTimeout.
// Proxies open connections ahead of a request. http.Server counts the time-outs of a first
// request from Accept, so it would close those connections after readHeaderTimeout.
// Proxies also make the TLS handshake ahead, so the lobby makes it too.
type lobby struct {
	net.Listener
	https    *https
	idle     *idleConnections
	arrivals chan arrival // closed when the listener is closed and the lobby is empty
}

// arrival is a result of Accept.
type arrival struct {
	connection net.Conn
	err        error
}

func newLobby(listener net.Listener, secure *https, idle *idleConnections) *lobby {
	l := &lobby{Listener: listener, https: secure, idle: idle, arrivals: make(chan arrival)}
	go l.admit()
	return l
}

// admit accepts connections until the listener is closed.
func (l *lobby) admit() {
	defer close(l.arrivals)
	var waiting sync.WaitGroup
	defer waiting.Wait()
	open, end := context.WithCancel(context.Background())
	defer end()
	for {
		switch connection, err := l.Listener.Accept(); {
		case errors.Is(err, net.ErrClosed):
			return
		case err != nil:
			l.arrivals <- arrival{err: err} // the server pauses, or gives up
		default:
			waiting.Go(func() { l.wait(open, connection) })
		}
	}
}

// wait passes a connection on when its request begins. When ctx ends, it also passes on a new
// connection, whose request is probably on its way. An older one would only delay the stop.
// One that lacks its TLS handshake is closed, because its client knows that it has sent no request.
func (l *lobby) wait(ctx context.Context, connection net.Conn) {
	accepted := time.Now()
	_ = connection.SetReadDeadline(accepted.Add(idleTimeout)) // if it fails, so does the read
	interrupted := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		stopReading(connection)
		close(interrupted)
	})
	l.idle.note(connection, true)
	begun := l.begin(connection)
	l.idle.note(connection, false)
	if !stop() {
		<-interrupted // the server's deadlines must come after that one
	}
	if begun == nil || len(begun.first) == 0 && (ctx.Err() == nil || time.Since(accepted) > readHeaderTimeout) {
		_ = connection.Close()
		return
	}
	l.arrivals <- arrival{connection: begun}
}

// begin waits for the first byte of a request. It returns nil if there is no TLS handshake where one is needed.
func (l *lobby) begin(connection net.Conn) *begunConnection {
	begun := readFirst(connection)
	if l.https == nil {
		return begun
	}
	if secured := l.https.accept(begun); secured != nil {
		return readFirst(secured)
	}
	return nil
}

func readFirst(connection net.Conn) *begunConnection {
	first := make([]byte, 1)
	n, _ := connection.Read(first) // an error shows in n
	return &begunConnection{Conn: connection, first: first[:n]}
}

// Accept returns the next connection that has a request.
func (l *lobby) Accept() (net.Conn, error) {
	next, open := <-l.arrivals
	if !open {
		return nil, net.ErrClosed
	}
	return next.connection, next.err
}

// Close closes the listener and the connections in the lobby.
func (l *lobby) Close() error {
	err := l.Listener.Close()
	for next := range l.arrivals {
		if next.connection != nil {
			_ = next.connection.Close()
		}
	}
	return err
}

// begunConnection is a connection whose first byte was read already.
type begunConnection struct {
	net.Conn
	first []byte
}

// Read returns that byte first.
func (c *begunConnection) Read(p []byte) (int, error) {
	if len(c.first) == 0 {
		return c.Conn.Read(p)
	}
	n := copy(p, c.first)
	c.first = c.first[n:]
	return n, nil
}

// CloseWrite is for http.Server, which ends its answer with it before it closes a connection with unread data.
func (c *begunConnection) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}
