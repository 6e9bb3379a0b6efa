package producer

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// until waits for a status, and returns it with its text.
func (r *running) until(t *testing.T, what string, wanted func(Status) bool) (s Status, text string) {
	t.Helper()
	await.Until(t, what, func() error {
		a, err := r.try("GET", "/v1/status", "")
		if err != nil {
			return err
		}
		s, text = Status{}, a.body
		if err := json.Unmarshal([]byte(text), &s); err != nil {
			return err
		}
		if a.code != http.StatusOK || !wanted(s) {
			return fmt.Errorf("%d: %s", a.code, text)
		}
		return nil
	})
	return s, text
}

func (r *running) status(t *testing.T) Status {
	t.Helper()
	s, _ := r.until(t, "the producer tells its status", func(Status) bool { return true })
	return s
}

func (r *running) job(t *testing.T, id string) job.Info {
	t.Helper()
	a := r.answers(t, 200, "GET", "/v1/jobs/"+id, "")
	var s job.Info
	require.NoError(t, json.Unmarshal([]byte(a.body), &s))
	return s
}

// becomes waits until a job is in a state.
func (r *running) becomes(t *testing.T, id string, state State) {
	t.Helper()
	await.Until(t, fmt.Sprintf("job %q becomes %s", id, state), func() error {
		a, err := r.try("GET", "/v1/jobs/"+id, "")
		if err != nil {
			return err
		}
		var s JobStatus
		if err := json.Unmarshal([]byte(a.body), &s); err != nil {
			return err
		}
		if a.code != http.StatusOK || s.State != state {
			return fmt.Errorf("%d: %s", a.code, a.body)
		}
		return nil
	})
}

func (r *running) get(t *testing.T, path string) (int, string) {
	t.Helper()
	code, body, err := r.probe(path)
	require.NoError(t, err)
	return code, body
}

func (r *running) probe(path string) (int, string, error) {
	response, err := http.Get(r.health + path)
	if err != nil {
		return 0, "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	return response.StatusCode, string(text), err
}

// becomesReady waits for a producer that start did not wait for.
func (r *running) becomesReady(t *testing.T, why string) {
	t.Helper()
	await.Until(t, why, func() error {
		code, body, err := r.probe(podenv.ReadinessPath)
		if err == nil && code != http.StatusOK {
			err = fmt.Errorf("%d: %s", code, body)
		}
		return err
	})
}

// handler does jobs in the producer's own actor system.
type handler struct{ reject bool }

func (*handler) PreStart(*actor.Context) error { return nil }
func (*handler) PostStop(*actor.Context) error { return nil }

func (h *handler) Receive(ctx *actor.ReceiveContext) {
	d, ok := ctx.Message().(*workpull.Delivery)
	if !ok {
		return
	}
	if h.reject {
		if rejected, err := workpull.NewRejected(d, "no such printer"); err == nil {
			ctx.Tell(ctx.Sender(), rejected)
		}
		return
	}
	if confirmed, err := workpull.NewConfirmed(d); err == nil {
		ctx.Tell(ctx.Sender(), confirmed)
	}
}

// A client was told 202 for it: it is there after a restart of the process, can
// be asked for and posted again, counts as backlog, and is done once (S33).
func TestAcceptedJobsOutliveTheProcess(t *testing.T) {
	set := map[string]string{podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: filepath.Join(t.TempDir(), "queue"), podenv.MaxPending: "3"}
	first := start(t, set)
	for _, id := range []string{"a", "b", "c"} {
		require.Equal(t, 202, first.call(t, "POST", "/v1/jobs?id="+id, "x").code)
	}
	require.Equal(t, 429, first.call(t, "POST", "/v1/jobs?id=d", "x").code)
	require.NoError(t, first.stop())
	kept := first.logs.line(t, "unfinished jobs remain in the queue")
	require.EqualValues(t, 3, kept["kept"])
	require.Equal(t, "embedded", kept["queue"])

	second := start(t, set)
	require.EqualValues(t, 3, second.logs.line(t, `"msg":"accepting jobs"`)["backlog"])
	s := second.status(t)
	require.Equal(t, "embedded", s.Queue)
	require.Equal(t, 3, s.Waiting)
	require.Zero(t, s.Lost)
	known := second.job(t, "a")
	require.Equal(t, Waiting, known.State)
	require.Zero(t, known.Received, "when it came is not known here")
	require.Equal(t, 429, second.call(t, "POST", "/v1/jobs?id=d", "x").code, "the backlog of before counts")
	a := second.call(t, "GET", "/v1/jobs/d", "")
	require.Equal(t, 404, a.code)
	require.Contains(t, a.problem(t).Wanted, "is in the embedded queue")
	require.NoError(t, second.stop())

	set[podenv.MaxPending] = "10"
	third := start(t, set)
	third.resubmits(t, "a", "another body", taken)
	require.Equal(t, 3, third.status(t).Waiting, "and runs nothing twice")
	require.NoError(t, third.stop())
}

// inProcess is a producer whose parts a test can reach.
func inProcess(t *testing.T, s *Settings) (*process, *running) {
	t.Helper()
	r := &running{
		base:   "http://127.0.0.1:" + strconv.Itoa(s.IntakePort),
		health: "http://127.0.0.1:" + strconv.Itoa(s.HealthPort),
		logs:   &logs{},
	}
	p := newProcess(s, node.NewLogger(r.logs, slog.LevelInfo))
	p.controller = &replaceable{p.endpoint}
	if s.Lease == "" { // a pod with standbys also waits that long for its last answers
		p.clock = noFarewell{}
	}
	testport.AwaitClosed(t, s.PodIP, s.RemotingPort, s.LinkPort) // a restart keeps them for its workers
	require.NoError(t, p.listen())
	return p, r
}

// noFarewell is a real clock with which a stopping producer does not wait for late clients.
type noFarewell struct{ clock.RealClock }

func (c noFarewell) NewTimer(d time.Duration) clock.Timer {
	if d == shutdownDelay {
		d = 0
	}
	return c.RealClock.NewTimer(d)
}

type replaceable struct{ jobs.Controller }

// useController gives the job service of inProcess another controller. No request may be in progress.
func useController(p *process, c jobs.Controller) { p.controller.(*replaceable).Controller = c }

// runs lets it run until the test ends or stop is called.
func (r *running) runs(t *testing.T, p *process) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() {
		err := p.run(ctx)
		p.shutdown()
		ended <- err
	}()
	r.stop = sync.OnceValue(func() error {
		cancel()
		return ends(ended)
	})
	t.Cleanup(func() {
		if err := r.stop(); t.Failed() {
			t.Logf("the producer has ended with %v, and has logged:\n%.4000s", err, r.logs)
		}
	})
}

