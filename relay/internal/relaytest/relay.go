package relaytest

import (
	"context"
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/relay/internal/relay"
)

// Run runs a relay in the test's process. It ends with the test, or as after SIGTERM when stop is called.
func Run(t testing.TB, from relay.Source, to relay.Address, log *Log) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() {
		ended <- relay.Run(ctx, from, to, nil, log.Logger())
		close(ended)
	}()
	stop = func() {
		cancel()
		assert.NoError(t, await.Value(t, "the relay ends", ended))
	}
	t.Cleanup(func() {
		if stop(); t.Failed() {
			t.Logf("the relay's log:\n%s", log)
		}
	})
	return stop
}

// Divert returns a proxy's handler that passes a relay's messages to batches, and its checks of the producer to others.
func Divert(batches http.HandlerFunc, others http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength > 0 {
			batches(w, r)
		} else {
			others.ServeHTTP(w, r)
		}
	}
}
