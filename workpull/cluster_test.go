package workpull_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/discovery/static"
	"github.com/tochemey/goakt/v3/remote"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/race"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/workpull"
)

// member is a node of a cluster.
type member struct {
	system                    actor.ActorSystem
	remoting, gossip, peering int
	options                   []remote.Option
}

// inCluster skips a test that has members of a cluster in this process when
// the race detector is on: it finds that Olric v0.3.18 reads memberlist's nodes
// while memberlist writes them, and fails whichever test runs then. `make test`
// runs these tests without it; their names begin with TestCluster.
func inCluster(t *testing.T) {
	t.Helper()
	require.Regexp(t, "^TestCluster", t.Name(), "make test looks for this name")
	if race.Enabled {
		t.Skip("Olric races with memberlist: run without -race")
	}
}

// startCluster starts n members that find each other.
func startCluster(t *testing.T, n int, options ...remote.Option) []*member {
	t.Helper()
	inCluster(t)
	members := make([]*member, n)
	hosts := make([]string, n)
	for i := range members {
		ports := testport.Free(t, 3)
		members[i] = &member{remoting: ports[0], gossip: ports[1], peering: ports[2], options: options}
		hosts[i] = fmt.Sprintf("127.0.0.1:%d", ports[1])
	}
	for _, m := range members {
		m.start(t, hosts)
	}
	for _, m := range members {
		m.awaitPeers(t, n-1)
	}
	return members
}

// awaitPeers waits until the member sees so many others: on a busy machine
// members lose sight of each other for a while.
func (m *member) awaitPeers(t *testing.T, n int) {
	t.Helper()
	await.Until(t, fmt.Sprintf("the member sees %d others", n), func() error {
		peers, err := m.system.Peers(t.Context(), time.Second)
		if err == nil && len(peers) != n {
			err = fmt.Errorf("it sees %d", len(peers))
		}
		return err
	})
}

// start starts the member.
func (m *member) start(t *testing.T, hosts []string) {
	t.Helper()
	require.NoError(t, m.join(hosts))
	t.Cleanup(func() { stopSystem(m.system) })
}

// join starts the member's system. Two that form a cluster at one time may each
// take themselves for its coordinator, and one then fails to start: it tries
// again, as a pod would.
func (m *member) join(hosts []string) error {
	for deadline := time.Now().Add(await.Patience); ; {
		system, err := m.newSystem(hosts)
		if err != nil {
			return err
		}
		if err = system.Start(context.Background()); err == nil {
			m.system = system
			return nil
		}
		if time.Now().After(deadline) {
			return err
		}
	}
}

func (m *member) newSystem(hosts []string) (actor.ActorSystem, error) {
	config := actor.NewClusterConfig().
		WithDiscovery(static.NewDiscovery(&static.Config{Hosts: hosts})).
		WithKinds(&worker1{}).
		WithPartitionCount(7).WithReplicaCount(2).WithMinimumPeersQuorum(1).
		WithDiscoveryPort(m.gossip).WithPeersPort(m.peering)
	return actor.NewActorSystem(systemName, actor.WithLogger(testLogger()),
		actor.WithRemote(remote.NewConfig("127.0.0.1", m.remoting, m.options...)), actor.WithCluster(config))
}

// memberProcess is a member of a cluster that hosts the producer.
func memberProcess() error {
	var m member
	var hosts string
	if _, err := fmt.Sscan(os.Getenv(envMember), &m.remoting, &m.gossip, &m.peering, &hosts); err != nil {
		return err
	}
	if err := m.join(strings.Split(hosts, ",")); err != nil {
		return err
	}
	for _, name := range []string{"spare", "dispatcher"} {
		if _, err := workpull.Spawn(context.Background(), m.system, name, newDispatcher(), workpull.AsReliableWorkPullingProducer()); err != nil {
			return err
		}
	}
	fmt.Println("start spawned")
	_, err := io.Copy(io.Discard, os.Stdin)
	return err
}

// GoAkt never removes what a crashed node had in the registry, and refuses a
// name that is in it. The producer comes back under its name, on another node
// and on the same one started again, and the workers find it.
func TestClusterFreesANameThatACrashedNodeLeft(t *testing.T) {
	inCluster(t)
	ports := testport.Free(t, 9)
	var hosts []string
	members := make([]*member, 3)
	for i := range members {
		members[i] = &member{remoting: ports[3*i], gossip: ports[3*i+1], peering: ports[3*i+2]}
		hosts = append(hosts, hostPort(members[i].gossip))
	}
	for _, m := range members[:2] {
		m.start(t, hosts)
	}
	c := members[2]
	env := fmt.Sprintf("%s=%d %d %d %s", envMember, c.remoting, c.gossip, c.peering, strings.Join(hosts, ","))
	crash := func() {
		p := &process{}
		p.start(t, env)
		require.Equal(t, "spawned", p.started(t))
		await.Until(t, "the registry shows where the producer is", func() error {
			a, err := members[0].system.RemoteActor(t.Context(), "dispatcher")
			if err == nil && a.Port() != c.remoting {
				err = fmt.Errorf("it is at %s", a.HostPort())
			}
			return err
		})
		_, err := workpull.Spawn(context.Background(), members[0].system, "dispatcher", newDispatcher(), workpull.AsReliableWorkPullingProducer())
		require.ErrorIs(t, err, workpull.ErrNameTaken, "the holder lives")
		p.kill(t)
	}
	crash()

	// On the same node started again: its directory's name was left too.
	crash()

	// On another node.
	d := newDispatcher(jobNames(10)...)
	spawnWorker(t, members[1].system, "w", &worker{})
	began := time.Now()
	var pid *actor.PID
	await.Until(t, "the producer is spawned on another node", func() (err error) {
		pid, err = workpull.Spawn(context.Background(), members[0].system, "dispatcher", d,
			workpull.AsReliableWorkPullingProducer(workpull.WithReliableDeliveryConfirmation()))
		return err
	})
	t.Logf("the name was free after %v", time.Since(began))
	require.True(t, pid.IsRunning())
	awaitConfirmations(t, d, 10)

	// The address of a lost machine does not refuse.
	silent, err := net.Listen("tcp", hostPort(c.remoting))
	require.NoError(t, err)
	defer silent.Close()
	await.Until(t, "the name of a silent holder is free", func() error {
		_, err := workpull.Spawn(context.Background(), members[0].system, "spare", newDispatcher(), workpull.AsReliableWorkPullingProducer())
		return err
	})
}

