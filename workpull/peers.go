package workpull

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"syscall"
	"time"

	"github.com/tochemey/goakt/v3/address"
	gerrors "github.com/tochemey/goakt/v3/errors"

	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/wire"
)

// peers finds a producer's controller and tells whether a worker's controller
// is what it says. There are three ways: the local actor tree, the cluster's
// registry with the node's directory, and an address with that node's
// directory.
type peers interface {
	// Resolve finds the controller of the producer endpoint, anew each time.
	Resolve(ctx context.Context, producer string) (place, error)
	// Verify tells whether the registration is genuine: its sender is the live
	// companion of that endpoint, in that incarnation, which follows the
	// producer.
	Verify(ctx context.Context, from core.Peer, r core.Registration) bool
}

// localTree is the way within one system.
type localTree struct{ *node }

// Resolve implements peers.
func (l localTree) Resolve(_ context.Context, producer string) (place, error) {
	if p, ok := l.localProducer(producer); ok {
		return p, nil
	}
	return place{}, fmt.Errorf("%w: %s is not in this system", ErrProducerNotFound, producer)
}

// Verify implements peers.
func (l localTree) Verify(_ context.Context, from core.Peer, r core.Registration) bool {
	c, ok := l.live(from)
	return ok && c.incarnation == r.Incarnation && c.endpoint.liveController() == c.pid &&
		c.endpoint.spec.role == workerRole && c.endpoint.spec.name == r.Endpoint &&
		c.endpoint.identity() == r.Identity && c.endpoint.spec.follows == r.Producer
}

// byAddress is the way to a node whose address is known.
type byAddress struct {
	*node
	where addressFunc
}

// Resolve implements peers. A Service's name or address is unknown to GoAkt,
// which compares addresses as strings, so a name is resolved to addresses
// first.
func (b byAddress) Resolve(ctx context.Context, producer string) (place, error) {
	host, port, err := b.where(ctx)
	if err != nil {
		return place{}, fmt.Errorf("%w: find the address of %s: %w", ErrProducerNotFound, producer, err)
	}
	hosts, err := addressesOf(ctx, host)
	if err != nil {
		return place{}, fmt.Errorf("%w: %w", ErrProducerNotFound, err)
	}
	nodes := make([]remoting, len(hosts))
	for i, h := range hosts {
		nodes[i] = remoting{h, port}
	}
	return b.atAny(ctx, nodes, producer)
}

// remoting is where a node takes messages.
type remoting struct {
	host string
	port int
}

// atAny asks several nodes for a producer's controller, all at once.
func (n *node) atAny(ctx context.Context, nodes []remoting, producer string) (place, error) {
	type found struct {
		place place
		err   error
	}
	answers := make(chan found, len(nodes))
	for _, at := range nodes {
		go func() {
			p, err := n.at(ctx, at.host, at.port, producer)
			answers <- found{p, err}
		}()
	}
	var errs []error
	for range nodes {
		f := <-answers
		if f.err == nil {
			return f.place, nil
		}
		errs = append(errs, f.err)
	}
	return place{}, fmt.Errorf("%w: %w", ErrProducerNotFound, errors.Join(errs...))
}

// at asks one node for a producer's controller.
func (n *node) at(ctx context.Context, host string, port int, producer string) (place, error) {
	if n.isHere(host, port) {
		return localTree{n}.Resolve(ctx, producer)
	}
	// The workers of a system look at the same time, and would flood a slow producer with connections.
	answer := n.asking.DoChan(hostPort(host, port)+"/"+producer, func() (any, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lookupTimeout)
		defer cancel()
		return n.lookup(ctx, host, port, &wire.Lookup{Producer: producer})
	})
	select {
	case <-ctx.Done():
		return place{}, fmt.Errorf("query the endpoint directory at %s: %w", hostPort(host, port), ctx.Err())
	case a := <-answer:
		if a.Err != nil {
			return place{}, a.Err
		}
		return n.placeOf(a.Val.(*wire.LookupReply), host, port, producer)
	}
}

// placeOf reads what a node's directory says of a producer's controller.
func (n *node) placeOf(reply *wire.LookupReply, host string, port int, producer string) (place, error) {
	if !reply.GetAlive() || !isControllerName(reply.GetCompanion()) || reply.GetEndpoint() != producer {
		return place{}, fmt.Errorf("no producer endpoint %s at %s:%d", producer, host, port)
	}
	system := n.system.Name()
	endpoint := address.New(producer, system, host, port)
	companion := address.NewWithParent(reply.GetCompanion(), system, host, port, endpoint)
	return place{peer: core.Peer(companion.String())}, nil
}

// Verify implements peers: the node that the sender says it is on has to know
// it.
func (n *node) verifyAt(ctx context.Context, from core.Peer, r core.Registration) bool {
	a, err := n.remotePeer(from)
	if err != nil || a.Parent().Name() != r.Endpoint || a.HostPort() != r.Host {
		return false
	}
	reply, err := n.lookup(ctx, a.Host(), a.Port(), &wire.Lookup{Companion: a.Name(), Incarnation: r.Incarnation})
	return err == nil && reply.GetAlive() &&
		reply.GetCompanion() == a.Name() && reply.GetEndpoint() == r.Endpoint &&
		reply.GetIncarnation() == r.Incarnation && reply.GetIdentity() == r.Identity &&
		reply.GetProducer() == r.Producer
}

// Verify implements peers.
func (b byAddress) Verify(ctx context.Context, from core.Peer, r core.Registration) bool {
	return b.verifyAt(ctx, from, r)
}

