// Package arrival bounds the memory of the large requests that workers send to a producer, which carry results.
//
// GoAkt reads all requests at once. Here, a large one reserves its length first, and waits unread if there is no room.
// If it cannot wait any longer, its connection is closed. The worker then sends its results again.
// docs/decisions/026-results.md has the reasons.
package arrival

import (
	"context"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/workpull/operator/internal/brake"
	"github.com/workpull/operator/internal/budget"
)

const (
	// smallBytes is the size up to which a request needs no room. So a heartbeat never waits.
	smallBytes = 32 << 10
	// mediumBytes is the size up to which requests have room of their own, so that they never wait for large ones.
	mediumBytes = 1 << 20
	// patience bounds the wait for room. A worker gives up after 10 s without progress.
	patience = 8 * time.Second
	// latePatience replaces it for a late outcome, which a worker sends only once. It outlasts the worker's own.
	latePatience = 20 * time.Second
)

// Sender describes a request that waits.
type Sender struct {
	// Host is the host and port of the worker's process, or empty if the request names none.
	Host string
	// Late is set if the request has the outcome of an attempt whose binding has ended.
	Late bool
}

// Receiver returns when the controller has handled all messages in its mailbox, or ctx has ended. If untilRoom is
// set, it also waits until the controller has room for more results.
type Receiver func(ctx context.Context, untilRoom bool)

// Gate has the room for the requests of all connections. It is safe for concurrent use.
type Gate struct {
	// Brake is the one for all transfers of the producer.
	Brake *brake.Brake

	medium, large        room
	roomBytes, maxUnread int
	receiver             atomic.Pointer[Receiver]

	mu      sync.Mutex
	waiting map[Sender]int
	unread  int // the bytes that the kernel may hold for the requests that wait
}

// room is reserved in the order of arrival.
type room struct {
	free    *semaphore.Weighted
	waiting atomic.Int32
}

// New returns an empty gate.
func New(b budget.Budget, transfers *brake.Brake) *Gate {
	g := &Gate{roomBytes: b.Arrivals, maxUnread: b.Unread, Brake: transfers, waiting: map[Sender]int{}}
	g.medium.free, g.large.free = semaphore.NewWeighted(int64(b.Arrivals)), semaphore.NewWeighted(int64(b.Arrivals))
	return g
}

// SetReceiver makes each request keep its room until the receiver returns. A mailbox has no bound of its own.
func (g *Gate) SetReceiver(r Receiver) { g.receiver.Store(&r) }

// Waiting returns the senders whose requests wait for room.
func (g *Gate) Waiting() []Sender {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Collect(maps.Keys(g.waiting))
}

// Wrap implements goaktcompat.ConnWrapper. The connection must have no compression.
func (g *Gate) Wrap(c net.Conn) (net.Conn, error) { return &connection{Conn: c, gate: g}, nil }

// request is a message of a worker that is large enough to need room.
type request struct {
	Sender
	room   *room
	weight int64     // a request that is larger than its room takes all of it
	began  time.Time // when it got the room
}

func (g *Gate) newRequest(from Sender, bytes int) *request {
	r := &request{Sender: from, room: &g.medium, weight: int64(min(bytes*g.Brake.Squeeze(), g.roomBytes))}
	if bytes > mediumBytes {
		r.room = &g.large
	}
	return r
}

// countWaiting adds a request if n is 1, and removes it if n is -1.
func (g *Gate) countWaiting(r *request, n int) {
	r.room.waiting.Add(int32(n))
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.waiting[r.Sender] += n; g.waiting[r.Sender] == 0 {
		delete(g.waiting, r.Sender)
	}
}

// addUnread adds bytes unless the sum would exceed a limit, and reports whether it did.
func (g *Gate) addUnread(bytes, limit int) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.unread+bytes > limit {
		return false
	}
	g.unread += bytes
	return true
}

func (g *Gate) removeUnread(bytes int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.unread -= bytes
}

// release frees a request's room once the receiver has handled it. The controller refuses results while the queue is
// behind. That would lose the next late outcome, or make garbage when memory is short, so the room is then kept longer.
func (g *Gate) release(r *request) {
	if receiver := g.receiver.Load(); receiver != nil {
		ctx, cancel := context.WithTimeout(context.Background(), latePatience)
		defer cancel()
		(*receiver)(ctx, r.Late || g.Brake.Squeeze() > 1)
	}
	r.room.free.Release(r.weight)
}
