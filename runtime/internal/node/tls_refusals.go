package node

import (
	"crypto/tls"
	"net"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/goaktcompat"
	"github.com/workpull/operator/internal/podenv"
)

// The servers of remoting and of the registry have no option that reports a failed handshake. This file gets the reports in other ways. It only
// logs. With another version of GoAkt the lines may be missing, but the handshakes still fail.

// remotingHandshake makes the handshake before GoAkt's first read would.
type remotingHandshake struct{ tls *TLS }

// Wrap implements goaktcompat.ConnWrapper.
func (h remotingHandshake) Wrap(connection net.Conn) (net.Conn, error) {
	if secured, ok := connection.(*tls.Conn); ok {
		return h.tls.finishAccept(podenv.RemotingPortName, secured)
	}
	return connection, nil
}

// logRegistryRefusals logs the connections to the registry's server that end with a failed handshake.
func (t *TLS) logRegistryRefusals(system actor.ActorSystem) {
	goaktcompat.OnRegistryConnClosed(system, func(peer string, err error) { t.LogRefusal(podenv.PeersPortName, peer, err) })
}
