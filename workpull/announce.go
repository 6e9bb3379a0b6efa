package workpull

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/wire"
)

// WithReliableAnnouncements promises that each successor of this producer calls Announce for all
// workers. They then make no look-up while the producer answers. Without it, a quiet worker
// looks for a successor at every tenth tick.
func WithReliableAnnouncements() ProducerOption {
	return func(s *spec) error {
		s.producer.Announces = true
		return nil
	}
}

// Announce tells the workers in the actor system at host:port where a producer endpoint is. They
// look for their producer at once. If that fails and their last producer does not answer, they
// register with this one. So a producer that has moved need not wait for DNS.
//
// It reports whether a worker of the producer may live there. That is false if the system has no such
// worker. No answer within 500 ms is an error. A refused connection is syscall.ECONNREFUSED: either
// no process listens, or a firewall does not admit this producer yet.
func Announce(ctx context.Context, producer *actor.PID, host string, port int) (mayFollow bool, err error) {
	controller, err := controllerOf(producer, producerRole)
	if err != nil {
		return false, fmt.Errorf("announce the producer to %s: %w", hostPort(host, port), err)
	}
	e, _ := endpointOf(producer)
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	reply, err := e.node.lookup(ctx, host, port, &wire.Lookup{Followed: e.spec.name, Controller: controller.ID()})
	switch {
	case isGone(err) && !errors.Is(err, syscall.ECONNREFUSED):
		return false, nil
	case err != nil:
		return false, fmt.Errorf("announce the producer: %w", err)
	}
	return reply.GetAlive(), nil
}

// HoldLoaded moves the end of the settling time of WithReliableAdoption to d from now. Use it if
// you know which workers have not registered yet. It has no effect once that time is over.
func HoldLoaded(ctx context.Context, producer *actor.PID, d time.Duration) error {
	if err := order(ctx, producer, func(p *core.Producer, now time.Duration) { p.Hold(now, d) }); err != nil {
		return fmt.Errorf("hold the loaded jobs: %w", err)
	}
	return nil
}

// announced tells a consumer controller where a controller of its producer says it is.
type announced struct {
	internal
	peer core.Peer
}

// announce passes an announcement on to the workers that follow the producer on another node.
func (n *node) announce(producer string, controller core.Peer) *wire.LookupReply {
	if a, err := n.remotePeer(controller); err != nil || a.Parent().Name() != producer {
		return &wire.LookupReply{}
	}
	reply := &wire.LookupReply{Producer: producer}
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, c := range n.controllers {
		if s := c.endpoint.spec; s.role == workerRole && s.follows == producer && (s.address != nil || n.system.InCluster()) {
			reply.Alive = true
			_ = n.system.NoSender().Tell(context.Background(), c.pid, &announced{peer: controller})
		}
	}
	return reply
}
