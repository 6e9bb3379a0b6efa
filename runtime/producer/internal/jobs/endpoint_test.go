package jobs

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
)

// Otherwise a controller that does not answer would delay each caller by the time-outs of all earlier ones.
func TestInspectWaitsForOtherCallersWithinItsOwnTimeout(t *testing.T) {
	s := NewEndpoint()
	s.Connect(&actor.PID{})
	s.inspecting <- struct{}{}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := s.Inspect(ctx)
	require.ErrorIs(t, err, context.Canceled)
}
