package httpserver

import (
	"container/list"
	"net"
	"sync"
	"time"
)

const (
	// idleTimeout is how long a connection may be without a request. A proxy answers 502 if its
	// request crosses the close, so the proxy has to close first. Google's load balancers do
	// after 600 s, Envoy after an hour, and the Application Load Balancer of AWS after at most 4000 s.
	idleTimeout = 2 * time.Hour
	// Beyond maxIdle idle connections, each further one closes the oldest, if that has been idle for
	// crowdedIdleTimeout. That bounds the memory for a client that leaves a connection open with each request.
	maxIdle            = 2000
	crowdedIdleTimeout = 2 * time.Minute
)

// idleConnections are the connections that wait for a request, in the order in which they became idle. The zero value is ready for use.
type idleConnections struct {
	mu     sync.Mutex
	order  list.List // of idleConnection, the oldest first
	places map[net.Conn]*list.Element
}

type idleConnection struct {
	net.Conn
	since time.Time
}

// note records whether a connection is idle. Each connection that becomes idle closes
// at most one other, which keeps their number from growing.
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

// closeOldest closes the connection that has been idle for the longest time, if that is at least age.
func (c *idleConnections) closeOldest(age time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.order.Len() > 0 {
		c.evict(age)
	}
}

// evict needs mu and an idle connection.
func (c *idleConnections) evict(age time.Duration) {
	if oldest, _ := c.order.Front().Value.(idleConnection); time.Since(oldest.since) >= age {
		c.remove(oldest.Conn)
		go func() { _ = oldest.Close() }() // it has no request; with TLS, Close writes and can wait for the peer
	}
}

// remove needs mu.
func (c *idleConnections) remove(connection net.Conn) {
	if place, ok := c.places[connection]; ok {
		c.order.Remove(place)
		delete(c.places, connection)
	}
}
