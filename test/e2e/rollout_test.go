//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
)

// awaitPods waits until a pool has so many pods: the older ones have left.
func (w *world) awaitPods(pool string, n int) {
	w.Helper()
	w.eventually("the end of the older workers", func() error {
		pods, err := w.listWorkers(pool)
		if err == nil && len(pods) != n {
			err = fmt.Errorf("there are %d pods", len(pods))
		}
		return err
	})
}

// S15: a new template under long jobs. New workers take the next jobs, and the older ones are removed when they have
// finished, whatever drain.timeout is.
func TestNewTemplateStopsNoLongJob(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "rollout-long")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 2, func(p *v1alpha1.WorkerPool) {
		drainTimeout(time.Millisecond)(p)
		p.Spec.Strategy.RollingUpdate.MaxSurge = ptr.To(intstr.FromString("100%"))
	}))
	long := in.submitMany("long", 2, work{Hold: "long"})
	defer w.release("long")
	busy := map[string]bool{}
	for _, id := range long {
		busy[w.awaitRun(id, 1).Pod] = true
	}
	update(w, "workers", &v1alpha1.WorkerPool{}, func(p *v1alpha1.WorkerPool) { workerEnv(p, "E2E_REVISION", "2") })
	w.kubectl("wait", "--for=condition=Ready", "workerpool/workers", patience)
	short := in.submitMany("short", 10, work{})
	in.awaitDone(short...)
	for _, id := range short {
		if pod := w.awaitRun(id, 1).Pod; busy[pod] {
			t.Errorf("job %s ran in pod %s, which has the older template", id, pod)
		}
	}
	pods := w.workers("workers")
	for pod := range busy {
		if pods[pod].Name == "" || pods[pod].DeletionTimestamp != nil {
			t.Errorf("pod %s is deleted, and has a job", pod)
		}
	}
	w.release("long")
	in.awaitDone(long...)
	w.awaitPods("workers", 2)
	w.ranOnce(append(short, long...)...)
	if s := in.now(); s.Requeued != 0 {
		t.Errorf("want no job requeued, got %+v", s)
	}
}

// The scheduler's messages decide whether an older worker makes room. A worker is retired if anti-affinity blocks the
// new pod. No worker is retired if the new pod is larger than every node.
func TestOlderWorkerMakesRoomOnlyWhereThatHelps(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "rollout-room")
	alone := w.pool("alone", "jobs", 1, onNodes(safeNode), func(p *v1alpha1.WorkerPool) {
		a := p.Spec.Template.Spec.Affinity.PodAntiAffinity
		a.RequiredDuringSchedulingIgnoredDuringExecution = []corev1.PodAffinityTerm{a.PreferredDuringSchedulingIgnoredDuringExecution[0].PodAffinityTerm}
	})
	w.start(w.producer("jobs"), alone, w.pool("huge", "jobs", 1))
	from := w.history.mark(w)
	update(w, "huge", &v1alpha1.WorkerPool{}, func(p *v1alpha1.WorkerPool) {
		p.Spec.ProgressDeadlineSeconds = ptr.To[int32](70) // after the minute that a pod waits for a node
		p.Spec.Template.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("640Ti")}
	})
	update(w, "alone", &v1alpha1.WorkerPool{}, func(p *v1alpha1.WorkerPool) { workerEnv(p, "E2E_REVISION", "2") })
	w.kubectl("wait", "--for=condition=Degraded", "workerpool/huge", patience)
	w.awaitPool("alone")
	for pool, want := range map[string]int{"alone": 1, "huge": 0} {
		if _, deleted := w.history.workers(w, pool, from); len(deleted) != want {
			t.Errorf("pool %s: want %d pods deleted, got %v", pool, want, deleted)
		}
	}
}

// Workers are replaced after two jobs. The jobs notice nothing.
func TestWorkersAreRecycled(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "recycle")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 1, func(p *v1alpha1.WorkerPool) { p.Spec.Recycle.MaxJobs = ptr.To[int32](2) }))
	var ids []string
	pods := map[string]bool{}
	for i := range 3 {
		pair := in.submitMany(fmt.Sprint("pair-", i), 2, work{})
		in.awaitDone(pair...)
		last := w.awaitRun(pair[1], 1).Pod
		pods[last] = true
		w.kubectl("wait", "--for=delete", "pod/"+last, patience)
		ids = append(ids, pair...)
	}
	w.ranOnce(ids...)
	if s := in.now(); s.Requeued != 0 {
		t.Errorf("want no job requeued, got %+v", s)
	}
	if len(pods) < 2 {
		t.Errorf("want several pods, got %v", pods)
	}
}

// The template changes while all workers are busy. A new one comes before each that leaves, and no job is
// lost or run twice.
func TestTemplateChangeKeepsTheNumberOfWorkers(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "rollout")
	const workers = 3
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", workers))
	before := w.workers("workers")

	ids := in.submitMany("job", 150, work{Sleep: "60ms"})
	from := w.history.mark(w)
	update(w, "workers", &v1alpha1.WorkerPool{}, func(p *v1alpha1.WorkerPool) { workerEnv(p, "E2E_REVISION", "2") })
	start := time.Now()
	w.awaitPool("workers")
	t.Logf("%d busy workers replaced in %.1f s", workers, time.Since(start).Seconds())
	in.awaitDone(ids...)
	w.ranOnce(ids...)
	w.awaitPods("workers", workers)
	in.awaitWorkers(workers)

	for name, pod := range w.workers("workers") {
		for _, old := range before {
			if old.UID == pod.UID {
				t.Errorf("pod %s is still of the old template", name)
			}
		}
	}
	// The default for three workers: none is missing, and there is one pod more.
	least, most := w.history.leastReady(w, "workers", from)
	if least < workers || most > workers+1 {
		t.Errorf("want at least %d ready and at most %d pods at any time, got %d and %d:\n%s", workers, workers+1, least, most, strings.Join(w.history.lines(), "\n"))
	}
	if made, deleted := w.history.workers(w, "workers", from); len(made) != workers || len(deleted) != workers {
		t.Errorf("want %d pods made and deleted, got %v made, %v deleted", workers, made, deleted)
	}
}
