package connpool

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const handshake = 100 * time.Millisecond

var errRefused = errors.New("refused")

// host numbers its connections.
type host struct {
	*Pool[int32]
	opened, closed atomic.Int32
	refuses        atomic.Bool
	roundTrip      time.Duration
}

// withHost runs a test in simulated time, and then checks that all connections are closed.
func withHost(t *testing.T, test func(*testing.T, *host)) {
	synctest.Test(t, func(t *testing.T) {
		h := &host{}
		h.Pool = New(func() (int32, time.Duration, error) {
			if time.Sleep(handshake); h.refuses.Load() {
				return 0, 0, errRefused
			}
			return h.opened.Add(1), h.roundTrip, nil
		}, func(int32) { h.closed.Add(1) })
		test(t, h)
		h.Close()
		time.Sleep(time.Minute)
		require.Equal(t, h.opened.Load(), h.closed.Load())
	})
}

// call makes calls of a length at once, and returns how long all took.
func (h *host) call(t *testing.T, calls int, length time.Duration) time.Duration {
	begun := time.Now()
	var all sync.WaitGroup
	for range calls {
		all.Go(func() {
			if connection, err := h.Take(t.Context()); assert.NoError(t, err) {
				time.Sleep(length)
				h.Return(connection)
			}
		})
	}
	all.Wait()
	return time.Since(begun)
}

func TestShortCallsShareAndLongCallsDoNotWait(t *testing.T) {
	withHost(t, func(t *testing.T, h *host) {
		h.call(t, 90, time.Millisecond)
		require.EqualValues(t, 1, h.opened.Load())
		require.Less(t, h.call(t, 5, time.Hour), time.Hour+time.Second)
		time.Sleep(2 * maxIdle)
		require.Equal(t, handshake, h.call(t, 1, 0), "old connections are not lent")
	})
}

func TestADistantHostGetsSeveralDialsAtOnce(t *testing.T) {
	for roundTrip, dials := range map[time.Duration]time.Duration{time.Millisecond: 20, 100 * time.Millisecond: 2} {
		withHost(t, func(t *testing.T, h *host) {
			h.roundTrip = roundTrip
			require.Equal(t, time.Hour+dials*handshake, h.call(t, 20, time.Hour))
		})
	}
}

func TestHandshakeOutlivesItsCaller(t *testing.T) {
	for _, patience := range []time.Duration{handshake / 2, handshake} {
		withHost(t, func(t *testing.T, h *host) {
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			if connection, err := h.Take(ctx); err == nil {
				h.Return(connection)
			}
			require.Equal(t, handshake-patience, h.call(t, 1, 0))
		})
	}
}

func TestOldConnectionsServeWhileNewOnesAreRefused(t *testing.T) {
	withHost(t, func(t *testing.T, h *host) {
		h.call(t, 2, time.Second)
		h.refuses.Store(true)
		h.call(t, 6, time.Second)

		connection, err := h.Take(t.Context())
		require.NoError(t, err)
		h.Discard(connection)
		_, err = h.Take(t.Context())
		require.ErrorIs(t, err, errRefused, "the other connection was closed too")
	})
}
