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
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
)

// witness answers whether a question came with a deadline.
type witness struct{ idle }

func (*witness) Receive(ctx *actor.ReceiveContext) {
	if _, ok := ctx.Message().(*emptypb.Empty); ok {
		_, has := ctx.Context().Deadline()
		ctx.Response(wrapperspb.Bool(has))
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

// caller asks the witness as a worker of an earlier release asks a producer.
type caller struct {
	client remote.Remoting
	to     *address.Address
}

func newCaller(t *testing.T, port int) *caller {
	client := remote.NewRemoting(remote.WithRemotingCompression(compression), remote.WithRemotingIdleTimeout(time.Hour))
	t.Cleanup(client.Close)
	return &caller{client, address.New("witness", "workpull-test", "127.0.0.1", port)}
}

func (c *caller) ask(ctx context.Context) (hadDeadline bool, err error) {
	answer, err := c.client.RemoteAsk(ctx, c.to, c.to, &emptypb.Empty{}, await.Patience)
	if err != nil {
		return false, err
	}
	var had wrapperspb.BoolValue
	err = answer.UnmarshalTo(&had)
	return had.GetValue(), err
}

// behind is a context on a machine whose clock is five hours behind. GoAkt reads
// a deadline first to send it, and then to bound its own wait.
type behind struct {
	context.Context
	sent bool
}

func (b *behind) Deadline() (time.Time, bool) {
	if b.sent {
		return b.Context.Deadline()
	}
	b.sent = true
	return time.Now().Add(-5 * time.Hour), true
}

func TestTheDeadlineOfACallerIsIgnored(t *testing.T) {
	port := testport.Free(t, 1)[0]
	startWitness(t, port, slog.New(slog.DiscardHandler))
	hadDeadline, err := newCaller(t, port).ask(&behind{Context: await.Context(t)})
	require.NoError(t, err)
	require.False(t, hadDeadline)
}
