package node_test

import (
	"context"
	"encoding/pem"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/internal/node"
)

// TestPodPeers in runtime/node uses a real API server. These tests add the faults that it cannot show.

func apiServerAt(t *testing.T, address net.Addr, ca []byte) *node.APIServer {
	t.Helper()
	host, port, err := net.SplitHostPort(address.String())
	require.NoError(t, err)
	t.Setenv("KUBERNETES_SERVICE_HOST", host)
	t.Setenv("KUBERNETES_SERVICE_PORT", port)
	account := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(account, "token"), []byte("secret\n"), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(account, "ca.crt"), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca}), 0o600))
	server, err := node.FindAPIServer(account)
	require.NoError(t, err)
	return server
}

func TestListOfPodsAfterAFault(t *testing.T) {
	onePod := func(w http.ResponseWriter) { _, _ = io.WriteString(w, `{"items": [{}]}`) }
	busy := func(w http.ResponseWriter) { http.Error(w, "Please try again later.", http.StatusTooManyRequests) }
	for name, c := range map[string]struct {
		host  string
		first func(http.ResponseWriter)
		want  string // in the error
	}{
		"no fault, on IPv6":    {"::1", onePod, ""},
		"a dropped connection": {"127.0.0.1", func(http.ResponseWriter) { panic(http.ErrAbortHandler) }, ""},
		"Retry-After":          {"127.0.0.1", func(w http.ResponseWriter) { w.Header().Set("Retry-After", "1"); busy(w) }, ""},
		"a refusal in text":    {"127.0.0.1", busy, "429 Too Many Requests: Please try again later."},
		"no JSON":              {"127.0.0.1", func(w http.ResponseWriter) { _, _ = io.WriteString(w, "<html>") }, "read the API server's answer"},
	} {
		t.Run(name, func(t *testing.T) {
			listener, err := net.Listen("tcp", net.JoinHostPort(c.host, "0"))
			if err != nil && c.host == "::1" {
				t.Skip("this machine has no IPv6")
			}
			require.NoError(t, err)
			var asked atomic.Bool
			server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				if asked.Swap(true) {
					onePod(w)
				} else {
					c.first(w)
				}
			})}}
			server.StartTLS()
			defer server.Close()

			pods, err := apiServerAt(t, listener.Addr(), server.Certificate().Raw).ListPods(await.Context(t), "default", "a=b")
			if c.want != "" {
				require.ErrorContains(t, err, c.want)
				return
			}
			require.NoError(t, err)
			require.Len(t, pods, 1)
		})
	}
}

func TestListOfPodsLeavesNoConnectionToASilentServer(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		if connection, err := listener.Accept(); err == nil {
			defer connection.Close()
			cancel()
			_, _ = io.Copy(io.Discard, connection)
		}
	}()
	_, err = apiServerAt(t, listener.Addr(), nil).ListPods(ctx, "default", "a=b")
	require.ErrorIs(t, err, context.Canceled)
	await.Value(t, "the end of the connection", closed)
}
