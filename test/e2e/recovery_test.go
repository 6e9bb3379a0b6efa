//go:build e2e

package e2e

import (
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/internal/testing/await"
)

// throughout fails the test if a condition stops holding within d, which must be less than await.Patience.
// A busy machine can hide a fault from it, but cannot fail it.
func (w *world) throughout(d time.Duration, what string, check func() error) {
	w.Helper()
	end := time.Now().Add(d)
	w.eventually(what, func() error {
		w.Helper()
		w.must(check(), what)
		if left := time.Until(end); left > 0 {
			return fmt.Errorf("%s are left", left)
		}
		return nil
	})
}

// awaitWorkerPods waits until n pods of a pool meet a condition, and returns all that do.
func (w *world) awaitWorkerPods(pool string, n int, what string, meets func(*corev1.Pod) bool) []*corev1.Pod {
	w.Helper()
	var found []*corev1.Pod
	w.eventually(fmt.Sprintf("workers that are %s", what), func() error {
		pods, err := w.listWorkers(pool)
		found = nil
		for _, pod := range pods {
			if meets(&pod) {
				found = append(found, &pod)
			}
		}
		if err == nil && len(found) < n {
			err = fmt.Errorf("want %d, got %d of %d pods", n, len(found), len(pods))
		}
		return err
	})
	return found
}

// remains reports whether a pod exists and is not being deleted. A later pod with the same name does not count.
func (w *world) remains(pod *corev1.Pod) bool {
	w.Helper()
	now := &corev1.Pod{}
	w.must(client.IgnoreNotFound(w.get(pod.Name, now)), "read pod "+pod.Name)
	return now.UID == pod.UID && stays(now)
}

// overloadedServer answers with 503. Its worker is then not ready, and the job is delayed, both for longer than the test.
const overloadedServer = `
import http.server, os

class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(503)
        self.send_header("Retry-After", "300")
        self.end_headers()

http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
`

// A worker of a pool at minReplicas is not ready and has no job. One pod is added, and it is not taken for surplus.
func TestUnreadyWorkerAddsOnePod(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "one-more")
	const idleSeconds = 5
	in := w.open(w.pool("workers", "jobs", 0, autoscaled(6, idleSeconds), python(overloadedServer), func(p *v1alpha1.WorkerPool) {
		p.Spec.Autoscaling.MinReplicas = ptr.To[int32](2)
	}))
	w.awaitSize("workers", 2)
	in.awaitWorkers(2)
	before := w.workers("workers")
	from := w.history.mark(w)

	in.submit("refused", greeting{})
	w.awaitWorkerPods("workers", 1, "not ready", func(pod *corev1.Pod) bool { return !isReady(pod) })
	atMostOne := func() error {
		if made, deleted := w.history.workers(w, "workers", from); len(made) > 1 {
			return fmt.Errorf("%v were created and %v deleted", made, deleted)
		}
		return nil
	}
	added := w.awaitWorkerPods("workers", 1, "new and ready", func(pod *corev1.Pod) bool {
		w.must(atMostOne(), "want one new pod")
		return pod.UID != before[pod.Name].UID && isReady(pod)
	})[0]
	w.throughout(4*idleSeconds*time.Second, "one new pod that stays", func() error {
		if !w.remains(added) {
			return fmt.Errorf("pod %s is deleted", added.Name)
		}
		return atMostOne()
	})
}

// A node has room for the producer and three of six workers. The producer's pod is deleted, and a Pending worker takes
// its room. The operator deletes the workers that never registered, and creates none until the producer has a node.
func TestPendingWorkersMakeRoomForTheProducer(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "room")
	node := &corev1.Node{}
	w.must(env.api.Get(w.ctx, client.ObjectKey{Name: safeNode}, node), "read "+safeNode)
	// Four such pods fit, and leave a ninth for the operator and CoreDNS.
	requests := corev1.ResourceList{corev1.ResourceMemory: *resource.NewQuantity(node.Status.Allocatable.Memory().Value()*2/9, resource.BinarySI)}
	w.create(
		w.producer("jobs", onSafeNode, onVolume(w.volume()), func(p *v1alpha1.Producer) {
			p.Spec.Template.Spec.Containers[0].Resources.Requests = requests
		}),
		w.pool("workers", "jobs", 0, autoscaled(6, 3600), onNodes(safeNode), func(p *v1alpha1.WorkerPool) {
			p.Spec.Template.Spec.Containers[0].Resources.Requests = requests
			p.Spec.Template.Spec.Tolerations = []corev1.Toleration{{Key: w.ns, Operator: corev1.TolerationOpExists}}
		}),
	)
	w.awaitProducer("jobs")
	in := w.intake("jobs")
	ids := in.submitMany("job", 12, work{Hold: "burst"})
	registered := w.awaitWorkerPods("workers", 3, "ready", isReady)
	pending := w.awaitWorkerPods("workers", 3, "unschedulable", podstate.Unschedulable)
	w.kubectl("wait", "--for=jsonpath={.status.busyReplicas}=3", "workerpool/workers", patience)

	// Only workers tolerate the taint, so the producer cannot win the race for its room.
	untaint := w.taint(safeNode)
	old := w.producerPod("jobs")
	from := w.history.mark(w)
	w.must(env.api.Delete(w.ctx, old), "delete pod "+old.Name)
	w.eventually("a worker in the producer's room, or none that waits for it", func() error {
		pods := w.workers("workers")
		waiting := 0
		for _, pod := range pending {
			switch now := pods[pod.Name]; {
			case now.UID != pod.UID: // the operator was faster than the scheduler
			case now.Spec.NodeName == "":
				waiting++
			default:
				t.Logf("pod %s has taken the producer's room", pod.Name)
				return nil
			}
		}
		if waiting > 0 {
			return fmt.Errorf("%d workers wait", waiting)
		}
		return nil
	})
	untaint()
	w.eventually("a node for the producer's next pod", func() error {
		pod := &corev1.Pod{} // a StatefulSet gives it the same name
		if err := w.get(old.Name, pod); err != nil {
			return err
		}
		if pod.UID == old.UID || pod.Spec.NodeName == "" {
			return fmt.Errorf("its conditions are %+v", pod.Status.Conditions)
		}
		return nil
	})
	w.awaitProducer("jobs")

	for _, e := range w.history.after(w, from) {
		if e.pod.Labels[v1alpha1.LabelComponent] == v1alpha1.ComponentProducer && e.pod.UID != old.UID && e.pod.Spec.NodeName != "" {
			break
		}
		if e.kind == watch.Added && e.pod.Labels[v1alpha1.LabelPool] != "" {
			t.Errorf("pod %s was created while the producer had no node", e.pod.Name)
		}
	}
	for _, pod := range pending {
		if w.remains(pod) {
			t.Errorf("pod %s never registered, and is not deleted", pod.Name)
		}
	}
	w.release("burst")
	in.awaitDone(ids...)
	w.ran(ids)
	for _, pod := range registered {
		if !w.remains(pod) {
			t.Errorf("pod %s was registered, and is deleted", pod.Name)
		}
	}
}

// A quota is lowered, so that the producer's next pod does not fit beside two registered workers. The worker without a job is
// deleted for it, and the busy one keeps its job.
func TestIdleWorkerMakesRoomForTheProducer(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "idle-room")
	w.create(w.producer("jobs", onSafeNode, onVolume(w.volume())), w.pool("workers", "jobs", 2))
	w.awaitProducer("jobs")
	w.awaitWorkerPods("workers", 2, "ready", isReady)
	in := w.intake("jobs")
	ids := in.submitMany("job", 1, work{Hold: "long"})
	w.kubectl("wait", "--for=jsonpath={.status.busyReplicas}=1", "workerpool/workers", patience)
	w.kubectl("create", "quota", "two", "--hard=pods=2")
	w.kubectl("wait", "--for=jsonpath={.status.used.pods}=3", "quota/two", patience)

	old := w.producerPod("jobs")
	w.must(env.api.Delete(w.ctx, old), "delete pod "+old.Name)
	w.eventually("one worker", func() error {
		if n := len(w.workers("workers")); n != 1 {
			return fmt.Errorf("there are %d", n)
		}
		return nil
	})
	w.awaitProducer("jobs")
	w.release("long")
	in.awaitDone(ids...)
	w.ran(ids)
}

// taint keeps new pods off a node until untaint is called or the test ends. The taint's key is the world's namespace.
func (w *world) taint(node string) (untaint func()) {
	w.Helper()
	w.kubectl("taint", "node", node, w.ns+":NoSchedule")
	untaint = sync.OnceFunc(func() { w.kubectl("taint", "node", node, w.ns+"-") })
	w.Cleanup(untaint)
	return untaint
}

// The only pod of a pool is on a node that lacks its image. It is replaced by a pod that avoids the node, and the pool
// can grow. The startup deadline is longer than all waits together, so it causes none of this.
func TestPodThatCannotStartIsReplacedOnAnotherNode(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "bad-node")
	const bad = "node2"
	good := []string{safeNode, "node3"}
	image := env.image(w.ns)
	for _, node := range good {
		_, err := env.onNode(w.ctx, node, "ctr", "-n", "k8s.io", "images", "tag", env.image("e2e-worker"), image)
		w.must(err, "tag the image on "+node)
		w.Cleanup(func() { _, _ = env.onNode(w.ctx, node, "ctr", "-n", "k8s.io", "images", "rm", image) })
	}
	in := w.open(w.pool("workers", "jobs", 0, autoscaled(6, 3600), func(p *v1alpha1.WorkerPool) {
		p.Spec.StartupDeadlineSeconds = ptr.To[int32](3600)
		worker := &p.Spec.Template.Spec.Containers[0]
		worker.Image, worker.ImagePullPolicy = image, corev1.PullNever
	}))
	w.awaitSize("workers", 0)

	for _, node := range good {
		w.cordon(node)
	}
	in.submit("first", work{})
	failing := w.awaitWorkerPods("workers", 1, "on "+bad, func(pod *corev1.Pod) bool { return pod.Spec.NodeName == bad })[0]
	w.kubectl(append([]string{"uncordon"}, good...)...)
	w.awaitCause("workers", v1alpha1.ReasonImagePullFailed, failing.Name)

	replacement := w.awaitWorkerPods("workers", 1, "new", func(pod *corev1.Pod) bool { return pod.UID != failing.UID })[0]
	if !avoids(replacement, bad) {
		t.Errorf("want a preferred node affinity against %s in pod %s, got %v", bad, replacement.Name, replacement.Spec.Affinity)
	}
	in.awaitDone("first")
	await.True(t, "the failing pod deleted", func() bool { return !w.remains(failing) })

	ids := in.submitMany("burst", 30, work{Hold: "burst"})
	w.awaitWorkerPods("workers", 3, "ready", isReady)
	w.release("burst")
	in.awaitDone(ids...)
	w.ranOnce(append(ids, "first")...)
}

