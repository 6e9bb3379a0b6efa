package node

import (
	"log/slog"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/olric"

	"github.com/workpull/operator/internal/goaktcompat"
	"github.com/workpull/operator/internal/testing/await"
)

func TestRegistryDialsThroughTheMemberDialer(t *testing.T) {
	n := startLoneProducer(t, slog.New(slog.DiscardHandler))
	_, err := olric.NewClusterClient([]string{closed(t)}, olric.WithConfig(goaktcompat.RegistryConfig(n.System).Client))
	require.ErrorContains(t, err, "is unreachable", "workpull retries a spawn after this text")
}

func TestSilentMemberIsAwaitedOnceAndFoundAgain(t *testing.T) {
	var back atomic.Bool
	var dials atomic.Int32
	d := &memberDialer{timeout: time.Hour, connect: func(network, address string, timeout time.Duration) (net.Conn, error) {
		switch {
		case timeout < time.Hour, dials.Add(1) == 1: // the member is far away, and the first wait is over
		case back.Load():
			return net.Dial(network, address)
		default:
			<-t.Context().Done()
		}
		return nil, os.ErrDeadlineExceeded
	}}
	address := open(t)
	ask := func() error {
		connection, err := d.dial(t.Context(), "tcp", address)
		require.NoError(t, err)
		defer connection.Close()
		_, err = connection.Write([]byte("?"))
		return err
	}
	for range 3 {
		require.ErrorContains(t, ask(), "is unreachable: i/o timeout")
	}
	back.Store(true)
	await.Until(t, "the member is reached again", ask)
}
