package workpull_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/address"
	"github.com/tochemey/goakt/v3/remote"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/workpull"
	"github.com/workpull/operator/workpull/internal/wire"
)

// Workers without cluster membership find the producer by address (B14), and
// by a name that resolves to it (trap 7).
func TestJobsByAddress(t *testing.T) {
	for _, host := range []string{"127.0.0.1", "localhost"} {
		t.Run(host, func(t *testing.T) {
			home, port := startRemote(t)
			away, awayPort := startRemote(t)
			l := newLedger()
			var all sync.WaitGroup
			all.Add(3)
			for _, name := range []string{"w1", "w2", "w3"} {
				var first sync.Once
				spawnWorker(t, away, name, &worker{ledger: l, handle: func(*actor.ReceiveContext, *workpull.Delivery) bool {
					first.Do(func() { all.Done(); all.Wait() })
					return true
				}}, workpull.WithReliableFlowControlWindow(10), workpull.WithReliableRemoteProducer(host, port))
			}
			d := newDispatcher(jobNames(300)...)
			producer := spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation())
			awaitConfirmations(t, d, 300)
			for _, job := range jobNames(300) {
				require.Equal(t, 1, l.ran(job), job)
			}
			s := inspectProducer(t, producer)
			require.Len(t, s.Workers, 3)
			for _, w := range s.Workers {
				require.Equal(t, hostPort(awayPort), w.Host)
			}
		})
	}
}

// A worker far away and one of the producer's own system serve one producer
// at once (B14).
func TestWorkersNearAndFar(t *testing.T) {
	home, port := startRemote(t)
	away, _ := startRemote(t)
	d := newDispatcher(jobNames(100)...)
	l := newLedger()
	var all sync.WaitGroup
	all.Add(2)
	handle := func() func(*actor.ReceiveContext, *workpull.Delivery) bool {
		var first sync.Once
		return func(*actor.ReceiveContext, *workpull.Delivery) bool {
			first.Do(func() { all.Done(); all.Wait() })
			return true
		}
	}
	spawnWorker(t, home, "near", &worker{ledger: l, handle: handle()})
	spawnWorker(t, away, "far", &worker{ledger: l, handle: handle()}, workpull.WithReliableRemoteProducerFunc(
		func(context.Context) (string, int, error) { return "127.0.0.1", port, nil }))
	spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation())
	awaitConfirmations(t, d, 100)
	require.Equal(t, 100, l.distinct())
}

// The address is asked for anew at each attempt, and a function that fails or
// panics costs an attempt and no more.
func TestTheAddressIsResolvedAnew(t *testing.T) {
	home, port := startRemote(t)
	away, _ := startRemote(t)
	d := newDispatcher(jobNames(5)...)
	spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation())
	nobody := testport.Free(t, 1)[0]
	var calls atomic.Int32
	spawnWorker(t, away, "w", &worker{}, workpull.WithReliableRemoteProducerFunc(func(context.Context) (string, int, error) {
		switch calls.Add(1) {
		case 1:
			return "", 0, errors.New("not known yet")
		case 2:
			panic("a bug of the user's")
		case 3:
			return "127.0.0.1", nobody, nil // refused
		}
		return "127.0.0.1", port, nil
	}))
	awaitConfirmations(t, d, 5)
}

// Without a cluster and without an address only the own system is looked at: a
// producer of that name on another node is not found, and one that comes to be
// here is (rule 25).
func TestNoRemoteProducerWithoutAWayToIt(t *testing.T) {
	home, _ := startRemote(t)
	away, _ := startRemote(t)
	far := spawnProducer(t, home, newDispatcher("far"))
	l := newLedger()
	w := spawnWorker(t, away, "w", &worker{ledger: l}, workpull.WithReliableResendInterval(5*time.Millisecond))
	s, err := workpull.WorkerStatus(context.Background(), w)
	require.NoError(t, err)
	require.False(t, s.Registered)

	d := newDispatcher("near")
	spawnProducer(t, away, d, workpull.WithReliableDeliveryConfirmation())
	awaitConfirmations(t, d, 1)
	require.Zero(t, l.ran("far"))
	require.Empty(t, settleLookups(t, far).Workers)
}

