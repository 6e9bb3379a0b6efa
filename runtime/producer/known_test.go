package producer

import (
	"context"
	"encoding/json"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// printer is a worker that rejects jobs while it is broken.
type printer struct {
	handler
	broken atomic.Bool
}

func (p *printer) Receive(ctx *actor.ReceiveContext) {
	(&handler{reject: p.broken.Load()}).Receive(ctx)
}

// withPrinter starts a producer, and a broken printer in its actor system.
func withPrinter(t *testing.T, set map[string]string) (*running, *printer) {
	t.Helper()
	p, r := inProcess(t, settings(t, set))
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")
	worker := &printer{}
	worker.broken.Store(true)
	_, err := workpull.Spawn(context.Background(), p.node.System, "printer", worker, workpull.AsReliableWorkPullingWorker(p.settings.Endpoint()))
	require.NoError(t, err)
	return r, worker
}

// fields are what an answer tells.
func (a answered) fields(t *testing.T) map[string]any {
	t.Helper()
	var told map[string]any
	require.NoError(t, json.Unmarshal([]byte(a.body), &told))
	return told
}

// twoAttempts are settings of a producer whose jobs are soon dead.
func twoAttempts(set map[string]string) map[string]string {
	set[podenv.MaxAttempts], set[podenv.Backoff], set[podenv.BackoffMax] = "2", "10ms", "10ms"
	return set
}

// A job that is dead, done or dropped is told as such to whoever posts it again, and
// with a queue that outlives the process after a restart too.
func TestAKnownJobIsToldAsItIs(t *testing.T) {
	for name, set := range map[string]map[string]string{
		podenv.QueueMemory:   {},
		podenv.QueueEmbedded: {podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: filepath.Join(t.TempDir(), "queue")},
		podenv.QueuePostgres: {podenv.Queue: podenv.QueuePostgres},
	} {
		t.Run(name, func(t *testing.T) {
			if name == podenv.QueuePostgres {
				set[podenv.QueueURL] = pgtest.Shared(t).Database(t)
			}
			r, worker := withPrinter(t, twoAttempts(set))
			for _, id := range []string{"dead", "dropped", "done"} {
				require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id="+id, "x").code)
				r.becomes(t, id, Dead)
			}
			judge := func(t *testing.T, r *running) {
				t.Helper()
				told := r.call(t, "GET", "/v1/jobs/dead", "").fields(t)
				require.EqualValues(t, 2, told["attempt"])
				require.Equal(t, "no such printer", told["reason"])
				a := r.call(t, "POST", "/v1/jobs?id=dead", "x")
				require.Equal(t, 409, a.code, a.body)
				require.Equal(t, `job "dead" is dead after 2 attempts: no such printer`, a.problem(t).Error)
				require.Contains(t, a.problem(t).Wanted, "POST /v1/jobs/dead/redrive")
				told = a.fields(t)
				require.Equal(t, "dead", told["state"])
				require.EqualValues(t, 2, told["attempt"])
				require.Equal(t, "no such printer", told["reason"])

				a = r.call(t, "POST", "/v1/jobs?id=dropped", "x")
				require.Equal(t, 409, a.code, a.body)
				require.Equal(t, `job "dropped" was dead, and was dropped; its last error was: no such printer`, a.problem(t).Error)
				require.Equal(t, "dropped", a.fields(t)["state"])
				require.Equal(t, Dropped, r.job(t, "dropped").State)

				a = r.call(t, "POST", "/v1/jobs?id=done", "x")
				require.Equal(t, 200, a.code, a.body)
				require.Subset(t, a.fields(t), map[string]any{"id": "done", "state": "confirmed", "known": true})

				r.resubmits(t, "dead", "y", taken)
				r.resubmits(t, "dead", "x", "409 known same")
			}

			a := r.call(t, "POST", "/v1/jobs/dropped/drop", "")
			require.Equal(t, 200, a.code, a.body)
			require.JSONEq(t, `{"id":"dropped","state":"dropped"}`, a.body)
			require.Equal(t, 200, r.call(t, "POST", "/v1/jobs/dropped/drop", "").code, "an answer may have been lost")
			worker.broken.Store(false)
			a = r.call(t, "POST", "/v1/jobs/done/redrive", "")
			require.Equal(t, 202, a.code, a.body)
			require.JSONEq(t, `{"id":"done","state":"waiting"}`, a.body)
			r.becomes(t, "done", Done)
			r.answers(t, 200, "POST", "/v1/jobs?id=done", "x")
			judge(t, r)

			for path, want := range map[string]struct {
				code    int
				problem string
			}{
				"/v1/jobs/none/redrive":    {404, `job "none" not found`},
				"/v1/jobs/none/drop":       {404, `job "none" not found`},
				"/v1/jobs/done/redrive":    {409, `job "done" is not dead: its state is confirmed`},
				"/v1/jobs/done/drop":       {409, `job "done" is not dead: its state is confirmed`},
				"/v1/jobs/dropped/redrive": {409, `job "dropped" is not dead: its state is dropped`},
			} {
				a := r.call(t, "POST", path, "")
				require.Equal(t, want.code, a.code, a.body)
				require.Equal(t, want.problem, a.problem(t).Error)
			}
			if name == podenv.QueueMemory {
				return
			}

			require.NoError(t, r.stop())
			r = start(t, set)
			r.resubmits(t, "dead", "y", taken)
			r.resubmits(t, "done", "y", taken) // its body is gone
			judge(t, r)
			s, again := r.status(t), r.job(t, "done")
			require.Equal(t, Done, again.State)
			require.True(t, again.Confirmed.Before(s.Since), "when it was done, not when it was posted again")
			require.WithinRange(t, again.Accepted, again.Received, again.Confirmed)
			require.Equal(t, []int{0, 1}, []int{s.Waiting, s.Dead}, "nothing runs again")
			require.Equal(t, 202, r.call(t, "POST", "/v1/jobs/dead/redrive", "").code, "it can be redriven still")
			require.Equal(t, Waiting, r.job(t, "dead").State)
		})
	}
}

// counted counts the questions about single jobs.
type counted struct {
	jobs.Controller
	questions, bodies atomic.Int64
}

func (c *counted) Lookup(ctx context.Context, id string) (job.Info, error) {
	c.questions.Add(1)
	return c.Controller.Lookup(ctx, id)
}

func (c *counted) Payload(ctx context.Context, id string) (*jobpb.Job, error) {
	c.bodies.Add(1)
	return c.Controller.Payload(ctx, id)
}

// A job costs no question, whether it is new or posted again. Only a body from before is read.
func TestNewJobsAreAcceptedWithoutAQuestion(t *testing.T) {
	set := map[string]string{podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: filepath.Join(t.TempDir(), "queue")}
	first := start(t, set)
	require.Equal(t, 202, first.call(t, "POST", "/v1/jobs?id=old", "x").code)
	require.NoError(t, first.stop())

	p, r := inProcess(t, settings(t, set))
	asked := &counted{Controller: p.endpoint}
	useController(p, asked)
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")
	for _, id := range []string{"a", "b", "c"} {
		require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id="+id, "x").code)
	}
	for _, id := range []string{"old", "a"} {
		a := r.call(t, "POST", "/v1/jobs?id="+id, "x")
		require.Equal(t, 202, a.code)
		require.JSONEq(t, `{"id":"`+id+`","state":"waiting","known":true,"sameBody":true}`, a.body)
		require.Zero(t, asked.questions.Load())
		require.EqualValues(t, 1, asked.bodies.Load())
	}
}

// silent is a controller whose controller gives no answer.
type silent struct{ jobs.Controller }

func (silent) Lookup(context.Context, string) (job.Info, error) {
	return job.Info{}, context.DeadlineExceeded
}
func (silent) Redrive(context.Context, string) error { return context.DeadlineExceeded }
func (silent) Drop(context.Context, string) error    { return context.DeadlineExceeded }

// Where the controller gives no answer, nothing is said about a job.
func TestNothingIsSaidOfAJobWhileTheControllerIsSilent(t *testing.T) {
	p, r := inProcess(t, settings(t, nil))
	useController(p, silent{p.endpoint})
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=a", "x").code)
	for _, request := range [][2]string{
		{"GET", "/v1/jobs/a"}, {"POST", "/v1/jobs/a/redrive"}, {"POST", "/v1/jobs/a/drop"},
	} {
		a := r.call(t, request[0], request[1], "")
		require.Equal(t, 503, a.code, request)
		require.Equal(t, `the state of job "a" is temporarily unavailable`, a.problem(t).Error)
		require.NotEmpty(t, a.header.Get("Retry-After"))
	}
}
