package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestABackoffDoublesUntilItReachesTheLongest(t *testing.T) {
	for _, c := range []ProducerConfig{
		{FirstBackoff: time.Millisecond, LastBackoff: day},
		{FirstBackoff: time.Second, LastBackoff: time.Second},
		{FirstBackoff: 2 * day, LastBackoff: 365 * day},
	} {
		for failures, want := 1, c.FirstBackoff; failures <= 100; failures, want = failures+1, min(2*want, c.LastBackoff) {
			require.Equal(t, want, c.backoff(failures), "after %d failures from %v", failures, c.FirstBackoff)
		}
	}
}
