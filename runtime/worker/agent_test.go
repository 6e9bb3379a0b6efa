package worker_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/agent"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

// The tests of runtime/agent that need a producer are here, beside the farm.

// agent starts an agent in this process. It returns the agent's environment, and a function that drains it.
func (f *farm) agent(set map[string]string, options ...worker.Option) (environment map[string]string, stop func() error) {
	f.t.Helper()
	environment = f.worker(set)
	environment[podenv.HandlerPort] = free(f.t)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	options = append(options, worker.WithLogger(slog.New(slog.DiscardHandler)))
	go func() { ended <- agent.Run(ctx, environment, options...) }()
	stop = sync.OnceValue(func() error {
		cancel()
		select {
		case err := <-ended:
			return err
		case <-time.After(await.Patience):
			return context.DeadlineExceeded
		}
	})
	f.t.Cleanup(func() { _ = stop() })
	return environment, stop
}

// serve starts the handler of an agent. Closing the server breaks its connections, as a crash does.
func serve(t *testing.T, environment map[string]string, handler http.HandlerFunc) *http.Server {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:"+environment[podenv.HandlerPort])
	require.NoError(t, err)
	server := &http.Server{Handler: handler, ReadHeaderTimeout: await.Patience}
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })
	return server
}

func confirm(http.ResponseWriter, *http.Request) {}

func TestAgentPostsTheJobAsItWasSubmitted(t *testing.T) {
	parallel(t)
	f := newFarm(t, nil)
	environment, _ := f.agent(map[string]string{podenv.HandlerPath: "/jobs/a%2Fb?x=1"})
	requests, bodies := make(chan *http.Request, 1), make(chan []byte, 1)
	serve(t, environment, func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		requests <- r
		bodies <- body
	})
	submit := func(id, body string, header http.Header) *http.Request {
		await.True(t, "the job is accepted", func() bool {
			request, err := http.NewRequest(http.MethodPost, f.intake+"/v1/jobs?id="+id, strings.NewReader(body))
			require.NoError(t, err)
			request.Header = header
			response, err := http.DefaultClient.Do(request)
			require.NoError(t, err)
			require.NoError(t, response.Body.Close())
			return response.StatusCode != http.StatusServiceUnavailable
		})
		got := await.Value(t, "the handler gets the job", requests)
		require.Equal(t, body, string(<-bodies))
		require.Regexp(t, `^[0-9]{20}-[0-9]{20}$`, got.Header.Get("Workpull-Token"))
		got.Header.Del("Workpull-Token")
		require.Regexp(t, `^http://127\.0\.0\.1:[0-9]+/v1/progress/\w+-[0-9]+$`, got.Header.Get("Workpull-Progress-Url"))
		got.Header.Del("Workpull-Progress-Url")
		require.Regexp(t, `^20\d\d-\d\d-\d\dT[\d:]{8}\.\d{3}Z$`, got.Header.Get("Workpull-Submitted"))
		got.Header.Del("Workpull-Submitted")
		return got
	}

	const parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	got := submit("gr%C3%BC%C3%9Fe", "\x00\xff\r\n", http.Header{
		"Content-Type": {"application/octet-stream"}, "Authorization": {"secret"},
		"Workpull-Header-Host": {"Zürich"}, "Traceparent": {parent}, "Tracestate": {"a=1", "b=2"},
	})
	require.Equal(t, "POST /jobs/a%2Fb?x=1", got.Method+" "+got.RequestURI)
	require.Equal(t, http.Header{
		"Connection": {"close"}, "Content-Length": {"4"}, "Content-Type": {"application/octet-stream"}, "User-Agent": {"workpull"},
		"Workpull-Id": {"grüße"}, "Workpull-Attempt": {"1"}, "Workpull-Header-Host": {"Zürich"},
		"Traceparent": {parent}, "Tracestate": {"a=1,b=2"},
	}, got.Header)

	got = submit("own-trace", "", http.Header{"Traceparent": {"of a proxy"}, "Tracestate": {"a=1"}, "Workpull-Header-Traceparent": {parent}})
	require.Equal(t, []string{parent, ""}, []string{got.Header.Get("Traceparent"), got.Header.Get("Tracestate")})

	// An unusable trace context is dropped, and does not refuse the job.
	for i, parents := range [][]string{nil, {"\xff"}, {strings.Repeat("0", 513)}, {parent, parent}} {
		got = submit(strconv.Itoa(i), "", http.Header{"Traceparent": parents, "Tracestate": {"a=1"}})
		require.Equal(t, http.Header{
			"Connection": {"close"}, "Content-Length": {"0"}, "User-Agent": {"workpull"}, "Workpull-Id": {strconv.Itoa(i)}, "Workpull-Attempt": {"1"},
		}, got.Header)
	}
}

