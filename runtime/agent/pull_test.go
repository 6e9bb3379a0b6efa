package agent

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/runtime/worker"
)

// These tests run in the virtual time of package synctest. Those with a producer are in runtime/worker/agent_pull_test.go.

// loop plays a pull handler.
type loop struct {
	*exchange
	t *testing.T
}

func withLoop(t *testing.T, concurrency int, test func(t *testing.T, l loop)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { test(t, loop{newExchange(concurrency, "http://agent"), t}) })
}

// pass lets virtual time pass.
func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func (l loop) call(method, target string, body io.Reader) *httptest.ResponseRecorder {
	response := httptest.NewRecorder()
	pullAPI{l.exchange}.ServeHTTP(response, httptest.NewRequestWithContext(l.t.Context(), method, target, body))
	synctest.Wait()
	return response
}

func (l loop) post(token, verb string) int {
	return l.call(http.MethodPost, "/v1/attempts/"+token+"/"+verb, nil).Code
}

// slot offers a job, and returns the channel of its outcome.
func (l loop) slot(ctx context.Context, id string) <-chan error {
	outcome := make(chan error, 1)
	go func() { outcome <- l.offer(ctx, &worker.Job{ID: id}) }()
	synctest.Wait()
	return outcome
}

// take offers a job, and lets the handler take it.
func (l loop) take(ctx context.Context) (token string, outcome <-chan error) {
	l.t.Helper()
	if l.check(ctx) != nil {
		require.Equal(l.t, http.StatusNoContent, l.call(http.MethodGet, "/v1/next?wait=0", nil).Code)
	}
	outcome = l.slot(ctx, "a")
	response := l.call(http.MethodGet, "/v1/next?wait=0", nil)
	require.Equal(l.t, http.StatusOK, response.Code)
	return response.Header().Get("Workpull-Token"), outcome
}

func TestAnswerDecidesTheOutcome(t *testing.T) {
	withLoop(t, 1, func(t *testing.T, l loop) {
		for _, c := range []struct{ verb, body, outcome string }{
			{"confirm", "a result", ""},
			{"reject", "", "the handler rejected the job"},
			{"reject?dead=false", "no\r\nluck\xff", "no\nluck"},
			{"reject", strings.Repeat("x", 5000) + "cause", strings.Repeat("x", 682) + " … " + strings.Repeat("x", 332) + "cause"},
			{"reject?after=5m", "limit", "limit; snoozed for 5m0s"},
			{"reject?after=90&dead=0", "limit", "limit; snoozed for 1m30s"},
			{"reject?after=0", "limit", "limit; snoozed for 1s"},
			{"reject?after=999h", "limit", `limit; after is "999h"; snoozed for 24h0m0s`},
		} {
			token, outcome := l.take(t.Context())
			require.Equal(t, http.StatusNoContent, l.call(http.MethodPost, "/v1/attempts/"+token+"/"+c.verb, strings.NewReader(c.body)).Code, c.verb)
			if c.outcome == "" {
				require.NoError(t, <-outcome)
			} else {
				require.EqualError(t, <-outcome, c.outcome)
			}
			for _, verb := range []string{"confirm", "reject", "heartbeat"} {
				require.Equal(t, http.StatusGone, l.post(token, verb))
			}
		}
	})
}

// A PHP or R loop has no thread for heartbeats.
func TestHeartbeatCanAnnounceALongStep(t *testing.T) {
	withLoop(t, 1, func(t *testing.T, l loop) {
		token, outcome := l.take(t.Context())
		require.Equal(t, http.StatusNoContent, l.post(token, "heartbeat?extend=10m"))
		pass(10*time.Minute - time.Second)
		require.Empty(t, outcome)
		pass(time.Second)
		require.Len(t, outcome, 1)
		require.ErrorContains(t, <-outcome, "post heartbeat?extend=")
	})
}

