package producer

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/workpull"
)

// waits sends a request, and returns when it is the only one that waits for a job.
func (r *running) waits(t *testing.T, p *process, method, path string) (end func() answered) {
	t.Helper()
	answers := make(chan answered, 1)
	go func() {
		a, err := r.try(method, path, "")
		if err != nil {
			a.body = err.Error()
		}
		answers <- a
	}()
	await.True(t, path+" waits", func() bool { return p.intake.waiters.count.Load() == 1 })
	return func() answered { return await.Value(t, path+" is answered", answers) }
}

func (a answered) has(t *testing.T, code int, state State) {
	t.Helper()
	require.Equal(t, code, a.code, a.body)
	require.Equal(t, string(state), a.fields(t)["state"], a.body)
}

// withStubborn runs a producer and a stubborn worker.
func withStubborn(t *testing.T, p *process, r *running) *stubborn {
	t.Helper()
	startMutex.Lock()
	defer startMutex.Unlock()
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")
	worker := &stubborn{confirm: make(chan func(), 3)}
	_, err := workpull.Spawn(t.Context(), p.node.System, "w", worker, workpull.AsReliableWorkPullingWorker(p.settings.Endpoint()))
	require.NoError(t, err)
	return worker
}

func TestAWaitEndsWithItsJobOrItsProducer(t *testing.T) {
	t.Parallel()
	for name, set := range map[string]map[string]string{
		podenv.QueueMemory:   {},
		podenv.QueueEmbedded: embedded(t),
		podenv.QueuePostgres: {podenv.Queue: podenv.QueuePostgres},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if name == podenv.QueuePostgres {
				set[podenv.QueueURL] = pgtest.Shared(t).Database(t)
			}
			p, r := patient(t, set)
			worker := withStubborn(t, p, r)

			end := r.waits(t, p, "POST", "/v1/jobs?id=a&wait=5m")
			await.Value(t, "the worker has the job", worker.confirm)()
			a := end()
			a.has(t, 200, Done)
			require.Contains(t, a.fields(t), "confirmed")
			require.NotContains(t, a.fields(t), "known")
			warns(t, a.body)
			require.Equal(t, true, r.call(t, "POST", "/v1/jobs?id=a&wait=5m", "").fields(t)["known"])
			r.call(t, "GET", "/v1/jobs/a?wait=5m", "").has(t, 200, Done)
			require.Equal(t, 404, r.call(t, "GET", "/v1/jobs/none?wait=5m", "").code)

			a = r.call(t, "POST", "/v1/jobs?id=dead&wait=5m", "")
			a.has(t, 409, Dead)
			require.Equal(t, `job "dead" is dead after 1 attempt: no such printer`, a.problem(t).Error)
			r.call(t, "GET", "/v1/jobs/dead?wait=5m", "").has(t, 200, Dead)

			require.Equal(t, 400, r.call(t, "POST", "/v1/jobs?id=delayed&wait=2h", "").code)
			require.Equal(t, 404, r.call(t, "GET", "/v1/jobs/delayed", "").code, "a refused job is not stored")
			require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=delayed&wait=1ms", "").code)
			r.becomes(t, "delayed", Delayed)
			end = r.waits(t, p, "GET", "/v1/jobs/delayed?wait=5m")
			r.dropsByCancel(t, "delayed")
			end().has(t, 200, Dropped)

			end = r.waits(t, p, "POST", "/v1/jobs?id=b&wait=5m")
			require.NoError(t, r.stop())
			a = end()
			require.Equal(t, 202, a.code, a.body)
			if name == podenv.QueueMemory {
				warns(t, a.body, "is lost unless it ends now")
			} else {
				warns(t, a.body, "the job is accepted, but the wait has ended early")
			}
		})
	}
}

// forgetful is a queue that stores its first confirmation, and then reports an error.
type forgetful struct {
	durable
	failed atomic.Bool
}

func (q *forgetful) Commit(ctx context.Context, epoch workpull.QueueEpoch, batch workpull.WorkBatch) ([]workpull.StoreResult, error) {
	results, err := q.durable.Commit(ctx, epoch, batch)
	if err == nil && len(batch.Confirms()) > 0 && !q.failed.Swap(true) {
		return nil, errors.New("the answer was lost")
	}
	return results, err
}

// The controller loads its queue again, and so never finishes the job itself.
func TestAWaitEndsIfOnlyTheQueueKnowsOfTheConfirmation(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	set[podenv.QueueAttempts] = "1"
	p, r := patient(t, set)
	p.newQueue = func() durable { return &forgetful{durable: p.openQueue()} }
	source, looked := p.intake.endpoint, make(chan struct{})
	first := sync.OnceFunc(func() { close(looked) })
	p.intake.endpoint = looking{source, func(ctx context.Context, id string) (job.Info, error) {
		defer first()
		return source.lookup(ctx, id)
	}}
	worker := withStubborn(t, p, r)
	r.answers(t, 202, "POST", "/v1/jobs?id=a", "")
	confirm := await.Value(t, "the worker has the job", worker.confirm)
	end := r.waits(t, p, "GET", "/v1/jobs/a?wait=5m")
	await.True(t, "the job is looked up", func() bool { return isClosed(looked) })
	confirm()
	end().has(t, 200, Done)
	require.Zero(t, p.intake.history.Total())
}

