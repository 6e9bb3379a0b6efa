package producer

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/textproto"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil/promlint"
	"github.com/stretchr/testify/require"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer/internal/httpserver"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
)

func free(t *testing.T) string {
	t.Helper()
	return strconv.Itoa(testport.Free(t, 1)[0])
}

func settings(t *testing.T, set map[string]string) *Settings {
	t.Helper()
	given := map[string]string{
		podenv.Producer: "thumbs", podenv.RemotingPort: free(t), podenv.GossipPort: free(t), podenv.PeersPort: free(t),
		podenv.LinkPort: free(t), podenv.IntakePort: free(t), podenv.HealthPort: free(t),
		podenv.ControlPort: "0", podenv.AdminPort: "0",
	}
	for name, value := range set {
		given[name] = value
	}
	s := new(Settings)
	require.NoError(t, node.Parse(s, given))
	return s
}

// logs collects lines of JSON.
type logs struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *logs) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *logs) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

func (l *logs) line(t *testing.T, message string) map[string]any {
	t.Helper()
	for _, text := range strings.Split(l.String(), "\n") {
		if strings.Contains(text, message) {
			line := map[string]any{}
			require.NoError(t, json.Unmarshal([]byte(text), &line))
			return line
		}
	}
	require.Failf(t, "no such line", "%q in\n%s", message, l.String())
	return nil
}

// running is a producer's process in this one.
type running struct {
	base, health string
	logs         *logs
	stop         func() error
}

// start returns a producer that is ready.
func start(t *testing.T, set map[string]string) *running {
	t.Helper()
	p, r := inProcess(t, settings(t, set))
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")
	return r
}

// ends waits for the end of a producer that was told to stop.
func ends(ended <-chan error) error {
	select {
	case err := <-ended:
		return err
	case <-time.After(await.Patience):
		return errors.New("the producer does not end")
	}
}

type answered struct {
	code   int
	header http.Header
	body   string
	last   bool // of its connection
}

func (r *running) call(t *testing.T, method, path, body string, header ...string) answered {
	t.Helper()
	a, err := r.try(method, path, body, header...)
	require.NoError(t, err)
	return a
}

