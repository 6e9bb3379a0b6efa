package brake

import (
	"context"
	"runtime"
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestATransferWaitsUntilTheGarbageIsGone(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	debug.FreeOSMemory()
	squeeze := 1
	b := New(new(Brake).expect(0)+32<<20, func() int { return squeeze })
	runtime.KeepAlive(make([]byte, 64<<20))
	require.NoError(t, b.Await(t.Context(), 0))
	require.False(t, b.fits(0), "the jobs have borrowed nothing, so nothing is collected")
	squeeze = 2
	require.NoError(t, b.Await(t.Context(), 0))
	require.True(t, b.fits(0))

	squeeze = 1
	runtime.KeepAlive(make([]byte, 64<<20))
	require.NoError(t, b.Await(t.Context(), 4<<20))
	require.True(t, b.fits(0), "a large transfer waits without a loan too")
	require.False(t, b.fits(need(4<<20)), "the copies of the first transfer are still to come")
}

func TestTransfersGoOnInTurnIfTheMemoryStaysInUse(t *testing.T) {
	b := New(0, func() int { return 2 })
	require.NoError(t, b.Await(t.Context(), 0))
	b.turn <- struct{}{}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	require.ErrorIs(t, b.Await(ctx, 0), context.Canceled)
}
