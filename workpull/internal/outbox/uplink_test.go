package outbox

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/workpull/internal/wire"
)

// slowNetwork divides its bytes per second evenly among the sends that are under way.
type slowNetwork struct {
	rate           int64
	sends, carried atomic.Int64
}

func (n *slowNetwork) carry(ctx context.Context, bytes int64) error {
	n.sends.Add(1)
	defer n.sends.Add(-1)
	for bytes > 0 {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Second / 10):
		}
		part := min(bytes, n.rate/10/n.sends.Load())
		bytes -= part
		n.carried.Add(part)
	}
	return nil
}

// deliver sends a result, and reports whether it has arrived.
func (n *slowNetwork) deliver(u *Uplinks, host string, body []byte) bool {
	arrived, closed := false, make(chan struct{})
	o := New(Config{Uplinks: u, Host: host, Closed: func() { close(closed) }, Send: func(ctx context.Context, _ []proto.Message) error {
		err := n.carry(ctx, int64(len(body)))
		arrived = err == nil
		return err
	}})
	o.Message(0, &wire.Result{Body: body})
	o.Finish()
	<-closed
	return arrived
}

func TestManyResultsCrossASlowNetworkOnce(t *testing.T) {
	for _, c := range []struct{ megabits, slots, bytes int64 }{{2, 8, 256 << 10}, {20, 128, 256 << 10}, {20, 8, 8 << 20}} {
		synctest.Test(t, func(t *testing.T) {
			u := NewUplinks(func(string, int) { t.Error("a send has timed out") })
			n, body := &slowNetwork{rate: c.megabits * 125_000}, make([]byte, c.bytes)
			var slots sync.WaitGroup
			for range c.slots {
				slots.Go(func() {
					for range 100 {
						if n.deliver(u, "producer", body) {
							return
						}
					}
					t.Errorf("a result never arrives: %+v", c)
				})
			}
			slots.Wait()
			require.Equal(t, c.slots*c.bytes, n.carried.Load())
			require.Empty(t, u.hosts)
		})
	}
}

func TestAStalledSendIsReportedAndDelaysOnlyLargeOnesToItsHost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var slow []string
		u := NewUplinks(func(host string, _ int) { slow = append(slow, host) })
		stalled, fast, large := &slowNetwork{}, &slowNetwork{rate: 1 << 30}, make([]byte, uplinkBytes)
		arrived := make(chan bool)
		go func() { arrived <- stalled.deliver(u, "frozen", large) }()
		synctest.Wait()
		require.True(t, fast.deliver(u, "frozen", []byte("small")))
		require.True(t, fast.deliver(u, "standby", large))
		require.False(t, fast.deliver(u, "frozen", large))
		require.False(t, <-arrived)
		require.False(t, stalled.deliver(u, "frozen", large))
		require.Equal(t, []string{"frozen"}, slow)
	})
}
