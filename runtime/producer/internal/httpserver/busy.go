package httpserver

import (
	"context"
	"net"
	"net/http"
	"sync"
	"time"
)

// busyConnections holds every connection that may have an unanswered request, so that the process can give all answers
// before it ends. http.Server.Shutdown cannot ensure that. It drops the requests that it has not read yet, and cuts off
// those that take longer than it waits.
type busyConnections struct {
	ctx    context.Context // ends with interrupt
	cancel context.CancelFunc

	mu       sync.Mutex
	all      map[net.Conn]struct{}
	answered chan struct{} // closed when no connection is busy; nil while no caller waits for that
}

func newBusyConnections() *busyConnections {
	c := &busyConnections{all: map[net.Conn]struct{}{}}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	return c
}

// note is called by the server with each new state of a connection.
func (c *busyConnections) note(connection net.Conn, state http.ConnState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch state {
	case http.StateNew, http.StateActive:
		c.all[connection] = struct{}{}
		if c.ctx.Err() != nil {
			stopReading(connection)
		}
	case http.StateIdle, http.StateHijacked, http.StateClosed:
		delete(c.all, connection)
	}
	c.signalIfEmpty()
}

// allAnswered returns a channel that is closed when every request has its answer. The channel of an earlier call is
// then never closed.
func (c *busyConnections) allAnswered() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	answered := make(chan struct{})
	c.answered = answered
	c.signalIfEmpty()
	return answered
}

// signalIfEmpty closes the channel answered if no connection is busy. The caller holds mu.
func (c *busyConnections) signalIfEmpty() {
	if len(c.all) == 0 && c.answered != nil {
		close(c.answered)
		c.answered = nil
	}
}

// interrupt makes every read from a client fail, so that the handlers answer now.
func (c *busyConnections) interrupt() {
	c.cancel()
	c.mu.Lock()
	defer c.mu.Unlock()
	for connection := range c.all {
		stopReading(connection)
	}
}

func stopReading(connection net.Conn) {
	_ = connection.SetReadDeadline(time.Unix(1, 0)) // it fails only if the client is gone
}
