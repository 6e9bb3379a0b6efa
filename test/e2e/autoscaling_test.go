//go:build e2e

package e2e

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
)

// autoscaled lets the operator choose the number of workers, from none to most.
func autoscaled(most, idleSeconds int32) func(*v1alpha1.WorkerPool) {
	return func(p *v1alpha1.WorkerPool) {
		p.Spec.Replicas = nil // the API server fills in 1
		p.Spec.Autoscaling = &v1alpha1.Autoscaling{MaxReplicas: most, IdleTimeoutSeconds: &idleSeconds}
	}
}

// awaitSize waits until a pool has so many pods, all ready, and shows that.
func (w *world) awaitSize(pool string, size int) *v1alpha1.WorkerPool {
	w.Helper()
	w.eventually(fmt.Sprintf("%d workers", size), func() error {
		p := &v1alpha1.WorkerPool{}
		if err := w.get(pool, p); err != nil {
			return err
		}
		if got := int(ptr.Deref(p.Spec.Replicas, -1)); got != size || p.Status.LastDecision == nil {
			return fmt.Errorf("spec.replicas is %d, and the last decision %+v", got, p.Status.LastDecision)
		}
		return nil
	})
	return w.awaitPool(pool)
}

// open starts Producer jobs and its pools, which have no worker before there are jobs.
func (w *world) open(pools ...*v1alpha1.WorkerPool) intake {
	w.Helper()
	w.create(w.producer("jobs"))
	for _, pool := range pools {
		w.create(pool)
	}
	w.awaitProducer("jobs")
	return w.intake("jobs")
}

// A pool without jobs has no worker. It gets some with the first jobs and returns to zero. A long job
// keeps its worker, however short the idle time is (S2).
func TestPoolRisesFromZeroAndReturns(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "rise")
	// The operator's first connection has to pass the NetworkPolicies and the TLS handshake.
	w.create(w.producer("jobs", closed), w.pool("workers", "jobs", 0, autoscaled(3, 2)))
	w.awaitProducer("jobs")
	in := w.intake("jobs")
	w.awaitSize("workers", 0)
	start := w.history.mark(w)

	submitted := time.Now()
	in.submit("long", work{Hold: "long"})
	defer w.release("long")
	busy := w.awaitRun("long", 1).Pod
	t.Logf("the first job ran %.1f s after it was submitted to a pool without workers", time.Since(submitted).Seconds())

	w.awaitReason(v1alpha1.ConditionSecured, v1alpha1.ReasonIntakeOpen, "")
	ids := in.submitMany("short", 60, work{Sleep: "200ms"})
	in.awaitDone(ids...)
	w.awaitSize("workers", 1) // the idle time of the long job's worker would be over by now
	if pods := w.workers("workers"); len(pods) != 1 || pods[busy].Name != busy {
		t.Errorf("want only pod %s, which runs the long job, got %v", busy, pods)
	}
	if _, most := w.history.leastReady(w, "workers", start); most < 2 || most > 3 {
		t.Errorf("want 2 or 3 workers at the peak, got %d", most)
	}
	w.release("long")
	in.awaitDone("long")
	w.awaitSize("workers", 0)
	w.ranOnce(append(slices.Clone(ids), "long")...)
	if s := in.now(); s.Requeued != 0 {
		t.Errorf("want no job requeued, got %+v", s)
	}
}

// A batch wakes a pool. Its jobs never end by themselves, so only their cancellation lets the pool return to zero.
func TestCanceledJobsKeepNoWorker(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "cancel")
	in := w.open(w.pool("workers", "jobs", 0, autoscaled(1, 2)))
	ids := []string{"running", "second", "third"}
	var batch []byte
	for _, id := range ids {
		batch = fmt.Appendf(batch, `{"id":%q,"json":{"hold":"never"}}`+"\n", id)
	}
	in.succeed("submit a batch", func() reply { return in.call(http.MethodPost, "/v1/batch", batch) })
	w.awaitRun("running", 1)
	for _, id := range slices.Backward(ids) {
		in.succeed("cancel "+id, func() reply { return in.call(http.MethodPost, "/v1/jobs/"+id+"/cancel", nil) })
	}
	w.awaitSize("workers", 0)
	if s, started := in.now(), w.of("start"); s.Canceled != 3 || len(started) != 1 {
		t.Errorf("want 3 canceled jobs of which one started, got %+v and %v", s, started)
	}
}

