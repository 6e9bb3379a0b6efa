//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/producer"
)

// shellExample is the command in examples/shell/workpull.yaml.
const shellExample = "./worker.sh"

// execIn makes the pool run a command for each job. Its grace period is an hour, so a pod that goes was not ended by a time-out.
func execIn(image string, command ...string) func(*v1alpha1.WorkerPool) {
	return func(p *v1alpha1.WorkerPool) {
		p.Spec.Template.Spec = corev1.PodSpec{Containers: []corev1.Container{{Name: podenv.WorkerContainer, Image: env.image(image), WorkingDir: "/app"}}}
		p.Spec.Worker.Handler = &v1alpha1.Handler{Exec: &v1alpha1.ExecHandler{Command: command}}
	}
}

// awaitJob waits until a job has the state and the attempt of want, and its reason contains that of want.
func (i intake) awaitJob(want producer.JobStatus) {
	i.Helper()
	i.eventually(fmt.Sprintf("job %s %s", want.ID, want.State), func() error {
		job, err := i.job(want.ID)
		if err == nil && (job.State != want.State || job.Attempt != want.Attempt || !strings.Contains(job.Reason, want.Reason)) {
			return fmt.Errorf("want attempt %d and the reason %q, got %+v", want.Attempt, want.Reason, job)
		}
		return err
	})
}

// aroundExample lets a job choose the example's guest book, and lets the job "orphan" leave a process behind.
const aroundExample = `
[ "$WORKPULL_JOB_ID" != orphan ] || setsid sh -c 'sleep 3600 2>/dev/null & echo $! >/scratch/orphan'
GUEST_BOOK=${WORKPULL_JOB_HEADER_BOOK:-} exec ` + shellExample

func TestExitCodesDecideAndOrphansAreReaped(t *testing.T) {
	shareOperator(t)
	w := newRestrictedWorld(t, "exec-codes")
	jobs := w.producer("jobs", func(p *v1alpha1.Producer) { // a delayed job stays delayed
		p.Spec.Delivery.Backoff.Initial.Duration = time.Hour
	})
	in := w.start(jobs, w.pool("workers", "jobs", 1, execIn("e2e-shell", "sh", "-c", aroundExample), func(p *v1alpha1.WorkerPool) {
		pod := &p.Spec.Template.Spec
		pod.Volumes = []corev1.Volume{{Name: "scratch", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}}
		pod.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "scratch", MountPath: "/scratch"}}
	}))

	in.submit("exit-0", text("Ann"))
	in.submit("exit-1", text("Ann"), "Workpull-Header-Book", "/absent/book")
	in.submit("exit-65", text("\n"))
	in.submit("exit-75", text("Ann"), "Workpull-Header-Not-Before", "9999999999")
	in.submit("orphan", text("Ann"))
	in.awaitDone("exit-0", "orphan")
	if got := w.plugin().run("result", "jobs", "orphan"); strings.TrimSpace(got) != "Hello, Ann!" { // the orphan keeps stdout open
		t.Errorf("want the greeting as the result, got %q", got)
	}
	in.awaitJob(producer.JobStatus{ID: "exit-1", State: producer.Delayed, Attempt: 2, Reason: "cannot write to the guest book"})
	in.awaitJob(producer.JobStatus{ID: "exit-65", State: producer.Dead, Attempt: 1, Reason: "the job has no name"})
	in.awaitJob(producer.JobStatus{ID: "exit-75", State: producer.Delayed, Attempt: 1})
	w.follow("workers-0").await(w, "job exit-0 attempt 1 done")

	withOrphan := func(script string) (string, error) {
		return env.kubectl(w.ctx, "-n", w.ns, "exec", "workers-0", "-c", podenv.WorkerContainer, "--", "sh", "-ec", "read pid </scratch/orphan; "+script)
	}
	_, err := withOrphan(`grep -qE '^PPid:\s+1$' /proc/$pid/status; kill $pid`)
	w.must(err, "end the orphan, whose parent must be the agent")
	w.eventually("the orphan reaped", func() error {
		state, err := withOrphan(`grep -s ^State: /proc/$pid/status || echo gone`)
		if err == nil && strings.TrimSpace(state) != "gone" {
			return fmt.Errorf("it has %s", state)
		}
		return err
	})
}

// The pool names a command that its image lacks. The pool says so, and the job keeps its attempts.
func TestMissingCommandSpendsNoAttempt(t *testing.T) {
	needOperator(t)
	w := newRestrictedWorld(t, "exec-missing")
	in := w.open(w.pool("workers", "jobs", 1, execIn("e2e-shell", "./wroker.sh")))
	in.submit("early", text("Ann"))

	begun := time.Now()
	w.awaitCause("workers", v1alpha1.ReasonCrashLoopBackOff, "./wroker.sh")
	t.Logf("after %.1f s the pool says: %s", time.Since(begun).Seconds(),
		w.kubectl("get", "workerpool/workers", "-o", `jsonpath={.status.conditions[?(@.type=="Ready")].message}`))
	for _, l := range w.lives(0) {
		if !l.ready.IsZero() {
			t.Errorf("pod %s was ready without its command", l.pod)
		}
	}
	if s := in.awaitWaiting(1); len(s.Workers) != 0 || s.Rejected != 0 || s.Requeued != 0 {
		t.Errorf("want one job that waits, no worker, no rejection and no requeue, got %+v", s)
	}

	update(w, "workers", &v1alpha1.WorkerPool{}, func(p *v1alpha1.WorkerPool) { p.Spec.Worker.Handler.Exec.Command = []string{shellExample} })
	in.awaitDone("early")
	w.awaitPool("workers") // the first pod is gone
	for name := range w.workers("workers") {
		w.follow(name).await(w, "job early attempt 1 done")
	}
}

// The image's own entrypoint, an HTTP server, must not run. The root is read-only and the user is not the stock image's.
func TestCommandRunsInAnImageWithoutAShell(t *testing.T) {
	needOperator(t)
	w := newRestrictedWorld(t, "exec-python")
	const script = `import os, sys; print("job", os.environ["WORKPULL_JOB_ID"], *sys.argv[1:], sys.stdin.read(), os.getuid(), file=sys.stderr)`
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 1, execIn("e2e-python", "python3", "-c", script, "$(GREETING)", "$$(GREETING)"),
		func(p *v1alpha1.WorkerPool) {
			workerEnv(p, "GREETING", "Hello")
			p.Spec.Template.Spec.Containers[0].SecurityContext = &corev1.SecurityContext{RunAsUser: new(int64(1234)), ReadOnlyRootFilesystem: new(true)}
		}))
	in.submit("first", text("Ann"))
	in.awaitDone("first")
	w.follow("workers-0").await(w, "job first Hello $(GREETING) Ann 1234 job=first attempt=1")
}
