package httpserver

import (
	"container/list"
	"net"
	"sync"
	"time"
)

const (
	// idleTimeout is how long a connection may be without a request. A proxy answers 502 if it sends a request just as
	// the server closes the connection, so the proxy has to close first. Google's load balancers close after 600 s,
	// Envoy after an hour, and the Application Load Balancer of AWS after at most 4000 s.
	idleTimeout = 2 * time.Hour
	// While more than maxIdle connections are idle, each newly idle connection closes the oldest one, if that one has
	// been idle for crowdedIdleTimeout. This bounds the memory for a client that leaves a connection open after each
	// request.
	maxIdle            = 2000
	crowdedIdleTimeout = 2 * time.Minute
)

// idleConnections holds the connections that wait for a request, in the order in which they became idle. The zero value
// is ready for use.
type idleConnections struct {
	mu     sync.Mutex
	order  list.List // of idleConnection, the oldest first
	places map[net.Conn]*list.Element
}

type idleConnection struct {
	net.Conn
	since time.Time
}

// note records whether a connection is idle. Beyond maxIdle, a newly idle connection closes at most one other, which is
// enough to keep their number from growing.
func (c *idleConnections) note(connection net.Conn, idle bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.remove(connection)
	if !idle {
		return
	}
	if c.places == nil {
		c.places = map[net.Conn]*list.Element{}
	}
	c.places[connection] = c.order.PushBack(idleConnection{connection, time.Now()})
	if c.order.Len() > maxIdle {
		c.evict(crowdedIdleTimeout)
	}
}

// closeOldest closes the connection that has been idle longest, if it has been idle for at least age.
func (c *idleConnections) closeOldest(age time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.order.Len() > 0 {
		c.evict(age)
	}
}

// evict is closeOldest for a caller that holds mu. There must be an idle connection.
func (c *idleConnections) evict(age time.Duration) {
	if oldest, _ := c.order.Front().Value.(idleConnection); time.Since(oldest.since) >= age {
		c.remove(oldest.Conn)
		// The connection has no request, so an error does not matter. Close runs in a goroutine, because with TLS it
		// writes and can wait for the peer.
		go func() { _ = oldest.Close() }()
	}
}

// remove forgets a connection. The caller holds mu.
func (c *idleConnections) remove(connection net.Conn) {
	if place, ok := c.places[connection]; ok {
		c.order.Remove(place)
		delete(c.places, connection)
	}
}
