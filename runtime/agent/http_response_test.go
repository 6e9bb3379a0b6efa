package agent

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/job"
	outcomes "github.com/workpull/operator/runtime/internal/attempt"
	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/runtime/worker/workertest"
)

// offline returns a poster for tests that make no connection.
func offline(s *settings) *poster { return newPoster(newServer(8080, ""), s, clock.RealClock{}) }

// answerWith returns what becomes of a JSON job without a content type. The response begins with its status code.
func answerWith(t *testing.T, p *poster, response string, options ...workertest.Option) workertest.Report {
	t.Helper()
	parsed, err := newResponseReader(strings.NewReader("HTTP/1.1 " + response)).next(nil) //nolint:bodyclose // it is closed below
	require.NoError(t, err)
	defer parsed.Body.Close()
	handler := func(ctx context.Context, job *worker.Job) error { return p.outcomeOf(ctx, job, parsed) }
	return workertest.Run(t.Context(), handler, worker.Job{Body: []byte("{}")}, options...)
}

// gzipped returns the end of a response's header, and its body.
func gzipped(t *testing.T, body string) string {
	t.Helper()
	response := bytes.NewBufferString("\nContent-Encoding: gzip\n\n")
	w := gzip.NewWriter(response)
	_, err := io.WriteString(w, body)
	require.NoError(t, errors.Join(err, w.Close()))
	return response.String()
}

func TestReasonNamesTheCauseAndTheRemedy(t *testing.T) {
	const asHTML, asJSON = "\nContent-Type: text/html; charset=utf-8\n\n", "\nContent-Type: application/json\n\n"
	debugPage := "<!DOCTYPE html><title>Error</title><STYLE>" + strings.Repeat("a>b{color:red}\n", 20_000) +
		"</STYLE><script>if (a<b) c('<p>')</script><!-- x --><h1>smtp:</h1><pre>can&#39;t connect</pre>" + strings.Repeat("<p>é", 2000) + "SECRET"
	for name, c := range map[string]struct{ response, reason string }{
		"debug page":          {"500" + asHTML + debugPage, `^500: Error smtp: can't connect [é ]+$`},
		"compressed page":     {"500" + gzipped(t, debugPage), `^500: Error smtp: can't connect`},
		"PHP's error":         {"500" + asHTML + "<br />\n<b>Fatal error</b>: smtp", `^500: Fatal error : smtp$`},
		"Python's traceback":  {"500\n\nTraceback\n" + strings.Repeat(" File é\n", 999) + "OSError: smtp", `(?s)^500: Traceback\n File é\n.* … .*\nOSError: smtp$`},
		"text sent as HTML":   {"422" + asHTML + "<class 'int'> is no <name> &amp;", `^422: <class 'int'> is no <name> &amp;$`},
		"false encoding":      {"500\nContent-Encoding: UTF-8\n\nsmtp", `^500: smtp$`},
		"markup in JSON":      {"500" + asJSON + `"<b>a</b>"`, `^500: "<b>a</b>"$`},
		"Rails, production":   {"422" + asHTML, `^422: Unprocessable Entity; .*CSRF.*skip_forgery_protection$`},
		"Rails, development":  {"422" + asHTML + debugPage, `^422: Error smtp.*skip_forgery_protection$`},
		"Rails, JSON route":   {"422" + asJSON + `{"error":"Unprocessable Content"}`, `skip_forgery_protection`},
		"Laravel":             {"419" + asHTML + "<title>Page Expired</title>", `^419: Page Expired; .*CSRF`},
		"FastAPI":             {"422" + asJSON + `{"detail":[]}`, `^422: {"detail":\[\]}; the job is JSON, but its Content-Type is not`},
		"Django's hosts":      {"400" + asHTML + "<h1>Bad Request (400)</h1>", `refuses the host localhost:8080, set Host in`},
		"the route's own 400": {"400\n\nno name", `^400: no name$`},
		"login":               {"401\n\n", `logins, or set Host or Authorization`},
		"redirect to HTTPS":   {"301\nLocation: https://localhost:8080/jobs\n\n", `^301: Moved Permanently; the app redirects to HTTPS: set X-Forwarded-Proto`},
		"redirect to a login": {"302\nLocation: https://shop/login\n\n", `https://shop/login\), or exempt the route from a login$`},
		"wrong path":          {"404" + asJSON + `{"detail":"Not Found"}`, `set spec.worker.handler.http.path`},
		"loading model":       {"503\n\nloading", `^503: loading; .*unavailableOn$`},
	} {
		got := answerWith(t, offline(&settings{Path: "/jobs"}), c.response)
		require.Regexp(t, c.reason, got.Err, name)
		require.LessOrEqual(t, len(got.Err.Error()), maxReasonBytes, name)
		require.Equal(t, strings.HasPrefix(c.response, "422"), got.Outcome == workertest.Dead, name)
	}
}

func TestListedCodesMeanUnavailable(t *testing.T) {
	p := offline(&settings{UnavailableOn: statusCodes{409, 422, 429}})
	for response, after := range map[string]time.Duration{
		"409": time.Second, "422": time.Second, "429\nRetry-After: 60": time.Minute, "409\nRetry-After: soon": time.Second,
	} {
		got := answerWith(t, p, response+"\n\n")
		require.Equal(t, []any{workertest.Unavailable, after}, []any{got.Outcome, got.After}, response)
	}
	require.Equal(t, workertest.Failed, answerWith(t, p, "503\n\n").Outcome)
}

