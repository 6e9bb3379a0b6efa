//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// A job runs while its Producer and its pool are deleted and created again. The namespace has no other Producer.
func TestDeletingAndApplyingAManifestRepeatsNoJob(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "reapply")
	class := w.volume()
	in := w.start(w.producer("jobs", onVolume(class)), w.pool("workers", "jobs", 1))
	in.submit("running", work{Hold: "running"})
	w.awaitRun("running", 1)
	busy, producer := w.workers("workers")["workers-0"], w.producerPod("jobs")
	keys := &corev1.Secret{}
	w.must(w.get("workpull-security", keys), "read the keys")

	w.kubectl("delete", "producer/jobs", "workerpool/workers")
	w.awaitRemoval(producer)
	w.create(w.producer("jobs", onVolume(class)), w.pool("workers", "jobs", 1))
	w.awaitProducer("jobs")
	in = w.intake("jobs")
	w.eventually("the old worker's job at the new producer", func() error {
		status, err := in.status()
		if err == nil && status.Running != 1 {
			return fmt.Errorf("the status is %+v", status)
		}
		return err
	})
	w.release("running")
	in.awaitDone("running")
	w.awaitRemoval(&busy)
	w.ranOnce("running")

	w.must(env.api.DeleteAllOf(w.ctx, &v1alpha1.WorkerPool{}, client.InNamespace(w.ns)), "delete the pool")
	w.eventually("the end of the workers", func() error {
		pods, err := w.listWorkers("workers")
		if len(pods) > 0 {
			return fmt.Errorf("%d are left", len(pods))
		}
		return err
	})
	w.kubectl("delete", "producer/jobs")
	w.awaitRemoval(keys)
}

// awaitRemoval waits until an object has ended. Another one may have its name.
func (w *world) awaitRemoval(object client.Object) {
	w.Helper()
	w.eventually("the end of "+object.GetName(), func() error {
		now := object.DeepCopyObject().(client.Object)
		switch err := w.get(object.GetName(), now); {
		case apierrors.IsNotFound(err), err == nil && now.GetUID() != object.GetUID():
			return nil
		case err != nil:
			return err
		}
		return fmt.Errorf("it is still there, with the deletion time %v", now.GetDeletionTimestamp())
	})
}