// inCluster is the way through the cluster's registry. It knows endpoints, the
// directory of the endpoint's node knows the controller.
type inCluster struct{ *node }

// Resolve implements peers.
func (c inCluster) Resolve(ctx context.Context, producer string) (place, error) {
	if p, ok := c.localProducer(producer); ok {
		return p, nil
	}
	p, err := c.byRegistry(ctx, producer)
	if err == nil {
		return p, nil
	}
	// After members have crashed, the registry may have lost the entry, have an old one, or wait for
	// a member that is gone.
	if p, err := c.atAnyPeer(ctx, producer); err == nil {
		return p, nil
	}
	return place{}, err
}

// byRegistry leaves half of the time for another way.
func (c inCluster) byRegistry(ctx context.Context, producer string) (place, error) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout/2)
	defer cancel()
	a, err := c.registered(ctx, producer)
	if err != nil {
		return place{}, fmt.Errorf("%w: look %s up in the registry: %w", ErrProducerNotFound, producer, err)
	}
	p, err := c.at(ctx, a.Host(), a.Port(), producer)
	if err != nil {
		return place{}, fmt.Errorf("%w: %w", ErrProducerNotFound, err)
	}
	return p, nil
}

// registered asks the registry once for all workers that look at the same time. The question outlives them, because each one
// that is interrupted costs the registry's client a connection.
func (c inCluster) registered(ctx context.Context, producer string) (*address.Address, error) {
	answer := c.asking.DoChan(producer, func() (any, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), dialTimeout)
		defer cancel()
		return c.system.RemoteActor(ctx, producer)
	})
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case a := <-answer:
		return a.Val.(*address.Address), a.Err
	}
}

// atAnyPeer asks the directories of all members.
func (c inCluster) atAnyPeer(ctx context.Context, producer string) (place, error) {
	members, err := c.system.Peers(ctx, lookupTimeout)
	if err != nil {
		return place{}, fmt.Errorf("list the members of the cluster: %w", err)
	}
	nodes := make([]remoting, len(members))
	for i, m := range members {
		nodes[i] = remoting{m.Host, m.RemotingPort}
	}
	return c.atAny(ctx, nodes, producer)
}

// Verify implements peers.
func (c inCluster) Verify(ctx context.Context, from core.Peer, r core.Registration) bool {
	return c.verifyAt(ctx, from, r)
}

// resolver returns the way in which a worker endpoint finds its producer. It never falls back to another way.
func (n *node) resolver(s *spec) peers {
	switch {
	case s.address != nil:
		return byAddress{n, s.address}
	case n.system.InCluster():
		return inCluster{n}
	default:
		return localTree{n} // a remote producer cannot be found without a cluster or an address
	}
}

// verifier is the way to verify a sender. A local one never falls back to
// another way.
func (n *node) verifier(local bool) peers {
	switch {
	case local:
		return localTree{n}
	case n.system.InCluster():
		return inCluster{n}
	default:
		return byAddress{n, nil}
	}
}

// lastName is the actor's own name in an address.
func lastName(addr string) string { return addr[strings.LastIndexByte(addr, '/')+1:] }

func isControllerName(name string) bool {
	return len(name) > len(controllerPrefix) && strings.HasPrefix(name, controllerPrefix)
}

// remotePeer parses the address of a controller on another node.
func (n *node) remotePeer(peer core.Peer) (*address.Address, error) {
	a, err := address.Parse(string(peer))
	switch {
	case err != nil:
		return nil, fmt.Errorf("address %q: %w", peer, err)
	case a.Parent() == nil || a.Parent().Name() == "" || !isControllerName(a.Name()):
		return nil, fmt.Errorf("address %q: is not the address of a controller", peer)
	case a.System() != n.system.Name():
		return nil, fmt.Errorf("address %q: wanted the system %s", peer, n.system.Name())
	case strings.ContainsAny(a.Host(), "[]") || a.Port() > math.MaxUint16:
		return nil, fmt.Errorf("address %q: wanted a valid host and port", peer)
	case a.Host() == "" || a.Port() < 1 || n.isHere(a.Host(), a.Port()):
		// A local controller never sends through remoting: who says so lies.
		return nil, fmt.Errorf("address %q: is not on another node", peer)
	}
	return a, nil
}

// probe finds out whether a controller on another node still lives. Only a
// refused connection, or the node's own word, is evidence of its end.
func (n *node) probe(ctx context.Context, peer core.Peer, incarnation string) core.ProbeResult {
	a, err := n.remotePeer(peer)
	if err != nil {
		return core.Gone
	}
	for {
		reply, err := n.lookup(ctx, a.Host(), a.Port(), &wire.Lookup{Companion: a.Name(), Incarnation: incarnation})
		switch {
		case err == nil && reply.GetAlive():
			return core.Alive
		case err == nil, isGone(err):
			return core.Gone
		}
		// A process that is being killed may still accept and then reset: ask
		// once more until it refuses.
		select {
		case <-ctx.Done():
			return core.Unknown
		case <-time.After(probePause):
		}
	}
}

// isGone tells whether an answer says that nothing of the kind lives there: no
// process listens, the actor is unknown, or it is dead, which a directory is
// only when its system stops. GoAkt sends the last as text.
func isGone(err error) bool {
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, gerrors.ErrAddressNotFound) ||
		err != nil && strings.Contains(err.Error(), gerrors.ErrDead.Error())
}

// probePause lies between two attempts of one probe.
const probePause = 20 * time.Millisecond