// try is call for a condition, which has to return its error. An answer that differs from openapi.yaml is an error.
func (r *running) try(method, path, body string, header ...string) (answered, error) {
	request, err := http.NewRequest(method, r.base+path, strings.NewReader(body))
	if err != nil {
		return answered{}, err
	}
	for i := 0; i < len(header); i += 2 {
		request.Header.Add(header[i], header[i+1])
	}
	response, err := http.DefaultTransport.RoundTrip(request) // a client would hide redirects
	if err != nil {
		return answered{}, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	a := answered{response.StatusCode, response.Header, string(text), response.Close}
	if err != nil {
		return a, err
	}
	return a, checkAnswer(method, request.URL.EscapedPath(), a)
}

// answers repeats a request until it is answered with a code.
func (r *running) answers(t *testing.T, code int, method, path, body string) answered {
	t.Helper()
	var a answered
	await.Until(t, fmt.Sprintf("%s %s is answered with %d", method, path, code), func() (err error) {
		if a, err = r.try(method, path, body); err == nil && a.code != code {
			err = fmt.Errorf("%d: %s", a.code, a.body)
		}
		return err
	})
	return a
}

func (a answered) problem(t *testing.T) Problem {
	t.Helper()
	var p Problem
	require.NoError(t, json.Unmarshal([]byte(a.body), &p))
	require.NotEmpty(t, p.Error)
	require.NotEmpty(t, p.Wanted)
	return p
}

func TestIntake(t *testing.T) {
	began := time.Now()
	r := start(t, map[string]string{podenv.MaxPending: "3", podenv.MaxJobBytes: "100"})

	for name, test := range map[string]struct {
		method, path, body string
		header             []string
		code               int
		problem, wanted    string
	}{
		"too large":         {"POST", "/v1/jobs", strings.Repeat("x", 101), nil, 413, "the body is too large", "at most 100 bytes, or a higher spec.intake.maxJobBytes"},
		"id too long":       {"POST", "/v1/jobs", "x", []string{"Workpull-Id", strings.Repeat("日", 257)}, 400, "too long: 257 characters", "at most 256 printable characters"},
		"id not printable":  {"POST", "/v1/jobs?id=a%00b", "x", nil, 400, "character 2 of the id is the control character U+0000", "printable"},
		"id not UTF-8":      {"POST", "/v1/jobs?id=%ff", "x", nil, 400, "not UTF-8", "percent-encoded UTF-8"},
		"id in Latin-1":     {"POST", "/v1/jobs", "x", []string{"Workpull-Id", "m\xfcller-7"}, 400, "not UTF-8", "?id="},
		"id in both forms":  {"POST", "/v1/jobs?id=%C3%BC", "x", []string{"Workpull-Id", "\xfc"}, 400, "not UTF-8", "?id="},
		"id with CR":        {"POST", "/v1/jobs?id=%C3%BC%0D", "x", nil, 400, `2 of the id is the control character U+000D ('\r')`, "printable"},
		"path in Latin-1":   {"POST", "/v1/jobs/m%FCller/cancel", "", nil, 404, "not UTF-8", "percent-encoded UTF-8"},
		"field in Latin-1":  {"POST", "/v1/jobs", "x", []string{"Workpull-Header-A", "\xfc"}, 400, "value.encode()", "UTF-8"},
		"type in Latin-1":   {"POST", "/v1/jobs", "x", []string{"Content-Type", "a/b; name=\"\xfc\""}, 400, "not UTF-8", "UTF-8"},
		"bare boundary":     {"POST", "/v1/jobs", "x", []string{"Content-Type", "multipart/mixed; boundary=----=_Part_1"}, 400, "quotes around", `boundary="`},
		"id padded":         {"POST", "/v1/jobs?id=%20lead/%C3%A9%20", "x", nil, 400, "begins or ends with a space", "without outer spaces"},
		"id blank":          {"POST", "/v1/jobs?id=%20", "x", nil, 400, "the id is blank", "printable"},
		"id reserved":       {"POST", "/v1/jobs?id=workpull:1", "x", nil, 400, "reserved", "printable"},
		"two ids":           {"POST", "/v1/jobs?id=a", "x", []string{"Workpull-Id", "b"}, 400, "two different ids", "one id"},
		"content type":      {"POST", "/v1/jobs", "x", []string{"Content-Type", "//"}, 400, "Content-Type header is invalid", "a media type"},
		"content encoding":  {"POST", "/v1/jobs", "x", []string{"Content-Encoding", "gzip"}, 415, "gzip", "without Content-Encoding"},
		"a field twice":     {"POST", "/v1/jobs", "x", []string{"Workpull-Header-A", "1", "Workpull-Header-A", "2"}, 400, "appears 2 times", "a unique name"},
		"a field, no name":  {"POST", "/v1/jobs", "x", []string{"Workpull-Header-", "1"}, 400, "no name after the prefix", "a unique name"},
		"fields too large":  {"POST", "/v1/jobs", "x", []string{"Workpull-Header-A", strings.Repeat("x", 17<<10)}, 400, "1 Workpull-Header-* headers", "16384 bytes"},
		"method":            {"PUT", "/v1/jobs", "x", nil, 405, "method PUT", "POST"},
		"method of a job":   {"DELETE", "/v1/jobs/a", "", nil, 405, "method DELETE", "GET"},
		"method of status":  {"POST", "/v1/status", "", nil, 405, "method POST", "GET"},
		"method of redrive": {"GET", "/v1/jobs/a/redrive", "", nil, 405, "method GET", "POST"},
		"method of drop":    {"DELETE", "/v1/jobs/a/drop", "", nil, 405, "method DELETE", "POST"},
		"elsewhere":         {"GET", "/jobs", "", nil, 404, `path "/jobs" not found`, "/v1/jobs"},
		"a job not known":   {"GET", "/v1/jobs/none", "", nil, 404, `job "none" not found`, "the queue is in memory"},
		"an escaped job id": {"GET", "/v1/jobs/a%2Fb", "", nil, 404, `job "a/b" not found`, "since"},
	} {
		t.Run(name, func(t *testing.T) {
			a := r.call(t, test.method, test.path, test.body, test.header...)
			require.Equal(t, test.code, a.code, a.body)
			p := a.problem(t)
			require.Contains(t, p.Error, test.problem)
			require.Contains(t, p.Wanted, test.wanted)
			if test.code == 405 {
				require.Equal(t, test.wanted, a.header.Get("Allow"))
			}
		})
	}

	t.Run("taken", func(t *testing.T) {
		id := "a/" + strings.Repeat("日", 254) // 256 characters, which are 764 bytes
		a := r.call(t, "POST", "/v1/jobs", strings.Repeat("x", 100), "Workpull-Id", id, "Content-Type", "image/png")
		require.Equal(t, 202, a.code, a.body)
		require.JSONEq(t, `{"id":"`+id+`","state":"waiting"}`, a.body)
		a = r.call(t, "POST", "/v1/jobs", "")
		require.Equal(t, 202, a.code, "an empty body is a job: %s", a.body)
		var given Submitted
		require.NoError(t, json.Unmarshal([]byte(a.body), &given))
		require.GreaterOrEqual(t, len(given.ID), 20, "a random id")

		var status JobStatus
		a = r.call(t, "GET", "/v1/jobs/"+url.PathEscape(id), "")
		require.Equal(t, 200, a.code)
		require.NoError(t, json.Unmarshal([]byte(a.body), &status))
		require.Equal(t, Waiting, status.State)
		require.NotNil(t, status.Accepted)
		require.Nil(t, status.Confirmed)
	})

	t.Run("once by id", func(t *testing.T) {
		var group sync.WaitGroup
		codes := make([]int, 20)
		for i := range codes {
			group.Go(func() { codes[i] = r.call(t, "POST", "/v1/jobs?id=same", "x").code })
		}
		group.Wait()
		for _, code := range codes {
			require.Equal(t, 202, code)
		}
	})

	t.Run("too many", func(t *testing.T) {
		a := r.call(t, "POST", "/v1/jobs?id=fourth", "x")
		require.Equal(t, 429, a.code, a.body)
		require.Equal(t, "the backlog is at its limit of 3 jobs (maxPending)", a.problem(t).Error)
		after, err := strconv.Atoi(a.header.Get("Retry-After"))
		require.NoError(t, err)
		require.Positive(t, after)
		require.Equal(t, 404, r.call(t, "GET", "/v1/jobs/fourth", "").code)
		require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=same", "x").code, "a job that is known is not one more")
	})

	t.Run("status", func(t *testing.T) {
		s, body := r.until(t, "three jobs are accepted", func(s Status) bool { return s.Accepted == 3 }) // answers are up to 50 ms old
		require.Equal(t, "thumbs", s.Producer)
		require.Equal(t, "memory", s.Queue)
		require.Equal(t, "yes", s.Accepting)
		require.Equal(t, 3, s.Waiting)
		require.WithinRange(t, s.Since, began, time.Now())
		require.Contains(t, body, `"workers":[]`)
	})

	t.Run("metrics", func(t *testing.T) {
		response, err := http.Get(r.health + podenv.MetricsPath)
		require.NoError(t, err)
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		require.Contains(t, string(text), "\nworkpull_jobs_waiting 3\n")
		require.Contains(t, string(text), "\nworkpull_jobs_accepted_total 3\n")
		require.Contains(t, string(text), `workpull_intake_requests_total{code="429",method="POST"} 1`)
		problems, err := promlint.New(bytes.NewReader(text)).Lint()
		require.NoError(t, err)
		require.Empty(t, problems)
	})

	require.NoError(t, r.stop())
	lost := r.logs.line(t, "unfinished jobs are lost")
	require.EqualValues(t, 3, lost["lost"], "what a restart loses is reported, not hidden")
	require.Equal(t, "memory", lost["queue"])
	require.NotContains(t, r.logs.String(), "xxxx", "payloads are not logged")
}

// The intake answers before it takes jobs.
func TestIntakeIsClosedAtFirst(t *testing.T) {
	p, r := inProcess(t, settings(t, nil))
	defer p.shutdown()
	a := r.call(t, "POST", "/v1/jobs", "x")
	require.Equal(t, 503, a.code)
	require.Equal(t, "not accepting jobs: the producer is starting", a.problem(t).Error)
	require.NotEmpty(t, a.header.Get("Retry-After"))
	a = r.call(t, "GET", "/v1/status", "")
	require.Equal(t, 503, a.code)
	require.Contains(t, a.body, `"accepting":"the producer is starting"`)
	require.ErrorContains(t, p.ready(context.Background()), "starting")

	p.jobs.Availability.Close(jobs.ErrStopping)
	a = r.call(t, "POST", "/v1/jobs", "x")
	require.Equal(t, 503, a.code)
	require.Contains(t, a.problem(t).Error, "stopping")
}

// A request whose body is still on its way at SIGTERM gets its answer, new ones are
// refused for a moment, and one that never ends is refused before the producer ends.
func TestStopAnswersWhatIsInFlight(t *testing.T) {
	p, r := inProcess(t, settings(t, nil))
	clock := clocktesting.NewFakeClock(time.Now())
	p.clock = clock
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")
	finishes, hangs := r.begins(t, "slow"), r.begins(t, "slow")
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=first", "x").code)

	stopped := make(chan error, 1)
	go func() { stopped <- r.stop() }()
	await.True(t, "the delay of the shutdown begins", clock.HasWaiters)
	a := r.call(t, "POST", "/v1/jobs?id=late", "x")
	require.Equal(t, 503, a.code, "new jobs are refused, not left without an answer")
	require.Equal(t, "not accepting jobs: the producer is stopping", a.problem(t).Error)
	require.NotEmpty(t, a.header.Get("Retry-After"))
	require.True(t, a.last, "a next request on this connection could be cut off")
	require.Equal(t, "HTTP/1.1 202 Accepted", finishes())
	require.Empty(t, stopped)
	clock.Step(shutdownDelay)
	await.True(t, "the last answers are waited for", clock.HasWaiters)
	clock.Step(httpserver.ShutdownGrace)
	require.NoError(t, await.Value(t, "the producer ends", stopped))
	require.NotContains(t, r.logs.String(), "unfinished HTTP requests")
	require.EqualValues(t, 2, r.logs.line(t, "unfinished jobs are lost")["lost"])
	require.Equal(t, "HTTP/1.1 503 Service Unavailable", hangs())
}

// begins posts half of a body, and returns when the intake reads it. Finish posts the
// rest and returns the status line of the answer.
func (r *running) begins(t *testing.T, id string) (finish func() string) {
	t.Helper()
	connection, err := net.Dial("tcp", strings.TrimPrefix(r.base, "http://"))
	require.NoError(t, err)
	t.Cleanup(func() { _ = connection.Close() })
	require.NoError(t, connection.SetDeadline(time.Now().Add(await.Patience)))
	answers := textproto.NewReader(bufio.NewReader(connection))
	_, err = fmt.Fprintf(connection, "POST /v1/jobs?id=%s HTTP/1.1\r\nHost: x\r\nContent-Length: 4\r\nExpect: 100-continue\r\n\r\n", id)
	require.NoError(t, err)
	line, err := answers.ReadLine()
	require.NoError(t, err)
	require.Equal(t, "HTTP/1.1 100 Continue", line)
	line, err = answers.ReadLine()
	require.NoError(t, err)
	require.Empty(t, line)
	_, err = io.WriteString(connection, "ab")
	require.NoError(t, err)
	return func() string {
		_, _ = io.WriteString(connection, "cd")
		line, _ := answers.ReadLine()
		return line
	}
}

// dial connects to the intake.
func (r *running) dial(t *testing.T) net.Conn {
	t.Helper()
	connection, err := net.Dial("tcp", strings.TrimPrefix(r.base, "http://"))
	require.NoError(t, err)
	t.Cleanup(func() { _ = connection.Close() })
	require.NoError(t, connection.SetDeadline(time.Now().Add(await.Patience)))
	return connection
}

// zeros is an endless body.
type zeros struct{}

func (zeros) Read(p []byte) (int, error) { clear(p); return len(p), nil }
