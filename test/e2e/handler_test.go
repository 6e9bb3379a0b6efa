//go:build e2e

package e2e

import (
	"bufio"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer"
)

// handlerPort is not the example's default, so a server finds it only through PORT.
const handlerPort = 8123

// greeting is the body of a job for examples/python/worker.py and for plainServer.
type greeting struct {
	Name    string `json:"name"`
	Seconds int    `json:"seconds"`
	Crashes int    `json:"crashes,omitempty"` // attempts in which plainServer's process ends
}

// plainServer prints the example's lines. It has no handler for SIGTERM, so it would ignore the signal as PID 1.
const plainServer = `
import http.server, json, os, time

class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        job = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        attempt = int(self.headers["Workpull-Attempt"])
        print("job", self.headers["Workpull-Id"], "attempt", attempt, "started", flush=True)
        if attempt <= job.get("crashes", 0):
            os._exit(1)
        time.sleep(job["seconds"])
        print("job", self.headers["Workpull-Id"], "attempt", attempt, "done", flush=True)
        self.send_response(204)
        self.end_headers()

http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
`

// newRestrictedWorld is a world whose namespace enforces the restricted Pod Security standard.
func newRestrictedWorld(t *testing.T, name string) *world {
	t.Helper()
	w := newWorld(t, name)
	w.kubectl("label", "namespace", w.ns, "pod-security.kubernetes.io/enforce=restricted")
	return w
}

// python makes the pool's worker an HTTP server in Python: the script, or the example if that is empty.
// Its grace period is an hour, so a pod that goes was not ended by a time-out.
func python(script string) func(*v1alpha1.WorkerPool) {
	return func(p *v1alpha1.WorkerPool) {
		worker := corev1.Container{Name: podenv.WorkerContainer, Image: env.image("e2e-python")}
		if script != "" {
			worker.Command, worker.WorkingDir = []string{"python3", "-c", script}, "/app" // which has the package
		}
		p.Spec.Template.Spec = corev1.PodSpec{Containers: []corev1.Container{worker}}
		p.Spec.Worker.Handler = &v1alpha1.Handler{HTTP: &v1alpha1.HTTPHandler{Port: handlerPort, Path: "/"}}
	}
}

// output has the lines about jobs that a worker's container prints. It outlasts the pod.
type output struct {
	mu    sync.Mutex
	lines []string
	times []time.Time // when each line was printed
	ended bool
}

// follow reads the log of a pod's worker from its beginning until the container ends.
func (w *world) follow(pod string) *output {
	w.Helper()
	options := &corev1.PodLogOptions{Container: podenv.WorkerContainer, Follow: true, Timestamps: true}
	stream, err := env.watches.CoreV1().Pods(w.ns).GetLogs(pod, options).Stream(w.ctx)
	w.must(err, "follow the log of pod "+pod)
	o := &output{}
	go func() { // ends with w.ctx at the latest
		defer stream.Close()
		for lines := bufio.NewScanner(stream); lines.Scan(); {
			stamp, line, _ := strings.Cut(lines.Text(), " ")
			line = shellLine.ReplaceAllString(line, "job $2 attempt $3 $1")
			if at, err := time.Parse(time.RFC3339Nano, stamp); err == nil && strings.HasPrefix(line, "job ") {
				o.mu.Lock()
				o.lines, o.times = append(o.lines, line), append(o.times, at)
				o.mu.Unlock()
			}
		}
		o.mu.Lock()
		defer o.mu.Unlock()
		o.ended = true
	}()
	return o
}

// await waits for a line and returns when it was printed.
func (o *output) await(w *world, line string) (at time.Time) {
	w.Helper()
	w.eventually("the line "+strconv.Quote(line), func() error {
		o.mu.Lock()
		defer o.mu.Unlock()
		i := slices.Index(o.lines, line)
		if i < 0 {
			return fmt.Errorf("the log has %q", o.lines)
		}
		at = o.times[i]
		return nil
	})
	return at
}

