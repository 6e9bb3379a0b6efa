package node

import "context"

// Peer is a member of the producer's cluster, or a pod that may become one.
type Peer struct {
	// Gossip is the host:port of its gossip.
	Gossip string
	// Producer tells that it is one of the producer's own pods.
	Producer bool
	// Joined reports whether it is a worker whose present process has been ready, and so has joined a cluster.
	Joined bool
}

// Peers lists the members that there may be, this node not among them.
type Peers interface {
	List(ctx context.Context) ([]Peer, error)
}

// StaticPeers are addresses from the settings, for use outside of Kubernetes.
// Any of them may be a producer's.
type StaticPeers []string

// List returns the addresses.
func (s StaticPeers) List(context.Context) ([]Peer, error) {
	peers := make([]Peer, 0, len(s))
	for _, address := range s {
		peers = append(peers, Peer{Gossip: address, Producer: true})
	}
	return peers, nil
}
