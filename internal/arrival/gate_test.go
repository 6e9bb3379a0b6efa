package arrival

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"math"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/brake"
	"github.com/workpull/operator/internal/budget"
)

const large = 2 * mediumBytes

// newGate has room for two large requests, and lets two new connections wait.
func newGate() *Gate {
	return New(budget.Budget{Arrivals: 2 * large, Unread: 2 * firstBufferBytes}, brake.New(math.MaxInt, func() int { return 1 }))
}

func frame(size int, text string) []byte {
	f := make([]byte, size)
	binary.BigEndian.PutUint32(f, uint32(size))
	copy(f[4:], text)
	return f
}

// peer is a worker's connection. Its other end reads whatever the gate passes on, and answers nothing.
type peer struct {
	net.Conn
	sent, passed atomic.Int64
	closed       atomic.Bool
}

func (p *peer) Write(b []byte) (int, error) {
	p.passed.Add(int64(len(b)))
	return len(b), nil
}

func connect(t *testing.T, g *Gate) *peer {
	client, server := net.Pipe()
	wrapped, err := g.Wrap(server)
	require.NoError(t, err)
	p, ended := &peer{Conn: client}, make(chan struct{})
	go func() {
		defer close(ended)
		_, _ = io.Copy(p, wrapped)
		p.closed.Store(wrapped.Close() == nil)
	}()
	t.Cleanup(func() {
		_ = client.Close()
		<-ended
	})
	return p
}

func (p *peer) send(b []byte) *peer {
	go func() {
		n, _ := p.Conn.Write(b)
		p.sent.Add(int64(n))
	}()
	synctest.Wait()
	return p
}

// hold takes all room for large requests with an incomplete request.
func hold(t *testing.T, g *Gate) *peer { return connect(t, g).send(frame(3*large, "")[:large]) }

// trickle sends a byte each second.
func (p *peer) trickle(d time.Duration) {
	for range d / time.Second {
		time.Sleep(time.Second)
		p.send([]byte{0})
	}
}

func TestARequestKeepsItsRoomUntilItIsHandled(t *testing.T) {
	for squeeze, fit := range map[int]int{1: 2, 2: 1, 4: 1} {
		synctest.Test(t, func(t *testing.T) {
			g, handled := New(budget.Budget{Arrivals: 2 * large, Unread: large}, brake.New(math.MaxInt, func() int { return squeeze })), make(chan struct{})
			g.SetReceiver(func(context.Context, bool) { <-handled })
			for range fit {
				require.EqualValues(t, large, connect(t, g).send(frame(large, "")).passed.Load())
			}
			next := connect(t, g).send(frame(large, "goakt://jobs@10.0.0.1:9000/worker"))
			require.Zero(t, next.passed.Load())
			require.Equal(t, []Sender{{Host: "10.0.0.1:9000"}}, g.Waiting())
			for _, size := range []int{mediumBytes, smallBytes} {
				require.EqualValues(t, size, connect(t, g).send(frame(size, "")).passed.Load(), "a smaller request does not wait")
			}
			close(handled)
			synctest.Wait()
			require.EqualValues(t, large, next.passed.Load())
			require.Empty(t, g.Waiting())
		})
	}
}

func TestADeadSenderFreesItsRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGate()
		dead, next := hold(t, g), connect(t, g).send(frame(large, ""))
		require.Zero(t, next.passed.Load())
		require.NoError(t, dead.Close())
		synctest.Wait()
		require.EqualValues(t, large, next.passed.Load())
	})
}

func TestAStalledSenderIsCutOnlyWhenAnotherWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGate()
		stalled := hold(t, g)
		time.Sleep(time.Minute + time.Second)
		require.False(t, stalled.closed.Load())
		next := connect(t, g).send(frame(large, ""))
		time.Sleep(stallTime)
		require.True(t, stalled.closed.Load())
		require.EqualValues(t, large, next.passed.Load())
	})
}

func TestASlowSenderOutlastsThoseThatWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGate()
		slow, usual, late := hold(t, g), connect(t, g).send(frame(large, "")), connect(t, g).send(frame(large, lateType))
		closed := func() []bool { return []bool{usual.closed.Load(), late.closed.Load(), slow.closed.Load()} }
		slow.trickle(patience)
		require.Equal(t, []bool{true, false, false}, closed())
		slow.trickle(latePatience)
		require.Equal(t, []bool{true, true, false}, closed())
		slow.trickle(longestRead)
		require.Equal(t, []bool{true, true, true}, closed())
	})
}

func TestTheUnreadBytesAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, request := newGate(), frame(large, "")
		grown, holder := connect(t, g).send(request), hold(t, g)
		require.True(t, grown.send(request).closed.Load(), "its buffer could take the whole request")
		waiting := []*peer{connect(t, g).send(request), connect(t, g).send(request), connect(t, g).send(frame(large, lateType))}
		surplus := connect(t, g).send(request)
		require.EqualValues(t, large, surplus.sent.Load(), "it is discarded")
		require.False(t, surplus.closed.Load(), "its sender must not return before its turn")

		require.NoError(t, holder.Close())
		synctest.Wait()
		for _, p := range waiting {
			require.EqualValues(t, large, p.passed.Load())
		}
		require.True(t, surplus.closed.Load())
		require.Zero(t, surplus.passed.Load())
		require.Zero(t, g.unread)
	})
}

// FuzzAConnection checks that bytes pass unchanged, and that no input keeps room.
func FuzzAConnection(f *testing.F) {
	f.Add(slices.Concat(frame(8, "a"), frame(smallBytes+1, "goakt://a@b/c"), frame(20, "b")))
	f.Add([]byte{0, 0, 0, 1})
	f.Add([]byte{0, 16, 0, 0, '@'})
	f.Fuzz(func(t *testing.T, input []byte) {
		synctest.Test(t, func(t *testing.T) {
			g, stream := newGate(), slices.Concat(input, make([]byte, headBytes))
			client, server := net.Pipe()
			go func() {
				_, _ = client.Write(stream)
				_ = client.Close()
			}()
			wrapped, err := g.Wrap(server)
			require.NoError(t, err)
			passed, _ := io.ReadAll(wrapped)
			require.NoError(t, wrapped.Close())
			synctest.Wait()
			require.True(t, bytes.HasPrefix(stream, passed))
			require.True(t, g.medium.free.TryAcquire(2*large) && g.large.free.TryAcquire(2*large))
		})
	})
}
