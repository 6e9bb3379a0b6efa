package agent

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/runtime/worker/workertest"
)

const answerOK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"

// keeper is a poster with keepAlive. The test plays its server, and moves its clock.
type keeper struct {
	*poster
	t        *testing.T
	clock    *clocktesting.FakeClock
	listener *net.TCPListener
}

func newKeeper(t *testing.T) *keeper {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	require.NoError(t, listener.SetDeadline(time.Now().Add(await.Patience)))
	fake := clocktesting.NewFakeClock(time.Now())
	return &keeper{newPoster(newServer(listener.Addr().(*net.TCPAddr).Port, ""), &settings{Path: "/", KeepAlive: true}, fake), t, fake, listener}
}

func (k *keeper) start(ctx context.Context, id, body string) <-chan error {
	ended := make(chan error, 1)
	go func() { ended <- k.post(ctx, &worker.Job{ID: id, Body: []byte(body)}) }()
	return ended
}

func (k *keeper) outcome(ended <-chan error) error {
	k.t.Helper()
	return await.Value(k.t, "the job ends", ended)
}

// outcomeAfterPause moves the clock until the job ends.
func (k *keeper) outcomeAfterPause(ended <-chan error) error {
	k.t.Helper()
	await.True(k.t, "the job ends", func() bool {
		k.clock.Step(crashPause)
		return len(ended) > 0
	})
	return <-ended
}

// peer is the server's side of a connection.
type peer struct {
	*net.TCPConn
	t      *testing.T
	reader *bufio.Reader
}

func (k *keeper) accept() *peer {
	k.t.Helper()
	c, err := k.listener.AcceptTCP()
	require.NoError(k.t, err)
	k.t.Cleanup(func() { _ = c.Close() })
	require.NoError(k.t, c.SetDeadline(time.Now().Add(await.Patience)))
	return &peer{c, k.t, bufio.NewReader(c)}
}

// used returns a new connection on which a job was confirmed with this answer.
func (k *keeper) used(answer string) *peer {
	k.t.Helper()
	ended := k.start(k.t.Context(), "first", "")
	p := k.accept().gets("first", "").says(answer)
	require.NoError(k.t, k.outcome(ended))
	return p
}

func (p *peer) gets(id, body string) *peer {
	p.t.Helper()
	return p.reads(id, body, false)
}

// reads expects a job. last is whether the agent announces that the connection carries no further one.
func (p *peer) reads(id, body string, last bool) *peer {
	p.t.Helper()
	request, err := http.ReadRequest(p.reader)
	require.NoError(p.t, err)
	got, err := io.ReadAll(request.Body)
	require.NoError(p.t, err)
	require.Equal(p.t, []any{id, body, last}, []any{request.Header.Get("Workpull-Id"), string(got), request.Close})
	return p
}

func (p *peer) says(text string) *peer {
	p.t.Helper()
	_, err := io.WriteString(p, text)
	require.NoError(p.t, err)
	return p
}

func (p *peer) hangsUp() { require.NoError(p.t, p.Close()) }

// getsNoMore waits until the agent has closed its side. That is a reset if the agent left bytes unread.
func (p *peer) getsNoMore() {
	p.t.Helper()
	_, err := p.reader.ReadByte()
	require.Error(p.t, err)
	require.NotErrorIs(p.t, err, os.ErrDeadlineExceeded)
}

