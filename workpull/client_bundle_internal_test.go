package workpull

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/address"
	"github.com/tochemey/goakt/v3/log"
	"github.com/tochemey/goakt/v3/remote"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/workpull/internal/bundle"
)

// textRecorder is an actor that notes each text with its sender.
type textRecorder struct{ texts chan string }

func (*textRecorder) PreStart(*actor.Context) error { return nil }
func (*textRecorder) PostStop(*actor.Context) error { return nil }
func (r *textRecorder) Receive(ctx *actor.ReceiveContext) {
	if m, ok := ctx.Message().(*wrapperspb.StringValue); ok {
		r.texts <- m.GetValue() + " from " + ctx.RemoteSender().Name()
	}
}

// The receiver has no code of this package, so it stands for every release.
func TestGoAktDeliversABundleToSeveralActors(t *testing.T) {
	port := testport.Free(t, 1)[0]
	system, err := actor.NewActorSystem("shop", actor.WithLogger(log.DiscardLogger), actor.WithRemote(remote.NewConfig("127.0.0.1", port)))
	require.NoError(t, err)
	require.NoError(t, system.Start(t.Context()))
	defer func() { require.NoError(t, system.Stop(context.Background())) }()
	got := map[string]chan string{"a": make(chan string, 10), "b": make(chan string, 10)}
	for name, texts := range got {
		_, err := system.Spawn(t.Context(), name, &textRecorder{texts})
		require.NoError(t, err)
	}
	c := client{remote.NewRemoting(clientDefaults(system)...)}
	defer c.close()
	between := func(from, to string, messages ...proto.Message) envelope {
		return envelope{address.New(from, "shop", "127.0.0.1", 1), address.New(to, "shop", "127.0.0.1", port), messages}
	}
	text := wrapperspb.String

	require.NoError(t, c.tellAll(t.Context(), []envelope{between("x", "a", text("1"), text("2")), between("y", "b", text("3"))}))
	require.Equal(t, []string{"1 from x", "2 from x", "3 from y"}, []string{<-got["a"], <-got["a"], <-got["b"]})

	for name, bad := range map[string]envelope{"no actor": between("x", "gone", text("4")), "not UTF-8": between("x", "a", text("\xff"))} {
		err = c.tellAll(t.Context(), []envelope{bad, between("y", "b", text("5"))})
		require.ErrorIs(t, err, bundle.ErrRefused, name)
		require.False(t, isBroken(err), name)
		err = c.tellAll(t.Context(), []envelope{bad})
		require.Error(t, err, name)
		require.NotErrorIs(t, err, bundle.ErrRefused, name)
	}
}
