package worker

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/remote"
)

const (
	// splitTimeout is how long a member may be outside the cluster of a
	// producer that it can reach, and splitPoll how often that is looked at.
	// A member that joins needs a few seconds, a registry that lost nodes some
	// more.
	splitTimeout = time.Minute
	splitPoll    = 5 * time.Second
)

// errSplit ends a member that is in another cluster than its producer: nothing
// merges two halves again (docs/decisions/002-discovery.md). The process that
// follows joins anew.
var errSplit = errors.New("the producer is reachable, but it and this worker have been in separate gossip clusters for a minute, so the worker must restart to rejoin")

// watchSplit returns errSplit, or nil when ctx ends.
func (p *process) watchSplit(ctx context.Context, system actor.ActorSystem) error {
	ticker := p.clock.NewTicker(splitPoll)
	defer ticker.Stop()
	whole := p.clock.Now()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C():
		}
		if !p.apart(ctx, system) {
			whole = p.clock.Now()
		}
		if p.clock.Since(whole) >= splitTimeout {
			return errSplit
		}
	}
}

// apart reports whether the worker is connected to a producer that is no member of its cluster.
func (p *process) apart(ctx context.Context, system actor.ActorSystem) bool {
	host := p.link.Host()
	members, err := system.Peers(ctx, statusTimeout)
	return host != "" && err == nil && !slices.ContainsFunc(members, func(m *remote.Peer) bool { return m.Host == host })
}