func TestConnectionIsKeptAfterAWholeAnswer(t *testing.T) {
	k := newKeeper(t)
	p := k.used(answerOK)
	const large = maxHeaderBytes + 1
	for _, c := range []struct{ answer, result string }{
		{"HTTP/1.1 204 No Content\r\n\r\n", ""},
		{"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\n\r\n" + answerOK, "ok"},
		{"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\nTrailer: b\r\n\r\n", "a"},
		{"HTTP/1.0 200 OK\r\nConnection: keep-alive\r\nContent-Length: 1\r\n\r\nb", "b"},
		{"HTTP/1.1 200 OK\r\nContent-Length: " + strconv.Itoa(large) + "\r\n\r\n" + strings.Repeat("x", large), ""},
		{answerOK, "ok"},
	} {
		got := workertest.Run(t.Context(), func(ctx context.Context, _ *worker.Job) error {
			ended := k.start(ctx, "next", "body")
			p.gets("next", "body").says(c.answer)
			return k.outcome(ended)
		}, worker.Job{}, workertest.WithResultLimit(8))
		require.NoError(t, got.Err)
		require.Equal(t, c.result, string(got.Result.Body))
	}
}

func TestConnectionIsNotKeptAfterOtherAnswers(t *testing.T) {
	for answer, want := range map[string]string{
		"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n":                   "",
		"HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n":                                        "",
		"HTTP/1.1 400 \r\nContent-Length: 2\r\n\r\nno":                                        "400: no",
		"HTTP/1.1 503 \r\nRetry-After: 5\r\nContent-Length: 2\r\n\r\nno":                      "503: no; unavailable for 5s",
		"HTTP/1.1 500 \r\nContent-Length: 9999\r\n\r\n" + strings.Repeat(" ", maxReasonBytes): "500: Internal Server Error",
	} {
		k := newKeeper(t)
		p := k.used(answerOK)
		ended := k.start(t.Context(), "a", "")
		p.gets("a", "").says(answer).getsNoMore()
		if err := k.outcome(ended); want == "" {
			require.NoError(t, err)
		} else {
			require.EqualError(t, err, want)
		}
	}
}

func TestBodyThatEndsWithAKeptConnection(t *testing.T) {
	for answer, whole := range map[string]bool{"HTTP/1.1 200 OK\r\n\r\nok": true, "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nok": false} {
		k := newKeeper(t)
		p := k.used(answerOK)
		ended := k.start(t.Context(), "a", "")
		p.gets("a", "").says(answer).hangsUp()
		err := k.outcome(ended)
		require.True(t, whole && err == nil || !whole && isUnanswered(err), "%q: %v", answer, err)
	}
}

func TestConnectionIsNotKeptWhileItsRequestIsUnread(t *testing.T) {
	k := newKeeper(t)
	ended := k.start(t.Context(), "large", strings.Repeat("x", 32<<20)) // more than the sockets' buffers hold
	k.accept().says(answerOK)
	require.NoError(t, k.outcome(ended))
	k.used(answerOK)
}

func TestConnectionIsCheckedBeforeItsNextJob(t *testing.T) {
	k := newKeeper(t)
	p := k.used(answerOK + answerOK)
	for _, disturb := range []func(*peer){func(p *peer) { p.says(answerOK) }, func(p *peer) { _ = p.CloseWrite() }} {
		next := k.used(answerOK)
		p.getsNoMore()
		p = next
		disturb(p)
		await.True(t, "the agent's side has got it", func() bool { return !k.kept.idle[0].quiet() })
	}
	k.used(answerOK)
	p.getsNoMore()
}

// A server that serves one connection at a time gets to the other slots in this way.
func TestConnectionIsClosedWhenItsTimeIsOver(t *testing.T) {
	k := newKeeper(t)
	idle := k.used(answerOK)
	k.clock.Step(keepFor)
	idle.getsNoMore()

	busy := k.used(answerOK)
	for range 2 {
		ended := k.start(t.Context(), "a", "")
		busy.gets("a", "")
		k.clock.Step(keepFor / 2)
		busy.says(answerOK)
		require.NoError(t, k.outcome(ended))
	}
	busy.getsNoMore()
}

