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
	squeeze := 1
	b := New(heldBytes()+32<<20, func() int { return squeeze })
	runtime.KeepAlive(make([]byte, 64<<20))
	require.False(t, b.Engaged(), "the jobs have borrowed nothing")
	squeeze = 2
	require.True(t, b.Engaged())
	require.NoError(t, b.Await(t.Context()))
	require.False(t, b.Engaged())
}

func TestTransfersGoOnInTurnIfTheMemoryStaysInUse(t *testing.T) {
	b := New(0, func() int { return 2 })
	require.NoError(t, b.Await(t.Context()))
	b.turn <- struct{}{}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	require.ErrorIs(t, b.Await(ctx), context.Canceled)
}
