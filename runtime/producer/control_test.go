package producer

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/internal/joboption"

	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/workpull"
)

// watcher is a client of the control service.
type watcher struct {
	*control.Client
	views chan control.View // has the latest
}

func watch(t *testing.T, port string) *watcher {
	t.Helper()
	client, err := control.Dial(net.JoinHostPort("127.0.0.1", port), grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	w := &watcher{client, make(chan control.View, 1)}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		client.Watch(ctx, func(v control.View) {
			select {
			case <-w.views:
			default:
			}
			w.views <- v
		})
	}()
	t.Cleanup(func() {
		cancel()
		<-ended
		require.NoError(t, client.Close())
	})
	return w
}

// sees waits for a view.
func (w *watcher) sees(t *testing.T, what string, wanted func(control.View) bool) {
	t.Helper()
	for !wanted(await.Value(t, what, w.views)) {
	}
}

// A watcher sees the jobs, is told why none is dispatched while the queue is unavailable, and
// sees them again when that is over, without a connection that was refused.
func TestControlServiceOutlivesTheQueue(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "volume")
	require.NoError(t, os.WriteFile(dir, []byte("a file where the folder should be"), 0o600))
	port := free(t)
	p, r := inProcess(t, settings(t, map[string]string{
		podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: filepath.Join(dir, "queue"), podenv.ControlPort: port,
	}))
	r.runs(t, p)
	w := watch(t, port)
	r.logged(t, "reopening the queue")
	w.sees(t, "the producer says that its queue fails", func(v control.View) bool {
		return v.Err != nil && strings.Contains(v.Err.Error(), "this producer is not dispatching jobs: the queue is unavailable")
	})
	_, err := w.RetirePods(t.Context(), "a")
	require.ErrorContains(t, err, "the queue is unavailable")

	require.NoError(t, os.Remove(dir))
	r.becomesReady(t, "the producer recovers")
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=a", "x").code)
	w.sees(t, "the job waits", func(v control.View) bool { return v.Err == nil && v.Snapshot.Waiting == 1 })
	spawnHandler(t, p, &handler{})
	w.sees(t, "the job is done, and how long that took is known", func(v control.View) bool {
		if v.Err != nil {
			return false
		}
		return v.Snapshot.JobTime != nil && v.Snapshot.Confirmed == 1
	})
	_, metrics := r.get(t, podenv.MetricsPath)
	require.Contains(t, metrics, "workpull_job_duration_seconds_count 1")
	require.NoError(t, r.stop())
	w.sees(t, "the producer is gone", func(v control.View) bool { return v.Err != nil })
}

func TestStatusKeepsTheErrorOfATemplateThatHasFailedJobs(t *testing.T) {
	port := free(t)
	p, r := ready(t, map[string]string{podenv.MaxAttempts: "1", podenv.ControlPort: port})
	fails := &scripted{answer: func(d *workpull.Delivery) (proto.Message, error) { return workpull.NewRejected(d, "no such module") }}
	_, err := workpull.Spawn(t.Context(), p.node.System, "canary", fails,
		workpull.AsReliableWorkPullingWorker(p.settings.Endpoint(), workpull.WithReliableIdentity("uid/boot/0")))
	require.NoError(t, err)
	w := watch(t, port)
	compare := func(sets ...canary.Set) {
		_, err := w.Compare(t.Context(), sets)
		require.NoError(t, err)
	}
	set := canary.Set{Name: "new", Canaries: []string{"uid"}}
	compare(set)
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=a", "x").code)
	r.becomes(t, "a", Dead)
	compare(set)
	compare()
	require.Equal(t, "no such module", decoded[Status](t, r, "GET", "/v1/status").TemplateReason)
}

// A port that another container of the pod has is no reason to hand out no jobs.
func TestControlServiceWaitsForItsPort(t *testing.T) {
	taken, err := net.Listen("tcp", ":0")
	require.NoError(t, err)
	port := fmt.Sprint(taken.Addr().(*net.TCPAddr).Port)
	p, r := inProcess(t, settings(t, map[string]string{podenv.ControlPort: port}))
	r.runs(t, p)
	r.logged(t, "cannot serve the control service")
	r.becomesReady(t, "the producer becomes ready")
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=a", "x").code)
	require.NoError(t, taken.Close())
	watch(t, port).sees(t, "the job waits", func(v control.View) bool { return v.Err == nil && v.Snapshot.Waiting == 1 })
}

// A producer may have been told to use the port that is the control service's
// now.
func TestControlServiceLeavesThePortsOfTheProducerAlone(t *testing.T) {
	port := free(t)
	r := start(t, map[string]string{podenv.LinkPort: port, podenv.ControlPort: port})
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=a", "x").code)
	require.Equal(t, podenv.ControlPort, r.logs.line(t, "the control service is off")["setting"])
}

func TestTheOperatorSeesTheBacklogOfASourceBehindWaitingJobs(t *testing.T) {
	port := free(t)
	p, r := inProcess(t, settings(t, map[string]string{podenv.MaxPending: "1", podenv.ControlPort: port}))
	r.runs(t, p)
	r.becomesReady(t, "it has started")
	w := watch(t, port)
	r.call(t, "POST", "/v1/batch", `{"id":"a","base64":""}`, joboption.SourceHeader, "mails", joboption.BacklogHeader, "28000")
	w.sees(t, "the messages count", func(v control.View) bool { return v.Snapshot != nil && v.Snapshot.InSources == 28000 })
	r.cancels(t, "a")
	w.sees(t, "no job waits", func(v control.View) bool {
		return v.Snapshot.Waiting == 0 && assert.Equal(t, 0, v.Snapshot.InSources)
	})
}
