package node

import (
	"crypto/tls"
	"net"
	"reflect"
	"sync"

	"github.com/tidwall/redcon"
	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/hidden"
	"github.com/workpull/operator/runtime/podenv"
)

// The servers of remoting and of the registry have no option that reports a failed handshake. This file gets the reports in other ways. It only
// logs. With another version of GoAkt the lines may be missing, but the handshakes still fail.

// refusalLog is GoAkt's logger in a process with TLS.
type refusalLog struct {
	bridge
	tls     *TLS
	members *membership // has the actor system
}

// Infof changes the remoting server. This line is GoAkt's only call between the server's creation and its first connection.
func (l refusalLog) Infof(format string, args ...any) {
	if format == "Remote server listening on %s" {
		l.tls.logRemotingRefusals(l.members.system)
	}
	l.bridge.Infof(format, args...)
}

func (t *TLS) logRemotingRefusals(system actor.ActorSystem) {
	wrappers := reflect.Indirect(reflect.ValueOf(hidden.Address(hidden.Field(system, "remoteServer", "server"), "connWrappers")))
	if ours := reflect.ValueOf(remotingHandshake{t}); wrappers.Kind() == reflect.Slice && ours.Type().AssignableTo(wrappers.Type().Elem()) {
		wrappers.Set(reflect.Append(wrappers, ours))
	}
}

// remotingHandshake makes the handshake before GoAkt's first read would.
type remotingHandshake struct{ tls *TLS }

// Wrap implements GoAkt's ConnWrapper.
func (h remotingHandshake) Wrap(connection net.Conn) (net.Conn, error) {
	if secured, ok := connection.(*tls.Conn); ok {
		return h.tls.finishAccept(podenv.RemotingPortName, secured)
	}
	return connection, nil
}

// logRegistryRefusals extends the function that the registry's server calls at the end of each connection.
func (t *TLS) logRegistryRefusals(system actor.ActorSystem) {
	server := hidden.Field(system, "cluster", "server", "server", "server", "Server")
	mu, _ := hidden.Address(server, "mu").(*sync.Mutex)
	closed, _ := hidden.Address(server, "closed").(*func(redcon.Conn, error))
	if mu == nil || closed == nil || *closed == nil {
		return
	}
	mu.Lock()
	defer mu.Unlock()
	before := *closed
	*closed = func(connection redcon.Conn, err error) {
		t.LogRefusal(podenv.PeersPortName, connection.RemoteAddr(), err)
		before(connection, err)
	}
}
