package goaktcompat

import (
	"context"
	"errors"
	"sync"

	"github.com/tidwall/redcon"
	"github.com/tochemey/goakt/v3/actor"
	olric "github.com/tochemey/olric/config"
)

// RegistryConfig returns the settings of a member's registry of actors, or nil if they are not found. Change them only in
// the discovery provider's Initialize, which is the only call between their creation and their first use.
func RegistryConfig(system actor.ActorSystem) *olric.Config {
	config, _ := follow(system, "cluster", "server", "config").(*olric.Config)
	return config
}

// OnRegistryConnClosed makes the registry's server call closed at the end of each connection, with the error that ended
// it. It reports whether it could. The member must have TLS. Its server exists from the discovery provider's Initialize on.
func OnRegistryConnClosed(system actor.ActorSystem, closed func(peer string, err error)) bool {
	server := follow(system, "cluster", "server", "server", "server", "Server")
	mu, _ := addressOf(server, "mu").(*sync.Mutex)
	callback, _ := addressOf(server, "closed").(*func(redcon.Conn, error))
	if mu == nil || callback == nil || *callback == nil {
		return false
	}
	mu.Lock()
	defer mu.Unlock()
	before := *callback
	*callback = func(connection redcon.Conn, err error) {
		closed(connection.RemoteAddr(), err)
		before(connection, err)
	}
	return true
}

// RemoveActorName removes a name from the registry, and stops no actor. GoAkt's exported way is to stop an actor of
// that name, which stops the whole system if a member with a copy of the name is lost.
func RemoveActorName(ctx context.Context, system actor.ActorSystem, name string) error {
	registry, ok := follow(system, "cluster").(interface {
		RemoveActor(ctx context.Context, name string) error
	})
	if !ok {
		return errors.New("this version of GoAkt has no known way to remove a name")
	}
	return registry.RemoveActor(ctx, name)
}
