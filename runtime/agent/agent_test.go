package agent

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/worker"
)

// The tests with a producer are in runtime/worker/agent_test.go.

// isUnanswered reports whether err is what worker.Unanswered returns.
func isUnanswered(err error) bool {
	return reflect.DeepEqual(err, worker.Unanswered(errors.Unwrap(err)))
}

func TestRetryAfter(t *testing.T) {
	now := time.Date(2026, 12, 1, 8, 0, 0, 0, time.UTC)
	for value, want := range map[string]time.Duration{
		"0": 0, "90": 90 * time.Second, "1.5": 1500 * time.Millisecond, strings.Repeat("9", 400): maxSeconds * time.Second,
		"Tue, 01 Dec 2026 08:10:00 GMT": 10 * time.Minute, "Tue, 01 Dec 2026 07:59:00 GMT": -time.Minute,
		"Tue, 01 Dec 2026 09:00:00 -0000": time.Hour,
	} {
		got, ok := retryAfter(value, now)
		require.True(t, ok, value)
		require.Equal(t, want, got, value)
	}
	for _, value := range []string{"soon", "-1", "5m", "NaN", "1e3", "0x10", "1,5"} {
		_, ok := retryAfter(value, now)
		require.False(t, ok, value)
	}
}

func TestRetryAfterSetsTheLengthOfTheSnooze(t *testing.T) {
	for code, want := range map[int]string{
		http.StatusTooManyRequests:    "429: later; snoozed for 1m30s",
		http.StatusServiceUnavailable: "503: later; unavailable for 1m30s",
	} {
		response := &http.Response{StatusCode: code, Header: http.Header{"Retry-After": {"90"}}, Body: io.NopCloser(strings.NewReader("later"))}
		require.EqualError(t, offline(&settings{}).outcomeOf(t.Context(), &worker.Job{}, response), want)
	}
}

func TestInvalidSettingsAreRefused(t *testing.T) {
	for _, c := range []struct{ name, value, want string }{
		{podenv.HandlerPort, "http", "a whole number from 1 to 65535"},
		{podenv.HandlerPort, "0", "a whole number from 1 to 65535"},
		{podenv.HandlerKeepAlive, "on", "true or false"},
		{podenv.HandlerReadyPath, "health", "a URL path such as /jobs"},
		{podenv.HandlerUnavailableOn, "503,409", "a JSON list of status codes from 400 to 599"},
		{podenv.HandlerUnavailableOn, "[200]", "a JSON list of status codes from 400 to 599"},
		{podenv.HandlerFailOn, `{"status":"failed"}`, "a JSON object with the strings field and value"},
		{podenv.HandlerHeaders, "Host: shop", "a JSON object of strings"},
		{podenv.HandlerPath, "jobs", "a URL path such as /jobs"},
		{podenv.HandlerPath, "http://localhost/", "a URL path such as /jobs"},
		{podenv.HandlerPath, "/100%", "a URL path such as /jobs"},
		{podenv.HandlerPath, "/a b", "a URL path such as /jobs"},
	} {
		err := Run(t.Context(), map[string]string{c.name: c.value})
		require.EqualError(t, err, "setting "+c.name+" is "+strconv.Quote(c.value)+": want "+c.want)
		require.Equal(t, 2, node.ExitCode(err))
	}
}

func TestServerIsFoundOnEachOfItsAddresses(t *testing.T) {
	const podIP = "127.0.0.2"
	for _, host := range []string{"127.0.0.1", "::1", podIP} {
		t.Run(host, func(t *testing.T) {
			port := testport.Free(t, 1)[0]
			s := newServer(port, podIP)
			require.ErrorContains(t, s.find(t.Context()), "does not accept connections on port "+strconv.Itoa(port))
			listener, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port)))
			if err != nil {
				t.Skipf("this machine lacks the address: %v", err)
			}
			defer listener.Close()
			require.NoError(t, s.find(t.Context()))
			connection, err := s.dial(t.Context())
			require.NoError(t, err)
			defer connection.Close()
			require.Equal(t, listener.Addr().String(), connection.RemoteAddr().String())
		})
	}
}

func TestWatchdogEndsAnIdleAgentWhosePortStaysClosed(t *testing.T) {
	var port, cause error
	closed := errors.New("refused")
	clock := clocktesting.NewFakeClock(time.Now())
	dog := &watchdog{clock: clock, exit: func(err error) { cause = err }}
	check := dog.watch(func(context.Context) error { return port })
	stays := func(state error, d time.Duration) {
		port = state
		require.Equal(t, state, check(t.Context()))
		clock.Step(d)
		require.Equal(t, state, check(t.Context()))
	}

	stays(closed, time.Hour)
	require.NoError(t, cause, "the first start has the pod's deadline")
	for range 2 {
		stays(nil, time.Hour)
		stays(closed, closedPortTimeout-time.Second)
	}
	require.NoError(t, cause, "the port opened in between")
	require.NoError(t, dog.count(func(context.Context, *worker.Job) error {
		stays(closed, time.Hour)
		return nil
	})(t.Context(), nil))
	require.NoError(t, cause, "a job was running")
	stays(closed, closedPortTimeout)
	require.ErrorIs(t, cause, closed)
}
