package node

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/address"
	"github.com/tochemey/goakt/v3/remote"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/workpull/operator/internal/testing/await"
)

// witness answers each question.
type witness struct{ idle }

func (*witness) Receive(ctx *actor.ReceiveContext) {
	if _, ok := ctx.Message().(*emptypb.Empty); ok {
		ctx.Response(&emptypb.Empty{})
	}
}

func startWitness(t *testing.T, port int, logger *slog.Logger) *Node {
	t.Helper()
	n, err := Start(await.Context(t), &Settings{System: "workpull-test", PodIP: "127.0.0.1", RemotingPort: port}, Options{Logger: logger})
	require.NoError(t, err)
	t.Cleanup(func() { n.Stop(context.Background()) })
	_, err = n.System.Spawn(t.Context(), "witness", &witness{}, actor.WithLongLived())
	require.NoError(t, err)
	return n
}

// caller asks the witness over a connection of its own.
type caller struct {
	client remote.Remoting
	to     *address.Address
}

func newCaller(t *testing.T, port int) *caller {
	client := remote.NewRemoting(remote.WithRemotingCompression(compression), remote.WithRemotingIdleTimeout(time.Hour))
	t.Cleanup(client.Close)
	return &caller{client, address.New("witness", "workpull-test", "127.0.0.1", port)}
}

func (c *caller) ask(ctx context.Context) error {
	_, err := c.client.RemoteAsk(ctx, c.to, c.to, &emptypb.Empty{}, await.Patience)
	return err
}