func TestResponseDecidesTheOutcome(t *testing.T) {
	parallel(t)
	f := newFarm(t, map[string]string{podenv.Backoff: "1h", podenv.BackoffMax: "1h", podenv.MaxJobBytes: "2000000"})
	environment, _ := f.agent(nil)
	// The job's body is the raw response.
	serve(t, environment, func(w http.ResponseWriter, r *http.Request) {
		response, _ := io.ReadAll(r.Body)
		if connection, _, err := http.NewResponseController(w).Hijack(); err == nil {
			_, _ = connection.Write(response)
			_ = connection.Close()
		}
	})
	confirmed, snoozed := producer.JobStatus{State: producer.Done, Attempt: 1}, producer.JobStatus{State: producer.Delayed, Attempt: 1}
	rejected := func(reason string) producer.JobStatus {
		return producer.JobStatus{State: producer.Delayed, Attempt: 2, Reason: reason}
	}
	const noResponse = "the handler sent no HTTP response (it may have crashed or run out of memory, have a full listen queue, or expect TLS): "
	tomorrow := time.Now().Add(20 * time.Hour).UTC().Format(http.TimeFormat)
	for i, c := range []struct {
		response string
		want     producer.JobStatus // Reason is the start of the reason
	}{
		{"HTTP/1.1 204 No Content\r\n\r\n", confirmed},
		{"HTTP/1.0 200 OK\n\n" + strings.Repeat("x", 500_000), confirmed},
		{"HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 202 Accepted\r\n\r\n", confirmed},
		{"HTTP/1.1 422 \r\n\r\nno such\r\n\x1b user\xff\n", producer.JobStatus{State: producer.Dead, Attempt: 1, Reason: "422: no such\nuser"}},
		{"HTTP/1.1 429 \r\nRetry-After: 3600\r\n\r\n", snoozed},
		{"HTTP/1.1 429 \r\nRetry-After: " + tomorrow + "\r\n\r\n", snoozed},
		{"HTTP/1.1 429 \r\n\r\n", rejected("429: Too Many Requests")},
		{"HTTP/1.1 429 \r\nRetry-After: soon\r\n\r\n", rejected(`the header Retry-After is "soon", wanted seconds or an HTTP date; 429`)},
		{"HTTP/1.1 503 \r\n\r\nbusy", rejected("503: busy")},
		{"HTTP/1.1 500 \r\nRetry-After: 5\r\n\r\n" + strings.Repeat("é", 100_000), rejected("500: éé")},
		{"HTTP/1.1 404 \r\n\r\n", rejected("404: Not Found")},
		{"HTTP/1.1 302 \r\nLocation: /jobs/\r\n\r\n", rejected("302: redirects are not followed; set spec.worker.handler.http.path (the handler redirected to /jobs/)")},
		{"HTTP/1.1 308 \r\nLocation: " + strings.Repeat("x", 100_000) + "\r\n\r\n", rejected("308: redirects are not followed; set spec.worker.handler.http.path (the handler redirected to " + strings.Repeat("x", 200) + ")")},
		{"HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nhalf", rejected("200, but the response broke off in its body")},
		{"HTTP/1.1 200 OK\r\nX: " + strings.Repeat("x", 1<<20), rejected(noResponse + "the header is larger")},
		{"", rejected(noResponse)},
		{"done\n", rejected(noResponse + "malformed HTTP response")},
	} {
		id, name := strconv.Itoa(i), fmt.Sprintf("%.50q", c.response)
		f.post(id, c.response)
		got := f.becomes(id, c.want.State)
		require.Equal(t, c.want.Attempt, got.Attempt, name)
		require.True(t, strings.HasPrefix(got.Reason, c.want.Reason), "%s: the reason is %q", name, got.Reason)
		require.LessOrEqual(t, len(got.Reason), 1024, name)
	}
}

