package outbox

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/workpull/internal/stall"
	"github.com/workpull/operator/workpull/internal/wire"
)

// link takes a minute for each large send, unless it is cut.
type link struct {
	mu             sync.Mutex
	cut            bool
	large, most    int // sends under way
	arrived        []proto.Message
	failed, warned int
}

func (l *link) with(do func()) { l.mu.Lock(); defer l.mu.Unlock(); do() }

func (l *link) Interrupt() {}

func (l *link) Progress() uint64 {
	if l.cut {
		return 0
	}
	return uint64(time.Now().UnixNano())
}

func (l *link) send(ctx context.Context, messages []proto.Message) error {
	defer stall.Follow(ctx, l)()
	if proto.Size(messages[0]) >= largeBytes || l.cut {
		l.with(func() { l.large++; l.most = max(l.most, l.large) })
		defer l.with(func() { l.large-- })
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Minute):
		}
	}
	l.with(func() { l.arrived = append(l.arrived, messages...) })
	return nil
}

func (l *link) outbox(u *Uplink) *Outbox {
	return New(Config{
		Send: l.send, Uplink: u,
		Failed: func([]uint64) { l.with(func() { l.failed++ }) }, TimedOut: func(int) { l.with(func() { l.warned++ }) },
	})
}

func pass(d time.Duration) { time.Sleep(d); synctest.Wait() }

var result = &wire.Control{Results: []*wire.Result{{Body: make([]byte, 1_000_000)}}}

func TestLargeSendsTakeTurnsAndAsLongAsTheyNeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, u := &link{}, NewUplink()
		for range 16 {
			l.outbox(u).Message(0, result)
		}
		pass(8 * time.Minute)
		require.Len(t, l.arrived, 16)
		require.Equal(t, []int{2, 0}, []int{l.most, l.failed})
	})
}

func TestTheLastRegistrationIsRepeatedBesideALargeSend(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, first, second := &link{}, &wire.Register{Nonce: 1}, &wire.Register{Nonce: 2}
		o, request := l.outbox(NewUplink()), &wire.Control{Kind: wire.Control_KIND_REQUEST}
		for _, m := range []proto.Message{first, result, second, request} {
			o.Message(0, m)
			pass(time.Second)
		}
		pass(time.Minute)
		require.Equal(t, []proto.Message{first, first, result, second, request}, l.arrived)
	})
}

func TestASendThatMakesNoProgressFailsAndIsReported(t *testing.T) {
	for bytes, after := range map[int]time.Duration{1: 2 * time.Second, 999_000: 3 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			l := &link{cut: true}
			l.outbox(nil).Job(1, 1, job(1, bytes), 0)
			pass(after - 1)
			l.with(func() { require.Zero(t, l.failed) })
			pass(1)
			require.Equal(t, []int{1, 1}, []int{l.failed, l.warned})
		})
	}
}

func TestCloseAbortsLargeSendsAndFreesTheirTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, u := &link{}, NewUplink()
		var boxes []*Outbox
		for range 4 {
			boxes = append(boxes, l.outbox(u))
			boxes[len(boxes)-1].Message(0, result)
		}
		synctest.Wait()
		for _, o := range boxes {
			o.Close()
		}
		synctest.Wait()
		require.True(t, u.room.TryAcquire(uplinkBytes))
		require.Zero(t, len(l.arrived)+l.failed+l.warned)
	})
}
