package producer

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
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
	await.True(t, path+" waits", func() bool { return p.jobs.Stats().Waiters == 1 })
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
	looked := make(chan struct{})
	first := sync.OnceFunc(func() { close(looked) })
	useController(p, looking{p.endpoint, func(ctx context.Context, id string) (job.Info, error) {
		defer first()
		return p.endpoint.Lookup(ctx, id)
	}})
	worker := withStubborn(t, p, r)
	r.answers(t, 202, "POST", "/v1/jobs?id=a", "")
	confirm := await.Value(t, "the worker has the job", worker.confirm)
	end := r.waits(t, p, "GET", "/v1/jobs/a?wait=5m")
	await.Value(t, "the job is looked up", looked)
	confirm()
	end().has(t, 200, Done)
	require.Equal(t, 1, r.job(t, "a").Attempt, "its record was in that commit")
}

// looking is a controller with another lookup.
type looking struct {
	jobs.Controller
	look func(context.Context, string) (job.Info, error)
}

func (l looking) Lookup(ctx context.Context, id string) (job.Info, error) { return l.look(ctx, id) }
