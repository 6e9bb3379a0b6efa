package intake

import (
	"bufio"
	"io"
	"net/http"
	"net/url"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/httpserver/pipetest"
)

func TestTheLongestWaitOutlastsTheServersTimeouts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := pipetest.NewListener()
		i, server := openIntake(budget.Of(0), job.Waiting, 100)
		defer serve(server, l, i.Handler(Open()))()
		const request = "GET /v1/jobs/a?wait=5m HTTP/1.1\r\nHost: x\r\n\r\n"
		connection := l.Dial()
		for range 2 { // the connection stays usable
			begun := time.Now()
			_, err := io.WriteString(connection, request)
			require.NoError(t, err)
			response, err := http.ReadResponse(bufio.NewReader(connection), nil)
			require.NoError(t, err)
			require.NoError(t, response.Body.Close())
			require.Equal(t, 200, response.StatusCode)
			require.Equal(t, maxWait, time.Since(begun))
		}

		_, err := io.WriteString(connection, request)
		require.NoError(t, err)
		synctest.Wait()
		require.Equal(t, 1, i.jobs.Stats().Waiters)
		require.NoError(t, connection.Close())
		synctest.Wait()
		require.Zero(t, i.jobs.Stats().Waiters, "a client that is gone frees its place")
	})
}

func TestTheParameterWait(t *testing.T) {
	for query, want := range map[string]time.Duration{
		"": 0, "id=a": 0, "wait=0": 0, "wait=0s": 0, "wait=1.5s": 1500 * time.Millisecond, "id=a&wait=5m": maxWait, "wait=+1m30s%20": 90 * time.Second,
	} {
		wait, refused := waitOf(&url.URL{RawQuery: query})
		require.Nil(t, refused, query)
		require.Equal(t, want, wait, query)
	}
	for _, query := range []string{"wait", "wait=", "wait=30", "wait=true", "wait=-1s", "wait=2h", "wait=5m1ms", "wait=%zz", "wait=1s&wait=1s"} {
		_, refused := waitOf(&url.URL{RawQuery: query})
		require.NotNil(t, refused, query)
		require.Equal(t, 400, refused.code, query)
		require.Contains(t, refused.problem.Wanted, "from 0s to 5m", query)
	}
}