// all waits for the end of the log and returns its lines.
func (o *output) all(w *world) []string {
	w.Helper()
	w.eventually("the end of the log", func() error {
		o.mu.Lock()
		defer o.mu.Unlock()
		if !o.ended {
			return fmt.Errorf("it is open after %q", o.lines)
		}
		return nil
	})
	return o.lines
}

// awaitGone waits until the first pod of that name is gone, and returns its times.
func (w *world) awaitGone(pod string) (first *life) {
	w.Helper()
	w.eventually("pod "+pod+" gone", func() error {
		lives := w.lives(0)
		i := slices.IndexFunc(lives, func(l *life) bool { return l.pod == pod })
		if i < 0 || lives[i].gone.IsZero() {
			return fmt.Errorf("the history has no deletion of %s", pod)
		}
		first = lives[i]
		return nil
	})
	return first
}

// A pod of each kind of handler is deleted in the middle of a job. Of the two HTTP servers, only the example handles SIGTERM.
func TestDeletedHandlerFinishesItsJob(t *testing.T) {
	shareOperator(t)
	w := newRestrictedWorld(t, "handler-delete")
	pools := []*v1alpha1.WorkerPool{
		w.pool("example", "jobs", 1, python("")), w.pool("plain", "jobs", 1, python(plainServer)),
		w.pool("exec", "jobs", 1, execIn("e2e-shell", shellExample)), w.pool("pull", "jobs", 1, pullExample),
	}
	in := w.start(w.producer("jobs"), pools...)

	// Each job is submitted while the earlier ones keep their pods busy.
	ids := []string{"first", "second", "third", "fourth"}
	pods, outputs := map[string]string{}, map[string]*output{}
	for _, id := range ids {
		in.submit(id, greeting{Name: "Ann", Seconds: 20}, "Workpull-Header-Seconds", "20") // the shell example reads the header
		w.eventually("job "+id+" running", func() error {
			job, err := in.job(id)
			if pods[id] = job.Pod; err == nil && job.State != producer.Running {
				return fmt.Errorf("it is %s", job.State)
			}
			return err
		})
		outputs[id] = w.follow(pods[id])
		outputs[id].await(w, "job "+id+" attempt 1 started")
		if strings.HasPrefix(pods[id], "example-") {
			w.eventually("the progress of job "+id, func() error {
				var info job.Info
				err := in.ask("/v1/jobs/"+id, &info)
				if err == nil && (info.Progress == nil || info.Progress.Text != "thinking of a greeting for Ann") {
					return fmt.Errorf("it is %+v", info.Progress)
				}
				return err
			})
		}
	}
	if len(slices.Compact(slices.Sorted(maps.Values(pods)))) != len(pools) {
		t.Fatalf("the jobs run at %v, want one in each pool", pods)
	}
	for _, name := range pods {
		pod := w.pod(name)
		w.must(env.api.Delete(w.ctx, pod, client.Preconditions{UID: &pod.UID}), "delete pod "+name)
	}

	in.awaitDone(ids...)
	for _, id := range ids {
		pod := w.awaitGone(pods[id])
		want := []string{"job " + id + " attempt 1 started", "job " + id + " attempt 1 done"}
		if got := outputs[id].all(w); !slices.Equal(got, want) {
			t.Fatalf("pod %s printed %q, want %q", pod.pod, got, want)
		}
		done := outputs[id].await(w, want[1])
		if !pod.deleted.Before(done) {
			t.Errorf("pod %s was deleted only after its job", pod.pod)
		}
		t.Logf("pod %s was deleted %.1f s before the end of its job, and is gone %.1f s after it",
			pod.pod, done.Sub(pod.deleted).Seconds(), pod.gone.Sub(done).Seconds())
	}
	for _, pool := range pools {
		w.awaitPool(pool.Name)
	}
	if s := in.awaitWorkers(len(pools)); s.Confirmed != uint64(len(ids)) || s.Rejected != 0 || s.Requeued != 0 {
		t.Errorf("want %d jobs confirmed, none rejected or requeued, got %+v", len(ids), s)
	}
}