// A member that crashes and is back within a second takes along what it held of the registry, or leaves
// old entries. The other members find the producer all the same.
func TestClusterFindsAProducerThatTheRegistryHasLost(t *testing.T) {
	members := startCluster(t, 3)
	producer := spawnProducer(t, members[0].system, newDispatcher())
	lost := func() bool {
		a, err := members[2].system.RemoteActor(t.Context(), "dispatcher")
		return err != nil || a.Port() != members[0].remoting
	}
	for attempt := range 10 {
		// The entry of a name is that of the last actor that took it, and mostly goes with it.
		parent, err := members[1].system.Spawn(t.Context(), fmt.Sprint("parent-", attempt), &worker1{}, actor.WithLongLived())
		require.NoError(t, err)
		await.True(t, "a lost entry", func() bool {
			last, err := parent.SpawnChild(t.Context(), "dispatcher", &worker1{}, actor.WithLongLived())
			require.NoError(t, err)
			require.NoError(t, last.Shutdown(t.Context()))
			return lost()
		})

		spawnWorker(t, members[2].system, fmt.Sprint("w-", attempt), &worker{})
		awaitWorkers(t, producer, attempt+1)
		if lost() {
			return
		}
		// GoAkt wrote all entries again, as it does when it hears late of a member that joined.
	}
	t.Fatal("no worker found the producer before the registry had it again")
}

// Members find the producer through the registry and its node's directory, and
// are verified the same way; attached workers serve it beside them (rule 23,
// B14). A member that leaves is noticed and loses its jobs.
func TestCluster(t *testing.T) {
	members := startCluster(t, 3)
	d := newDispatcher(jobNames(300)...)
	l := newLedger()
	var all sync.WaitGroup
	all.Add(4)
	handle := func() func(*actor.ReceiveContext, *workpull.Delivery) bool {
		var first sync.Once
		return func(*actor.ReceiveContext, *workpull.Delivery) bool {
			first.Do(func() { all.Done(); all.Wait() })
			return true
		}
	}
	for i, m := range members {
		spawnWorker(t, m.system, fmt.Sprintf("member-%d", i), &worker{ledger: l, handle: handle()}, workpull.WithReliableFlowControlWindow(10))
	}
	attached, _ := startRemote(t)
	spawnWorker(t, attached, "attached", &worker{ledger: l, handle: handle()},
		workpull.WithReliableFlowControlWindow(10), workpull.WithReliableRemoteProducer("127.0.0.1", members[0].remoting))
	producer := spawnProducer(t, members[0].system, d, workpull.WithReliableDeliveryConfirmation(), workpull.WithReliableLease(time.Hour))
	awaitConfirmations(t, d, 300)
	for _, job := range jobNames(300) {
		require.Equal(t, 1, l.ran(job), job)
	}

	t.Run("a name is unique in the cluster", func(t *testing.T) {
		_, err := workpull.Spawn(context.Background(), members[1].system, "dispatcher", newDispatcher(), workpull.AsReliableWorkPullingProducer())
		require.ErrorIs(t, err, workpull.ErrNameTaken)
	})
	t.Run("an address is refused beside the cluster", func(t *testing.T) { // rule 89
		_, err := workpull.Spawn(context.Background(), members[1].system, "both", &worker{},
			workpull.AsReliableWorkPullingWorker("dispatcher", workpull.WithReliableRemoteProducer("127.0.0.1", members[0].remoting)))
		require.ErrorIs(t, err, workpull.ErrResolutionConflict)
	})
	t.Run("a member that leaves", func(t *testing.T) {
		running, release := make(chan struct{}, 1), make(chan struct{})
		spawnWorker(t, members[2].system, "stuck", &worker{handle: func(*actor.ReceiveContext, *workpull.Delivery) bool {
			running <- struct{}{}
			<-release
			return true
		}})
		awaitWorkers(t, producer, 5)
		more := 0
		await.True(t, "the member has a job", func() bool {
			submit(t, producer, fmt.Sprintf("more-%d", more))
			more++
			return len(running) > 0
		})
		began := time.Now()
		stopSystem(members[2].system)
		t.Logf("stopped in %v", time.Since(began))
		awaitProducer(t, producer, "the others have done its jobs", func(s workpull.Snapshot) bool {
			return len(s.Workers) == 3 && s.InFlight == 0 && s.Waiting == 0
		})
		close(release)
	})
}
