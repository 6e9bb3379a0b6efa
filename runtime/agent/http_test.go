package agent

import (
	"bufio"
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/worker"
)

func TestCanceledJobLastsUntilTheServerEndsIt(t *testing.T) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	defer listener.Close()
	p := newPoster(newServer(listener.Addr().(*net.TCPAddr).Port, ""), &settings{Path: "/"}, clock.RealClock{})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- p.post(ctx, &worker.Job{}) }()
	connection, err := listener.Accept()
	require.NoError(t, err)
	defer connection.Close()
	_, err = http.ReadRequest(bufio.NewReader(connection))
	require.NoError(t, err)

	cancel()
	_, err = connection.Read(make([]byte, 1))
	require.ErrorIs(t, err, io.EOF, "the server is told")
	// The sockets' buffers hold less, so the agent has read after the cancellation.
	_, err = connection.Write(append([]byte("HTTP/1.1 200 OK\r\n\r\n"), make([]byte, 32<<20)...))
	require.NoError(t, err)
	require.Empty(t, ended)
	require.NoError(t, connection.Close())
	require.ErrorIs(t, await.Value(t, "the job ends", ended), context.Canceled, "a late 200 does not confirm")
}

func TestServerThatIgnoresCancellationIsNotToldAndItsAnswerCounts(t *testing.T) {
	k := newKeeper(t)
	k.settings.IgnoresCancellation = true
	ctx, cancel := context.WithCancel(t.Context())
	ended := k.start(ctx, "canceled", "")
	p := k.accept().gets("canceled", "")
	cancel()
	p.says(answerOK)
	require.NoError(t, k.outcome(ended))

	// The connection was left open, so it carries the next job. That one is not sent again after its cancellation.
	ctx, cancel = context.WithCancel(t.Context())
	ended = k.start(ctx, "next", "")
	p.gets("next", "")
	cancel()
	p.hangsUp()
	require.ErrorIs(t, k.outcome(ended), context.Canceled)
}

func TestServerThatHangsUpAfterACancellationGetsAWarning(t *testing.T) {
	for _, c := range []struct {
		cause         error
		says, warning string
	}{
		{worker.ErrCanceled, "", "was canceled; the server closed"},
		{context.DeadlineExceeded, "", "timed out; the server closed"},
		{context.DeadlineExceeded, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n", "timed out; the server closed"},
		{context.DeadlineExceeded, answerOK, ""},
		{context.Canceled, "", ""}, // the end of a drain
	} {
		k, log := newKeeper(t), new(strings.Builder)
		k.logger = slog.New(slog.NewTextHandler(log, nil))
		ctx, cancel := context.WithCancelCause(t.Context())
		ended := k.start(ctx, "a", "")
		p := k.accept().gets("a", "")
		cancel(c.cause)
		p.getsNoMore()
		p.says(c.says).hangsUp()
		if err := k.outcome(ended); c.warning == "" {
			require.ErrorIs(t, err, context.Canceled)
			require.Empty(t, log.String())
		} else {
			require.ErrorContains(t, err, c.warning)
			require.Regexp(t, c.warning+".*ignoresCancellation: true", log.String())
		}
	}
}