func TestFailOnReadsTheWholeBody(t *testing.T) {
	status, long := failOn{"status", "failed"}, strings.Repeat("x", 100_000)
	for _, c := range []struct {
		on           failOn
		body, reason string // no reason means that the job is confirmed
	}{
		{status, `{"status":"failed"}`, `status is failed: {"status":"failed"}`},
		{status, `{"input":"` + long + `","error":"no\nGPU","logs":"` + long + `","status":"failed"}`, "status is failed: no GPU"},
		{status, "\ufeff{\r\n \"score\" : NaN, \"a\": \"\\\\\", \"st\\u0061tus\" : \"f\\u0061iled\"\r\n}", "status is failed"},
		{status, "data: {\"status\":\"running\"}\n\ndata: {\"status\":\"failed\"}\n\ndata: [DONE]\n\n", "status is failed"},
		{failOn{"a.ok", "false"}, `{"a":{"b":[{}],"ok":false}}`, "a.ok is false"},
		{status, "data: if x {\n\ndata: {\"status\":\"failed\"}", "status is failed"},
		{status, "\x1b[32m{loading\x1b[0m\n{\"status\":\"failed\"}", "status is failed"},
		{status, "{\"a\":\"cut\n{\"status\":\"failed\"}", "status is failed"},
		{status, `[1, {"status":"failed"}]`, "status is failed"},
		{failOn{"choices.end", "length"}, `{"choices":[{"end":"stop"}, "a", {"end":"length"}]}`, "choices.end is length"},
		{failOn{"code", "7"}, `{"code":7}`, "code is 7"},
		{failOn{Field: "error"}, `{"error": {"code": [1, 2]}}`, `error is set: {"code":[1,2]}`},

		{failOn{Field: "error"}, `{"error":null} {"error":""} {"error":[ ]} {"error":false} {}`, ""},
		{failOn{"a.ok", "false"}, `{"a":1,"b":{"ok":false},"ok":false}`, ""},
		{status, `{"input":{"status":"failed"},"logs":"\",\"status\":\"failed\"","status":"succeeded"}`, ""},
		{status, `{"steps":[{"status":"failed"}]}`, ""},
		{status, `{"status":"failed twice"}`, ""},
		{status, `"status":"failed"}`, ""},
		{status, "", ""},
	} {
		for _, response := range []string{"200\n\n" + c.body, "200" + gzipped(t, c.body)} {
			for _, limit := range []int{0, 4, 1 << 20} {
				got := answerWith(t, offline(&settings{FailOn: c.on}), response, workertest.WithResultLimit(limit))
				if c.reason != "" {
					require.Equal(t, workertest.Failed, got.Outcome, "%.80s", c.body)
					require.ErrorContains(t, got.Err, "200, but "+c.reason)
				} else if require.NoError(t, got.Err); limit > len(c.body) {
					require.Equal(t, c.body, string(got.Result.Body))
				}
			}
		}
	}
	require.ErrorContains(t, answerWith(t, offline(&settings{FailOn: status}), "200\nContent-Encoding: br\n\na").Err, "failOn reads only gzip")
}

// FuzzFieldScanner checks that the scanner finds the value that package json finds.
func FuzzFieldScanner(f *testing.F) {
	f.Add([]byte(`{"b":[{"a":1}],"a":{"c":"\\\"}", "b": {"x":[1, ":"]}}}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		var last string
		s := fieldScanner{path: []string{"a", "b"}, found: func(value []byte) { last = string(value) }}
		for _, b := range body {
			s.scan(b)
		}
		var outer, inner map[string]json.RawMessage
		var want bytes.Buffer
		if json.Unmarshal(body, &outer) == nil && json.Unmarshal(outer["a"], &inner) == nil && json.Compact(&want, inner["b"]) == nil {
			require.Equal(t, string(want.Next(maxTailBytes)), last)
		}
	})
}

func TestErrorThatPHPShowsWith200FailsTheAttempt(t *testing.T) {
	const php, trace = "200\nX-Powered-By: PHP/8.2\n\n", "Uncaught RuntimeException: smtp in /app/index.php:1\nStack trace:\n#0 {main}\n  thrown in "
	for body, want := range map[string]string{
		"sent<br />\n<b>Fatal error</b>:  " + trace + "<b>/app/index.php</b> on line <b>1</b><br />\n": "^200, but PHP reports: Fatal error.*smtp",
		"\nFatal error: " + trace + "/app/index.php on line 1\nthe output of a shutdown function":      "^200, but PHP reports: Fatal error.*smtp",
		"\nParse error: Unmatched '}' in /app/index.php on line 1\n":                                   "Parse error: Unmatched",
		"\nFatal error: " + strings.Repeat("x", 2*maxTailBytes) + trace + "/app/index.php on line 1\n": "thrown in /app/index.php",

		`{"found": "\nFatal error: smtp in /app/index.php on line 1\n"}`: "",
		"Fatal error: none was found":                                    "",
		"\nWarning: Undefined variable in /app/index.php on line 1\n":    "",
	} {
		if err := answerWith(t, offline(&settings{}), php+body).Err; want == "" {
			require.NoError(t, err)
		} else {
			require.Regexp(t, want, err)
		}
		require.NoError(t, answerWith(t, offline(&settings{}), "200\n\n"+body).Err, "another server")
	}
}

func TestAHandlerCanHaveItsJobDropped(t *testing.T) {
	for value, want := range map[string]job.Detail{"failed": job.Failed, "canceled": job.Canceled, "expired": ""} {
		got := answerWith(t, offline(&settings{}), "500\nWorkpull-Drop: "+value+"\n\nValueError: no")
		require.Equal(t, want, outcomes.OutcomeOf(got.Err, outcomes.Stops{}).Drop)
		require.Equal(t, want != "", got.Err.Error() == "ValueError: no")
	}
	require.NoError(t, answerWith(t, offline(&settings{}), "200\nWorkpull-Drop: failed\nContent-Length: 0\n\n").Err)
}
