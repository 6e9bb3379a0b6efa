package httpserver

import (
	"net"
	"sync"
	"time"
)

const (
	// At the limit of connections, the listener makes room by closing one that has been idle for evictAfter.
	evictAfter = time.Second
	// evictPoll is how often the listener looks for such a connection.
	evictPoll = 100 * time.Millisecond
)

// limitedListener returns a connection from Accept only while the number of open connections is below the server's
// limit. That bounds their memory. Further clients wait in the kernel's queue.
type limitedListener struct {
	net.Listener
	open    chan struct{} // has a token for each connection
	squeeze func() int
	idle    *idleConnections
	closed  chan struct{}
	once    sync.Once
}

// Limit returns a listener whose connections count towards the server's limit.
func (s *Server) Limit(l net.Listener) net.Listener {
	return &limitedListener{Listener: l, open: s.open, squeeze: s.Squeeze, idle: &s.idle, closed: make(chan struct{})}
}

// Connections returns the number of open connections that count towards the limit, and the limit.
func (s *Server) Connections() (open, limit int) { return len(s.open), cap(s.open) / s.Squeeze() }

// CloseOldestIdle closes the connection that has been idle longest, if it has been idle for at least a second.
func (s *Server) CloseOldestIdle() { s.idle.closeOldest(evictAfter) }

// Accept holds the next connection back until there is room for it.
func (l *limitedListener) Accept() (net.Conn, error) {
	connection, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	counted := &countedConnection{peekedConnection: peekedConnection{Conn: connection}, end: sync.OnceFunc(func() { <-l.open })}
	select {
	case l.room() <- struct{}{}:
		return counted, nil
	default:
	}
	for {
		l.idle.closeOldest(evictAfter)
		select {
		case l.room() <- struct{}{}:
			return counted, nil
		case <-time.After(evictPoll):
		case <-l.closed:
			_ = connection.Close()
			return nil, net.ErrClosed
		}
	}
}

// room returns the channel that takes a token, or nil while the connections are at a limit that is lower than usual.
func (l *limitedListener) room() chan<- struct{} {
	if squeeze := l.squeeze(); squeeze > 1 && len(l.open) >= cap(l.open)/squeeze {
		return nil
	}
	return l.open
}

// Close also ends the wait of Accept.
func (l *limitedListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return l.Listener.Close()
}

// countedConnection holds one token of the server's limit, and releases it when the connection is closed.
type countedConnection struct {
	peekedConnection // embedded only for its method CloseWrite
	end              func()
}

// Close may be called more than once.
func (c *countedConnection) Close() error {
	defer c.end()
	return c.Conn.Close()
}
