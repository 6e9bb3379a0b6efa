// Package connpool lends the connections to one host. Take opens few at a time, and only while a caller waits. So a burst of short
// calls needs few handshakes, and a long call still holds up no other.
package connpool

import (
	"container/list"
	"context"
	"slices"
	"sync"
	"time"
)

const (
	// maxIdle is how long an unused connection is lent again. After 30 s, GoAkt would replace it during the call.
	maxIdle = 20 * time.Second
	// A pool has one dial under way, and one more for each dialSpacing of the round trip. So a distant
	// host gets no more handshakes in a second than a near one.
	dialSpacing = 5 * time.Millisecond
	maxDials    = 32
	// redialPause follows a failed dial while other connections work.
	redialPause = 50 * time.Millisecond
)

// Dial returns a new connection, and its round trip in the network if that is known.
type Dial[C any] func() (connection C, roundTrip time.Duration, err error)

// Pool is safe for concurrent use.
type Pool[C any] struct {
	dial   Dial[C]
	hangUp func(C)

	mu        sync.Mutex
	idle      []idle[C] // the oldest first
	waiting   list.List // of chan loan[C]
	lent      int
	dialing   int
	roundTrip time.Duration // of the latest connection
	closed    bool
}

type idle[C any] struct {
	connection C
	since      time.Time
}

type loan[C any] struct {
	connection C
	err        error
}

// New returns an empty pool. The dial needs its own time-out: it outlives a caller that gives up, and serves the next one.
func New[C any](dial Dial[C], hangUp func(C)) *Pool[C] {
	return &Pool[C]{dial: dial, hangUp: hangUp}
}

// Take returns a connection for Return or Discard. Callers are served in order. A failed dial is their error only if no
// connection is lent, because a host may refuse new connections and serve old ones.
func (p *Pool[C]) Take(ctx context.Context) (C, error) {
	p.mu.Lock()
	if connection, ok := p.lendIdle(); ok {
		p.mu.Unlock()
		return connection, nil
	}
	turn := make(chan loan[C], 1)
	place := p.waiting.PushBack(turn)
	p.beginDials()
	p.mu.Unlock()
	select {
	case l := <-turn:
		return l.connection, l.err
	case <-ctx.Done():
	}
	p.mu.Lock()
	p.waiting.Remove(place)
	p.mu.Unlock()
	if len(turn) > 0 {
		if l := <-turn; l.err == nil {
			p.Return(l.connection)
		}
	}
	var none C
	return none, ctx.Err()
}

// TakeOr is Take without a wait. If no connection is idle, it returns one from create, which must not block.
func (p *Pool[C]) TakeOr(create func() C) C {
	p.mu.Lock()
	connection, ok := p.lendIdle()
	if ok {
		p.mu.Unlock()
		return connection
	}
	p.lent++
	p.mu.Unlock()
	return create()
}

func (p *Pool[C]) lendIdle() (connection C, ok bool) {
	for len(p.idle) > 0 && time.Since(p.idle[0].since) > maxIdle {
		p.dropIdle(1)
	}
	last := len(p.idle) - 1
	if last < 0 {
		return connection, false
	}
	connection = p.idle[last].connection
	p.idle, p.lent = slices.Delete(p.idle, last, last+1), p.lent+1
	return connection, true
}

// Return makes a connection that works available again.
func (p *Pool[C]) Return(connection C) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lent--
	p.offer(connection)
}

// Discard closes a connection that has failed. It also closes the idle ones, each of which might fail another call.
func (p *Pool[C]) Discard(connection C) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lent--
	go p.hangUp(connection)
	p.dropIdle(len(p.idle))
}

// Close closes each connection as soon as it is idle. It does not block.
func (p *Pool[C]) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
	p.dropIdle(len(p.idle))
}

func (p *Pool[C]) beginDials() {
	for p.dialing < min(p.waiting.Len(), maxDials, 1+int(p.roundTrip/dialSpacing)) {
		p.dialing++
		go p.grow()
	}
}

// grow opens a connection, and further ones if callers still wait.
func (p *Pool[C]) grow() {
	connection, roundTrip, err := p.dial()
	p.mu.Lock()
	defer p.mu.Unlock()
	switch p.roundTrip = roundTrip; {
	case err == nil:
		p.offer(connection)
	case p.lent > 0:
		p.mu.Unlock()
		time.Sleep(redialPause)
		p.mu.Lock()
	default:
		for p.waiting.Len() > 0 {
			p.answerFirst(loan[C]{err: err})
		}
	}
	p.dialing--
	p.beginDials()
}

func (p *Pool[C]) offer(connection C) {
	switch {
	case p.waiting.Len() > 0:
		p.lent++
		p.answerFirst(loan[C]{connection: connection})
	case p.closed:
		go p.hangUp(connection)
	default:
		p.idle = append(p.idle, idle[C]{connection, time.Now()})
	}
}

func (p *Pool[C]) answerFirst(l loan[C]) { p.waiting.Remove(p.waiting.Front()).(chan loan[C]) <- l }

func (p *Pool[C]) dropIdle(oldest int) {
	for _, i := range p.idle[:oldest] {
		go p.hangUp(i.connection)
	}
	p.idle = slices.Delete(p.idle, 0, oldest)
}
