package stall

import (
	"crypto/tls"
	"io"
	"net"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/remote"

	"github.com/workpull/operator/internal/testing/await"
)

// With TLS, the bytes are those of a handshake that gets no answer.
func TestProgressIsKnownThroughEachLayerOfGoAkt(t *testing.T) {
	for name, options := range map[string][]remote.RemotingOption{
		"plain":      {remote.WithRemotingCompression(remote.NoCompression)},
		"compressed": {remote.WithRemotingCompression(remote.GzipCompression)},
		"both":       {remote.WithRemotingCompression(remote.ZstdCompression), remote.WithRemotingTLS(&tls.Config{ServerName: "host", MinVersion: tls.VersionTLS13})},
	} {
		t.Run(name, func(t *testing.T) {
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			require.NoError(t, err)
			defer listener.Close()
			remoting := remote.NewRemoting(options...)
			defer remoting.Close()
			connection, err := remoting.NetClient("127.0.0.1", listener.Addr().(*net.TCPAddr).Port).Get(t.Context())
			require.NoError(t, err)
			defer connection.Close()
			c, written := TCP{connection}, make(chan struct{})
			before := c.Progress()
			go func() { _, _ = io.WriteString(c, "hello"); close(written) }()
			await.True(t, "the bytes are acknowledged", func() bool { return c.Progress() > before })
			c.Interrupt()
			<-written
		})
	}
}