// Registrations that are not what they say leave no trace (rules 22-24).
func TestForgedRegistrationsAreDropped(t *testing.T) {
	home, port := startRemote(t)
	away, awayPort := startRemote(t)
	nobody := testport.Free(t, 1)[0]
	producer := spawnProducer(t, home, newDispatcher(), workpull.WithReliableLease(time.Hour))
	spawnWorker(t, home, "near", &worker{})
	far := spawnWorker(t, away, "far", &worker{}, workpull.WithReliableRemoteProducer("127.0.0.1", port))
	_, err := workpull.Spawn(context.Background(), away, "of-another", &worker{},
		workpull.AsReliableWorkPullingWorker("another", workpull.WithReliableRemoteProducer("127.0.0.1", port)))
	require.NoError(t, err)
	awaitWorkers(t, producer, 2)
	before := inspectProducer(t, producer)

	client := remote.NewRemoting()
	defer client.Close()
	controller := producer.Children()[0]
	to := address.NewWithParent(controller.Name(), systemName, "127.0.0.1", port, producer.Address())
	sender := func(host string, port int, endpoint, name string) *address.Address {
		return address.NewWithParent(name, systemName, host, port, address.New(endpoint, systemName, host, port))
	}
	companionOf := func(system actor.ActorSystem, endpoint string) string {
		return mustLocal(t, system, endpoint).Children()[0].Name()
	}
	genuine := &wire.Register{Producer: "dispatcher", Endpoint: "far", Identity: far.ID(), Incarnation: "made-up", Nonce: 1, Host: hostPort(awayPort)}
	for name, c := range map[string]struct {
		from   *address.Address
		change func(*wire.Register)
	}{
		"another incarnation":              {sender("127.0.0.1", awayPort, "far", companionOf(away, "far")), func(*wire.Register) {}},
		"a controller that is not":         {sender("127.0.0.1", awayPort, "far", "Workpull-controller-0"), func(*wire.Register) {}},
		"an actor that is no controller":   {sender("127.0.0.1", awayPort, "far", "far2"), func(*wire.Register) {}},
		"the worker of another":            {sender("127.0.0.1", awayPort, "of-another", companionOf(away, "of-another")), func(r *wire.Register) { r.Endpoint = "of-another" }},
		"a local one from elsewhere":       {sender("127.0.0.1", port, "near", companionOf(home, "near")), func(r *wire.Register) { r.Endpoint, r.Host = "near", "" }},
		"a node that is not there":         {sender("127.0.0.1", nobody, "far", companionOf(away, "far")), func(*wire.Register) {}},
		"an empty identity":                {sender("127.0.0.1", awayPort, "far", companionOf(away, "far")), func(r *wire.Register) { r.Identity = "" }},
		"another system":                   {address.NewWithParent("Workpull-controller-1", "other", "127.0.0.1", awayPort, address.New("far", "other", "127.0.0.1", awayPort)), func(*wire.Register) {}},
		"a sender without a parent":        {address.New("far", systemName, "127.0.0.1", awayPort), func(*wire.Register) {}},
		"another producer than registered": {sender("127.0.0.1", awayPort, "far", companionOf(away, "far")), func(r *wire.Register) { r.Producer = "another" }},
	} {
		t.Run(name, func(t *testing.T) {
			forged := proto.Clone(genuine).(*wire.Register)
			c.change(forged)
			require.NoError(t, client.RemoteTell(context.Background(), c.from, to, forged))
		})
	}
	after := settleLookups(t, producer)
	require.Len(t, after.Workers, 2)
	for i, w := range after.Workers {
		require.Equal(t, before.Workers[i].Since, w.Since, "%s has the binding that it had", w.Endpoint)
	}
}

// Two pods may carry one endpoint name; their identities tell them apart, and
// the second with a first one's identity is refused while that lives (B14).
func TestIdentitiesNotNamesTellWorkersApart(t *testing.T) {
	home, port := startRemote(t)
	producer := spawnProducer(t, home, newDispatcher(), workpull.WithReliableLease(time.Hour))
	// attach returns a worker's system and how often the worker has looked for its
	// producer, which it does before each registration that it repeats.
	attach := func(identity string) (actor.ActorSystem, *atomic.Int64) {
		system, _ := startRemote(t)
		looked := new(atomic.Int64)
		spawnWorker(t, system, "w", &worker{}, workpull.WithReliableIdentity(identity),
			workpull.WithReliableRemoteProducerFunc(func(context.Context) (string, int, error) {
				looked.Add(1)
				return "127.0.0.1", port, nil
			}))
		return system, looked
	}
	hosts := func(s workpull.Snapshot) map[string]string { // by identity
		hosts := map[string]string{}
		for _, w := range s.Workers {
			hosts[w.Identity] = w.Host
		}
		return hosts
	}
	first, _ := attach("uid-1")
	second, _ := attach("uid-2")
	awaitWorkers(t, producer, 2)
	bound := map[string]string{"uid-1": hostPort(first.Port()), "uid-2": hostPort(second.Port())}
	require.Equal(t, bound, hosts(inspectProducer(t, producer)))

	third, looked := attach("uid-1")
	await.True(t, "the third worker has tried more than once", func() bool { return looked.Load() > 2 })
	require.Equal(t, bound, hosts(settleLookups(t, producer)))
	require.NoError(t, workpull.Stop(context.Background(), first))
	awaitProducer(t, producer, "the third worker takes the first one's place", func(s workpull.Snapshot) bool {
		return len(s.Workers) == 2 && hosts(s)["uid-1"] == hostPort(third.Port())
	})
}

