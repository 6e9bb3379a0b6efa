// Package pipetest connects the clients and the server of a test in the virtual time of testing/synctest.
package pipetest

import (
	"net"
	"sync"
	"syscall"
	"testing/synctest"
)

// Listener accepts the connections that Dial makes.
type Listener struct {
	connections chan net.Conn
	close       func()
}

// NewListener must be called inside the bubble of synctest.
func NewListener() *Listener {
	l := &Listener{connections: make(chan net.Conn)}
	l.close = sync.OnceFunc(func() { close(l.connections) })
	return l
}

// Accept implements net.Listener.
func (l *Listener) Accept() (net.Conn, error) {
	switch connection, open := <-l.connections; {
	case !open:
		return nil, net.ErrClosed
	case connection == nil:
		return nil, &net.OpError{Op: "accept", Err: syscall.EMFILE}
	default:
		return connection, nil
	}
}

// Close implements net.Listener.
func (l *Listener) Close() error { l.close(); return nil }

// Addr implements net.Listener.
func (l *Listener) Addr() net.Addr { return &net.TCPAddr{} }

// FailOnce makes one Accept return a temporary error.
func (l *Listener) FailOnce() { l.connections <- nil }

// Dial returns the client's end of a new connection, once all other goroutines of the test are blocked.
func (l *Listener) Dial() net.Conn {
	client, server := net.Pipe()
	l.connections <- server
	synctest.Wait()
	return client
}
