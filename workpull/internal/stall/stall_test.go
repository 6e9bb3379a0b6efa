package stall

import (
	"context"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// moving makes progress until a time.
type moving struct {
	until       time.Time
	interrupted atomic.Bool
}

func (m *moving) Progress() uint64 { return uint64(max(0, time.Until(m.until))) }
func (m *moving) Interrupt()       { m.interrupted.Store(true) }

func TestACallEndsAfterItsLastProgress(t *testing.T) {
	for moves, ends := range map[time.Duration]time.Duration{0: 2 * time.Second, time.Second: 4 * time.Second, time.Minute: 70 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			began, c := time.Now(), &moving{until: time.Now().Add(moves)}
			ctx, stop := Watch(t.Context(), 2*time.Second)
			defer stop()
			defer Follow(ctx, c)()
			<-ctx.Done()
			synctest.Wait()
			require.Equal(t, ends, time.Since(began))
			require.ErrorIs(t, context.Cause(ctx), os.ErrDeadlineExceeded)
			require.True(t, c.interrupted.Load())
		})
	}
}

func TestAReleasedConnectionIsNotInterrupted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &moving{}
		ctx, stop := Watch(t.Context(), time.Second)
		defer stop()
		Follow(ctx, c)()
		<-ctx.Done()
		synctest.Wait()
		require.False(t, c.interrupted.Load())
	})
}
