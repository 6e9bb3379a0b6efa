package httpapi

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/stretchr/testify/require"
)

type countedConn struct {
	net.Conn
	open *atomic.Int32
}

func (c countedConn) Close() error {
	c.open.Add(-1)
	return nil
}

func TestAttemptsToConnectOverlap(t *testing.T) {
	const lost, refused = time.Hour, -1
	for name, c := range map[string]struct {
		takes []time.Duration // each attempt; the last stands for all later ones
		want  time.Duration
		fails bool
	}{
		"a successor":         {[]time.Duration{lost, lost, refused, 0}, 3 * time.Second, false},
		"a slow network":      {[]time.Duration{2500 * time.Millisecond}, 2500 * time.Millisecond, false},
		"two succeed at once": {[]time.Duration{1500 * time.Millisecond, 500 * time.Millisecond}, 1500 * time.Millisecond, false},
		"a refusal":           {[]time.Duration{refused}, 0, true},
		"nobody":              {[]time.Duration{lost}, connectTimeout, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			var attempts, open atomic.Int32
			began := time.Now()
			connection, err := firstConnection(t.Context(), func(ctx context.Context) (net.Conn, error) {
				takes := c.takes[min(int(attempts.Add(1)), len(c.takes))-1]
				if sleep.For(ctx, min(takes, connectTimeout)) != nil || takes == lost || takes == refused {
					return nil, errors.New("no connection")
				}
				open.Add(1)
				return countedConn{open: &open}, nil
			})
			require.Equal(t, []any{c.want, c.fails}, []any{time.Since(began), err != nil}, name)
			if err == nil {
				require.NoError(t, connection.Close())
			}
			synctest.Wait()
			require.Zero(t, open.Load(), name)
		})
	}
}

// frozen answers nothing on its kept connections, and a new connection after half a minute.
type frozen struct{ closed atomic.Bool }

func (f *frozen) CloseIdleConnections() { f.closed.Store(true) }

func (f *frozen) RoundTrip(r *http.Request) (*http.Response, error) {
	takes := time.Hour
	if f.closed.Load() {
		takes = 30 * time.Second
	}
	if err := sleep.For(r.Context(), takes); err != nil {
		return nil, err
	}
	return &http.Response{StatusCode: http.StatusAccepted, Body: io.NopCloser(strings.NewReader(`{"id":"a","state":"waiting"}`))}, nil
}

func TestOnlyTheFirstRequestOfASmallJobGivesUpEarly(t *testing.T) {
	for name, c := range map[string]struct {
		bytes          int
		patience, want time.Duration
	}{
		"a small job": {1, time.Hour, firstTimeout + 30*time.Second},
		"a large job": {slowTransfer, time.Hour, requestTimeout + 31*time.Second},
		"no retries":  {1, 0, requestTimeout},
	} {
		synctest.Test(t, func(t *testing.T) {
			client, began := &Client{URL: "http://127.0.0.1", Transport: new(frozen), Patience: c.patience}, time.Now()
			_, err := client.Submit(t.Context(), Submission{ID: "a", Body: make([]byte, c.bytes)})
			require.Equal(t, c.patience > 0, err == nil, name)
			require.InDelta(t, c.want, time.Since(began), float64(2*firstPause), name)
		})
	}
}
