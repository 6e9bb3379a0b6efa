package httpapi

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

// exchange is one request, as "METHOD URI BODY", and its answer. The status 0 is a broken connection.
// A body that ends with "…" breaks off there.
type exchange struct {
	request string
	status  int
	body    string
}

// script stands for a producer, and for what may be between it and the client. It repeats its last exchange.
type script struct {
	t    *testing.T
	left []exchange
}

func (s *script) RoundTrip(r *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(r.Body)
	require.NoError(s.t, err)
	e := s.left[0]
	if len(s.left) > 1 {
		s.left = s.left[1:]
	}
	require.Equal(s.t, e.request, strings.Join(strings.Fields(r.Method+" "+r.URL.RequestURI()+" "+string(body)), " "))
	if e.status == 0 {
		return nil, io.ErrUnexpectedEOF
	}
	w := httptest.NewRecorder()
	if strings.HasPrefix(e.body, `{"line"`) {
		w.Header().Set("Content-Type", "application/x-ndjson")
	}
	if e.status == http.StatusFound {
		w.Header().Set("Location", "https://example.com/login")
	}
	w.WriteHeader(e.status)
	_, err = w.WriteString(e.body)
	response := w.Result()
	if part, cut := strings.CutSuffix(e.body, "…"); cut {
		response.Body = io.NopCloser(io.MultiReader(strings.NewReader(part), iotest.ErrReader(io.ErrUnexpectedEOF)))
	}
	return response, err
}

func scripted(t *testing.T, exchanges ...exchange) *Client {
	return &Client{URL: "http://jobs", Transport: &script{t, exchanges}, Patience: time.Minute}
}

// lines returns a line for each letter, which is its id and its text.
func lines(letters string) (all []Line) {
	for _, id := range strings.Split(letters, "") {
		all = append(all, Line{ID: id, Text: []byte(id)})
	}
	return all
}

func TestBatchSendsOnlyUndecidedLinesAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := scripted(t,
			exchange{"POST /v1/batch a b c d e", 0, ""},
			exchange{"POST /v1/batch a b c d e", 502, "<html>"},
			exchange{"POST /v1/batch a b c d e", 200, `{"line":1,"status":202,"id":"a","state":"waiting"}` + "\n"}, // cut before its totals
			exchange{"POST /v1/batch a b c d e", 429, `{"line":1,"status":202,"known":true,"sameBody":true,"id":"a","state":"waiting"}
				{"line":2,"status":429,"error":"full"}
				{"line":3,"status":413,"error":"large"}
				{"line":4,"status":400,"error":"slow upload"}
				{"accepted":1,"refused":3,"unreadFrom":4}`},
			exchange{"POST /v1/batch b d e", 200, `{"line":1,"status":202,"id":"b","state":"waiting"}
				{"line":2,"status":202,"id":"d","state":"waiting"}
				{"line":3,"status":200,"id":"e","state":"confirmed"}
				{"accepted":3,"refused":0}`},
		)
		var got [][2]int
		require.NoError(t, c.SubmitBatch(t.Context(), Batch{Lines: lines("abcde"), Decided: func(outcomes []Outcome) error {
			for _, o := range outcomes {
				require.False(t, o.Known, "an unanswered request has made the job")
				got = append(got, [2]int{o.Index, o.Status})
			}
			return nil
		}}))
		require.Equal(t, [][2]int{{0, 202}, {2, 413}, {1, 202}, {3, 202}, {4, 200}}, got)
	})
}

func TestOnlyAFullBacklogOutlastsThePatience(t *testing.T) {
	for status, want := range map[string]time.Duration{"429": time.Hour, "503": time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			c := scripted(t, exchange{"POST /v1/batch a", 422, `{"line":1,"status":` + status + `,"error":"not now"}` + "\n{}"})
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			began := time.Now()
			require.Error(t, c.SubmitBatch(ctx, Batch{Lines: lines("a"), WaitForRoom: true}))
			require.WithinRange(t, time.Now(), began.Add(want), began.Add(want+2*longestPause))
		})
	}
}

func TestAnswersThatEndARequestAtOnce(t *testing.T) {
	for want, e := range map[string]exchange{
		"has no such route":                         {status: 404, body: `{"error":"path \"/v1/jobs/a%2F\" not found","wanted":"/v1/jobs"}`},
		`no producer answered 200 OK: "{}"`:         {status: 200, body: "{}"},
		"no such route: check":                      {status: 405, body: `{"error":"method GET is not allowed","wanted":"POST"}`},
		`job "a" not found; wanted an id`:           {status: 404, body: `{"error":"job \"a\" not found","wanted":"an id"}`},
		`no producer answered 404 Not Found: "no"`:  {status: 404, body: "no\n"},
		`no producer answered 200 OK: "<html>"`:     {status: 200, body: "<html>"},
		`and points to "https://example.com/login"`: {status: 302},
	} {
		synctest.Test(t, func(t *testing.T) {
			e.request = "GET /v1/jobs/%2E%2E%2Fa"
			c := scripted(t, e)
			c.Waiting = func(cause error) { t.Errorf("waits after %v", cause) }
			_, err := c.Get(t.Context(), "../a")
			require.ErrorContains(t, err, want)
			require.Equal(t, strings.Contains(want, "route"), errors.Is(err, ErrNoRoute))
			require.Equal(t, strings.HasPrefix(want, "job"), Refused(err, http.StatusNotFound), "only the producer's 404 says that a job has ended")
		})
	}
}

