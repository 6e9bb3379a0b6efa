package goaktcompat

import (
	"context"
	"errors"
	"sync"

	"github.com/tidwall/redcon"
	"github.com/tochemey/goakt/v3/actor"
	olric "github.com/tochemey/olric/config"
)

// RegistryConfig returns the settings of the Olric server in which a member registers actors, or nil if they are not
// found. Change them only in the discovery provider's Initialize. GoAkt calls no other code of ours between their
// creation and their first use.
func RegistryConfig(system actor.ActorSystem) *olric.Config {
	config, _ := follow(system, "cluster", "server", "config").(*olric.Config)
	return config
}

// OnRegistryConnClosed makes the registry's server call closed at the end of each connection, with the error that ended
// it. It reports whether the callback was installed. The member must use TLS. The server exists once GoAkt has called
// the discovery provider's Initialize.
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

// RemoveActorName removes an actor's name from the registry without stopping any actor. With GoAkt's exported API, only
// stopping the actor removes its name. That stops the whole actor system if a member with a copy of the name is lost.
func RemoveActorName(ctx context.Context, system actor.ActorSystem, name string) error {
	registry, ok := follow(system, "cluster").(interface {
		RemoveActor(ctx context.Context, name string) error
	})
	if !ok {
		return errors.New("this version of GoAkt has no known way to remove a name")
	}
	return registry.RemoveActor(ctx, name)
}
