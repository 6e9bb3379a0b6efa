package worker

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/tochemey/goakt/v3/actor"
	gerrors "github.com/tochemey/goakt/v3/errors"

	"github.com/workpull/operator/runtime/internal/node"
	"github.com/workpull/operator/workpull"
)

// locator finds the address of the producer's node. It returns the pod's address and never a
// Service's, because GoAkt compares addresses as strings.
type locator struct {
	system   actor.ActorSystem
	host     string   // a name or an address; empty: ask the cluster's registry
	seeds    []string // the gossip addresses of members, for an empty host
	port     int
	endpoint string
	lookup   func(ctx context.Context, host string) ([]string, error)
}

func newLocator(system actor.ActorSystem, s *Settings) *locator {
	return &locator{
		system: system, host: s.ProducerHost, seeds: s.Seeds, port: s.ProducerPort, endpoint: s.Endpoint(),
		lookup: (&sharedLookup{query: net.DefaultResolver.LookupNetIP}).lookup,
	}
}

// find has the signature that workpull.WithReliableRemoteProducerFunc wants.
func (l *locator) find(ctx context.Context) (string, int, error) {
	host, err := l.findHost(ctx)
	return host, l.port, err
}

func (l *locator) findHost(ctx context.Context) (string, error) {
	if l.host == "" {
		return l.registered(ctx)
	}
	if literal := node.IPv4(l.host); len(literal) > 0 {
		return literal[0], nil
	}
	all, err := l.lookup(ctx, l.host)
	if err != nil {
		return "", fmt.Errorf("resolve producer host %s: %w", l.host, err)
	}
	if len(all) == 1 {
		return all[0], nil
	}
	return l.choose(ctx, all)
}

// findLink is findHost for the link. Where none of several addresses hosts the
// producer it returns the one that may be another producer's: the answer to the
// link's greeting tells which.
func (l *locator) findLink(ctx context.Context) (string, error) {
	host, err := l.findHost(ctx)
	var none *noHostError
	if errors.As(err, &none) && none.other != "" {
		return none.other, nil
	}
	return host, err
}

// noHostError says that none of several addresses hosts the producer.
type noHostError struct {
	error
	// other is an address with an actor system that is not the producer's, or
	// has no endpoint yet; empty where there is none.
	other string
}

// registered asks the cluster's registry, and then the seeds. A member that has been split
// from its producer's cluster needs them, because it notices the split only while it is connected.
func (l *locator) registered(ctx context.Context) (string, error) {
	address, err := l.system.RemoteActor(ctx, l.endpoint)
	if err == nil {
		return address.Host(), nil
	}
	hosts := make([]string, len(l.seeds))
	for i, seed := range l.seeds {
		hosts[i], _, _ = net.SplitHostPort(seed) // the settings have checked it
	}
	if host, err := l.choose(ctx, hosts); err == nil {
		return host, nil
	}
	return "", fmt.Errorf("find producer %s in the cluster: %w", l.endpoint, err)
}

// choose asks all addresses at once which of them hosts the producer: a pod
// that terminates, or a standby, does not.
func (l *locator) choose(ctx context.Context, addresses []string) (string, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type answer struct {
		address string
		err     error
	}
	answers := make(chan answer, len(addresses))
	for _, address := range addresses {
		go func() {
			answers <- answer{address, workpull.Locate(ctx, l.system, address, l.port, l.endpoint)}
		}()
	}
	errs := []error{fmt.Errorf("producer not found at any of the %d addresses of %s", len(addresses), l.host)}
	other := ""
	for range addresses {
		a := <-answers
		if a.err == nil {
			return a.address, nil
		}
		if errors.Is(a.err, gerrors.ErrAddressNotFound) {
			other = a.address
		}
		errs = append(errs, a.err)
	}
	return "", &noHostError{error: errors.Join(errs...), other: other}
}
