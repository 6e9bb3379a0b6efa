package producer

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// closesConnections checks for each route whether its answer closes the connection. The client
// sends its whole request before it reads.
func (r *running) closesConnections(t *testing.T, want bool) {
	t.Helper()
	body := strings.Repeat("x", 200<<10)
	for _, route := range []string{
		"POST /v1/jobs?id=%20", "GET /v1/jobs/a", "HEAD /v1/jobs/a", "POST /v1/jobs/a/redrive", "POST /v1/jobs/a/drop",
		"POST /v1/jobs/a/cancel",
		"GET /v1/status", "GET /v1/openapi.json", "PUT /v1/jobs", "GET /elsewhere", "GET /v1//status",
	} {
		connection := r.dial(t)
		_, err := fmt.Fprintf(connection, "%s HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s", route, len(body), body)
		require.NoError(t, err, route)
		reader := bufio.NewReader(connection)
		response, err := http.ReadResponse(reader, &http.Request{Method: strings.Fields(route)[0]})
		require.NoError(t, err, route)
		_, err = io.Copy(io.Discard, response.Body)
		require.NoError(t, errors.Join(err, response.Body.Close()), route)
		require.Equal(t, want, response.Close, route)
		if want {
			_, err = reader.ReadByte()
			require.ErrorIs(t, err, io.EOF, route)
		}
		require.NoError(t, connection.Close())
	}
}

// A Service moves only new connections to the active pod.
func TestOnlyTheActiveProducerKeepsConnections(t *testing.T) {
	for name, test := range map[string]struct {
		become func(p *process)
		closes bool
	}{
		"starting": {func(*process) {}, true},
		"standby":  {func(p *process) { p.becomeStandby(errStandby) }, true},
		"stopping": {func(p *process) { p.jobs.Availability.Close(jobs.ErrStopping) }, true},
		"active":   {func(p *process) { p.jobs.Availability.Open() }, false},
		"full queue": {func(p *process) {
			p.jobs.Availability.Open()
			p.queueHealth.Note(workpull.ErrQueueFull)
		}, false},
		"failing queue": {func(p *process) { p.jobs.Availability.Close(jobs.ErrQueueUnavailable) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			p, r := inProcess(t, settings(t, nil))
			defer p.shutdown()
			test.become(p)
			r.closesConnections(t, test.closes)
			require.Equal(t, map[bool]int{false: 200, true: 503}[test.closes], r.call(t, "GET", podenv.ReadinessPath, "").code)
		})
	}
}
