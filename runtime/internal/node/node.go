package node

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/remote"
	goakttls "github.com/tochemey/goakt/v3/tls"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/arrival"
	"github.com/workpull/operator/internal/goaktcompat"
	"github.com/workpull/operator/workpull"
)

// The cluster of a producer holds names only, a few for each member, so it is
// kept small: few partitions, and a second copy so that the death of one node
// loses no name (docs/decisions/002-discovery.md).
const (
	partitions       = 19
	copies           = 2
	bootstrapTimeout = 30 * time.Second
	stateSync        = 10 * time.Second
	stopTimeout      = 5 * time.Second
)

// Role is what a node is to its producer's cluster.
type Role int

// Roles of a node.
const (
	// Attached nodes are no members.
	Attached Role = iota
	// Worker nodes join the cluster of a producer that lives.
	Worker
	// Producer nodes join whoever lives, or form the cluster.
	Producer
)

// Options of Start.
type Options struct {
	// Role of the node.
	Role Role
	// Logger of the node and of GoAkt.
	Logger *slog.Logger
	// Kinds of actors that members announce; GoAkt wants at least one.
	Kinds []actor.Actor
	// Peers overrides the way members are found.
	Peers Peers
	// Successor is a producer that may take over from one that still lives, and
	// does not join it.
	Successor bool
	// Started is when a producer first started in its pod. For 15 s after that, it waits for members that it cannot list or reach.
	Started time.Time
	// TLS is the result of LoadTLS. If it is nil, Start calls LoadTLS.
	TLS *TLS
	// Arrivals is for the stock producer. It bounds the memory of the requests that are being read. Nil is no bound.
	Arrivals *arrival.Gate
}

// Node is a running actor system.
type Node struct {
	// System is GoAkt's.
	System actor.ActorSystem
	// TLS is for the node's links.
	TLS *TLS

	logger *slog.Logger
	fatals *fatals
	cancel context.CancelFunc // of what the system serves
}

// compression between pods: none. GoAkt's default sets up zstd for each
// connection. Both sides have to agree.
// Whoever has large payloads compresses them.
const compression = remote.NoCompression

// SpawnOptions are those of every endpoint of a pod: it stays in its pod, and
// its client speaks as the pods' servers do.
func SpawnOptions() []workpull.SpawnOption {
	return []workpull.SpawnOption{
		workpull.WithRelocationDisabled(),
		workpull.WithRemotingOptions(remote.WithRemotingCompression(compression)),
	}
}

// Start starts the actor system of a process. A worker that is to be a member
// first waits for a producer, for at most three minutes. The end of ctx ends the
// start, and not the system: a process that was told to end answers others until
// Stop. A system that is already starting then has 5 s to finish, and is stopped.
func Start(ctx context.Context, s *Settings, o Options) (*Node, error) {
	if o.TLS == nil {
		var err error
		if o.TLS, err = LoadTLS(s, o.Logger); err != nil {
			return nil, err
		}
	}
	logger := newBridge(o.Logger.With("from", "goakt"), s.System, o.Role, clock.RealClock{})
	logger.fatals = newFatals(logger.to, terminationLog)
	n, err := start(ctx, s, o, logger)
	if err != nil {
		logger.fatals.close()
	}
	return n, err
}

// starting lets the actor systems of a process start one at a time. GoAkt v3.14.0 writes a global variable
// without a lock when a system begins to listen.
var starting sync.Mutex

