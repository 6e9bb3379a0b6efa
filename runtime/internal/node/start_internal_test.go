package node

import (
	"context"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/testing/testport"
)

// GoAkt logs an error when it shuts the registry down during its start.
func TestCanceledStartStopsTheRegistryOnlyAfterItHasStarted(t *testing.T) {
	var log record
	ports := testport.Free(t, 3)
	s := &Settings{
		Producer: "thumbs", System: "workpull-test", PodIP: "127.0.0.1",
		RemotingPort: ports[0], GossipPort: ports[1], PeersPort: ports[2],
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := Start(ctx, s, Options{Role: Producer, Logger: log.logger(slog.LevelInfo), Kinds: []actor.Actor{&idle{}}, Peers: StaticPeers{}})
	require.ErrorIs(t, err, context.Canceled)
	require.Empty(t, log.lines("level=ERROR"))
}
