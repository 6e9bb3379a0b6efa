package node

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"net"
	"sync"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/discovery"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/goaktcompat"
)

const (
	// reachTimeout bounds the attempt to reach one member. A pod whose node is
	// gone does not refuse, it is silent.
	reachTimeout = 500 * time.Millisecond
	// joinInterval is the time between two looks for a producer, and
	// joinAttempts how many there are: three minutes, after which the process
	// ends and its supervisor starts it again.
	joinInterval = time.Second
	joinAttempts = 180
	// policyDelay is how long NetworkPolicies may take to admit a new pod. It is the default lease of a worker.
	policyDelay = 15 * time.Second
)

// ErrNoProducer ends a member that found no producer to join.
var ErrNoProducer = errors.New("no producer is reachable on the gossip port")

// membership decides whom this node joins. GoAkt asks it as a discovery
// provider; the order in which nodes start, which keeps a cluster from forming
// in two halves, is here: a worker waits for a producer, and a producer joins
// whoever lives.
type membership struct {
	peers  Peers
	tls    *TLS
	reach  func(ctx context.Context, address string) bool
	clock  clock.WithTicker
	logger *slog.Logger
	ctx    context.Context // of the node: GoAkt's provider methods take none
	system actor.ActorSystem
	role   Role
	// admitted is when NetworkPolicies have admitted a producer's pod at the latest.
	admitted time.Time
}

var _ discovery.Provider = (*membership)(nil)

// ID is a name of our own, as discovery.Provider asks for.
func (m *membership) ID() string { return "workpull" }

// Initialize changes the registry's settings. It is the only call between their
// creation and their first use.
func (m *membership) Initialize() error {
	if registry := goaktcompat.RegistryConfig(m.system); registry != nil {
		waitForNoLostMember(registry, m.tls)
		if m.role == Worker {
			registry.MaxJoinAttempts = math.MaxInt // after the last attempt, Olric forms a new cluster
		}
		if m.tls != nil {
			m.tls.logRegistryRefusals(m.system)
			return m.tls.takeOverGossip(registry.MemberlistConfig)
		}
	} else {
		m.logger.Warn("cannot configure the registry of this version of GoAkt; a lost member can keep others from starting for minutes")
	}
	return nil
}

// Register has nothing to do: pods are registered with Kubernetes by being there.
func (m *membership) Register() error { return nil }

// Deregister has nothing to do.
func (m *membership) Deregister() error { return nil }

// Close has nothing to do.
func (m *membership) Close() error { return nil }

// DiscoverPeers lists the members that answer now. One that does not would
// hold the join up for as long as its dial hangs; where nobody answers there
// is nobody to join, and the first producer forms the cluster. It also does so if the API server
// is down, because GoAkt would repeat the question for a minute, and no job would be accepted meanwhile.
// Workers must form no cluster, alone or together. So a worker lists only producers, and fails if none answers.
func (m *membership) DiscoverPeers() ([]string, error) {
	live, err := m.reachable(m.ctx, func(p Peer) bool { return p.Producer || m.role == Producer })
	if m.role == Worker && err == nil && len(live) == 0 {
		return nil, ErrNoProducer
	}
	if err != nil && m.role == Producer && m.clock.Now().After(m.admitted) {
		m.logger.Warn("cannot list the Member workers; forming a new cluster", "error", err)
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	m.logger.Info("discovered gossip peers", "gossip", live)
	return live, nil
}

// awaitProducer returns once a producer's gossip can be reached.
func (m *membership) awaitProducer(ctx context.Context) error {
	ticker := m.clock.NewTicker(joinInterval)
	defer ticker.Stop()
	for attempt := 1; ; attempt++ {
		live, err := m.reachable(ctx, func(p Peer) bool { return p.Producer })
		if len(live) > 0 {
			return nil
		}
		if attempt == 1 || attempt%10 == 0 {
			m.logger.Info("waiting for a producer before joining its cluster", "attempt", attempt, "of", joinAttempts, "error", err)
		}
		if attempt == joinAttempts {
			return errors.Join(ErrNoProducer, err)
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-ticker.C():
		}
	}
}

// awaitMember waits until a worker that has joined a cluster can be reached, because its node may not admit this pod yet
// (docs/decisions/030-network-policies.md). It gives up when the pod is policyDelay old. It returns at once if there is no
// such worker, or if the pods cannot be listed. DiscoverPeers reports that failure.
func (m *membership) awaitMember(ctx context.Context, started time.Time) {
	ticker := m.clock.NewTicker(joinInterval)
	defer ticker.Stop()
	for first := true; m.clock.Since(started) < policyDelay; first = false {
		anyJoined := false
		live, _ := m.reachable(ctx, func(p Peer) bool {
			anyJoined = anyJoined || p.Joined
			return p.Joined
		})
		if !anyJoined || len(live) > 0 {
			return
		}
		if first {
			m.logger.Info("cannot reach any Member worker; waiting before forming a new cluster", "limit", policyDelay.String())
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C():
		}
	}
}

// reachable returns the wanted peers whose gossip port takes a connection.
func (m *membership) reachable(ctx context.Context, wanted func(Peer) bool) ([]string, error) {
	peers, err := m.peers.List(ctx)
	if err != nil {
		return nil, err
	}
	ok := make([]bool, len(peers))
	var group sync.WaitGroup
	for i, peer := range peers {
		if wanted(peer) {
			group.Go(func() { ok[i] = m.reach(ctx, peer.Gossip) })
		}
	}
	group.Wait()
	live := make([]string, 0, len(peers))
	for i, peer := range peers {
		if ok[i] {
			live = append(live, peer.Gossip)
		}
	}
	return live, nil
}

// reaches reports whether a process listens at an address. With TLS, it must have our keys.
func (t *TLS) reaches(ctx context.Context, address string) bool {
	connection, err := t.dial(ctx, &net.Dialer{Timeout: reachTimeout}, address)
	if err != nil {
		return false
	}
	_ = connection.Close()
	return true
}