func TestBadRequestLeavesTheAttemptOpen(t *testing.T) {
	withLoop(t, 1, func(t *testing.T, l loop) {
		token, outcome := l.take(t.Context())
		at := "POST /v1/attempts/" + token
		for request, want := range map[string]string{
			"GET /v1/next?wait=2h":            `400 {"error":"wait is \"2h\"","wanted":"0s to 30s"}`,
			"GET /v1/next?wait=31":            `400 {"error":"wait is \"31\""`,
			"GET /v1/next?wait=-1s":           `400 {"error":"wait is \"-1s\""`,
			"GET /v1/next?wait=":              `400 {"error":"wait is \"\""`,
			"GET /v1/next?timeout=1s":         `400 {"error":"the parameter \"timeout\" is unknown","wanted":"wait, at most once"}`,
			"GET /v1/next?wait=1&wait=2":      `400 {"error":"the parameter wait appears 2 times"`,
			"GET /v1/next?wait=%":             `400 {"error":"the query is invalid`,
			"HEAD /v1/next":                   `405 {"error":"the method is HEAD","wanted":"GET"}`,
			"GET /v1/attempts/a/confirm":      `405 {"error":"the method is GET","wanted":"POST"}`,
			"POST /v1/attempts//confirm":      `400 {"error":"the token is \"\""`,
			"POST /v1/attempts/None/confirm":  `400 {"error":"the token is \"None\""`,
			at + "%0D/confirm":                `\\r\"","wanted":"the value of the job's Workpull-Token header"}`,
			at + "/heartbeat?extend=25h":      `400 {"error":"extend is \"25h\"","wanted":"a duration of up to 24h, such as 10m"}`,
			at + "/heartbeat?extend":          `400 {"error":"extend is \"\""`,
			at + "/ack":                       `404 {"error":"there is no path`,
			at + "/confirm?after=1s":          `"wanted":"no parameters"}`,
			at + "/reject?delay=5m":           `400 {"error":"the parameter \"delay\" is unknown","wanted":"after or dead or broken, at most once"}`,
			at + "/reject?after=soon":         `400 {"error":"after is \"soon\"","wanted":"a duration such as 90s or 5m"}`,
			at + "/reject?dead":               `400 {"error":"dead is \"\"","wanted":"true or false"}`,
			at + "/reject?after=5m&dead=True": `400 {"error":"the request has both after and dead=true"`,
		} {
			method, target, _ := strings.Cut(request, " ")
			response := l.call(method, target, nil)
			require.Contains(t, strconv.Itoa(response.Code)+" "+response.Body.String(), want, request)
		}
		broken := l.call(http.MethodPost, "/v1/attempts/"+token+"/confirm", iotest.ErrReader(errors.New("reset")))
		require.Contains(t, broken.Body.String(), "the body broke off: reset")
		require.Empty(t, outcome)
		require.Equal(t, http.StatusNoContent, l.post(token, "confirm"))
	})
}

func TestNextWaitsAsLongAsItWasAsked(t *testing.T) {
	withLoop(t, 1, func(t *testing.T, l loop) {
		for query, want := range map[string]time.Duration{"": 30 * time.Second, "?wait=1.5": 1500 * time.Millisecond, "?wait=30s": 30 * time.Second, "?wait=0s": 0} {
			begun := time.Now()
			require.Equal(t, http.StatusNoContent, l.call(http.MethodGet, "/v1/next"+query, nil).Code)
			require.Equal(t, want, time.Since(begun), query)
		}
	})
}

func TestAttemptLastsAsLongAsItsHeartbeats(t *testing.T) {
	withLoop(t, 1, func(t *testing.T, l loop) {
		token, outcome := l.take(t.Context())
		for range 100 {
			pass(59 * time.Second)
			require.Equal(t, http.StatusNoContent, l.post(token, "heartbeat"))
		}
		require.NoError(t, l.check(t.Context()), "a handler whose slots are all busy need not ask")
		require.Empty(t, l.outages)
		pass(time.Minute)
		err := <-outcome
		require.ErrorIs(t, err, errNoHeartbeat)
		require.True(t, isUnanswered(err))
		require.Equal(t, http.StatusGone, l.post(token, "confirm"))
	})
}

