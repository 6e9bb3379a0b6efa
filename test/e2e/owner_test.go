//go:build e2e

package e2e

import (
	"fmt"
	"testing"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
)

// awaitLast waits until a pool has only the worker that is busy, which is not being deleted.
func (w *world) awaitLast(pool, busy string) {
	w.Helper()
	w.eventually("only worker "+busy, func() error {
		pods, err := w.listWorkers(pool)
		if err == nil && (len(pods) != 1 || pods[busy].Name == "" || pods[busy].DeletionTimestamp != nil) {
			err = fmt.Errorf("there are %d pods, and %s is being deleted: %v", len(pods), busy, pods[busy].DeletionTimestamp != nil)
		}
		return err
	})
}

// A pool is scaled to zero under a job that takes longer than drain.timeout. The job ends first.
func TestScaleToZeroLetsALongJobFinish(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "patient")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 3, drainTimeout(time.Millisecond)))
	in.submit("long", work{Hold: "long"})
	defer w.release("long")
	busy := w.awaitRun("long", 1).Pod
	w.kubectl("scale", "workerpool/workers", "--replicas=0")
	w.awaitLast("workers", busy)
	w.release("long")
	in.awaitDone("long")
	w.awaitPool("workers")
	w.ranOnce("long")
	if s := in.now(); s.Requeued != 0 {
		t.Errorf("want no job requeued, got %+v", s)
	}
}

// A HorizontalPodAutoscaler shrinks a pool to its maximum, and grows it to its minimum, without metrics.
func TestHorizontalPodAutoscalerStopsNoBusyWorker(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "hpa")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 3))
	in.submit("long", work{Hold: "long"})
	defer w.release("long")
	busy := w.awaitRun("long", 1).Pod
	hpa := &autoscalingv2.HorizontalPodAutoscaler{ObjectMeta: metav1.ObjectMeta{Name: "workers", Namespace: w.ns}}
	hpa.Spec.ScaleTargetRef = autoscalingv2.CrossVersionObjectReference{
		APIVersion: v1alpha1.GroupVersion.String(), Kind: v1alpha1.WorkerPoolKind, Name: "workers"}
	hpa.Spec.MaxReplicas = 1
	w.create(hpa)
	w.awaitLast("workers", busy)
	update(w, "workers", &autoscalingv2.HorizontalPodAutoscaler{}, func(h *autoscalingv2.HorizontalPodAutoscaler) {
		h.Spec.MinReplicas, h.Spec.MaxReplicas = ptr.To[int32](2), 2
	})
	in.awaitWorkers(2)
	w.release("long")
	in.awaitDone("long")
	w.ranOnce("long")
}

// A PodDisruptionBudget may count what has to stay, or what may go, as a number or as a share.
func TestPodDisruptionBudgetsKnowThePool(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "budget")
	w.start(w.producer("jobs"), w.pool("workers", "jobs", 4))
	for name, spec := range map[string]policyv1.PodDisruptionBudgetSpec{
		"least":          {MinAvailable: ptr.To(intstr.FromInt32(3))},
		"least-of-all":   {MinAvailable: ptr.To(intstr.FromString("75%"))},
		"missing":        {MaxUnavailable: ptr.To(intstr.FromInt32(1))},
		"missing-of-all": {MaxUnavailable: ptr.To(intstr.FromString("25%"))},
	} {
		spec.Selector = &metav1.LabelSelector{MatchLabels: map[string]string{v1alpha1.LabelPool: "workers"}}
		w.create(&policyv1.PodDisruptionBudget{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: w.ns}, Spec: spec})
		w.eventually("budget "+name, func() error {
			b := &policyv1.PodDisruptionBudget{}
			if err := w.get(name, b); err != nil {
				return err
			}
			if s := b.Status; s.ExpectedPods != 4 || s.DesiredHealthy != 3 || s.DisruptionsAllowed != 1 {
				return fmt.Errorf("want one of four workers to go, got %+v", s)
			}
			return nil
		})
	}
}

// A Producer with a durable queue is deleted and created again. A job that runs meanwhile is not stopped, and
// the new Producer takes its result.
func TestProducerThatIsMadeAgainStopsNoJob(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "again")
	class := w.volume()
	in := w.start(w.producer("jobs", onVolume(class)), w.pool("workers", "jobs", 2))
	in.submit("long", work{Hold: "long"})
	defer w.release("long")
	busy := w.awaitRun("long", 1).Pod
	w.kubectl("delete", "producer/jobs", "--cascade=foreground")
	w.awaitLast("workers", busy)
	w.create(w.producer("jobs", onVolume(class)))
	w.awaitProducer("jobs")
	w.awaitPool("workers")
	w.release("long")
	in.awaitDone("long")
	w.ranOnce("long")
}
