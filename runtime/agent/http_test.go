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
