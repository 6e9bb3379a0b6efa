package httpserver

import (
	"crypto/tls"
	"crypto/x509"
	"io"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/testkeys"
	"github.com/workpull/operator/runtime/producer/internal/httpserver/pipetest"
)

func TestProxyMayMakeItsHandshakeLongBeforeItsRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		folder := t.TempDir()
		config := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "localhost", NextProtos: []string{"h2", "http/1.1"}}
		config.RootCAs.AppendCertsFromPEM(testkeys.ServerCertificate(t, folder))
		secure, err := LoadHTTPS(folder, slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		l := pipetest.NewListener()
		_, stop := serve(l, secure)

		connection := tls.Client(l.Dial(), config)
		require.NoError(t, connection.Handshake())
		for range 2 {
			time.Sleep(time.Hour)
			postSlowly(t, connection, ReadTimeout-time.Second)
		}
		require.Equal(t, idleTimeout, untilClosed(connection))

		stalled := l.Dial()
		time.Sleep(time.Hour)
		_, err = io.WriteString(stalled, "\x16")
		require.NoError(t, err)
		require.Equal(t, readHeaderTimeout, untilClosed(stalled))

		before, after := tls.Client(l.Dial(), config), tls.Client(l.Dial(), config)
		require.NoError(t, after.Handshake())
		stalled = l.Dial()
		var ending sync.WaitGroup
		ending.Go(stop)
		defer ending.Wait()
		synctest.Wait()
		for _, last := range []*tls.Conn{before, after} {
			postSlowly(t, last, 0) // although the intake is stopping
			go untilClosed(last)
		}
		require.Equal(t, lastHandshakes, untilClosed(stalled))
	})
}
