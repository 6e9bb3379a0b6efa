package agent

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"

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

// Python keeps its port open while the interpreter shuts down, which takes seconds with large libraries.
func TestServerThatExitsSlowlyChargesOnlyAJobThatItHasAccepted(t *testing.T) {
	for _, confirmOnClose := range []bool{false, true} {
		for _, accepts := range []bool{false, true} {
			k := newKeeper(t)
			k.settings.ConfirmOnClose = confirmOnClose
			ended := k.start(t.Context(), "a", "")
			k.accept().gets("a", "").says("HTTP/1.0 200 OK\r\n\r\n").hangsUp()
			require.NoError(t, k.outcome(ended))

			ended = k.start(t.Context(), "b", "")
			if !accepts {
				time.Sleep(crashPause) // a job that connects later is refused, with the same outcome
				require.NoError(t, k.listener.Close())
				require.ErrorContains(t, k.outcomeAfterPause(ended), "unavailable for 1s")
				continue
			}
			k.accept().hangsUp() // the two connections of hasEnded
			k.accept().hangsUp()
			p := k.accept().gets("b", "")
			require.NoError(t, k.listener.Close())
			p.hangsUp()
			require.True(t, isUnanswered(k.outcomeAfterPause(ended)))
		}
	}
}

func TestServerThatLoadsAgainGetsNoJob(t *testing.T) {
	var loading atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if loading.Load() && r.Method+" "+r.RequestURI == "GET /health" {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	defer server.Close()
	p := newPoster(newServer(server.Listener.Addr().(*net.TCPAddr).Port, ""), &settings{Path: "/", ReadyPath: "/health"}, clock.RealClock{})
	for _, want := range []workertest.Outcome{workertest.Confirmed, workertest.Unavailable, workertest.Confirmed} {
		loading.Store(want == workertest.Unavailable)
		require.Equal(t, want, workertest.Run(t.Context(), p.post, worker.Job{}).Outcome)
	}
}

func TestJobOfABrokenKeptConnectionIsNotSentToALoadingServer(t *testing.T) {
	k := newKeeper(t)
	p := k.used(answerOK)
	k.settings.ReadyPath = "/health"
	ended := k.start(t.Context(), "a", "")
	p.gets("a", "").hangsUp()
	restarted := k.accept()
	request, err := http.ReadRequest(restarted.reader)
	require.NoError(t, err)
	require.Equal(t, "/health", request.RequestURI)
	restarted.says("HTTP/1.1 503 \r\n\r\n").hangsUp()
	require.True(t, isUnanswered(k.outcomeAfterPause(ended)), "the job may have caused the restart")
}

func TestAnAnswerShowsThatTheServerHasStarted(t *testing.T) {
	k := newKeeper(t)
	k.server.failedToStart.Store(true)
	k.used(answerOK)
	require.False(t, k.server.failedToStart.Load())
}

// The end of the context stands for a job's time-out that is shorter than readyTimeout.
func TestJobThatEndsWhileTheReadyPathHangsIsNotCharged(t *testing.T) {
	k := newKeeper(t)
	k.settings.ReadyPath = "/health"
	ctx, cancel := context.WithCancel(t.Context())
	ended := k.start(ctx, "a", "")
	k.accept()
	cancel()
	require.ErrorContains(t, k.outcome(ended), "unavailable for 1s")
}
