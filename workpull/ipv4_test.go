package workpull_test

import (
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/log"
	"github.com/tochemey/goakt/v3/remote"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/workpull"
)

// warnings is a logger that keeps the first warnings.
type warnings struct {
	log.Logger
	lines chan string
}

func (w warnings) Warnf(format string, args ...any) {
	select {
	case w.lines <- fmt.Sprintf(format, args...):
	default:
	}
}

func startOnIPv6(t *testing.T, options ...actor.Option) actor.ActorSystem {
	t.Helper()
	listener, err := net.Listen("tcp", "[::1]:0")
	if err != nil {
		t.Skip("the loopback interface has no IPv6 address")
	}
	require.NoError(t, listener.Close())
	return startSystem(t, append(options, actor.WithRemote(remote.NewConfig("::1", testport.Free(t, 1)[0])))...)
}

// When this test fails, GoAkt has learned IPv6, and the refusals can go.
func TestGoAktCannotSendToIPv6(t *testing.T) {
	pid := spawnProducer(t, startOnIPv6(t), newDispatcher())
	client := remote.NewRemoting()
	defer client.Close()
	err := client.RemoteTell(await.Context(t), pid.Address(), pid.Address(), wrapperspb.String("job"))
	require.ErrorContains(t, err, "address format is invalid")
}

func TestASystemOnIPv6ServesOnlyItsOwnWorkers(t *testing.T) {
	logged := warnings{log.DiscardLogger, make(chan string, 100)}
	system := startOnIPv6(t, actor.WithLogger(logged))
	_, err := workpull.Spawn(t.Context(), system, "far", &worker{},
		workpull.AsReliableWorkPullingWorker("dispatcher", workpull.WithReliableRemoteProducer("127.0.0.1", testport.Free(t, 1)[0])))
	require.EqualError(t, err,
		"spawn far: the actor system's host: is ::1, wanted an IPv4 address in remote.NewConfig: GoAkt's remoting does not support IPv6")
	require.ErrorIs(t, err, workpull.ErrIPv6)

	d := newDispatcher(jobNames(3)...)
	spawnProducer(t, system, d, workpull.WithReliableDeliveryConfirmation())
	spawnWorker(t, system, "near", &worker{})
	awaitConfirmations(t, d, 3)
	for line := ""; !strings.HasPrefix(line, "dispatcher: workers of other actor systems cannot register"); {
		line = await.Value(t, "the producer warns", logged.lines)
	}
}

func TestAProducerOnIPv6IsRefused(t *testing.T) {
	system, port := startRemote(t)
	for _, host := range []string{"::1", "[::1]", "::1%lo"} {
		_, err := workpull.Spawn(t.Context(), system, "far", &worker{},
			workpull.AsReliableWorkPullingWorker("dispatcher", workpull.WithReliableRemoteProducer(host, port)))
		require.ErrorIs(t, err, workpull.ErrIPv6, host)
	}
	require.ErrorIs(t, workpull.Locate(t.Context(), system, "::1", port, "dispatcher"), workpull.ErrIPv6)
}

func TestOnlyTheIPv4AddressesOfANameAreAsked(t *testing.T) {
	many := slices.Repeat([]string{"fd00::1"}, 20) // more than are asked
	hosts, err := workpull.OnlyIPv4("jobs", append(many, "10.0.0.1", "::ffff:10.0.0.2"))
	require.NoError(t, err)
	require.Equal(t, []string{"10.0.0.1", "10.0.0.2"}, hosts)
	_, err = workpull.OnlyIPv4("jobs", many)
	require.EqualError(t, err, "jobs has no IPv4 address: GoAkt's remoting does not support IPv6")
}