func TestAnswerCountsThatComesBeforeTheBodyIsRead(t *testing.T) {
	const jobs, size = 10, 8 << 20 // more than the sockets' buffers hold
	f := newFarm(t, map[string]string{podenv.MaxAttempts: "1", podenv.MaxJobBytes: strconv.Itoa(size)})
	environment, _ := f.agent(nil)
	serve(t, environment, func(w http.ResponseWriter, _ *http.Request) {
		if connection, _, err := http.NewResponseController(w).Hijack(); err == nil {
			_, _ = io.WriteString(connection, "HTTP/1.1 429 \r\nRetry-After: 3600\r\nContent-Length: 0\r\n\r\n")
			_ = connection.Close()
		}
	})
	for i := range jobs {
		f.post(strconv.Itoa(i), strings.Repeat("x", size))
	}
	require.Zero(t, f.until("all jobs have an outcome", func(s producer.Status) bool { return s.Delayed+s.Dead == jobs }).Dead)
}

func notReady(t *testing.T, environment map[string]string, cause string) {
	t.Helper()
	await.Until(t, "the agent is not ready: "+cause, func() error {
		if code, body := ready(environment); code != http.StatusServiceUnavailable || !strings.Contains(body, cause) {
			return fmt.Errorf("%d: %s", code, body)
		}
		return nil
	})
}

// Each job has one attempt here, so a charged attempt would make it dead.
func TestAbsentHandlerSpendsNoAttempts(t *testing.T) {
	f := newFarm(t, map[string]string{podenv.MaxAttempts: "1"})
	environment, _ := f.agent(map[string]string{podenv.Concurrency: "2"})
	refuses := "does not accept connections on port " + environment[podenv.HandlerPort]
	submitted := 0
	submit := func() {
		for range 10 {
			submitted++
			f.post(strconv.Itoa(submitted), "")
		}
	}
	allDone := func(s producer.Status) bool { return s.Confirmed == uint64(submitted) }

	submit()
	notReady(t, environment, refuses)
	require.Empty(t, f.status().Workers, "the agent registered before its handler listened")
	server := serve(t, environment, confirm)
	f.until("the first jobs are done", allDone)

	require.NoError(t, server.Shutdown(t.Context()))
	submit()
	notReady(t, environment, refuses)
	status := f.until("the jobs wait at the producer", func(s producer.Status) bool { return paused(s) == 2 && s.Waiting == 10 })
	require.LessOrEqual(t, status.Snoozed, uint64(2), "more than one job for each slot met the closed port")

	var once sync.Once
	serve(t, environment, func(w http.ResponseWriter, _ *http.Request) {
		once.Do(func() {
			w.Header().Set("Retry-After", "1")
			w.WriteHeader(http.StatusServiceUnavailable)
		})
	})
	require.Zero(t, f.until("all jobs are done", allDone).Rejected)
	becomesReady(t, environment)
}

// The job has one attempt here, so a charged attempt would make it dead.
func TestServerThatLoadsForFiveMinutesSpendsNoAttempt(t *testing.T) {
	parallel(t)
	for setting, value := range map[string]string{podenv.HandlerReadyPath: "/health", podenv.HandlerUnavailableOn: "[503,409]"} {
		t.Run(setting, func(t *testing.T) {
			f := newFarm(t, map[string]string{podenv.MaxAttempts: "1"})
			f.post("a", "")
			virtual := clocktesting.NewFakeClock(time.Now())
			loaded := virtual.Now().Add(5 * time.Minute)
			environment, _ := f.agent(map[string]string{setting: value}, worker.WithClock(virtual))
			var refused atomic.Int32
			serve(t, environment, func(w http.ResponseWriter, _ *http.Request) {
				if virtual.Now().Before(loaded) {
					refused.Add(1)
					http.Error(w, "loading", http.StatusServiceUnavailable)
				}
			})
			step := time.Second // the longest time between two ready checks
			if setting == podenv.HandlerUnavailableOn {
				step = 100 * time.Second // each refusal snoozes the job for a real second
			}
			await.True(t, "the first refusal", func() bool {
				virtual.Step(time.Millisecond)
				return refused.Load() > 0
			})
			notReady(t, environment, "503: loading")
			for virtual.Now().Before(loaded) {
				await.True(t, "the agent waits", virtual.HasWaiters)
				virtual.Step(step)
			}
			status := f.until("the job has ended", func(s producer.Status) bool { return int(s.Confirmed)+s.Dead == 1 })
			require.Zero(t, status.Rejected)
			require.Greater(t, refused.Load(), int32(2))
		})
	}
}

