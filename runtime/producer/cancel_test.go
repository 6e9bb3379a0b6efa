package producer

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// stubborn is a worker that answers no job by itself, except that it snoozes the job "delayed"
// and gives up the job "dead".
type stubborn struct {
	handler
	confirm chan func() // gets a function for each job that it holds
}

func (s *stubborn) Receive(ctx *actor.ReceiveContext) {
	d, ok := ctx.Message().(*workpull.Delivery)
	if !ok {
		return
	}
	self, controller := ctx.Self(), ctx.Sender()
	switch d.MessageID() {
	case "delayed":
		reply, _ := workpull.NewSnoozed(d, workpull.MaxSnooze)
		ctx.Tell(controller, reply)
	case "dead":
		reply, _ := workpull.NewDead(d, "no such printer")
		ctx.Tell(controller, reply)
	default:
		reply, _ := workpull.NewConfirmed(d)
		s.confirm <- func() { _ = self.Tell(context.Background(), controller, reply) }
	}
}

// cancels repeats the request after a 503, as a client does.
func (r *running) cancels(t *testing.T, id string) (a answered) {
	t.Helper()
	await.True(t, "the cancellation of "+id+" is answered", func() bool {
		a = r.call(t, "POST", "/v1/jobs/"+id+"/cancel", "")
		return a.code != 503
	})
	return a
}

func (r *running) dropsByCancel(t *testing.T, id string) {
	t.Helper()
	for range 2 { // the first answer may have been lost
		a := r.cancels(t, id)
		require.Equal(t, 200, a.code, a.body)
		require.JSONEq(t, `{"id":"`+id+`","state":"dropped"}`, a.body)
		require.Equal(t, Dropped, r.job(t, id).State)
	}
	r.answers(t, 409, "POST", "/v1/jobs?id="+id, "x")
}

func TestCancelInEachState(t *testing.T) {
	for name, set := range map[string]map[string]string{
		podenv.QueueMemory:   {},
		podenv.QueueEmbedded: {podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: filepath.Join(t.TempDir(), "queue")},
		podenv.QueuePostgres: {podenv.Queue: podenv.QueuePostgres},
	} {
		t.Run(name, func(t *testing.T) {
			if name == podenv.QueuePostgres {
				set[podenv.QueueURL] = pgtest.Shared(t).Database(t)
			}
			p, r := inProcess(t, settings(t, set))
			r.runs(t, p)
			r.becomesReady(t, "the producer becomes ready")
			r.answers(t, 202, "POST", "/v1/jobs?id=waiting", "x")
			r.dropsByCancel(t, "waiting")

			worker := &stubborn{confirm: make(chan func(), 3)}
			_, err := workpull.Spawn(t.Context(), p.node.System, "w", worker, workpull.AsReliableWorkPullingWorker(p.settings.Endpoint()))
			require.NoError(t, err)
			for _, state := range []State{Delayed, Dead} {
				r.answers(t, 202, "POST", "/v1/jobs?id="+string(state), "x")
				r.becomes(t, string(state), state)
				if state == Dead {
					require.Equal(t, `job "dead" is dead after 1 attempt: no such printer`, r.answers(t, 409, "POST", "/v1/jobs?id=dead", "x").problem(t).Error)
				}
				r.dropsByCancel(t, string(state))
			}
			cancelRunning := func(id string) (confirm func()) {
				r.answers(t, 202, "POST", "/v1/jobs?id="+id, "x")
				r.becomes(t, id, Running)
				a := r.cancels(t, id)
				require.Equal(t, 202, a.code, a.body)
				require.JSONEq(t, `{"id":"`+id+`","state":"running","canceling":true}`, a.body)
				require.True(t, r.job(t, id).Canceling)
				r.answers(t, 409, "POST", "/v1/jobs?id="+id, "x")
				return await.Value(t, "the worker has the job", worker.confirm)
			}
			cancelRunning("completed")()
			r.becomes(t, "completed", Done)
			cancelRunning("running")
			r.answers(t, 202, "POST", "/v1/jobs?id=buffered", "x")
			r.until(t, "a job is buffered", func(s Status) bool { return s.InFlight == 2 })
			r.dropsByCancel(t, "buffered")

			s := r.status(t)
			require.Equal(t, []int{0, 1, 0, 0}, []int{s.Waiting, s.InFlight, s.Delayed, s.Dead})
			require.Equal(t, []uint64{1, 4}, []uint64{s.Confirmed, s.Canceled})
			require.Equal(t, 404, r.cancels(t, "none").code)
			require.Equal(t, `job "completed" is already confirmed`, r.cancels(t, "completed").problem(t).Error)
			if name == podenv.QueueMemory {
				return
			}

			require.NoError(t, r.stop())
			r = start(t, set)
			for _, id := range []string{"waiting", "delayed", "dead", "buffered", "running"} {
				r.dropsByCancel(t, id)
			}
			require.Equal(t, 409, r.cancels(t, "completed").code)
			s = r.status(t)
			require.Equal(t, []int{0, 0, 0}, []int{s.Waiting, s.Delayed, s.Dead}, "no job has come back")
		})
	}
}

func TestCancelMakesRoomInAFullBacklog(t *testing.T) {
	r := start(t, map[string]string{podenv.MaxPending: "1"})
	r.answers(t, 202, "POST", "/v1/jobs?id=a", "x")
	require.Equal(t, 429, r.call(t, "POST", "/v1/jobs?id=b", "x").code)
	r.dropsByCancel(t, "a")
	r.answers(t, 202, "POST", "/v1/jobs?id=b", "x")
	require.Equal(t, 429, r.call(t, "POST", "/v1/jobs?id=c", "x").code)
}

// The intake refuses such an id, but a queue can have it from before.
func TestAStoredJobWithOuterSpacesCanBeFoundAndCanceled(t *testing.T) {
	p, r := inProcess(t, settings(t, nil))
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")
	_, err := p.jobs.Submit(t.Context(), jobs.Request{ID: " lead/é ", Arrived: time.Now()}, func() (jobs.Job, error) { return jobs.Job{Payload: new(jobpb.Job)}, nil })
	require.NoError(t, err)
	const path = "/v1/jobs/%20lead%2F%C3%A9%20"
	r.answers(t, 200, "GET", path, "")
	r.answers(t, 200, "POST", path+"/cancel", "")
}