// A server's process ends in a job. That costs the job one attempt, and the time without a server costs none.
func TestCrashedHandlerGetsItsJobAgain(t *testing.T) {
	shareOperator(t)
	w := newRestrictedWorld(t, "handler-crash")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 1, python(plainServer)))

	submitted := time.Now()
	in.submit("fatal", greeting{Name: "Ann", Crashes: 1})
	in.awaitDone("fatal")
	t.Logf("the job is confirmed %.1f s after it was submitted", time.Since(submitted).Seconds())
	w.eventually("the pod ready after one restart", func() error {
		pod, restarts := &corev1.Pod{}, int32(0)
		if err := w.get("workers-0", pod); err != nil {
			return err
		}
		for _, s := range pod.Status.ContainerStatuses {
			restarts += s.RestartCount
		}
		if restarts != 1 || !isReady(pod) {
			return fmt.Errorf("its containers are %+v", pod.Status.ContainerStatuses)
		}
		return nil
	})
	w.awaitPool("workers")
	w.kubectl("wait", "--for=condition=Ready", patience, "workerpool/workers")
	w.follow("workers-0").await(w, "job fatal attempt 2 done")
	if made, _ := w.history.workers(w, "workers", 0); len(made) != 1 {
		t.Errorf("want the server restarted in its pod, got the pods %v", made)
	}
}

// A server listens on another port than the pool names. The pool says so, and the job keeps its attempts.
func TestHandlerOnAnotherPortSpendsNoAttempt(t *testing.T) {
	needOperator(t)
	w := newRestrictedWorld(t, "handler-port")
	in := w.open(w.pool("workers", "jobs", 1, python(plainServer), func(p *v1alpha1.WorkerPool) {
		workerEnv(p, "PORT", strconv.Itoa(handlerPort+1))
	}))
	in.submit("early", greeting{Name: "Ann"})

	w.eventually("the agent has tried the port", func() error {
		log, err := logs(w.ctx, w.ns, "workers-0", podenv.AgentContainer, false)
		if err == nil && !strings.Contains(log, "waiting for the handler") {
			return fmt.Errorf("its log is %s", log)
		}
		return err
	})
	w.eventually("condition Ready names the port", func() error {
		p := &v1alpha1.WorkerPool{}
		if err := w.get("workers", p); err != nil {
			return err
		}
		c := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionReady)
		if c == nil || c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, strconv.Itoa(handlerPort)) {
			return fmt.Errorf("it is %+v", c)
		}
		t.Logf("the pool says %s: %s", c.Reason, c.Message)
		return nil
	})
	if s := in.awaitWaiting(1); len(s.Workers) != 0 || s.Rejected != 0 {
		t.Errorf("want one job that waits, no worker and no rejection, got %+v", s)
	}

	update(w, "workers", &v1alpha1.WorkerPool{}, func(p *v1alpha1.WorkerPool) { p.Spec.Worker.Handler.HTTP.Port++ })
	in.awaitDone("early")
	w.awaitPool("workers") // the first pod is gone
	for name := range w.workers("workers") {
		w.follow(name).await(w, "job early attempt 1 done")
	}
}

func TestHandlerPoolRisesFromZeroAndReturns(t *testing.T) {
	needOperator(t)
	w := newRestrictedWorld(t, "handler-rise")
	in := w.open(w.pool("workers", "jobs", 0, python(""), autoscaled(2, 2)))
	w.awaitSize("workers", 0)
	start := w.history.mark(w)

	ids := in.submitMany("job", 4, greeting{Name: "Ann", Seconds: 1})
	in.awaitDone(ids...)
	w.awaitSize("workers", 0)
	w.awaitCount(0, exists)
	for _, l := range w.lives(start) {
		if !l.ready.IsZero() {
			t.Logf("pod %s was ready %.1f s after its creation", l.pod, l.ready.Sub(l.created).Seconds())
		}
	}
	if s := in.now(); s.Confirmed != uint64(len(ids)) || s.Rejected != 0 || s.Requeued != 0 {
		t.Errorf("want %d jobs confirmed, none rejected or requeued, got %+v", len(ids), s)
	}
}

// shellLine is a line of the shell example, which leaves it to the agent to name the job.
var shellLine = regexp.MustCompile(`^(\w+) job=(\S+) attempt=(\d+)$`)
