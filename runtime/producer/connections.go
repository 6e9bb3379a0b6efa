package producer

import (
	"context"
	"net"
	"net/http"
	"sync"
	"time"
)

// connections knows which clients of the intake still wait for an answer, so that the
// process can give every answer before it ends. http.Server.Shutdown cannot: it drops
// requests that it has not read yet, and cuts off those that take longer than it waits.
type connections struct {
	// accepting ends when no job can be accepted any more. Receiving ends, and accepting
	// with it, when the intake stops waiting for the rest of bodies.
	accepting, receiving       context.Context
	endAccepting, endReceiving context.CancelFunc

	lingerTime, lingerSilence time.Duration // the constants, unless a test sets them

	idle idleConnections
	open chan struct{} // has a token for each connection of the intake's port

	mu    sync.Mutex
	busy  map[net.Conn]struct{} // those that may have a request without an answer
	quiet chan struct{}         // closed when there is none; nil while nobody waits for that
}

func newConnections(limit int) *connections {
	c := &connections{open: make(chan struct{}, limit), busy: map[net.Conn]struct{}{}, lingerTime: lingerTime, lingerSilence: lingerSilence}
	c.receiving, c.endReceiving = context.WithCancel(context.Background())
	c.accepting, c.endAccepting = context.WithCancel(c.receiving)
	return c
}

// note is called by the server with each new state of a connection.
func (c *connections) note(connection net.Conn, state http.ConnState) {
	c.idle.note(connection, state == http.StateIdle)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch state {
	case http.StateNew, http.StateActive:
		c.busy[connection] = struct{}{}
		if c.receiving.Err() != nil {
			stopReading(connection)
		}
	case http.StateIdle, http.StateHijacked, http.StateClosed:
		delete(c.busy, connection)
	}
	c.tell()
}

// allAnswered returns a channel that is closed when no request is without an answer.
func (c *connections) allAnswered() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	quiet := make(chan struct{})
	c.quiet = quiet
	c.tell()
	return quiet
}

// tell closes quiet when no request is without an answer. The caller holds mu.
func (c *connections) tell() {
	if len(c.busy) == 0 && c.quiet != nil {
		close(c.quiet)
		c.quiet = nil
	}
}

// hurry ends every wait for a client or for a job, so that the answers are given now.
func (c *connections) hurry() {
	c.endReceiving()
	c.mu.Lock()
	defer c.mu.Unlock()
	for connection := range c.busy {
		stopReading(connection)
	}
}

func stopReading(connection net.Conn) {
	_ = connection.SetReadDeadline(time.Unix(1, 0)) // it fails where the client is gone
}