// avoids reports whether a pod has a preferred node affinity against a node.
func avoids(pod *corev1.Pod, node string) bool {
	if pod.Spec.Affinity == nil || pod.Spec.Affinity.NodeAffinity == nil {
		return false
	}
	for _, term := range pod.Spec.Affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution {
		for _, r := range slices.Concat(term.Preference.MatchFields, term.Preference.MatchExpressions) {
			if r.Operator == corev1.NodeSelectorOpNotIn && slices.Contains(r.Values, node) {
				return true
			}
		}
	}
	return false
}

// After a burst, each small batch has a job for every worker, so none is idle for the idle timeout. The batches need a
// tenth of a slot, and the pool shrinks to one worker.
func TestPoolShrinksWhileSmallBatchesArrive(t *testing.T) {
	needOperator(t) // beside other tests, the jobs can take so long that they need two workers
	w := newWorld(t, "batches")
	in := w.open(w.pool("workers", "jobs", 0, autoscaled(6, 10)))
	ids := in.submitMany("burst", 6, work{Hold: "burst"})
	w.awaitSize("workers", 6)
	w.release("burst")

	ticker := time.NewTicker(5 * time.Second)
	defer ticker.Stop()
	w.eventually("one worker while batches arrive", func() error {
		<-ticker.C
		var batch []byte
		for range 10 {
			id := fmt.Sprint("short-", len(ids))
			ids = append(ids, id)
			batch = fmt.Appendf(batch, `{"id":%q,"json":{"sleep":"50ms"}}`+"\n", id)
		}
		in.succeed("submit a batch", func() reply { return in.call(http.MethodPost, "/v1/batch", batch) })
		pods, err := w.listWorkers("workers")
		if err == nil && len(pods) != 1 {
			err = fmt.Errorf("there are %d after %d jobs", len(pods), len(ids))
		}
		return err
	})
	in.awaitDone(ids...)
	w.ranOnce(ids...)
}

// A pool without workers gets a template that crashes. Pods of the last good template do the jobs. The failure stays in
// the status when no pod is left to show it.
func TestLastGoodTemplateServesAFailedRollout(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "last-good")
	pool := w.pool("workers", "jobs", 0, autoscaled(3, 2))
	good := pool.Spec.Template.DeepCopy()
	in := w.open(pool)
	in.submit("first", work{Hold: "first"})
	revision := w.pod(w.awaitRun("first", 1).Pod).Labels[v1alpha1.LabelRevision]
	w.awaitSize("workers", 1)
	w.release("first")
	in.awaitDone("first")
	w.awaitSize("workers", 0)

	update(w, "workers", pool, func(p *v1alpha1.WorkerPool) { workerEnv(p, "E2E_EXIT", "1") })
	await.True(t, "the new template observed", func() bool {
		p := &v1alpha1.WorkerPool{}
		return w.get("workers", p) == nil && p.Status.ObservedGeneration >= pool.Generation
	})
	ids := in.submitMany("job", 3, work{Hold: "job"})
	w.awaitCause("workers", v1alpha1.ReasonCrashLoopBackOff, "")
	if pod := w.pod(w.awaitRun(ids[0], 1).Pod); pod.Labels[v1alpha1.LabelRevision] != revision {
		t.Errorf("want revision %s in pod %s, got %v", revision, pod.Name, pod.Labels)
	}
	w.release("job")
	in.awaitDone(ids...)
	w.ranOnce(ids...)

	w.awaitPods("workers", 0)
	w.throughout(10*time.Second, "the failure in the status of the empty pool", func() error {
		p := &v1alpha1.WorkerPool{}
		if err := w.get("workers", p); err != nil {
			return err
		}
		c := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionReady)
		if c == nil || c.Status != metav1.ConditionFalse || c.Reason != v1alpha1.ReasonCrashLoopBackOff {
			return fmt.Errorf("condition Ready is %+v", c)
		}
		return nil
	})

	update(w, "workers", &v1alpha1.WorkerPool{}, func(p *v1alpha1.WorkerPool) { p.Spec.Template = *good })
	w.kubectl("wait", "--for=condition=Ready", "workerpool/workers", patience)
}
