package agent

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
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
	p := newPoster(newServer(listener.Addr().(*net.TCPAddr).Port, ""), &settings{Path: "/", StopsOnClose: true}, clock.RealClock{})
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

func TestServerIsToldOfACancellationOnlyIfItStopsOnAClose(t *testing.T) {
	const announcement = "HTTP/1.1 102 Processing\r\nKeep-Alive: workpull\r\n\r\n"
	for name, c := range map[string]struct {
		stops, ignores bool
		before, after  string // what the server says around the cancellation
		told           bool
	}{
		"by default":          {},
		"stopsOnClose":        {stops: true, told: true},
		"announced":           {before: announcement, told: true},
		"announced late":      {after: announcement, told: true},
		"ignoresCancellation": {ignores: true, before: announcement},
		"both fields are set": {stops: true, ignores: true},
	} {
		t.Run(name, func(t *testing.T) {
			k := newKeeper(t)
			k.settings.StopsOnClose, k.settings.IgnoresCancellation = c.stops, c.ignores
			ctx, cancel := context.WithCancel(t.Context())
			ended := k.start(ctx, "a", "")
			p := k.accept().gets("a", "").says(c.before)
			cancel()
			if p.says(c.after); !c.told {
				p.says(answerOK)
				require.NoError(t, k.outcome(ended))
				return
			}
			p.getsNoMore()
			p.says(answerOK)
			require.ErrorIs(t, k.outcome(ended), context.Canceled)
		})
	}
}

func TestCanceledJobIsNotSentAgain(t *testing.T) {
	k := newKeeper(t)
	ended := k.start(t.Context(), "first", "")
	p := k.accept().gets("first", "").says(answerOK)
	require.NoError(t, k.outcome(ended))
	ctx, cancel := context.WithCancel(t.Context())
	ended = k.start(ctx, "next", "")
	p.gets("next", "")
	cancel()
	p.hangsUp()
	require.ErrorIs(t, k.outcome(ended), context.Canceled)
}
