package intake

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/httpserver"
)

// tooLong is more than the buffers of a connection hold, in bytes.
const tooLong = 64 << 20

// zeros is an endless body.
type zeros struct{}

func (zeros) Read(p []byte) (int, error) { clear(p); return len(p), nil }

// Many clients, such as Python's http.client, read nothing until they have sent all.
func TestAnEarlyAnswerReachesAClientThatSendsOn(t *testing.T) {
	_, dial := smallJobs(t)
	for name, test := range map[string]struct {
		request string
		code    int
	}{
		"too large":   {"POST /v1/jobs", 413},
		"wrong path":  {"POST /jobs", 404},
		"wrong id":    {"POST /v1/jobs?id=%20", 400},
		"not allowed": {"PUT /v1/jobs", 405},
	} {
		for _, length := range []string{"Content-Length: " + strconv.Itoa(tooLong), "Transfer-Encoding: chunked"} {
			t.Run(name+", "+length, func(t *testing.T) {
				connection := dial(t)
				_, err := fmt.Fprintf(connection, "%s HTTP/1.1\r\nHost: x\r\n%s\r\n\r\n", test.request, length)
				require.NoError(t, err)
				body := io.Writer(connection)
				if strings.HasSuffix(length, "chunked") {
					body = httputil.NewChunkedWriter(connection)
				}
				_, err = io.CopyN(body, zeros{}, tooLong)
				require.NoError(t, err, "the body is read to its end")
				response, err := http.ReadResponse(bufio.NewReader(connection), nil)
				require.NoError(t, err)
				defer response.Body.Close()
				require.Equal(t, test.code, response.StatusCode)
				text, err := io.ReadAll(response.Body)
				require.NoError(t, err)
				require.Contains(t, string(text), `"wanted"`)
			})
		}
	}
}

// A client that asks before it sends is told at once, and the connection ends though
// neither side says more.
func TestTooLargeABodyIsRefusedBeforeItIsSent(t *testing.T) {
	server, dial := smallJobs(t)
	server.LingerSilence = time.Millisecond
	connection := dial(t)
	_, err := fmt.Fprintf(connection, "POST /v1/jobs HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\nExpect: 100-continue\r\n\r\n", tooLong)
	require.NoError(t, err)
	text, err := io.ReadAll(connection)
	require.NoError(t, err)
	require.Regexp(t, `^HTTP/1.1 413 (?s:.*)at most 100 bytes`, string(text))
}

// What is read and thrown away is bounded.
func TestABodyWithoutEndIsCutOff(t *testing.T) {
	_, dial := smallJobs(t)
	connection := dial(t)
	_, err := io.WriteString(connection, "POST /v1/jobs HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n")
	require.NoError(t, err)
	_, err = io.Copy(httputil.NewChunkedWriter(connection), zeros{})
	require.Error(t, err)
	require.NotErrorIs(t, err, os.ErrDeadlineExceeded, "the intake closes the connection")
}

// smallJobs starts an intake for jobs of at most 100 bytes, and returns its server with a function that connects to it.
func smallJobs(t *testing.T) (*httpserver.Server, func(*testing.T) net.Conn) {
	t.Helper()
	l, err := httpserver.Listen("127.0.0.1:0")
	require.NoError(t, err)
	i, server := openIntake(budget.Of(0), job.Waiting, 100)
	server.LingerTime, server.LingerSilence = await.Patience, await.Patience
	t.Cleanup(serve(server, l, i.Handler(Open())))
	return server, func(t *testing.T) net.Conn {
		connection, err := net.Dial("tcp", l.Addr().String())
		require.NoError(t, err)
		t.Cleanup(func() { _ = connection.Close() })
		require.NoError(t, connection.SetDeadline(time.Now().Add(await.Patience)))
		return connection
	}
}
