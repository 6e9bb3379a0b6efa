package producer

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/podenv"
)

// tooLong is more than the buffers of a connection hold, in bytes.
const tooLong = 64 << 20

// zeros is an endless body.
type zeros struct{}

func (zeros) Read(p []byte) (int, error) { clear(p); return len(p), nil }

// dial connects to the intake.
func (r *running) dial(t *testing.T) net.Conn {
	t.Helper()
	connection, err := net.Dial("tcp", strings.TrimPrefix(r.base, "http://"))
	require.NoError(t, err)
	t.Cleanup(func() { _ = connection.Close() })
	require.NoError(t, connection.SetDeadline(time.Now().Add(await.Patience)))
	return connection
}

// Many clients, such as Python's http.client, read nothing until they have sent all.
func TestAnEarlyAnswerReachesAClientThatSendsOn(t *testing.T) {
	r := start(t, map[string]string{podenv.MaxJobBytes: "100"})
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
				connection := r.dial(t)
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
	r := start(t, map[string]string{podenv.MaxJobBytes: "100"})
	connection := r.dial(t)
	_, err := fmt.Fprintf(connection, "POST /v1/jobs HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\nExpect: 100-continue\r\n\r\n", tooLong)
	require.NoError(t, err)
	text, err := io.ReadAll(connection)
	require.NoError(t, err)
	require.Regexp(t, `^HTTP/1.1 413 (?s:.*)at most 100 bytes`, string(text))
}

// What is read and thrown away is bounded.
func TestABodyWithoutEndIsCutOff(t *testing.T) {
	r := start(t, map[string]string{podenv.MaxJobBytes: "100"})
	connection := r.dial(t)
	_, err := io.WriteString(connection, "POST /v1/jobs HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n")
	require.NoError(t, err)
	_, err = io.Copy(httputil.NewChunkedWriter(connection), zeros{})
	require.Error(t, err)
	require.NotErrorIs(t, err, os.ErrDeadlineExceeded, "the intake closes the connection")
}

// connected is a recorded answer on a connection that takes deadlines.
type connected struct{ *httptest.ResponseRecorder }

func (connected) SetReadDeadline(time.Time) error { return nil }

// Clients such as Python's urllib ask for the end of the connection with each request.
// net/http then closes it with a short body unread, which resets it.
func TestAShortBodyIsReadBeforeTheConnectionEnds(t *testing.T) {
	body := strings.NewReader("a job")
	r := httptest.NewRequest("POST", "/jobs", body)
	r.Close = true
	(&intake{connections: newConnections(8)}).lingering(http.NotFoundHandler()).ServeHTTP(connected{httptest.NewRecorder()}, r)
	require.Zero(t, body.Len())
}
