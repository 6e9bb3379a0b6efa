package httpserver

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"
)

// lastHandshakes is how long TLS handshakes may delay the stop.
const lastHandshakes = time.Second

// The listener accepts no connection while maxFresh others are younger than freshTime and still wait to be served. So a
// burst of clients is accepted only as fast as it is served. The other clients' bodies wait in the kernel's queue,
// where they do not count towards the container's memory.
const maxFresh, freshTime = 128, 250 * time.Millisecond

// deferredListener returns a connection from Accept only when the first byte of its request has arrived, as
// TCP_DEFER_ACCEPT does. It holds the connection for up to idleTimeout until then.
//
// Proxies open connections before they have a request. http.Server counts the time-outs of a first request from Accept,
// so it would close those connections after readHeaderTimeout. Proxies also make the TLS handshake in advance, so this
// listener makes the handshake before it waits for the request.
type deferredListener struct {
	net.Listener
	https    *HTTPS
	idle     *idleConnections
	arrivals chan arrival // closed when the listener is closed and holds no connection
}

// arrival is a result of Accept.
type arrival struct {
	connection net.Conn
	err        error
}

func newDeferredListener(listener net.Listener, secure *HTTPS, idle *idleConnections) *deferredListener {
	l := &deferredListener{Listener: listener, https: secure, idle: idle, arrivals: make(chan arrival)}
	go l.acceptAll()
	return l
}

// acceptAll accepts connections until the listener is closed.
func (l *deferredListener) acceptAll() {
	defer close(l.arrivals)
	var waiting sync.WaitGroup
	defer waiting.Wait()
	open, end := context.WithCancel(context.Background())
	defer end()
	fresh := make(chan struct{}, maxFresh)
	for {
		fresh <- struct{}{}
		switch connection, err := l.Listener.Accept(); {
		case errors.Is(err, net.ErrClosed):
			return
		case err != nil:
			<-fresh
			l.arrivals <- arrival{err: err} // the server pauses, or gives up
		default:
			leave := sync.OnceFunc(func() { <-fresh })
			timer := time.AfterFunc(freshTime, leave)
			waiting.Go(func() {
				defer leave()
				defer timer.Stop()
				l.awaitRequest(open, connection)
			})
		}
	}
}

// awaitRequest passes a connection to Accept when its request begins. It closes a connection on which no request
// begins.
func (l *deferredListener) awaitRequest(ctx context.Context, connection net.Conn) {
	peeked := l.awaitByte(ctx, connection)
	if peeked != nil && l.https != nil {
		peeked = l.awaitByteOverTLS(ctx, peeked)
	}
	if peeked == nil {
		_ = connection.Close()
		return
	}
	l.arrivals <- arrival{connection: peeked}
}

// awaitByte waits for the first byte of a connection, and returns nil if none arrives. When ctx ends, a connection that
// has waited for at most readHeaderTimeout is returned without a byte, because its request is probably on its way. An
// older connection would only delay the stop.
func (l *deferredListener) awaitByte(ctx context.Context, connection net.Conn) *peekedConnection {
	began := time.Now()
	defer limitTime(ctx, connection, idleTimeout, 0)()
	l.idle.note(connection, true)
	defer l.idle.note(connection, false)
	first := make([]byte, 1)
	n, _ := connection.Read(first) // an error shows in n
	if n == 0 && (ctx.Err() == nil || time.Since(began) > readHeaderTimeout) {
		return nil
	}
	return &peekedConnection{Conn: connection, first: first[:n]}
}

// awaitByteOverTLS makes the TLS handshake, and then waits for the first byte of the request. The handshake may go on
// briefly after ctx has ended, because a client sends its request together with its last handshake message.
func (l *deferredListener) awaitByteOverTLS(ctx context.Context, connection *peekedConnection) *peekedConnection {
	lift := limitTime(ctx, connection, readHeaderTimeout, lastHandshakes)
	secured := l.https.accept(connection)
	lift()
	if secured == nil {
		return nil
	}
	return l.awaitByte(ctx, secured)
}

// limitTime sets a connection's deadline to limit from now. When ctx ends, the deadline moves to afterEnd from then.
// The function lift removes the deadline.
func limitTime(ctx context.Context, connection net.Conn, limit, afterEnd time.Duration) (lift func()) {
	_ = connection.SetDeadline(time.Now().Add(limit)) // if it fails, so does the next read
	interrupted := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		_ = connection.SetDeadline(time.Now().Add(afterEnd))
		close(interrupted)
	})
	return func() {
		if !stop() {
			<-interrupted
		}
		_ = connection.SetDeadline(time.Time{})
	}
}

// Accept returns the next connection that has a request.
func (l *deferredListener) Accept() (net.Conn, error) {
	next, open := <-l.arrivals
	if !open {
		return nil, net.ErrClosed
	}
	return next.connection, next.err
}

// Close closes the listener and the connections that it holds.
func (l *deferredListener) Close() error {
	err := l.Listener.Close()
	for next := range l.arrivals {
		if next.connection != nil {
			_ = next.connection.Close()
		}
	}
	return err
}

// peekedConnection is a connection whose first byte was read already, and is read again.
type peekedConnection struct {
	net.Conn
	first []byte
}

// beginsTLS reports whether the peeked byte is the type of a TLS handshake record. It is false after the first Read.
func (c *peekedConnection) beginsTLS() bool { return len(c.first) > 0 && c.first[0] == 22 }

// Read returns the peeked byte before any other.
func (c *peekedConnection) Read(p []byte) (int, error) {
	if len(c.first) == 0 {
		return c.Conn.Read(p)
	}
	n := copy(p, c.first)
	c.first = c.first[n:]
	return n, nil
}

// CloseWrite passes the call on. http.Server calls it to end its answer before it closes a connection with unread data.
func (c *peekedConnection) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}