// spawnHandler adds a worker to the producer's own system.
func spawnHandler(t *testing.T, p *process, h *handler) {
	t.Helper()
	_, err := workpull.Spawn(context.Background(), p.node.System, "handler", h, workpull.AsReliableWorkPullingWorker(p.settings.Endpoint()))
	require.NoError(t, err)
}

// What was there before this process is done, and known as done.
func TestReloadedJobsAreDone(t *testing.T) {
	set := map[string]string{podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: filepath.Join(t.TempDir(), "queue")}
	first := start(t, set)
	require.Equal(t, 202, first.call(t, "POST", "/v1/jobs?id=a", "x").code)
	require.NoError(t, first.stop())

	p, second := inProcess(t, settings(t, set))
	second.runs(t, p)
	second.becomesReady(t, "the producer becomes ready")
	spawnHandler(t, p, &handler{})
	second.becomes(t, "a", Done)
	// The queue knows that it is done a moment before the intake is told.
	second.answers(t, 200, "POST", "/v1/jobs?id=a", "x")
	require.NoError(t, second.stop())

	// The queue knows it for the deduplication window, whatever restarts (S35).
	third := start(t, set)
	known := third.job(t, "a")
	require.Equal(t, Done, known.State)
	require.NotZero(t, known.Confirmed)
	require.Equal(t, 200, third.call(t, "POST", "/v1/jobs?id=a", "x").code)
	require.Zero(t, third.status(t).Waiting, "it runs nothing again")
	require.NoError(t, third.stop())
}

// A job out of attempts is a dead letter, which is told and does not count as
// one that waits.
func TestDeadJobsAreToldAndDoNotWait(t *testing.T) {
	set := map[string]string{podenv.MaxAttempts: "2", podenv.Backoff: "10ms", podenv.BackoffMax: "10ms", podenv.MaxPending: "1"}
	p, r := inProcess(t, settings(t, set))
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")
	spawnHandler(t, p, &handler{reject: true})
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=a", "x").code)
	r.becomes(t, "a", Dead)
	r.answers(t, 202, "POST", "/v1/jobs?id=b", "x")
	r.until(t, "both are dead", func(s Status) bool { return s.Dead == 2 })
}

