package producer

import (
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/producer/internal/httpserver"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
)

// closing is a producer without an endpoint, whose end is timed by the test.
func closing(t *testing.T) (*process, *running, *clocktesting.FakeClock) {
	t.Helper()
	p, r := inProcess(t, settings(t, nil))
	clock := clocktesting.NewFakeClock(time.Now())
	p.clock = clock
	return p, r, clock
}

// A job that nobody accepts before the process ends is refused, not left without an
// answer.
func TestWhoWaitsForAcceptanceIsAnsweredBeforeTheEnd(t *testing.T) {
	p, r, clock := closing(t)
	p.jobs.Availability.Open()
	answers := make(chan answered, 1)
	go func() {
		a, err := r.try("POST", "/v1/jobs?id=a", "x")
		if err != nil {
			a.body = err.Error()
		}
		answers <- a
	}()
	await.True(t, "the job is in the inbox", func() bool { return p.jobs.Stats().Unstored == 1 })
	p.jobs.Availability.Close(jobs.ErrStopping)
	ended := make(chan struct{})
	go func() { p.shutdown(); close(ended) }()
	await.True(t, "the last answers are waited for", clock.HasWaiters)
	clock.Step(httpserver.ShutdownGrace)
	a := await.Value(t, "the answer", answers)
	require.Equal(t, 503, a.code, a.body)
	require.Equal(t, `job "a" may or may not be accepted: the producer is stopping`, a.problem(t).Error)
	await.Value(t, "the end", ended)
}

// The producer has the connection before it ends, and the request after.
func TestALateRequestIsAnsweredBeforeTheEnd(t *testing.T) {
	p, r, clock := closing(t)
	connection := r.dial(t)
	require.Equal(t, 503, r.call(t, "GET", "/v1/status", "").code, "connections are taken in their order")
	ended := make(chan struct{})
	go func() { p.shutdown(); close(ended) }()
	await.True(t, "the last answers are waited for", clock.HasWaiters)
	_, err := io.WriteString(connection, "POST /v1/jobs HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\nx")
	require.NoError(t, err)
	text, err := io.ReadAll(connection)
	require.NoError(t, err)
	require.Regexp(t, `^HTTP/1.1 503 `, string(text))
	await.Value(t, "the end", ended)
}