func TestNextEndsTheOpenAttemptOnlyWithConcurrencyOne(t *testing.T) {
	for concurrency, want := range map[int]int{1: http.StatusGone, 2: http.StatusNoContent} {
		withLoop(t, concurrency, func(t *testing.T, l loop) {
			first, outcome := l.take(t.Context())
			second, _ := l.take(t.Context())
			require.NotEqual(t, first, second, "the producer's tokens are the same")
			require.Equal(t, want, l.post(first, "confirm"))
			err := <-outcome
			require.Equal(t, concurrency == 1, errors.Is(err, errAskedAgain) && isUnanswered(err))
			require.Equal(t, http.StatusNoContent, l.post(second, "confirm"))
		})
	}
}

// ask opens a request for a job, as an idle loop does.
func (l loop) ask() {
	go l.next(l.t.Context(), 24*time.Hour)
	synctest.Wait()
}

func TestCanceledAttemptLastsUntilItsLoopAsksAgain(t *testing.T) {
	for _, c := range []struct{ concurrency, loops int }{{1, 1}, {3, 3}, {3, 2}, {3, 1}} {
		for _, heartbeats := range []bool{true, false} {
			withLoop(t, c.concurrency, func(t *testing.T, l loop) {
				ctx, cancel := context.WithCancel(t.Context())
				token, outcome := l.take(ctx)
				othersAsk := func() {
					for range c.loops - 1 {
						l.ask()
					}
				}
				othersAsk()
				cancel()
				if heartbeats {
					require.Equal(t, http.StatusGone, l.post(token, "heartbeat"))
				}
				pass(25 * time.Hour)
				othersAsk()
				require.Empty(t, outcome, "%+v: neither 410, silence nor other loops show that the job has stopped", c)
				l.ask()
				require.Len(t, outcome, 1, "%+v", c)
				require.Error(t, <-outcome)
			})
		}
	}
}

func TestAnswerAfter410EndsTheAttemptAndDoesNotConfirm(t *testing.T) {
	withLoop(t, 2, func(t *testing.T, l loop) {
		ctx, cancel := context.WithCancel(t.Context())
		token, outcome := l.take(ctx)
		cancel()
		require.Equal(t, http.StatusGone, l.post(token, "heartbeat"))
		require.Equal(t, http.StatusGone, l.post(token, "confirm"))
		require.ErrorIs(t, <-outcome, context.Canceled)
	})
}

func TestHandlerThatDoesNotAskHoldsNoJob(t *testing.T) {
	const absent = "the handler does not ask for jobs at http://agent/v1/next"
	withLoop(t, 2, func(t *testing.T, l loop) {
		require.EqualError(t, l.check(t.Context()), absent)
		token, running := l.take(t.Context())
		untaken := l.slot(t.Context(), "b")
		pass(absenceTimeout - time.Millisecond)
		require.Equal(t, http.StatusNoContent, l.post(token, "heartbeat"), "which is no request for a job")
		require.NoError(t, l.check(t.Context()))
		require.Empty(t, untaken)

		pass(time.Millisecond)
		require.EqualError(t, <-untaken, absent+"; unavailable for 1s")
		require.EqualError(t, <-l.outages, absent)
		require.Equal(t, http.StatusNoContent, l.post(token, "confirm"))
		require.NoError(t, <-running)
		pass(time.Hour)
		require.EqualError(t, l.check(t.Context()), absent)

		// An open request counts as asking, although it is longer than absenceTimeout.
		require.Equal(t, http.StatusNoContent, l.call(http.MethodGet, "/v1/next", nil).Code)
		require.NoError(t, l.check(t.Context()))
		require.Empty(t, l.outages)
	})
}

func TestJobThatTimesOutBeforeALoopTakesItIsSnoozed(t *testing.T) {
	withLoop(t, 1, func(t *testing.T, l loop) {
		require.Nil(t, l.next(t.Context(), 0)) // the handler is present from now on
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		require.EqualError(t, l.offer(ctx, &worker.Job{ID: "a"}), "context deadline exceeded; snoozed for 1s")
	})
}
