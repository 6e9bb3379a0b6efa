package worker_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

func TestOtherContextsHaveNoResult(t *testing.T) {
	worker.SetResult(t.Context(), []byte("a"), "")
	require.Zero(t, worker.ResultLimit(t.Context()))
}

// Answers of farm.result, with a limit of 8 bytes.
const noResult, tooLarge = "204", "410 too large"

// result waits for a job's confirmation, and returns the status, the content type and the body of its result.
func (f *farm) result(id string) string {
	f.t.Helper()
	f.becomes(id, producer.Done)
	response, err := http.Get(f.intake + "/v1/jobs/" + url.PathEscape(id) + "/result")
	require.NoError(f.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(f.t, err)
	if response.StatusCode == http.StatusGone && strings.Contains(string(body), "more than 8 bytes") {
		return tooLarge
	}
	return strings.TrimSpace(fmt.Sprintf("%d %s %s", response.StatusCode, response.Header.Get("Content-Type"), body))
}

// warnings returns an option that logs a worker's warnings, and a function that returns them.
func warnings(t *testing.T) (worker.Option, func() string) {
	t.Helper()
	file, err := os.Create(filepath.Join(t.TempDir(), "log"))
	require.NoError(t, err)
	t.Cleanup(func() { _ = file.Close() })
	return worker.WithLogger(node.NewLogger(file, slog.LevelWarn)), func() string {
		log, err := os.ReadFile(file.Name())
		require.NoError(t, err)
		return string(log)
	}
}

func TestEachKindOfHandlerReturnsAResult(t *testing.T) {
	parallel(t)
	shared := newFarm(t, map[string]string{podenv.ResultRetention: "1h", podenv.MaxResultBytes: "8", podenv.Backoff: "1ms", podenv.MaxAttempts: "2"})
	for name, test := range map[string]func(*testing.T, *farm){"Go": goResults, "HTTP": httpResults, "exec": execResults, "pull": pullResults} {
		t.Run(name, func(t *testing.T) {
			f := *shared
			f.t = t // each worker ends with its subtest
			test(t, &f)
		})
	}
}

func goResults(t *testing.T, f *farm) {
	logger, log := warnings(t)
	var earlier []context.Context
	f.run(func(ctx context.Context, job *worker.Job) error {
		if job.Attempt == 1 {
			worker.SetResult(ctx, []byte("an earlier call"), "text/html")
			worker.SetResult(ctx, job.Body, "text/csv")
			clear(job.Body)
		}
		for _, kept := range earlier {
			worker.SetResult(kept, []byte("late"), "")
		}
		earlier = append(earlier, ctx)
		if job.ID == "fails once" && job.Attempt == 1 {
			return errors.New("no")
		}
		return nil
	}, f.worker(nil), logger, worker.WithClock(clocktesting.NewFakeClock(time.Now())))
	for _, c := range []struct{ id, body, want string }{
		{"full", "12345678", "200 text/csv 12345678"},
		{"empty", "", noResult},
		{"fails once", "a", noResult},
		{"large", "123456789", tooLarge},
		{"large again", "123456789", tooLarge},
	} {
		f.post(c.id, c.body)
		require.Equal(t, c.want, f.result(c.id), c.id)
	}
	require.Equal(t, 1, strings.Count(log(), "spec.delivery.results.maxBytes"), log())
	require.Contains(t, log(), `"id":"large","maxBytes":8`)
}

func httpResults(t *testing.T, f *farm) {
	environment, _ := f.agent(nil)
	// The job's body is the raw response to its first attempt.
	serve(t, environment, func(w http.ResponseWriter, r *http.Request) {
		response, _ := io.ReadAll(r.Body)
		if r.Header.Get("Workpull-Attempt") != "1" {
			_, _ = io.WriteString(w, "retried")
		} else if connection, _, err := http.NewResponseController(w).Hijack(); err == nil {
			_, _ = connection.Write(response)
			_ = connection.Close()
		}
	})
	const ok, chunked = "HTTP/1.1 200 OK\r\nContent-Type: text/csv\r\n", "Transfer-Encoding: chunked\r\n\r\n"
	const retried = "200 text/plain; charset=utf-8 retried"
	for i, c := range []struct{ response, want string }{
		{ok + "Content-Length: 8\r\n\r\n12345678", "200 text/csv 12345678"},
		{ok + chunked + "1\r\na\r\n1\r\nb\r\n0\r\n\r\n", "200 text/csv ab"},
		{"HTTP/1.0 201 Created\r\n\r\n\x00\xff", "200 application/octet-stream \x00\xff"},
		{"HTTP/1.1 204 No Content\r\n\r\n", noResult},
		{ok + "\r\n" + strings.Repeat("x", 100_000), tooLarge},
		{ok + "Content-Length: 8\r\n\r\nhalf", retried},
		{ok + chunked + "4\r\nhalf\r\n", retried},
		{ok + "Content-Length: 99\r\n\r\nabove the limit", retried},
	} {
		id := fmt.Sprint("http-", i)
		f.post(id, c.response)
		require.Equal(t, c.want, f.result(id), "%.100q", c.response)
	}
}

func execResults(t *testing.T, f *farm) {
	a := f.exec(nil, "sh")
	for script, want := range map[string]string{
		`printf '\0\377'`:           "200 application/octet-stream \x00\xff",
		"true":                      noResult,
		"head -c 1000000 /dev/zero": tooLarge,
		`[ "$WORKPULL_JOB_ATTEMPT" = 2 ] || { printf half; exit 1; }`: noResult,
	} {
		f.post(script, script)
		require.Equal(t, want, f.result(script), script)
	}
	require.Empty(t, a.stderr, "a result is not logged")
}

func pullResults(t *testing.T, f *farm) {
	l := f.pull("1")
	for i, c := range []struct{ contentType, body, want string }{
		{"text/csv", "12345678", "200 text/csv 12345678"},
		{"application/x-www-form-urlencoded", "curl", "200 application/octet-stream curl"},
		{"text/csv", "", noResult},
		{"text/csv", strings.Repeat("x", 100_000), tooLarge},
	} {
		id := fmt.Sprint("pull-", i)
		f.post(id, "")
		job, _ := l.next()
		response, err := http.Post(l.url+"attempts/"+job.Get("Workpull-Token")+"/confirm", c.contentType, strings.NewReader(c.body))
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.Equal(t, c.want, f.result(id), id)
	}
}

func TestResultThatTheProducerDoesNotKeepIsLoggedOnce(t *testing.T) {
	parallel(t)
	f := newFarm(t, map[string]string{podenv.ResultRetention: "0s"})
	logger, log := warnings(t)
	limits := make(chan int, 3)
	f.run(func(ctx context.Context, job *worker.Job) error {
		worker.SetResult(ctx, job.Body, "")
		limits <- worker.ResultLimit(ctx)
		return nil
	}, f.worker(nil), logger)
	for i, body := range []string{"", "a", "b"} {
		id := fmt.Sprint(i)
		f.post(id, body)
		f.becomes(id, producer.Done)
		require.Zero(t, await.Value(t, "the limit", limits))
	}
	require.Equal(t, 1, strings.Count(log(), "but the producer keeps none"), log())
	require.Contains(t, log(), `"id":"1"`)
}
