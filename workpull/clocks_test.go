package workpull_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/address"
	"github.com/tochemey/goakt/v3/remote"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/workpull"
)

// skew makes an actor system read the deadlines of its callers as a machine
// whose clock is ahead does. Processes on one machine share the wall clock.
type skew struct {
	ahead     time.Duration
	deadlines atomic.Int32 // calls that came with one
	tokens    atomic.Int32 // calls that came with the header of Inject
}

func (*skew) Inject(_ context.Context, header http.Header) error {
	header.Set("Token", "mine")
	return nil
}

func (s *skew) Extract(ctx context.Context, header http.Header) (context.Context, error) {
	if header.Get("Token") == "mine" {
		s.tokens.Add(1)
	}
	deadline, ok := ctx.Deadline()
	if !ok {
		return ctx, nil
	}
	s.deadlines.Add(1)
	if time.Until(deadline) <= s.ahead {
		return nil, context.DeadlineExceeded
	}
	return ctx, nil
}

func TestJobsRunWhenClocksDiffer(t *testing.T) {
	for _, ahead := range []time.Duration{time.Second, -time.Second, 5 * time.Hour, -5 * time.Hour} {
		t.Run(fmt.Sprint("the producer is ahead by ", ahead), func(t *testing.T) {
			ports := testport.Free(t, 2)
			clocks := []*skew{{ahead: ahead}, {ahead: -ahead}}
			home := startSystem(t, actor.WithRemote(remote.NewConfig("127.0.0.1", ports[0], remote.WithContextPropagator(clocks[0]))))
			away := startSystem(t, actor.WithRemote(remote.NewConfig("127.0.0.1", ports[1], remote.WithContextPropagator(clocks[1]))))
			d := newDispatcher(jobNames(20)...)
			spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation())
			_, err := workpull.Spawn(t.Context(), away, "w", &worker{},
				workpull.AsReliableWorkPullingWorker("dispatcher", workpull.WithReliableRemoteProducer("127.0.0.1", ports[0])),
				workpull.WithRemotingOptions(remote.WithRemotingContextPropagator(clocks[1])))
			require.NoError(t, err)
			deadlines := func() int32 { return clocks[0].deadlines.Load() + clocks[1].deadlines.Load() }
			await.True(t, "the jobs are confirmed", func() bool { return d.confirmations() == 20 || deadlines() > 0 })
			require.Zero(t, deadlines(), "calls that depend on the clock of the other machine")
			require.NotZero(t, clocks[0].tokens.Load(), "the user's propagator still sets its headers")
		})
	}
}

func TestClusterRelocatesWhenClocksDiffer(t *testing.T) {
	if testing.Short() {
		t.Skip("a relocation has a time limit, which a stalled machine can miss")
	}
	clock := &skew{ahead: 5 * time.Hour}
	members := startCluster(t, 2, remote.WithContextPropagator(clock))
	register(t, members, newLedger())
	spawnWorker(t, members[0].system, "w", &worker{})
	members[0].stop(t, 1)
	require.Zero(t, clock.deadlines.Load(), "calls that depend on the clock of the other machine")
	awaitEndpoint(t, members[1:], "w")
}

// A frozen process accepts connections and never answers. The other side gets
// no deadline, so the caller has to end the call and close the connection.
func TestCallsEndWhenThePeerNeverAnswers(t *testing.T) {
	calls := map[string]func(t *testing.T, endpoint *actor.PID, port int) error{
		"look-up": func(t *testing.T, endpoint *actor.PID, port int) error {
			return workpull.Locate(t.Context(), endpoint.ActorSystem(), "127.0.0.1", port, "dispatcher")
		},
		"batch": func(_ *testing.T, endpoint *actor.PID, port int) error {
			return workpull.SendUntilFailure(endpoint, address.New("frozen", systemName, "127.0.0.1", port))
		},
	}
	for kind, compression := range map[string]remote.Compression{"plain": remote.NoCompression, "zstd": remote.ZstdCompression} {
		for name, call := range calls {
			t.Run(kind+" "+name, func(t *testing.T) {
				system, _ := startRemote(t)
				endpoint, err := workpull.Spawn(t.Context(), system, "dispatcher", newDispatcher(), workpull.AsReliableWorkPullingProducer(),
					workpull.WithRemotingOptions(remote.WithRemotingCompression(compression)))
				require.NoError(t, err)
				before := mostOfOurs()
				frozen, err := net.Listen("tcp", "127.0.0.1:0")
				require.NoError(t, err)
				defer frozen.Close()
				var accepted, closed atomic.Int32
				go func() {
					for {
						connection, err := frozen.Accept()
						if err != nil {
							return
						}
						accepted.Add(1)
						_, _ = io.Copy(io.Discard, connection)
						_ = connection.Close()
						closed.Add(1)
					}
				}()
				await.True(t, "a call reaches the peer", func() bool { // on a busy machine it may end before it connects
					ended := make(chan error, 1)
					go func() { ended <- call(t, endpoint, frozen.Addr().(*net.TCPAddr).Port) }()
					require.Error(t, await.Value(t, "the call ends", ended))
					return accepted.Load() > 0
				})
				await.True(t, "the caller closes the connection", func() bool { return closed.Load() == accepted.Load() })
				require.NoError(t, frozen.Close())
				noMoreOfOurs(t, before)
			})
		}
	}
}
