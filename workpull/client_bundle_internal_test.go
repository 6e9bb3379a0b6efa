package workpull

import (
	"context"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/address"
	"github.com/tochemey/goakt/v3/log"
	"github.com/tochemey/goakt/v3/remote"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/workpull/operator/internal/goaktcompat"
	testawait "github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/workpull/internal/bundle"
	"github.com/workpull/operator/workpull/internal/connpool"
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

// receiver is a system with the actors a and b. They have no code of this package, so they stand for every release.
type receiver struct {
	*testing.T
	system actor.ActorSystem
	texts  map[string]chan string
}

func startReceiver(t *testing.T) *receiver {
	config := remote.NewConfig("127.0.0.1", testport.Free(t, 1)[0], remote.WithMaxFrameSize(16<<10), remote.WithCompression(remote.NoCompression))
	system, err := actor.NewActorSystem("shop", actor.WithLogger(log.DiscardLogger), actor.WithRemote(config))
	require.NoError(t, err)
	require.NoError(t, system.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, system.Stop(context.Background())) })
	r := &receiver{t, system, map[string]chan string{"a": make(chan string, 1000), "b": make(chan string, 1000)}}
	for name, texts := range r.texts {
		_, err := system.Spawn(t.Context(), name, &textRecorder{texts})
		require.NoError(t, err)
	}
	return r
}

func (r *receiver) envelope(from, to string, texts ...string) goaktcompat.Envelope {
	var messages []proto.Message
	for _, text := range texts {
		messages = append(messages, wrapperspb.String(text))
	}
	return goaktcompat.Envelope{From: address.New(from, "shop", "127.0.0.1", 1), To: address.New(to, "shop", "127.0.0.1", r.system.Port()), Messages: messages}
}

func (r *receiver) next(name string) string {
	return testawait.Value(r.T, "a message to "+name, r.texts[name])
}

// tellAtOnce sends each of n numbers from a goroutine of its own, and returns the errors.
func (r *receiver) tellAtOnce(n int, to func(int) string, options ...remote.RemotingOption) []error {
	node, err := nodeOf(r.Context(), r.system, options)
	require.NoError(r, err)
	shared, errs := node.clientOf(node.self()), make([]error, n)
	defer shared.close()
	var group sync.WaitGroup
	for i := range n {
		group.Go(func() { errs[i] = shared.tell(r.Context(), r.envelope("x", to(i), strconv.Itoa(i))) })
	}
	group.Wait()
	return errs
}

func TestGoAktDeliversABundleToSeveralActors(t *testing.T) {
	r := startReceiver(t)
	c := client{remote.NewRemoting(clientDefaults(r.system)...)}
	defer c.close()
	require.NoError(t, c.tellAll(t.Context(), []goaktcompat.Envelope{r.envelope("x", "a", "1", "2"), r.envelope("y", "b", "3")}))
	require.Equal(t, []string{"1 from x", "2 from x", "3 from y"}, []string{r.next("a"), r.next("a"), r.next("b")})

	for name, bad := range map[string]goaktcompat.Envelope{"no actor": r.envelope("x", "gone", "4"), "not UTF-8": r.envelope("x", "a", "\xff")} {
		err := c.tellAll(t.Context(), []goaktcompat.Envelope{r.envelope("y", "b", "5"), bad})
		require.ErrorIs(t, err, bundle.ErrRefused, name)
		require.False(t, isBroken(err), name)
	}
}

// The messages together are larger than the receiver's limit of a request.
func TestAStoppedActorFailsOnlyTheSendsToIt(t *testing.T) {
	const sends, toGone = 400, 50
	r := startReceiver(t)
	errs := r.tellAtOnce(sends, func(i int) string { return map[bool]string{false: "a", true: "gone"}[i == toGone] })
	require.True(t, isGone(errs[toGone]), "%v", errs[toGone])
	errs[toGone] = nil
	require.Equal(t, make([]error, sends), errs)
	for arrived := map[string]bool{}; len(arrived) < sends-1; {
		arrived[r.next("a")] = true
	}
}

// The pool's own dial stands for a distant host, and does not end.
func TestPlainCallsWaitForNoOtherDialAndReuseConnections(t *testing.T) {
	r := startReceiver(t)
	node, err := nodeOf(t.Context(), r.system, nil)
	require.NoError(t, err)
	shared := node.clientOf(node.self())
	defer shared.close()
	ctx := testawait.Context(t)
	shared.pool = connpool.New(func() (client, time.Duration, error) { <-ctx.Done(); return client{}, 0, ctx.Err() }, client.close)

	first, err := shared.take(ctx)
	require.NoError(t, err)
	require.NoError(t, shared.tell(ctx, r.envelope("x", "a", "1")))
	shared.finish(first, nil)
	again, err := shared.take(ctx)
	require.NoError(t, err)
	require.Same(t, first.remoting, again.remoting)
}

type countingPropagator struct {
	remote.ContextPropagator
	injected atomic.Int32
}

func (p *countingPropagator) Inject(context.Context, http.Header) error {
	p.injected.Add(1)
	return nil
}

// The first send stands for a Locate before the Spawn that has the options.
func TestEverySendHasTheUsersPropagator(t *testing.T) {
	const sends = 40
	r, propagator, toA := startReceiver(t), &countingPropagator{}, func(int) string { return "a" }
	require.NoError(t, r.tellAtOnce(1, toA)[0])
	require.Equal(t, make([]error, sends), r.tellAtOnce(sends, toA, remote.WithRemotingContextPropagator(propagator)))
	require.EqualValues(t, sends, propagator.injected.Load())
}
