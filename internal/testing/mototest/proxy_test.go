package mototest

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
)

// A relay's long poll is such a request, and an outage must end it without an answer.
func TestAClosedProxyDropsARequestThatWaitsForItsAnswer(t *testing.T) {
	arrived := make(chan string, 1)
	target := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		arrived <- r.URL.Path
		<-r.Context().Done()
	}))
	defer target.Close()
	p, err := startProxy("127.0.0.1:0", target.Listener.Addr().String())
	require.NoError(t, err)
	conn, err := net.Dial("tcp", p.address.String())
	require.NoError(t, err)
	defer conn.Close()
	require.NoError(t, conn.SetDeadline(time.Now().Add(await.Patience)))
	_, err = io.WriteString(conn, "GET /poll HTTP/1.1\r\nHost: sqs\r\n\r\n")
	require.NoError(t, err)
	require.Equal(t, "/poll", await.Value(t, "the request arrives", arrived))

	p.close()
	answer, err := io.ReadAll(conn)
	require.NotErrorIs(t, err, os.ErrDeadlineExceeded)
	require.Empty(t, answer)
}
