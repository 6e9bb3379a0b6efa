package budget

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAMillionPlainJobsFitFrom512Mi(t *testing.T) {
	const plain = 1_000_000 * (256 + 64)
	for limit, squeeze := range map[int]int{512 << 20: 4, 640 << 20: 4, 768 << 20: 1, 1 << 30: 1, 0: 1} {
		b := Of(limit)
		require.Less(t, plain-b.Lent(plain), b.Jobs, limit)
		require.Equal(t, squeeze, b.Squeeze(plain, plain), limit)
		require.False(t, b.Overdrawn(plain, plain), limit)
	}
}

func TestJobsWithinTheirShareTakeNothingFromTheBuffers(t *testing.T) {
	b := Of(512 << 20)
	require.Equal(t, 1, b.Squeeze(b.Jobs, b.Jobs))
	require.False(t, b.Overdrawn(4*b.Jobs, b.Jobs), "they may all fail")
	require.True(t, b.Overdrawn(4*b.Jobs, 2*b.Jobs))
}

func TestSmallProducersAndMemoryQueuesLendNothing(t *testing.T) {
	require.Zero(t, Of(256<<20).Loan)
	require.Zero(t, Of(512<<20).WithoutQueue().Loan)
}