// A worker that stops in order is found gone by a probe: its end is not seen
// on another node (trap 11).
func TestPeerLostProbes(t *testing.T) {
	home, port := startRemote(t)
	away, awayPort := startRemote(t)
	d := newDispatcher(jobNames(4)...)
	producer := spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation(), workpull.WithReliableLease(time.Hour))
	release := make(chan struct{})
	stuck := spawnWorker(t, away, "stuck", &worker{handle: func(*actor.ReceiveContext, *workpull.Delivery) bool { <-release; return true }},
		workpull.WithReliableRemoteProducer("127.0.0.1", port))
	awaitProducer(t, producer, "2 jobs are in flight", func(s workpull.Snapshot) bool { return s.InFlight == 2 })

	require.NoError(t, workpull.PeerLost(context.Background(), home, "127.0.0.1", awayPort))
	require.Equal(t, 2, settleLookups(t, producer).InFlight, "a worker that lives keeps its jobs")

	require.NoError(t, stuck.Shutdown(context.Background()))
	spawnWorker(t, home, "survivor", &worker{})
	require.NoError(t, workpull.PeerLost(context.Background(), home, "127.0.0.1", awayPort))
	awaitConfirmations(t, d, 4)
	close(release)
}

// A producer that starts again under its name and address gets its workers
// back: their controllers find the new session (rules 74-76).
func TestAProducerThatStartsAgain(t *testing.T) {
	port := testport.Free(t, 1)[0]
	home := startSystem(t, actor.WithRemote(remote.NewConfig("127.0.0.1", port)))
	away, _ := startRemote(t)
	first := newDispatcher(jobNames(3)...)
	spawnProducer(t, home, first, workpull.WithReliableDeliveryConfirmation())
	spawnWorker(t, away, "w", &worker{}, workpull.WithReliableRemoteProducer("127.0.0.1", port))
	awaitConfirmations(t, first, 3)
	require.NoError(t, workpull.Stop(context.Background(), home))

	home = startSystem(t, actor.WithRemote(remote.NewConfig("127.0.0.1", port)))
	second := newDispatcher(jobNames(3)...)
	spawnProducer(t, home, second, workpull.WithReliableDeliveryConfirmation())
	awaitConfirmations(t, second, 3)
}

func TestLocate(t *testing.T) {
	home, port := startRemote(t)
	away, awayPort := startRemote(t)
	nobody := testport.Free(t, 1)[0]
	ctx := context.Background()
	require.ErrorIs(t, workpull.Locate(ctx, away, "127.0.0.1", port, "dispatcher"), workpull.ErrProducerNotFound)
	spawnProducer(t, home, newDispatcher())
	awaitLocated(t, away, port)
	require.NoError(t, workpull.Locate(ctx, home, "127.0.0.1", port, "dispatcher"))
	require.ErrorIs(t, workpull.Locate(ctx, home, "127.0.0.1", awayPort, "dispatcher"), workpull.ErrProducerNotFound)
	require.ErrorIs(t, workpull.Locate(ctx, away, "127.0.0.1", nobody, "dispatcher"), workpull.ErrProducerNotFound)
}

// awaitLocated waits until a system finds the producer at a port. One look-up has
// half a second, which is not enough on a busy machine.
func awaitLocated(t *testing.T, from actor.ActorSystem, port int) {
	t.Helper()
	await.Until(t, "the producer is located", func() error {
		return workpull.Locate(t.Context(), from, "127.0.0.1", port, "dispatcher")
	})
}

// Stopping any actor closes the connections of the system's client; the
// outboxes do not use it (trap 6).
func TestStoppingActorsDoesNotDisturbTheOutboxes(t *testing.T) {
	home, port := startRemote(t)
	away, _ := startRemote(t)
	d := newDispatcher(jobNames(500)...)
	producer := spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation(), workpull.WithReliableLease(time.Hour))
	spawnWorker(t, away, "w", &worker{}, workpull.WithReliableRemoteProducer("127.0.0.1", port))
	await.True(t, "all jobs are confirmed", func() bool {
		pid, err := home.Spawn(context.Background(), "passer-by", &worker1{})
		require.NoError(t, err)
		require.NoError(t, pid.Shutdown(context.Background()))
		await.True(t, "the passer-by is gone", func() bool { _, err := home.LocalActor("passer-by"); return err != nil })
		return d.confirmations() == 500
	})
	require.Zero(t, inspectProducer(t, producer).Requeued)
}

// A worker on another node that stops says so, even while its handler runs:
// its jobs go elsewhere long before the lease is over (rule 46).
func TestAWorkerFarAwayThatStops(t *testing.T) {
	home, port := startRemote(t)
	away, _ := startRemote(t)
	running, release := make(chan struct{}), make(chan struct{})
	t.Cleanup(func() { close(release) })
	stuck := spawnWorker(t, away, "stuck", &worker{handle: func(*actor.ReceiveContext, *workpull.Delivery) bool {
		close(running)
		<-release
		return true
	}}, workpull.WithReliableRemoteProducer("127.0.0.1", port))
	d := newDispatcher(jobNames(5)...)
	producer := spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation(), workpull.WithReliableLease(time.Hour))
	await.Value(t, "a job runs", running)
	spawnWorker(t, home, "near", &worker{})
	require.NoError(t, stuck.Shutdown(context.Background()))
	awaitConfirmations(t, d, 5)
	require.Len(t, inspectProducer(t, producer).Workers, 1)
}
