package relay_test

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/relay/internal/relay"
	"github.com/workpull/operator/relay/internal/relaytest"
)

// longSource has 700 messages that are due. Its first count is its only one.
type longSource struct {
	sourceFunc
	counted atomic.Bool
}

func (s *longSource) Count(ctx context.Context) (relay.Counts, error) {
	if s.counted.Swap(true) {
		<-ctx.Done()
	}
	return relay.Counts{Waiting: new(int64(1000)), Later: 300}, nil
}

func TestARelayWithoutAHealthAddressTellsAFullProducerItsBacklog(t *testing.T) {
	t.Parallel()
	forward := proxyTo(t, relaytest.NewProducer(t, "--max-pending=1"))
	var told atomic.Value
	url := serve(t, relaytest.Divert(func(w http.ResponseWriter, r *http.Request) {
		told.Store(r.Header.Get(joboption.BacklogHeader))
		forward.ServeHTTP(w, r)
	}, forward))
	connected := make(chan *relay.Producer, 1)
	source := &longSource{sourceFunc: func(ctx context.Context, to *relay.Producer) error {
		connected <- to
		<-ctx.Done()
		return ctx.Err()
	}}
	relaytest.Run(t, source, relay.Address{URL: url}, new(relaytest.Log))
	to := await.Value(t, "the relay connects", connected)
	offer := func(id, priority string, want error) (backlog any) {
		_, err := to.Submit(t.Context(), []relay.Message{{ID: id, Options: map[string]string{"priority": priority}}})
		require.ErrorIs(t, err, want)
		return told.Load()
	}

	require.Empty(t, offer("first", "normal", nil))
	require.False(t, source.counted.Load(), "nobody needs a count while the producer has room")
	await.True(t, "a batch states the other due messages", func() bool { return offer("second", "normal", relay.ErrFull) == "699" })
	offer("urgent", "high", nil)
	require.Equal(t, "698", offer("second", "normal", relay.ErrFull), "a message has left since the count")
}