func TestHandlerThatAnswers503LeavesItsJobsToOthers(t *testing.T) {
	parallel(t)
	f := newFarm(t, map[string]string{podenv.MaxAttempts: "1"})
	for i := range 10 {
		f.post(strconv.Itoa(i), "")
	}
	down, _ := f.agent(map[string]string{podenv.PodUID: "down"})
	serve(t, down, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "3600")
		http.Error(w, "no database", http.StatusServiceUnavailable)
	})
	notReady(t, down, "503: no database; unavailable for 1h0m0s")
	up, _ := f.agent(map[string]string{podenv.PodUID: "up"})
	serve(t, up, confirm)
	f.until("all jobs but the snoozed one are done", func(s producer.Status) bool { return s.Confirmed == 9 && s.Delayed == 1 && s.Snoozed == 1 })
}

func TestJobsOfACrashedHandlerAreTriedElsewhere(t *testing.T) {
	f := newFarm(t, map[string]string{podenv.Backoff: "1ms"})
	crashing, _ := f.agent(map[string]string{podenv.PodUID: "crashing", podenv.Concurrency: "2", podenv.FlowControlWindow: "1"})
	started, attempts := make(chan struct{}, 2), make(chan string, 2)
	server := serve(t, crashing, func(_ http.ResponseWriter, r *http.Request) {
		started <- struct{}{}
		<-r.Context().Done()
		panic(http.ErrAbortHandler)
	})
	for _, id := range []string{"a", "b"} {
		f.post(id, "")
		await.Value(t, "the job starts", started)
	}
	require.NoError(t, server.Close())
	other, _ := f.agent(map[string]string{podenv.PodUID: "other"})
	serve(t, other, func(_ http.ResponseWriter, r *http.Request) { attempts <- r.Header.Get("Workpull-Attempt") })
	f.until("both jobs are done", func(s producer.Status) bool { return s.Confirmed == 2 })
	require.Equal(t, []string{"1", "1"}, []string{<-attempts, <-attempts}, "either job may be the cause")
}

// Each job has one attempt here, so a charged attempt would make it dead.
func TestJobThatCrashesItsServerIsTheOnlyDeadOne(t *testing.T) {
	const jobs = 8
	f := newFarm(t, map[string]string{podenv.MaxAttempts: "1", podenv.Backoff: "1ms"})
	environment, _ := f.agent(map[string]string{podenv.Concurrency: strconv.Itoa(jobs), podenv.FlowControlWindow: "1"})
	var runs atomic.Int32
	crashes := make(chan struct{}, 1)
	handle := func(_ http.ResponseWriter, r *http.Request) {
		if first := runs.Add(1) <= jobs; r.Header.Get("Workpull-Id") == "bad" {
			crashes <- struct{}{}
		} else if !first {
			time.Sleep(50 * time.Millisecond) // the job's work, which a later crash may meet
			return
		}
		<-r.Context().Done()
	}
	server := serve(t, environment, handle)
	for i := range jobs - 1 {
		f.post(strconv.Itoa(i), "")
	}
	await.True(t, "the good jobs run", func() bool { return runs.Load() == jobs-1 })
	f.post("bad", "")
	status := f.until("all jobs have ended", func(s producer.Status) bool {
		if len(crashes) > 0 {
			<-crashes
			_ = server.Close()
			server = serve(t, environment, handle)
		}
		return int(s.Confirmed)+s.Dead == jobs
	})
	require.Equal(t, 1, status.Dead)
	require.Contains(t, f.becomes("bad", producer.Dead).Reason, "the handler sent no HTTP response")
}

// Each job has one attempt here, so a charged attempt would make it dead.
func TestKeptConnectionThatClosesChargesOnlyTheJobThatCausesIt(t *testing.T) {
	parallel(t)
	f := newFarm(t, map[string]string{podenv.MaxAttempts: "1"})
	environment, _ := f.agent(map[string]string{podenv.HandlerKeepAlive: "true"})
	var clients sync.Map
	var closed atomic.Int32
	serve(t, environment, func(_ http.ResponseWriter, r *http.Request) {
		if _, kept := clients.Swap(r.RemoteAddr, true); kept {
			closed.Add(1)
			panic(http.ErrAbortHandler)
		} else if r.Header.Get("Workpull-Id") == "bad" {
			panic(http.ErrAbortHandler)
		}
	})
	for i := 0; closed.Load() == 0; i++ { // on a stalled machine, a connection expires before the next job
		f.post(strconv.Itoa(i), "")
		f.becomes(strconv.Itoa(i), producer.Done)
	}
	f.post("bad", "")
	require.Contains(t, f.becomes("bad", producer.Dead).Reason, "the handler sent no HTTP response")
	require.EqualValues(t, 1, f.status().Rejected)
}

