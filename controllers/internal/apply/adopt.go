package apply

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// Owns reports whether an object belongs to a Producer or WorkerPool: the owner controls it, or it is the owner's orphan.
func Owns(owner, object metav1.Object) bool {
	return metav1.IsControlledBy(object, owner) || Orphan(owner, object)
}

// Orphan reports whether an object has no owner, and has the labels that the operator gives to the children of this one.
// `kubectl delete --cascade=orphan` and the restore of a backup leave such objects.
func Orphan(owner, object metav1.Object) bool {
	producer, pool := owner.GetName(), ""
	if w, ok := owner.(*v1alpha1.WorkerPool); ok {
		producer, pool = w.Spec.ProducerRef.Name, w.Name
	}
	labels := object.GetLabels()
	return metav1.GetControllerOfNoCopy(object) == nil && labels[v1alpha1.LabelProducer] == producer && labels[v1alpha1.LabelPool] == pool
}

// StillExists reports whether the API server has an owner, and is not deleting it. Ask before an orphan is adopted: the cache may
// show the orphans of an owner before its deletion, and the garbage collector would delete them with it.
func StillExists(ctx context.Context, live client.Reader, owner client.Object, kind string) (bool, error) {
	now := &metav1.PartialObjectMetadata{}
	now.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
	if err := live.Get(ctx, client.ObjectKeyFromObject(owner), now); client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("get %s %s: %w", kind, owner.GetName(), err)
	}
	return now.UID == owner.GetUID() && now.DeletionTimestamp == nil, nil
}
