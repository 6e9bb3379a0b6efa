package outbox

import (
	"context"
	"time"

	"golang.org/x/sync/semaphore"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/workpull/internal/wire"
)

const (
	// uplinkBytes is how much the large sends of a worker process have under way. A larger send goes alone.
	uplinkBytes = 2 << 20
	// uplinkTimeout is the least time-out of these sends. A proxy hides their progress, and the heartbeats
	// beside them notice a cut network.
	uplinkTimeout = 10 * time.Second
	// heartbeatAfter is the age of a large send from which heartbeats go beside it.
	heartbeatAfter = 100 * time.Millisecond
)

// Uplink lets the workers of a process take turns with their large sends to a producer. That bounds the
// memory of the copies on both sides, and leaves room on the link for heartbeats.
type Uplink struct{ room *semaphore.Weighted }

// NewUplink returns an idle uplink.
func NewUplink() *Uplink { return &Uplink{semaphore.NewWeighted(uplinkBytes)} }

// await waits for the turn of a send, which ends with done.
func (u *Uplink) await(ctx context.Context, bytes int) (done func(), err error) {
	share := int64(min(bytes, uplinkBytes))
	return func() { u.room.Release(share) }, u.room.Acquire(ctx, share)
}

// heartbeat keeps a worker's lease while its messages wait behind a large send. None of them may overtake
// that send, because a producer drops a control message that is older than one it has seen. But the last
// registration before it can be repeated: it renews the lease, and outdates nothing.
type heartbeat struct {
	registration *wire.Register
	heldSince    time.Time // when the large send began to wait for its turn; zero without one
	underWay     bool
}

// note remembers the last registration of a send that has ended.
func (h *heartbeat) note(messages []proto.Message) {
	for _, m := range messages {
		if r, ok := m.(*wire.Register); ok {
			h.registration = r
		}
	}
}

// isSignOfLife is false for the messages with which a worker follows the answer to a registration. With a
// heartbeat for those, each answer would cause the next.
func isSignOfLife(m proto.Message) bool {
	_, registers := m.(*wire.Register)
	control, _ := m.(*wire.Control)
	return registers || control.GetKind() == wire.Control_KIND_ACK
}

// beat sends a heartbeat in place of a sign of life that has to wait. The caller holds the lock.
func (o *Outbox) beat(waiting proto.Message) {
	h := &o.heartbeat
	if h.registration == nil || h.underWay || h.heldSince.IsZero() || !isSignOfLife(waiting) || time.Since(h.heldSince) < heartbeatAfter {
		return
	}
	h.underWay = true
	p := packet{messages: []proto.Message{h.registration}, bytes: proto.Size(h.registration)}
	go func() {
		err := o.sendSmall(p)
		o.mu.Lock()
		h.underWay = false
		o.mu.Unlock()
		if err != nil {
			o.report(nil)
		}
	}()
}