func start(ctx context.Context, s *Settings, o Options, logger bridge) (*Node, error) {
	members := &membership{role: o.Role, peers: o.Peers, tls: o.TLS, reach: o.TLS.reaches, clock: clock.RealClock{}, logger: o.Logger}
	options := []actor.Option{
		actor.WithLogger(wrappingLog{logger, &o, members}),
		actor.WithRemote(remote.NewConfig(s.PodIP, s.RemotingPort,
			remote.WithCompression(compression))),
		actor.WithShutdownTimeout(stopTimeout),
		actor.WithoutRelocation(),
	}
	if o.TLS != nil {
		options = append(options, actor.WithTLS(&goakttls.Info{ClientConfig: o.TLS.peers, ServerConfig: o.TLS.peers}))
	}
	if o.Role != Attached {
		cluster, err := joinCluster(ctx, s, &o, members)
		if err != nil {
			return nil, err
		}
		options = append(options, actor.WithCluster(cluster))
	}
	system, err := actor.NewActorSystem(s.System, options...)
	if err != nil {
		return nil, fmt.Errorf("configure the actor system %s: %w", s.System, err)
	}
	members.system = system
	// GoAkt serves every request from others under the context of the start.
	serving, cancel := context.WithCancel(context.WithoutCancel(ctx))
	n := &Node{System: system, TLS: o.TLS, logger: o.Logger, fatals: logger.fatals, cancel: cancel}
	members.ctx = serving
	// GoAkt answers a canceled start by shutting Olric down while it starts, which is a data race. So only a start
	// that hangs is canceled.
	started := context.AfterFunc(ctx, func() { time.AfterFunc(stopTimeout, cancel) })
	starting.Lock()
	err = system.Start(serving)
	starting.Unlock()
	n.fatals.guard(goaktcompat.RemotingServer(system))
	if err == nil && !started() {
		n.Stop(ctx)
		err = ctx.Err()
	}
	if err != nil {
		cancel()
		return nil, ExplainPort(fmt.Errorf("start the actor system %s on %s: %w",
			s.System, net.JoinHostPort(s.PodIP, strconv.Itoa(s.RemotingPort)), err))
	}
	o.Logger.Info("actor system started", "system", s.System, "host", s.PodIP, "port", s.RemotingPort, "member", o.Role != Attached)
	return n, nil
}

func joinCluster(ctx context.Context, s *Settings, o *Options, members *membership) (*actor.ClusterConfig, error) {
	if err := ensureHome(); err != nil {
		return nil, err
	}
	if members.peers == nil {
		found, err := peersOf(s, o.Successor)
		if err != nil {
			return nil, err
		}
		members.peers = found
	}
	if o.Role == Worker {
		if err := members.awaitProducer(ctx); err != nil {
			return nil, fmt.Errorf("join the cluster of producer %s: %w", s.Producer, err)
		}
	}
	if o.Role == Producer {
		members.awaitMember(ctx, o.Started)
		members.admitted = o.Started.Add(policyDelay)
	}
	return actor.NewClusterConfig().
		WithDiscovery(members).
		WithKinds(o.Kinds...).
		WithDiscoveryPort(s.GossipPort).
		WithPeersPort(s.PeersPort).
		WithPartitionCount(partitions).
		WithReplicaCount(copies).
		WithMinimumPeersQuorum(1).
		WithBootstrapTimeout(bootstrapTimeout).
		WithClusterStateSyncInterval(stateSync).
		WithShutdownTimeout(stopTimeout), nil
}

// ensureHome gives the process a home folder that it can write to. GoAkt keeps
// a member's copy of the others' states in a file below it, and in a pod the
// home folder is the root, which belongs to somebody else or is read-only.
func ensureHome() error {
	if home, err := os.UserHomeDir(); err == nil {
		if probe, err := os.MkdirTemp(home, ".workpull-*"); err == nil {
			return os.Remove(probe)
		}
	}
	dir, err := os.MkdirTemp("", "workpull-home-*")
	if err != nil {
		return fmt.Errorf("create a home directory for the actor registry: %w", err)
	}
	return os.Setenv("HOME", dir)
}

// Stop leaves the cluster and stops the actor system, within stopTimeout.
func (n *Node) Stop(ctx context.Context) {
	defer n.fatals.close()
	defer n.cancel()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
	defer cancel()
	if err := workpull.Stop(ctx, n.System); err != nil {
		n.logger.Warn("the actor system did not stop cleanly", "error", err)
	}
}
