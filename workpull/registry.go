package workpull

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/address"
	gerrors "github.com/tochemey/goakt/v3/errors"
	"github.com/tochemey/goakt/v3/remote"

	"github.com/workpull/operator/internal/goaktcompat"
	"github.com/workpull/operator/workpull/internal/wire"
)

const (
	// spawnPatience and spawnPause: right after nodes were lost, the registry
	// sends reads and writes to dead owners until it has noticed, and a first
	// spawn ends with a deadline or a closed connection.
	spawnPatience = 30 * time.Second
	spawnPause    = 200 * time.Millisecond
	// registryTimeout bounds the wait for the registry to show a change.
	registryTimeout = 10 * time.Second
)

// spawnActor is the system's Spawn with what a cluster makes necessary: a name
// that a crashed node left in the registry is freed first, and a spawn that
// ends with a deadline is tried again. An existing actor of that name is an
// error here; GoAkt returns it as if it had been spawned.
func (n *node) spawnActor(ctx context.Context, name string, a actor.Actor, options ...actor.SpawnOption) (*actor.PID, error) {
	// The context of PreStart outlives the call: a restart uses it again.
	lasting := context.WithoutCancel(ctx)
	ctx, cancel := context.WithTimeout(ctx, spawnPatience)
	defer cancel()
	for {
		pid, err := n.trySpawn(ctx, lasting, name, a, options)
		if err == nil || !isTransient(err) {
			return pid, err
		}
		n.system.Logger().Warnf("spawn %s: %v; retrying", name, err)
		if late := sleep.For(ctx, spawnPause); late != nil {
			return nil, errors.Join(err, late)
		}
	}
}

func (n *node) trySpawn(ctx, lasting context.Context, name string, a actor.Actor, options []actor.SpawnOption) (*actor.PID, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if err := n.free(ctx, name); err != nil {
		return nil, err
	}
	pid, err := n.system.Spawn(lasting, name, a, options...)
	switch {
	case err == nil && pid.Actor() != a, errors.Is(err, gerrors.ErrActorAlreadyExists):
		return nil, &OptionError{Option: "name", Got: name, Want: "a free name", Err: ErrNameTaken}
	case err == nil:
		return pid, n.inTree(pid)
	case pid != nil && pid.Actor() == a:
		return nil, errors.Join(err, pid.Shutdown(lasting))
	}
	return nil, err
}

// awaitRegistered waits until other members find a name. GoAkt's Spawn returns before it has written the name.
func (n *node) awaitRegistered(ctx context.Context, name string) error {
	if !n.system.InCluster() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, registryTimeout)
	defer cancel()
	return poll(ctx, func() bool {
		_, err := n.system.RemoteActor(ctx, name)
		return err == nil
	})
}

// localActor looks up an actor of this system. If the actor leaves the tree during the call, GoAkt returns nil and no error.
func localActor(system actor.ActorSystem, name string) (*actor.PID, bool) {
	pid, err := system.LocalActor(name)
	return pid, err == nil && pid != nil
}

// inTree makes sure that GoAkt has the actor in its tree: it ignores the error
// when the node cannot be added.
func (n *node) inTree(pid *actor.PID) error {
	if found, _ := localActor(n.system, pid.Name()); found == pid {
		return nil
	}
	return errors.Join(fmt.Errorf("%s was not added to the actor tree", pid.Name()), pid.Shutdown(context.Background()))
}

// isTransient tells whether the registry could not be asked, or not in time,
// because it has not yet noticed that a member is gone. GoAkt passes on what
// Olric says, some of it text only.
func isTransient(err error) bool {
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, gerrors.ErrRequestTimeout) ||
		errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, io.EOF) {
		return true
	}
	for _, text := range []string{"deadline exceeded", "operation timeout", "client is closed", "connection refused", "connection reset", "is unreachable"} {
		if strings.Contains(err.Error(), text) {
			return true
		}
	}
	return false
}

// free removes a name from the cluster's registry when its holder is gone.
// Entries of crashed nodes are never removed by GoAkt, and Spawn fails on
// them.
func (n *node) free(ctx context.Context, name string) error {
	if !n.system.InCluster() {
		return nil
	}
	holder, err := n.system.RemoteActor(ctx, name)
	switch {
	case errors.Is(err, gerrors.ErrActorNotFound):
		return nil
	case err != nil:
		return fmt.Errorf("look %s up in the registry: %w", name, err)
	case n.holds(ctx, holder):
		return &OptionError{Option: "name", Got: name + " of a live actor at " + holder.HostPort(), Want: "a free name", Err: ErrNameTaken}
	}
	n.system.Logger().Infof("removing the stale registry entry of %s at %s", name, holder.HostPort())
	if err := goaktcompat.RemoveActorName(ctx, n.system, name); err != nil {
		return fmt.Errorf("remove the stale registry entry of %s: %w", name, err)
	}
	return nil
}

// holds tells whether the holder of a name is, or may be, alive. It is not if
// its node refuses or says so, or is silent and no longer a member.
func (n *node) holds(ctx context.Context, holder *address.Address) bool {
	if n.isHere(holder.Host(), holder.Port()) {
		pid, ok := localActor(n.system, holder.Name())
		return ok && pid.ID() == holder.String()
	}
	asking, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	reply, err := n.lookup(asking, holder.Host(), holder.Port(), &wire.Lookup{Actor: holder.Name()})
	switch {
	case err == nil:
		return reply.GetAlive()
	case errors.Is(err, syscall.ECONNREFUSED):
		return false
	case !errors.Is(err, gerrors.ErrAddressNotFound):
		members, err := n.system.Peers(ctx, lookupTimeout)
		return err != nil || slices.ContainsFunc(members, func(m *remote.Peer) bool {
			return m.Host == holder.Host() && m.RemotingPort == holder.Port()
		})
	}
	// No directory there: ask GoAkt itself. Its look-up answers from the
	// registry, a send looks into the node's tree.
	client := n.client()
	defer client.close()
	err = client.tell(asking, n.self(), holder, &wire.Lookup{Actor: holder.Name()})
	return !isGone(err)
}

func hostPort(host string, port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }
