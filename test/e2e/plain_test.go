//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// applyPlain applies what `dev --print-manifest` prints for some flags, and waits until the Producer jobs is secured.
// The pool is named workers, as in the other tests. adapt changes the objects first.
func (w *world) applyPlain(adapt func(client.Object), flags ...string) {
	w.Helper()
	w.volumeFor("workpull-queue-jobs-producer-0")
	manifest, err := run(w.ctx, w.plugin().program, append([]string{"dev", "--print-manifest"}, flags...)...)
	w.must(err, "print the manifest")
	w.apply(strings.ReplaceAll(manifest, "jobs-workers", "workers"), adapt)
	w.awaitReason(v1alpha1.ConditionSecured, v1alpha1.ReasonVerified, "only the pods of this namespace")
}

// inPool returns a change of a manifest's objects that affects only its pools.
func inPool(changes ...func(*v1alpha1.WorkerPool)) func(client.Object) {
	return func(object client.Object) {
		if pool, ok := object.(*v1alpha1.WorkerPool); ok {
			for _, change := range changes {
				change(pool)
			}
		}
	}
}

func minReplicas(n int32) func(*v1alpha1.WorkerPool) {
	return func(p *v1alpha1.WorkerPool) { p.Spec.Autoscaling.MinReplicas = &n }
}

// listensEverywhere makes the example's server listen on 0.0.0.0, as most servers in images do.
func listensEverywhere(p *v1alpha1.WorkerPool) {
	p.Spec.Template.Spec.Containers[0].Command = []string{"python3", "-c", strings.Replace(plainServer, "127.0.0.1", "0.0.0.0", 1)}
}

// greetAtOnce submits a job and prints its result. It sends each request once, so a refusal of the new pod's address fails it.
const greetAtOnce = `
import urllib.request
urllib.request.urlopen("http://jobs/v1/jobs?id=greeting", b'{"name": "Ann"}')
print(urllib.request.urlopen("http://jobs/v1/jobs/greeting/result?wait=60s").read().decode())
`

func TestPlainManifestServesOnlyItsNamespace(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "plain")
	outsider := newStranger(t, w.ns)
	w.applyPlain(inPool(), "--image", env.image("e2e-python"))
	outsider.startWorker()
	outsider.isRefused("greeting")
	outsider.awaitFailedWorker()

	// The pool has no worker yet, so the stranger's would get this job. The stranger's node is known to reach the Service.
	w.createPod(&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "application"}, Spec: corev1.PodSpec{
		RestartPolicy: corev1.RestartPolicyNever, AutomountServiceAccountToken: new(false), NodeName: safeNode,
		Containers: []corev1.Container{{Name: "application", Image: env.image("e2e-python"), Command: []string{"python3", "-c", greetAtOnce}}},
	}})
	w.kubectl("wait", "pod/application", "--for=jsonpath={.status.containerStatuses[0].state.terminated}", patience)
	require.Contains(t, w.kubectl("logs", "application"), "Hello, Ann!")
	outsider.isRefused("greeting")
	require.Empty(t, outsider.recorded())
}

func TestHandlerOnAllAddressesIsClosedByItsPolicy(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "handler-closed")
	outsider, neighborReaches := newStranger(t, w.ns), w.visitor()
	w.applyPlain(inPool(listensEverywhere, minReplicas(1)), "--image", env.image("e2e-python"))
	w.plugin().resultOf("jobs", `{"seconds": 0}`)
	port := int(w.awaitSize("workers", 1).Spec.Worker.Handler.HTTP.Port)
	targets := targetsAt("worker", w.pod("workers-0"), port, 8081)
	outsider.reaches(targets, "")
	neighborReaches(targets, "worker:8081")
	w.kubectl("wait", "workerpool/workers", "--for=jsonpath={.status.template.state}="+string(v1alpha1.TemplateProven), patience)

	update(w, "workers", &v1alpha1.WorkerPool{}, func(p *v1alpha1.WorkerPool) { p.Spec.Worker.Handler.HTTP.Exposed = true })
	w.awaitSize("workers", 1)
	for _, pod := range w.workers("workers") {
		outsider.reaches(targetsAt("worker", &pod, port), fmt.Sprint("worker:", port))
	}
}

// A node whose firewall is frozen enforces no policy for new pods.
func TestHandlerOnAllAddressesFailsWithoutPolicies(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "handler-exposed")
	w.freezeFirewall("node2")
	w.applyPlain(inPool(listensEverywhere, minReplicas(1), onNodes("node2")), "--image", env.image("e2e-python"))
	w.awaitCause("workers", v1alpha1.ReasonHandlerExposed, "127.0.0.1")
	w.awaitCount(0, exists)
	w.plugin().refuses(v1alpha1.ReasonHandlerExposed, rolloutStatus()...)

	update(w, "workers", &v1alpha1.WorkerPool{}, func(p *v1alpha1.WorkerPool) { p.Spec.Template.Spec.Containers[0].Command = nil })
	require.Contains(t, w.plugin().resultOf("jobs", `{"name": "Ann"}`), "Hello, Ann!")
	w.plugin().run(rolloutStatus()...)
}

func TestPlainManifestServesKnownClientsWithoutTheAPIServer(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "plain-outage")
	w.applyPlain(inPool(w.recordsRuns, minReplicas(1)), "--handler", "go", "--concurrency", "20")
	w.awaitSize("workers", 1)
	w.startCaller()
	jobs := w.planLoad(1, 10*time.Minute)
	servesJobs := func() {
		w.awaitSubmission()
		w.awaitRun(jobs[len(w.calls())-1].ID, 1)
	}
	servesJobs()

	producer := w.producerPod("jobs")
	server, err := apiServerProcess()
	w.must(err, "find the API server's process")
	thaw := sync.OnceValue(func() error { return syscall.Kill(server, syscall.SIGCONT) })
	w.Cleanup(func() { _ = thaw() })
	w.must(syscall.Kill(server, syscall.SIGSTOP), "freeze the API server")
	servesJobs()
	killed := w.kill(producer, "SIGKILL")
	servesJobs()
	t.Logf("a new job runs %.1f s after the producer was killed", time.Since(killed).Seconds())
	w.must(thaw(), "let the API server go on")

	w.kubectl("wait", "pod/"+producer.Name, "--for=jsonpath={.status.containerStatuses[0].restartCount}=1", patience)
	w.kubectl("delete", "workerpool/workers", "--cascade=foreground", patience) // without a producer, a worker would wait to confirm its last jobs
	for _, call := range w.calls() {
		require.Empty(t, call.Error)
	}
}

// The job outlasts Kubernetes' default grace period of 30 s.
func TestPlainManifestLetsAnEvictedWorkerFinish(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "plain-eviction")
	w.applyPlain(inPool(w.recordsRuns), "--handler", "go")
	w.plugin().run("submit", "jobs", "--id", "long", "-d", `{"hold": "long", "result": "finished"}`)
	pod := w.pod(w.awaitRun("long", 1).Pod)
	w.must(env.api.SubResource("eviction").Create(w.ctx, pod, &policyv1.Eviction{}), "evict pod "+pod.Name)
	w.throughout(40*time.Second, "the job runs", func() error {
		if runs := w.recorded(); len(runs) > 1 {
			return fmt.Errorf("the records are %v", runs)
		}
		return nil
	})
	w.release("long")
	require.Contains(t, w.plugin().run("result", "jobs", "long", "--wait"), "finished")
	w.ranOnce("long")
	w.awaitGone(pod.Name)
}
