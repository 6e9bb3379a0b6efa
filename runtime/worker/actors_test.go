package worker_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/workpull"
)

type greeter struct{ greeting string }

func (*greeter) PreStart(*actor.Context) error { return nil }
func (*greeter) PostStop(*actor.Context) error { return nil }

func (g *greeter) Receive(ctx *actor.ReceiveContext) {
	if name, ok := ctx.Message().(*wrapperspb.StringValue); ok {
		ctx.Response(wrapperspb.String(g.greeting + name.GetValue()))
	}
}

func TestOnlyMembersShareActors(t *testing.T) {
	inCluster(t)
	f := newFarm(t, nil)
	// start returns the context that a new worker gives to its check.
	start := func(settings map[string]string) context.Context {
		contexts, w := make(chan context.Context, 1), f.worker(settings)
		f.run(func(context.Context, *worker.Job) error { return nil }, w, worker.WithReadyCheck(func(ctx context.Context) error {
			contexts <- ctx
			return nil
		}))
		becomesReady(t, w)
		return await.Value(t, "the check", contexts)
	}
	member := func(uid string) context.Context {
		return start(map[string]string{
			podenv.Membership: podenv.MembershipMember, podenv.ProducerHost: "", node.ProducerPort: "",
			podenv.GossipPort: free(t), podenv.PeersPort: free(t), podenv.PodUID: uid, node.Seeds: "127.0.0.1:" + f.ports[podenv.GossipPort],
		})
	}
	first, second := member("first"), member("second")
	_, err := worker.SpawnActor(first, "greeter", &greeter{"Hello, "})
	require.NoError(t, err)
	for _, ctx := range []context.Context{second, first} {
		_, err = worker.SpawnActor(ctx, "greeter", &greeter{"Bye, "})
		require.ErrorIs(t, err, workpull.ErrNameTaken)
		system, err := worker.ActorSystem(ctx)
		require.NoError(t, err)
		answer, err := system.NoSender().SendSync(ctx, "greeter", wrapperspb.String("Ann"), await.Patience)
		require.NoError(t, err)
		require.Equal(t, "Hello, Ann", answer.(*wrapperspb.StringValue).GetValue())
	}

	_, err = worker.SpawnActor(start(nil), "greeter", &greeter{})
	require.ErrorContains(t, err, "set spec.worker.membership to Member")
}
