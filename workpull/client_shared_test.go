package workpull_test

import (
	"crypto/tls"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/remote"
	goakttls "github.com/tochemey/goakt/v3/tls"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testkeys"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/internal/trust"
	"github.com/workpull/operator/workpull"
)

// startWithTLS starts a system that can open only one connection in each interval.
func startWithTLS(t *testing.T, ring trust.Ring, port int, interval time.Duration) actor.ActorSystem {
	t.Helper()
	server := trust.Config(func() (*trust.Keys, error) { return trust.Parse(ring.Worker, ring.Trust) }, trust.Worker)
	client := server.Clone()
	var last atomic.Int64
	client.VerifyConnection = func(state tls.ConnectionState) error {
		if before := last.Load(); time.Since(time.Unix(0, before)) < interval || !last.CompareAndSwap(before, time.Now().UnixNano()) {
			return errors.New("no handshake now")
		}
		return server.VerifyConnection(state)
	}
	return startSystem(t, actor.WithTLS(&goakttls.Info{ServerConfig: server, ClientConfig: client}),
		actor.WithRemote(remote.NewConfig("127.0.0.1", port, remote.WithCompression(remote.NoCompression))))
}

// The second producer has the address of the first, as a standby does that becomes active again.
func TestWorkersOfOneSystemNeedOneHandshakeOfTheProducer(t *testing.T) {
	const workers = 40
	ring, ports := testkeys.Rings(t, "shop/jobs", 0)[0], testport.Free(t, 2)
	away := startWithTLS(t, ring, ports[1], 0)
	for i := range workers {
		spawnWorker(t, away, fmt.Sprint("w", i), &worker{}, workpull.WithReliableRemoteProducer("127.0.0.1", ports[0]))
	}
	for range 2 {
		home, d := startWithTLS(t, ring, ports[0], await.Patience/10), newDispatcher(jobNames(200)...)
		producer := spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation())
		awaitProducer(t, producer, "all workers are registered", func(s workpull.Snapshot) bool { return len(s.Workers) == workers })
		awaitConfirmations(t, d, 200)
		require.NoError(t, workpull.Stop(t.Context(), home))
	}
}