// A pool is suspended while it does a long job. The job ends, and the next one waits until the pool goes on.
func TestSuspendedPoolFinishesItsJob(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "suspend")
	in := w.open(w.pool("workers", "jobs", 0, autoscaled(3, 60)))
	in.submit("long", work{Hold: "long"})
	defer w.release("long")
	busy := w.awaitRun("long", 1).Pod
	w.kubectl("patch", "workerpool/workers", "--type=merge", "--patch", `{"spec":{"suspend":true}}`)
	w.eventually("the busy worker to get no more jobs", func() error {
		p := &v1alpha1.WorkerPool{}
		if err := w.get("workers", p); err != nil {
			return err
		}
		if s := p.Status; s.DesiredReplicas != 0 || s.RetiringReplicas != 1 {
			return fmt.Errorf("%d workers are desired and %d are retiring", s.DesiredReplicas, s.RetiringReplicas)
		}
		return nil
	})
	in.submit("next", work{})
	w.awaitLast("workers", busy)
	w.release("long")
	in.awaitDone("long")
	w.eventually("no worker", func() error {
		pods, err := w.listWorkers("workers")
		if err == nil && len(pods) > 0 {
			err = fmt.Errorf("there are %d", len(pods))
		}
		return err
	})
	if s := in.now(); s.Waiting != 1 || s.Requeued != 0 {
		t.Errorf("want one job that waits and none requeued, got %+v", s)
	}
	w.kubectl("patch", "workerpool/workers", "--type=merge", "--patch", `{"spec":{"suspend":false}}`)
	in.awaitDone("next")
	w.ranOnce("long", "next")
}

// The pool of greater weight grows first. After the peak the other one empties, although jobs still arrive.
func TestPoolOfSmallerWeightIsForThePeak(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "weight")
	weighted := func(weight int32) func(*v1alpha1.WorkerPool) {
		return func(p *v1alpha1.WorkerPool) {
			autoscaled(2, 2)(p)
			p.Spec.Weight = weight
		}
	}
	in := w.open(w.pool("base", "jobs", 0, weighted(10)), w.pool("peak", "jobs", 0, weighted(0)))
	defer w.releaseAll()
	for _, job := range []string{"a", "b"} {
		in.submit(job, work{Hold: job})
	}
	w.awaitSize("base", 2)
	w.awaitSize("peak", 0)
	for _, job := range []string{"c", "d"} {
		in.submit(job, work{Hold: job})
	}
	w.awaitSize("peak", 2)

	for _, job := range []string{"a", "b", "c", "d"} { // the workers of pool peak are used last
		w.release(job)
		in.awaitDone(job)
	}
	n := 0
	w.eventually("the end of pool peak while jobs arrive", func() error {
		for range 5 {
			job := fmt.Sprint("short-", n)
			n++
			in.submit(job, work{Sleep: "20ms"})
			in.awaitDone(job)
		}
		pods, err := w.listWorkers("peak")
		if err == nil && len(pods) > 0 {
			err = fmt.Errorf("it has %d pods", len(pods))
		}
		return err
	})
	if pods := w.workers("base"); len(pods) == 0 {
		t.Error("want pool base to do the jobs")
	}
}

// The workers of the preferred pool crash and are replaced again and again. The other pool does the jobs.
func TestCrashingPoolGivesWayToAnother(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "giveway")
	in := w.open(w.pool("crashing", "jobs", 0, autoscaled(5, 60), func(p *v1alpha1.WorkerPool) {
		p.Spec.Weight = 10
		workerEnv(p, "E2E_EXIT", "1")
	}), w.pool("healthy", "jobs", 0, autoscaled(5, 60)))
	w.awaitSize("crashing", 0)
	begun := time.Now()
	jobs := in.submitMany("job", 3, work{})
	in.awaitDone(jobs...)
	t.Logf("the jobs are done after %.0f s", time.Since(begun).Seconds())
	w.ranOnce(jobs...)
}