// looking is an endpoint with another lookup.
type looking struct {
	endpoint
	look func(context.Context, string) (job.Info, error)
}

func (l looking) lookup(ctx context.Context, id string) (job.Info, error) { return l.look(ctx, id) }

// backlogged is an endpoint whose jobs wait for ever.
type backlogged struct{ endpoint }

func (backlogged) lookup(_ context.Context, id string) (job.Info, error) {
	return job.Info{ID: id, State: Waiting}, nil
}

func (backlogged) podNames() func(string) string { return func(string) string { return "" } }

func backloggedIntake() (*intake, *counted) {
	questions := &counted{endpoint: backlogged{}}
	return &intake{
		inbox: newInbox(1), history: workpull.NewHistory(1, 0), endpoint: questions,
		watch: newQueueWatch(prometheus.NewRegistry()), connections: newConnections(math.MaxInt), waiters: waiters{limit: maxWaiters},
	}, questions
}

func TestTheLongestWaitOutlastsTheServersTimeouts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &pipes{connections: make(chan net.Conn)}
		l.close = sync.OnceFunc(func() { close(l.connections) })
		i, _ := backloggedIntake()
		p := &process{settings: &Settings{}, listener: l, logger: slog.New(slog.DiscardHandler), clock: clock.RealClock{}, intake: i, served: make(chan error, 1)}
		p.serveIntake(i.handler(openAccess{}))
		defer p.endIntake()
		const request = "GET /v1/jobs/a?wait=5m HTTP/1.1\r\nHost: x\r\n\r\n"
		connection := l.dial()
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
		require.Len(t, i.waiters.byID, 1)
		require.NoError(t, connection.Close())
		synctest.Wait()
		require.Empty(t, i.waiters.byID, "a client that is gone frees its place")
	})
}

func TestWaitsCostNoPollingAndAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const sent = 1000 // the race detector allows few goroutines
		i, questions := backloggedIntake()
		handler := i.handler(openAccess{})
		get := func(id string) *httptest.ResponseRecorder {
			w := httptest.NewRecorder()
			handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/v1/jobs/"+id+"?wait=5m", nil))
			return w
		}
		codes := make(chan int, sent)
		for n := range sent {
			go func() { codes <- get(fmt.Sprint(n)).Code }()
		}
		for range maxWaiters - sent {
			require.NotNil(t, i.waiters.join("other"))
		}
		time.Sleep(maxWait - time.Second)
		require.EqualValues(t, sent, questions.questions.Load())

		i.noteEnd("7")
		synctest.Wait()
		require.EqualValues(t, sent+1, questions.questions.Load(), "only that job is looked up again")
		require.Empty(t, codes, "a job that was redriven at once is waited for again")

		surplus := get("surplus")
		require.Equal(t, 429, surplus.Code)
		require.NotEmpty(t, surplus.Header().Get("Retry-After"))

		i.close(stopping)
		for range sent {
			require.Equal(t, 503, <-codes)
		}
	})
}

func TestAWaiterGetsAJobThatTheHistoryHasForgottenSince(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i, _ := backloggedIntake()
		go func() {
			synctest.Wait()
			i.waiters.wake("a", func(id string) (job.Info, bool) { return job.Info{ID: id, State: Done}, true })
		}()
		j, refused := i.awaitEnd(t.Context(), httptest.NewRecorder(), "a", maxWait)
		require.Nil(t, refused)
		require.Equal(t, Done, j.State)
	})
}

func TestAWaitGoesOnAfterALookupThatFailed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i, _ := backloggedIntake()
		loaded := time.Now().Add(time.Minute)
		i.endpoint = looking{look: func(_ context.Context, id string) (job.Info, error) {
			if time.Now().Before(loaded) {
				return job.Info{}, context.DeadlineExceeded
			}
			return job.Info{ID: id, State: Done}, nil
		}}
		_, refused := i.awaitEnd(t.Context(), httptest.NewRecorder(), "a", 30*time.Second)
		require.Equal(t, 503, refused.code)
		j, refused := i.awaitEnd(t.Context(), httptest.NewRecorder(), "a", maxWait)
		require.Nil(t, refused)
		require.Equal(t, Done, j.State)
		require.WithinDuration(t, loaded, time.Now(), retryAfter)
	})
}

func TestASubmissionThatCannotWaitStaysAccepted(t *testing.T) {
	i, _ := backloggedIntake()
	i.close(stopping)
	submit := func(j job.Info, err error) *reply {
		i.endpoint = looking{look: func(context.Context, string) (job.Info, error) { return j, err }}
		r := i.awaitEndOfAccepted(t.Context(), httptest.NewRecorder(), &reply{code: 202, job: &job.Info{ID: "a", State: Waiting}}, maxWait)
		require.Equal(t, 202, r.code)
		require.Len(t, r.Warnings, 1)
		return r
	}
	require.Equal(t, Running, submit(job.Info{ID: "a", State: Running}, nil).job.State)
	require.Contains(t, submit(job.Info{}, errStarting).Warnings[0], stopping)
	require.Contains(t, submit(job.Info{}, workpull.ErrUnknownJob).Warnings[0], "may have lost it")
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
