package workpull

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Without it, a stray endpoint that stops early keeps its name for good.
func TestGoAktsDeathWatchIsFound(t *testing.T) {
	require.Equal(t, "GoAktDeathWatch", deathWatch(startReceiver(t).system).Name())
}
