package agent

import (
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/runtime/worker/workertest"
)

func TestAnswerThatEndsWithItsServerConfirmsOnlyIfItHasALength(t *testing.T) {
	for answer, confirms := range map[string]bool{
		"HTTP/1.1 200 OK\r\n\r\nstarting\n": false,
		"HTTP/1.0 200 OK\r\n\r\n":           false,
		"HTTP/1.1 204 No Content\r\n\r\n":   true,
		answerOK:                            true,
		"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n": true,
	} {
		k := newKeeper(t)
		ended := k.start(t.Context(), "a", "")
		p := k.accept().gets("a", "")
		require.NoError(t, k.listener.Close())
		p.says(answer).hangsUp()
		if err := k.outcome(ended); confirms {
			require.NoError(t, err, answer)
		} else {
			require.ErrorContains(t, err, "200, but the server ended with the response")
			require.True(t, isUnanswered(err))
		}
	}
}

func TestOnlyAClosedPortShowsThatAServerHasEnded(t *testing.T) {
	for name, c := range map[string]struct {
		server func(*keeper)
		ended  bool
	}{
		"closes its port":       {func(k *keeper) { _ = k.listener.Close() }, true},
		"closes the connection": {func(k *keeper) { k.accept().hangsUp() }, false},
		"answers":               {func(k *keeper) { k.accept().says("HTTP/1.1 400 \r\n\r\n") }, false},
		"resets the connection": {func(k *keeper) {
			p := k.accept()
			_ = p.SetLinger(0)
			p.hangsUp()
		}, false},
	} {
		k := newKeeper(t)
		connection, err := k.server.dial(t.Context())
		require.NoError(t, err)
		c.server(k)
		require.Equal(t, c.ended, k.server.endsBeforeAccepting(t.Context(), connection), name)
	}
	require.False(t, newKeeper(t).server.hasEnded(t.Context()), "a busy server")
}

// gunicorn does so without --preload, if the app cannot be imported.
func TestServerThatEndsBeforeItAcceptsChargesNoJob(t *testing.T) {
	k := newKeeper(t)
	require.NoError(t, k.server.find(t.Context()))
	require.NoError(t, k.listener.Close())
	await.True(t, "the agent has seen the end", k.server.failedToStart.Load)
	ended := make(chan error, 1)
	go func() { ended <- k.unanswered(t.Context(), net.ErrClosed) }()
	require.ErrorContains(t, k.outcomeAfterPause(ended), "ended before it accepted a connection: see its log; unavailable for 1s")
}

func TestServerThatHasStartedChargesTheJobThatEndsIt(t *testing.T) {
	k := newKeeper(t)
	k.server.failedToStart.Store(true) // its last start
	require.NoError(t, k.server.find(t.Context()))
	ended := k.start(t.Context(), "a", "")
	k.accept().hangsUp()
	p := k.accept().gets("a", "")
	require.NoError(t, k.listener.Close())
	p.hangsUp()
	require.True(t, isUnanswered(k.outcomeAfterPause(ended)))
}

func TestServerThatLoadsAgainGetsNoJob(t *testing.T) {
	var loading atomic.Bool
	var checks atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method+" "+r.RequestURI == "GET /health" {
			checks.Add(1)
		}
		if loading.Load() {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	defer server.Close()
	clock := clocktesting.NewFakeClock(time.Now())
	p := newPoster(newServer(server.Listener.Addr().(*net.TCPAddr).Port, ""), &settings{Path: "/", ReadyPath: "/health"}, clock)
	run := func() workertest.Outcome { return workertest.Run(t.Context(), p.post, worker.Job{}).Outcome }

	require.Equal(t, workertest.Confirmed, run())
	require.Equal(t, workertest.Confirmed, run())
	require.EqualValues(t, 1, checks.Load(), "jobs of one second share a check")

	loading.Store(true)
	clock.Step(readyFor)
	require.Equal(t, workertest.Unavailable, run())

	loading.Store(false)
	require.Equal(t, workertest.Confirmed, run())
	loading.Store(true)
	require.Equal(t, workertest.Failed, run(), "this job may be the cause")
	require.Equal(t, workertest.Unavailable, run())
}
