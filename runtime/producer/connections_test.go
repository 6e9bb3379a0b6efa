package producer

import (
	"context"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/testing/await"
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
	p.intake.open()
	answers := make(chan answered, 1)
	go func() {
		a, err := r.try("POST", "/v1/jobs?id=a", "x")
		if err != nil {
			a.body = err.Error()
		}
		answers <- a
	}()
	await.True(t, "the job is in the inbox", func() bool { s, _ := p.inbox.find("a"); return s != nil })
	p.intake.close(stopping)
	ended := make(chan struct{})
	go func() { p.end(); close(ended) }()
	await.True(t, "the last answers are waited for", clock.HasWaiters)
	clock.Step(answerTimeout)
	a := await.Value(t, "the answer", answers)
	require.Equal(t, 503, a.code, a.body)
	require.Equal(t, `job "a" was not accepted: the producer is stopping`, a.problem(t).Error)
	await.Value(t, "the end", ended)
}

// The producer has the connection before it ends, and the request after.
func TestALateRequestIsAnsweredBeforeTheEnd(t *testing.T) {
	p, r, clock := closing(t)
	connection := r.dial(t)
	require.Equal(t, 503, r.call(t, "GET", "/v1/status", "").code, "connections are taken in their order")
	ended := make(chan struct{})
	go func() { p.end(); close(ended) }()
	await.True(t, "the last answers are waited for", clock.HasWaiters)
	_, err := io.WriteString(connection, "POST /v1/jobs HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\nx")
	require.NoError(t, err)
	text, err := io.ReadAll(connection)
	require.NoError(t, err)
	require.Regexp(t, `^HTTP/1.1 503 `, string(text))
	await.Value(t, "the end", ended)
}

// Questions wait for each other, and none longer than it may take itself: a controller
// that does not answer would keep them one after the other.
func TestAQuestionWaitsForOthersWithinItsTime(t *testing.T) {
	s := newSource()
	s.pid = &actor.PID{}
	s.asking <- struct{}{}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := s.inspect(ctx)
	require.ErrorIs(t, err, context.Canceled)
}
