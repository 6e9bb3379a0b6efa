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

// The listener holds at most maxFresh connections that are younger than freshTime. So a burst of clients is accepted only as
// fast as it is served, and its bodies wait in the kernel's queue, where they cost the container nothing.
const maxFresh, freshTime = 128, 250 * time.Millisecond

// deferredListener returns a connection from Accept only when its first byte has come, as TCP_DEFER_ACCEPT does.
// It holds the connection for up to idleTimeout until then.
// Proxies open connections ahead of a request. http.Server counts the time-outs of a first
// request from Accept, so it would close those connections after readHeaderTimeout.
// Proxies also make the TLS handshake ahead, so this listener makes it too.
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
				l.wait(open, connection)
			})
		}
	}
}

// wait passes a connection on when its request begins.
func (l *deferredListener) wait(ctx context.Context, connection net.Conn) {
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

// awaitByte returns nil if no byte comes. When ctx ends, it also returns a new connection without one,
// whose request is probably on its way. An older one would only delay the stop.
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

// awaitByteOverTLS lets the handshake go on briefly after the end of ctx, because a client sends its request with the last message.
func (l *deferredListener) awaitByteOverTLS(ctx context.Context, connection *peekedConnection) *peekedConnection {
	lift := limitTime(ctx, connection, readHeaderTimeout, lastHandshakes)
	secured := l.https.accept(connection)
	lift()
	if secured == nil {
		return nil
	}
	return l.awaitByte(ctx, secured)
}

// limitTime gives a connection a deadline, and another one when ctx ends. After lift, it has none.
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

// Read returns that byte first.
func (c *peekedConnection) Read(p []byte) (int, error) {
	if len(c.first) == 0 {
		return c.Conn.Read(p)
	}
	n := copy(p, c.first)
	c.first = c.first[n:]
	return n, nil
}

// CloseWrite is for http.Server, which ends its answer with it before it closes a connection with unread data.
func (c *peekedConnection) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}