func TestAwaitResultOutlastsABusyProducerAFailOverAndACut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const plain, waiting = "GET /v1/jobs/a/result", "GET /v1/jobs/a/result?wait=20s"
		c := scripted(t,
			exchange{waiting, 202, `{"id":"a","state":"waiting"}`},
			exchange{waiting, 429, `{"error":"others are waiting","wanted":"later"}`},
			exchange{plain, 202, `{"id":"a","state":"running"}`},
			exchange{waiting, 503, `{"error":"stopping","wanted":"later"}`},
			exchange{plain, 200, "wh…"},
			exchange{plain, 200, "whole"},
			exchange{plain, 404, `{"error":"path \"/v1/jobs/a/result\" not found","wanted":"/v1/jobs"}`},
		)
		var states []job.State
		result, err := c.AwaitResult(t.Context(), "a", func(j job.Info) { states = append(states, j.State) })
		require.NoError(t, err)
		require.Equal(t, "whole", string(result.Body))
		require.Equal(t, []job.State{job.Waiting, job.Running}, states)
		_, err = c.Result(t.Context(), "a")
		require.ErrorIs(t, err, ErrNoRoute)

		_, err = scripted(t, exchange{plain, 200, "wh…"}).Result(t.Context(), "a")
		require.ErrorIs(t, err, io.ErrUnexpectedEOF)
	})
}

func TestAwaitResultLearnsTheStateBeforeItsDeadlineAndKeepsThat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var waits []string
		c := &Client{URL: "http://jobs", Transport: holding(func(wait string) { waits = append(waits, wait) })}
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		began := time.Now()
		_, err := c.AwaitResult(ctx, "a", func(job.Info) {})
		require.Equal(t, 30*time.Second, time.Since(began))
		require.Equal(t, []string{"20s", "9.001s", "20s"}, waits)
		require.EqualError(t, err, `context deadline exceeded; job "a" is waiting to run because of the rate limit`)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.True(t, os.IsTimeout(err))
	})
}

// holding holds each request for the time that it asks for, which it notes.
type holding func(wait string)

func (h holding) RoundTrip(r *http.Request) (*http.Response, error) {
	h(r.URL.Query().Get("wait"))
	wait, err := time.ParseDuration(r.URL.Query().Get("wait"))
	if err == nil {
		err = sleep.For(r.Context(), wait)
	}
	if err != nil {
		return nil, err
	}
	return &http.Response{StatusCode: http.StatusAccepted, Body: io.NopCloser(strings.NewReader(`{"id":"a","state":"waiting","detail":"rateLimited"}`))}, nil
}

func TestChangeAllCountsAFailedRequestAndKeepsItsPlace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := scripted(t,
			exchange{"POST /v1/redrive?reason=a%26b", 200, `{"changed":1000,"next":"x"}`},
			exchange{"POST /v1/redrive?after=x&reason=a%26b", 503, `{"changed":7,"error":"slow","wanted":"later"}`},
			exchange{"POST /v1/redrive?after=x&reason=a%26b", 200, `{"changed":3}`},
		)
		changed, err := c.ChangeAll(t.Context(), Redrive, job.Filter{Reason: "a&b"}, func(int) {})
		require.NoError(t, err)
		require.Equal(t, 1010, changed)
	})
}

func TestChangeAllStopsAtItsLimit(t *testing.T) {
	c := scripted(t,
		exchange{"POST /v1/cancel?limit=1000&state=dead", 200, `{"changed":1000,"next":"x"}`},
		exchange{"POST /v1/cancel?after=x&limit=200&state=dead", 200, `{"changed":200,"next":"y"}`},
	)
	changed, err := c.ChangeAll(t.Context(), Cancel, job.Filter{State: job.Dead, Limit: 1200}, func(int) {})
	require.NoError(t, err)
	require.Equal(t, 1200, changed)
}

func TestReasonsAddsTheParts(t *testing.T) {
	c := scripted(t,
		exchange{"GET /v1/reasons?limit=1000", 200, `{"reasons":[{"pattern":"a","count":5},{"pattern":"b","count":4,"id":"late","last":"2026-01-02T00:00:00Z"}],"others":1,"began":"2026-01-03T00:00:00Z","next":"x"}`},
		exchange{"GET /v1/reasons?after=x&limit=1000", 200, `{"reasons":[{"pattern":"b","count":3,"id":"early","last":"2026-01-01T00:00:00Z"}],"began":"2026-01-04T00:00:00Z"}`},
	)
	got, err := c.Reasons(t.Context(), job.Filter{}, 1, func(int) {})
	require.NoError(t, err)
	require.Equal(t, job.Reasons{Reasons: []job.Reason{{Pattern: "b", Count: 7, ID: "late", Last: time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC)}}, Others: 6, Began: time.Date(2026, 1, 3, 0, 0, 0, 0, time.UTC)}, got)
}

// slowAnswer answers at once with a body of 8 MiB, whose end comes after this time.
type slowAnswer time.Duration

func (d slowAnswer) RoundTrip(r *http.Request) (*http.Response, error) {
	body, sender := io.Pipe()
	go func() {
		_ = sleep.For(r.Context(), time.Duration(d))
		sender.CloseWithError(context.Cause(r.Context()))
	}()
	return &http.Response{StatusCode: http.StatusOK, ContentLength: 8 << 20, Body: body}, nil
}

func TestALargeAnswerGetsMoreTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, err := (&Client{URL: "http://localhost", Transport: slowAnswer(4 * time.Minute)}).Result(t.Context(), "a")
		require.NoError(t, err)
		_, err = (&Client{URL: "http://localhost", Transport: slowAnswer(time.Hour)}).Result(t.Context(), "a")
		require.ErrorContains(t, err, "no answer within 5m16s")
	})
}
