//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestScale(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "scale")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 1))

	start := time.Now()
	w.kubectl("scale", "workerpool/workers", "--replicas=5")
	w.awaitPool("workers")
	t.Logf("from 1 to 5 workers in %.1f s", time.Since(start).Seconds())
	in.awaitWorkers(5)
	for slot := range 5 {
		w.pod(fmt.Sprintf("workers-%d", slot))
	}

	// Jobs go on while it shrinks: each is finished where it runs.
	ids := in.submitMany("job", 60, work{Sleep: "50ms"})
	from := w.history.mark(w)
	w.kubectl("scale", "workerpool/workers", "--replicas=2")
	in.awaitDone(ids...)
	w.ranOnce(ids...)
	w.awaitPool("workers")
	in.awaitWorkers(2)
	if made, deleted := w.history.workers(w, "workers", from); len(made) != 0 || len(deleted) != 3 {
		t.Errorf("want three pods deleted and none made, got %v deleted, %v made", deleted, made)
	}

	// To zero, with jobs waiting, and back.
	w.kubectl("scale", "workerpool/workers", "--replicas=0")
	w.awaitPool("workers")
	waiting := in.submitMany("waiting", 5, work{})
	w.kubectl("scale", "workerpool/workers", "--replicas=2")
	in.awaitDone(waiting...)
	w.ranOnce(waiting...)

	if out := strings.TrimSpace(w.kubectl("get", "workerpool/workers", "--subresource=scale", "-o", "jsonpath={.spec.replicas} {.status.selector}")); !strings.HasPrefix(out, "2 ") || !strings.Contains(out, v1alpha1.LabelPool+"=workers") {
		t.Errorf("want the scale subresource with 2 replicas and a selector of the pool, got %q", out)
	}
}

// The template is corrected while the pods of the first one start. They get their
// only SIGTERM before the worker's program runs, and leave all the same: long
// before the end of their grace period, which is an hour.
func TestPodsDeletedWhileTheyStartLeave(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "deaf")
	const workers = 2
	w.create(w.producer("jobs"), w.pool("workers", "jobs", workers, func(p *v1alpha1.WorkerPool) {
		workerEnv(p, "E2E_DEAF", "yes")
	}))
	w.awaitProducer("jobs")
	w.eventually("the containers of the first template started", func() error {
		pods, err := w.listWorkers("workers")
		if err != nil {
			return err
		}
		started := 0
		for _, pod := range pods {
			for _, s := range pod.Status.ContainerStatuses {
				if s.State.Running != nil {
					started++
				}
			}
		}
		if started != workers {
			return fmt.Errorf("%d of %d pods have", started, len(pods))
		}
		return nil
	})
	begun := time.Now()
	update(w, "workers", &v1alpha1.WorkerPool{}, func(p *v1alpha1.WorkerPool) { workerEnv(p, "E2E_DEAF", "") })
	w.awaitPool("workers") // none is terminating
	t.Logf("the pods of the first template are gone after %.1f s", time.Since(begun).Seconds())
	in := w.intake("jobs")
	ids := in.submitMany("job", 12, work{})
	in.awaitDone(ids...)
	w.ranOnce(ids...)
}

// A worker that crashes again and again shows in a condition, and the pool
// heals by itself when the cause is gone.
func TestCrashingWorkerShowsAndHeals(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "crashloop")
	w.create(w.producer("jobs"), w.pool("workers", "jobs", 2, func(p *v1alpha1.WorkerPool) { workerEnv(p, "E2E_EXIT", "3") }))
	in := w.intake("jobs")
	w.awaitProducer("jobs")

	start := time.Now()
	w.eventually("condition ReplicaFailure with reason CrashLoopBackOff", func() error {
		p := &v1alpha1.WorkerPool{}
		if err := w.get("workers", p); err != nil {
			return err
		}
		if err := wantCondition(p.Status.Conditions, v1alpha1.ConditionReplicaFailure, metav1.ConditionTrue, p.Generation); err != nil {
			return err
		}
		if c := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionReplicaFailure); c.Reason != v1alpha1.ReasonCrashLoopBackOff {
			return fmt.Errorf("its reason is %s: %s", c.Reason, c.Message)
		}
		return nil
	})
	t.Logf("a crashing worker shows after %.1f s", time.Since(start).Seconds())
	w.eventually("a crashing pod replaced", func() error {
		if _, deleted := w.history.workers(w, "workers", 0); len(deleted) == 0 {
			return fmt.Errorf("no pod was deleted")
		}
		return nil
	})
	t.Logf("it is replaced after %.1f s", time.Since(start).Seconds())
	if made, _ := w.history.workers(w, "workers", 0); len(made) > 10 {
		t.Errorf("%d pods were made in %.0f s: that is no backoff", len(made), time.Since(start).Seconds())
	}

	healed := time.Now()
	update(w, "workers", &v1alpha1.WorkerPool{}, func(p *v1alpha1.WorkerPool) { workerEnv(p, "E2E_EXIT", "") })
	w.awaitPool("workers")
	t.Logf("the pool is whole %.1f s after the cause was gone", time.Since(healed).Seconds())
	p := &v1alpha1.WorkerPool{}
	w.eventually("condition ReplicaFailure gone", func() error {
		if err := w.get("workers", p); err != nil {
			return err
		}
		return wantCondition(p.Status.Conditions, v1alpha1.ConditionReplicaFailure, metav1.ConditionFalse, p.Generation)
	})
	ids := in.submitMany("job", 4, work{})
	in.awaitDone(ids...)
}
