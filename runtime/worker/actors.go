package worker

import (
	"context"
	"errors"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/runtime/internal/node"
	"github.com/workpull/operator/workpull"
)

// membership is in the contexts of handlers and of the ready check. Its system is nil unless the worker is a member.
type membership struct{ system actor.ActorSystem }

type membershipKey struct{}

var errNoMember = errors.New("the worker is no member of its producer's cluster: set spec.worker.membership to Member in its WorkerPool")

// ActorSystem returns the worker's GoAkt actor system, from the context of a handler or of the check of [WithReadyCheck].
// It finds the actors of all pods of the Producer's cluster by name. The worker starts and stops the system.
// It is an error unless the pool has spec.worker.membership: Member.
func ActorSystem(ctx context.Context) (actor.ActorSystem, error) {
	if m, ok := ctx.Value(membershipKey{}).(*membership); ok && m.system != nil {
		return m.system, nil
	}
	return nil, errNoMember
}

// SpawnActor starts an actor in the [ActorSystem] of ctx. The actor runs until it is stopped or its pod ends, unless the
// options passivate it. Unlike the system's Spawn, SpawnActor takes over the name of an actor whose pod has crashed.
// The error is [workpull.ErrNameTaken] if a live actor has the name.
func SpawnActor(ctx context.Context, name string, a actor.Actor, options ...actor.SpawnOption) (*actor.PID, error) {
	system, err := ActorSystem(ctx)
	if err != nil {
		return nil, err
	}
	options = append([]actor.SpawnOption{actor.WithLongLived()}, options...)
	return workpull.SpawnActor(ctx, system, name, a, append(node.SpawnOptions(), workpull.WithActorOptions(options...))...)
}