// A queue that cannot be opened closes the intake and says why, and is opened
// when that is over, without a restart of the process.
func TestQueueTroubleClosesTheIntakeAndEndsByItself(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "volume")
	require.NoError(t, os.WriteFile(dir, []byte("a file where the folder should be"), 0o600))
	p, r := inProcess(t, settings(t, map[string]string{podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: filepath.Join(dir, "queue")}))
	r.runs(t, p)
	r.logged(t, "reopening the queue")
	a := r.call(t, "POST", "/v1/jobs?id=a", "x")
	require.Equal(t, 503, a.code)
	require.Equal(t, "not accepting jobs: the queue is unavailable", a.problem(t).Error)
	require.NotEmpty(t, a.header.Get("Retry-After"))
	require.Regexp(t, "the queue is unavailable: .*volume is not a directory", r.call(t, "GET", "/v1/status", "").body)
	code, body := r.get(t, podenv.ReadinessPath)
	require.Equal(t, 503, code)
	require.Contains(t, body, "queue is unavailable")
	_, metrics := r.get(t, podenv.MetricsPath)
	require.Regexp(t, `workpull_queue_errors_total [1-9]`, metrics)
	require.Contains(t, metrics, "workpull_producer_active 0")
	code, _ = r.get(t, podenv.LivenessPath)
	require.Equal(t, 200, code, "a restart would mend nothing")

	require.NoError(t, os.Remove(dir))
	r.becomesReady(t, "the producer recovers")
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=a", "x").code)
	require.NoError(t, r.stop())
}

// A URL that cannot be used ends the process with the cause, without its password. The
// process that follows reads the Secret again.
func TestABadURLIsTold(t *testing.T) {
	err := node.Parse(new(Settings), map[string]string{podenv.Producer: "thumbs", podenv.Queue: podenv.QueuePostgres,
		podenv.QueueURL: "postgres://u:s3cr3t@127.0.0.1:1/db?sslmode=on\n"})
	require.EqualError(t, err, "setting WORKPULL_QUEUE_URL (--queue-url) cannot be used: the URL parameter sslmode is invalid, "+
		"wanted disable, allow, prefer, require, verify-ca or verify-full")
	require.Equal(t, 2, node.ExitCode(err))
}

func TestSettingsOfQueues(t *testing.T) {
	for name, test := range map[string]struct {
		set  map[string]string
		want []string
	}{
		"no folder":         {map[string]string{podenv.Queue: "embedded"}, []string{podenv.QueueDir, "a folder"}},
		"no URL":            {map[string]string{podenv.Queue: "postgres"}, []string{podenv.QueueURL, "postgres://"}},
		"standby of memory": {map[string]string{podenv.Lease: "l"}, []string{podenv.Lease, "unless the queue is postgres"}},
		"unknown":           {map[string]string{podenv.Queue: "file"}, []string{podenv.Queue, "memory, embedded, postgres"}},
		"backoff":           {map[string]string{podenv.BackoffMax: "10ms"}, []string{podenv.BackoffMax, "no less than 1s"}},
		"no attempt":        {map[string]string{podenv.MaxAttempts: "0"}, []string{podenv.MaxAttempts, "from 1 to 1000"}},
	} {
		t.Run(name, func(t *testing.T) {
			test.set[podenv.Producer] = "thumbs"
			err := node.Parse(new(Settings), test.set)
			require.Error(t, err)
			for _, want := range test.want {
				require.ErrorContains(t, err, want)
			}
		})
	}
}

// timed notes how long its load is given.
type timed struct {
	durable
	given chan time.Duration
}

func (q *timed) Load(ctx context.Context) (workpull.WorkQueueState, workpull.QueueEpoch, error) {
	deadline, _ := ctx.Deadline()
	q.given <- time.Until(deadline)
	return q.durable.Load(ctx)
}

// A queue with millions of jobs takes minutes to load. A load that is given up begins
// anew, so that the producer would never start.
func TestTheStartLeavesTimeForALongLoad(t *testing.T) {
	p, r := inProcess(t, settings(t, map[string]string{podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: filepath.Join(t.TempDir(), "queue")}))
	given := make(chan time.Duration, 1)
	p.newQueue = func() durable { return &timed{p.openQueue(), given} }
	r.runs(t, p)
	require.Greater(t, await.Value(t, "the queue is loaded", given), 9*time.Minute)
}