func TestJobThatMeetsAClosingConnectionIsSentAgain(t *testing.T) {
	for _, last := range []string{"", "stray\r\n", "HTTP/1.1 408 \r\nConnection: close\r\n\r\n", "HTTP/1.1 501 \r\nConnection: close\r\n\r\n"} {
		k := newKeeper(t)
		p := k.used(answerOK)
		ended := k.start(t.Context(), "a", "body")
		p.gets("a", "body").says(last).hangsUp()
		k.accept().gets("a", "body").says(answerOK)
		require.NoError(t, k.outcome(ended), last)
	}
}

func TestLateLineBreakAfterAnAnswerRepeatsNoJob(t *testing.T) {
	k := newKeeper(t)
	p := k.used(answerOK)
	ended := k.start(t.Context(), "a", "body")
	p.gets("a", "body").says("\r\n" + answerOK)
	require.NoError(t, k.outcome(ended))
}

func TestAnswerOnTheNewConnectionCounts(t *testing.T) {
	for answer, want := range map[string]string{
		"HTTP/1.1 408 \r\nConnection: close\r\n\r\n": "408: Request Timeout",
		"HTTP/1.1 503 \r\nRetry-After: 5\r\n\r\n":    "503: Service Unavailable; unavailable for 5s",
	} {
		k := newKeeper(t)
		p := k.used(answerOK)
		ended := k.start(t.Context(), "a", "")
		p.gets("a", "").hangsUp()
		k.accept().gets("a", "").says(answer).hangsUp()
		require.EqualError(t, k.outcome(ended), want)

		// The job may have crashed the server, so its next run has no second chance.
		k.used(answerOK)
		ended = k.start(t.Context(), "a", "")
		k.accept().gets("a", "").hangsUp()
		require.True(t, isUnanswered(k.outcomeAfterPause(ended)))
	}
}

func TestJobThatCrashesItsServerOnAKeptConnectionIsUnanswered(t *testing.T) {
	for _, portStays := range []bool{true, false} {
		k := newKeeper(t)
		p := k.used(answerOK)
		ended := k.start(t.Context(), "bad", "")
		p.gets("bad", "")
		if !portStays {
			require.NoError(t, k.listener.Close())
		}
		p.hangsUp()
		if portStays {
			k.accept().gets("bad", "").hangsUp()
		}
		require.True(t, isUnanswered(k.outcomeAfterPause(ended)))
	}
}

// The producer charges an unanswered job if no other slot holds one.
func TestJobThatWasSentAgainOutlastsTheOtherJobsOfACrash(t *testing.T) {
	k := newKeeper(t)
	kept := k.used(answerOK)
	bad := k.start(t.Context(), "bad", "")
	kept.gets("bad", "")
	good := k.start(t.Context(), "good", "")
	k.accept().gets("good", "").hangsUp()
	await.True(t, "the good job pauses", func() bool { return k.clock.Waiters() == 2 })
	kept.hangsUp()
	k.accept().gets("bad", "").says("HTTP/1.1 429 \r\nRetry-After: 5\r\nContent-Length: 0\r\n\r\n")
	await.True(t, "both jobs pause", func() bool { return k.clock.Waiters() == 2 })
	k.clock.Step(crashPause)
	require.True(t, isUnanswered(k.outcome(good)))
	require.Empty(t, bad)
	require.ErrorContains(t, k.outcomeAfterPause(bad), "snoozed")
}

func TestCanceledJobOnAKeptConnectionIsNeitherConfirmedNorSentAgain(t *testing.T) {
	for _, answer := range []string{answerOK, ""} {
		k := newKeeper(t)
		k.settings.StopsOnClose = true
		p := k.used(answerOK)
		ctx, cancel := context.WithCancel(t.Context())
		ended := k.start(ctx, "a", "")
		p.gets("a", "")
		cancel()
		p.getsNoMore()
		require.Empty(t, ended, "the job lasts until the server ends it")
		if p.says(answer); answer == "" {
			p.hangsUp()
		}
		require.ErrorIs(t, k.outcome(ended), context.Canceled)
		require.Empty(t, k.kept.idle)
		k.used(answerOK)
	}
}
