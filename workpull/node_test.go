package workpull

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/address"
	gerrors "github.com/tochemey/goakt/v3/errors"
	"github.com/tochemey/goakt/v3/log"

	"github.com/workpull/operator/workpull/internal/wire"
)

func TestPeerLostMatchesHosts(t *testing.T) {
	for _, c := range []struct {
		lost peerLost
		host string
		want bool
	}{
		{peerLost{host: "10.0.0.1", port: 9000}, "10.0.0.1:9000", true},
		{peerLost{host: "10.0.0.1", port: 9000}, "10.0.0.1:9001", false},
		{peerLost{host: "10.0.0.1"}, "10.0.0.1:9001", true},
		{peerLost{host: "10.0.0.1"}, "10.0.0.11:9001", false},
		{peerLost{host: "fd00::1", port: 9000}, "fd00::1:9000", true}, // as GoAkt writes it
		{peerLost{host: "fd00::1", port: 9000}, "[fd00::1]:9000", true},
		{peerLost{host: "10.0.0.1"}, "", false},
	} {
		require.Equal(t, c.want, c.lost.matches(c.host), "%+v %s", c.lost, c.host)
	}
}

// vanishing answers each look-up as GoAkt does if the actor leaves its tree at that moment, which a test cannot time.
type vanishing struct{ actor.ActorSystem }

func (vanishing) LocalActor(string) (*actor.PID, error) { return nil, nil }

func TestAnActorThatStopsDuringItsLookupIsGone(t *testing.T) {
	system, err := actor.NewActorSystem("shop", actor.WithLogger(log.DiscardLogger))
	require.NoError(t, err)
	n := &node{system: vanishing{system}}
	require.False(t, n.answer(&wire.Lookup{Actor: "mails"}).GetAlive())
	require.False(t, n.holds(t.Context(), address.New("mails", "shop", system.Host(), system.Port())))
	running, _ := runningNode(n.system)
	require.Nil(t, running)
	_, err = Subscribe(t.Context(), n.system)
	require.ErrorIs(t, err, gerrors.ErrActorSystemNotStarted)
}
