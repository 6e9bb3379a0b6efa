package goaktcompat

import (
	"crypto/tls"
	"net"
	"reflect"

	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/remote"
)

// Server is the server through which other actor systems reach a system.
type Server interface {
	// Serve accepts connections until that fails or the system stops. It may be called again after a failure.
	Serve() error
}

// RemotingServer returns the server of a system that has started, or nil if it is not found.
func RemotingServer(system actor.ActorSystem) Server {
	server, _ := follow(system, "remoteServer").(Server)
	return server
}

// ListeningFormat is the format that GoAkt passes to its logger's Infof when the remoting server listens. That call is
// the only time at which GoAkt runs code of ours between the server's creation and its first connection.
const ListeningFormat = "Remote server listening on %s"

// ConnWrapper wraps each accepted connection before the server reads from it. If Wrap returns an error, the server
// closes the connection.
type ConnWrapper interface {
	Wrap(net.Conn) (net.Conn, error)
}

// WrapAcceptedConns adds a wrapper to the remoting server, and reports whether it could. Call it only while the system
// logs ListeningFormat, because the server reads its wrappers without a lock.
func WrapAcceptedConns(system actor.ActorSystem, wrapper ConnWrapper) bool {
	wrappers := reflect.Indirect(reflect.ValueOf(addressOf(follow(system, "remoteServer", "server"), "connWrappers")))
	added := reflect.ValueOf(wrapper)
	if wrappers.Kind() != reflect.Slice || !added.Type().AssignableTo(wrappers.Type().Elem()) {
		return false
	}
	wrappers.Set(reflect.Append(wrappers, added))
	return true
}

// RemotingClient returns the client with which a system calls other systems, or nil if it is not found.
func RemotingClient(system actor.ActorSystem) remote.Remoting {
	client, _ := follow(system, "remoting").(remote.Remoting)
	return client
}

// MayPropagateContext reports whether a client has a context propagator, which adds headers to its requests. The
// result is also true if that cannot be found out.
func MayPropagateContext(client remote.Remoting) bool {
	propagator, found := addressOf(client, "contextPropagator").(*remote.ContextPropagator)
	return !found || *propagator != nil
}

// TCPConn returns the connection beneath the compression and TLS of a client's connection, or nil if it is not found.
func TCPConn(connection net.Conn) *net.TCPConn {
	var inner any = connection
	for {
		switch layer := inner.(type) {
		case nil:
			return nil
		case *net.TCPConn:
			return layer
		case *tls.Conn:
			inner = layer.NetConn()
		default:
			inner = follow(layer, "raw")
		}
	}
}