// A dying process may close its connections before its port.
func TestSlotWaitsAfterABrokenConnection(t *testing.T) {
	parallel(t)
	f := newFarm(t, map[string]string{podenv.MaxAttempts: "1"})
	f.post("a", "")
	f.post("b", "")
	environment, _ := f.agent(nil)
	arrivals := make(chan time.Time, 2)
	serve(t, environment, func(http.ResponseWriter, *http.Request) {
		arrivals <- time.Now()
		panic(http.ErrAbortHandler)
	})
	first := await.Value(t, "the first job arrives", arrivals)
	require.GreaterOrEqual(t, await.Value(t, "the second job arrives", arrivals).Sub(first), 250*time.Millisecond)
}

// hook runs the preStop hook against an agent.
func hook(t *testing.T, environment map[string]string, c clock.Clock) <-chan error {
	t.Helper()
	port, err := strconv.Atoi(environment[podenv.HealthPort])
	require.NoError(t, err)
	returned := make(chan error, 1)
	go func() { returned <- agent.AwaitDrained(t.Context(), port, c) }()
	return returned
}

func TestHookReturnsAfterTheDrain(t *testing.T) {
	f := newFarm(t, nil)
	environment, stop := f.agent(map[string]string{podenv.DrainTimeout: "1h"})
	release := make(chan struct{})
	serve(t, environment, func(http.ResponseWriter, *http.Request) { <-release })
	f.post("long", "")
	f.becomes("long", producer.Running)
	// Each pause of the hook advances this clock at once.
	fast := clocktesting.NewFakeClock(time.Now())

	// Only the handler's container is restarted: the agent gets no signal, and the job must not hold up the restart.
	require.NoError(t, await.Value(t, "the hook returns", hook(t, environment, fast)))

	go func() { _ = stop() }()
	notReady(t, environment, podenv.Draining)
	begun, returned := fast.Now(), hook(t, environment, fast)
	await.True(t, "the hook has waited for 10 s", func() bool { return fast.Since(begun) > 10*time.Second })
	require.Empty(t, returned)
	close(release)
	require.NoError(t, await.Value(t, "the hook returns", returned))
	require.NoError(t, stop())
	f.becomes("long", producer.Done)
}

func TestDrainTimeoutClosesTheConnectionAndSpendsNoAttempt(t *testing.T) {
	f := newFarm(t, map[string]string{podenv.MaxAttempts: "1"})
	clock := clocktesting.NewFakeClock(time.Now())
	environment, stop := f.agent(map[string]string{podenv.DrainTimeout: "1ms", podenv.HandlerStopsOnClose: "true"}, worker.WithClock(clock))
	started, closed := make(chan struct{}, 1), make(chan struct{}, 1)
	serve(t, environment, func(_ http.ResponseWriter, r *http.Request) {
		started <- struct{}{}
		<-r.Context().Done()
		closed <- struct{}{}
	})
	f.post("long", "")
	await.True(t, "the job starts", func() bool {
		clock.Step(time.Second) // for the next check of the port
		return len(started) > 0
	})
	go func() { _ = stop() }()
	f.until("the producer knows of the drain", func(s producer.Status) bool { return paused(s) == 1 })
	clock.Step(time.Millisecond)
	await.Value(t, "the connection is closed", closed)
	await.True(t, "the agent exits", func() bool {
		clock.Step(time.Second) // for the time that interrupted handlers get
		code, _ := ready(environment)
		return code == 0
	})
	require.NoError(t, stop())
	require.Equal(t, 1, f.becomes("long", producer.Waiting).Attempt)
}

func TestAgentWithoutAHandlerShutsDown(t *testing.T) {
	environment, stop := newFarm(t, nil).agent(map[string]string{podenv.DrainTimeout: "1h"})
	notReady(t, environment, "does not accept connections")
	require.NoError(t, stop())
}
