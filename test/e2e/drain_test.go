//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// cordon cordons a node until the test ends.
func (w *world) cordon(node string) {
	w.Helper()
	w.Cleanup(func() {
		if _, err := env.kubectl(context.Background(), "uncordon", node); err != nil {
			w.Errorf("uncordon %s: %v", node, err)
		}
	})
	w.kubectl("cordon", node)
}

// drain runs kubectl drain for the pods of one pool.
func (w *world) drain(node, pool, timeout string) (string, error) {
	return env.kubectl(w.ctx, "drain", node, "--delete-emptydir-data", "--pod-selector="+v1alpha1.LabelPool+"="+pool, timeout)
}

func TestDrainUnderLoadRepeatsNoJob(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "drain")
	in := w.start(w.producer("jobs", onSafeNode), w.pool("drained", "jobs", 4, onNodes("node2", "node3")))
	ids := in.submitMany("load", 200, work{Sleep: "200ms"})
	node := w.awaitRun(ids[0], 1).Node
	began := time.Now()
	w.cordon(node)
	_, err := w.drain(node, "drained", patience)
	w.must(err, "drain "+node)
	t.Logf("%s is drained after %.1f s", node, time.Since(began).Seconds())
	in.awaitDone(ids...)
	w.ranOnce(ids...)
	w.awaitPool("drained")
	w.awaitPods("drained", 4)
}

// With eviction.safe: Never a drain waits for a job, whatever drain.timeout is.
func TestDrainWaitsForALongJob(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "drain-never")
	in := w.start(w.producer("jobs", onSafeNode), w.pool("guarded", "jobs", 1, onNodes("node2", "node3"), func(p *v1alpha1.WorkerPool) {
		drainTimeout(time.Millisecond)(p)
		p.Spec.Eviction.Safe = v1alpha1.EvictionSafeNever
	}))
	in.submit("long", work{Hold: "long"})
	defer w.release("long")
	node := w.awaitRun("long", 1).Node
	w.cordon(node)
	in.submit("next", work{})
	if w.awaitRun("next", 1).Node == node {
		t.Errorf("a job has started on the cordoned node %s", node)
	}
	// The replacement does not make the budget allow an eviction.
	w.kubectl("wait", "--for=jsonpath={.status.currentHealthy}=2", "poddisruptionbudget/guarded-worker", patience)
	w.eventually("a refused eviction", func() error {
		out, err := w.drain(node, "guarded", "--timeout=2s")
		if text := fmt.Sprint(out, err); !strings.Contains(text, "disruption budget") {
			return fmt.Errorf("kubectl drain: %s", text)
		}
		return nil
	})

	w.release("long")
	_, err := w.drain(node, "guarded", patience)
	w.must(err, "drain "+node)
	in.awaitDone("long", "next")
	w.ranOnce("long", "next")
}

// S27, S28: a node loses its power, and its pod is deleted by force. Nothing refuses a connection there. The lease would
// free the job too, so this measures the report. TestSilentWorkerOfAnEndedPodLosesItsJob proves it.
func TestDeletedPodOfACrashedNodeFreesItsJob(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "pod-watch")
	in := w.start(w.producer("jobs", onSafeNode), w.pool("workers", "jobs", 2, onNodes("node2", "node3")))
	in.submit("lost", work{Hold: "lost"})
	first := w.awaitRun("lost", 1)
	w.kubectl("wait", "--for=jsonpath={.status.busyReplicas}=1", "workerpool/workers", patience)
	pod := w.pod(first.Pod)
	w.crash(first.Node)
	deleted := time.Now()
	w.must(env.api.Delete(w.ctx, pod, client.GracePeriodSeconds(0)), "delete pod "+pod.Name)
	second := w.awaitRun("lost", 2)
	t.Logf("the job runs on %s %.2f s after the deletion of its pod", second.Node, time.Unix(0, second.Time).Sub(deleted).Seconds())
	w.release("lost")
	in.awaitDone("lost")
}
