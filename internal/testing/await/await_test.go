package await

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAConditionIsCalledUntilItHolds(t *testing.T) {
	calls := 0
	Until(t, "the third call", func() error {
		if calls++; calls < 3 {
			return errors.New("not yet")
		}
		return nil
	})
	require.Equal(t, 3, calls)
	True(t, "the fifth call", func() bool { calls++; return calls == 5 })
	require.Equal(t, 5, calls)
}

func TestTheLastErrorIsReported(t *testing.T) {
	last := errors.New("connection refused")
	require.ErrorIs(t, until(time.Now(), func() error { return last }), last)
}

func TestAClosedChannelGivesTheZeroValue(t *testing.T) {
	values := make(chan int, 1)
	values <- 7
	close(values)
	require.Equal(t, 7, Value(t, "the value", values))
	require.Zero(t, Value(t, "the end", values))
}

func TestTheContextOfATestIsBounded(t *testing.T) {
	deadline, bounded := Context(t).Deadline()
	require.True(t, bounded)
	require.LessOrEqual(t, time.Until(deadline), Patience)
}
