package keys

import (
	"bytes"
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/keymutex"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/workpull/operator/controllers/internal/optional"
)

// +kubebuilder:rbac:groups="",resources=secrets,resourceNames=workpull-security,verbs=get;list;watch;create;patch;delete

// writeLocks is the number of locks that the namespaces share.
const writeLocks = 256

// NewStore adds a Store to a manager that has not started. No namespaces means all.
func NewStore(ctx context.Context, mgr ctrl.Manager, namespaces []string) (*Store, error) {
	watch, err := optional.NewWatch(ctx, mgr, &corev1.Secret{}, namespaces, cache.Options{
		DefaultFieldSelector:         fields.OneTermEqualSelector("metadata.name", secretName), // the role allows no other list
		DefaultUnsafeDisableDeepCopy: new(true),
	})
	if err != nil {
		return nil, err
	}
	return &Store{client: mgr.GetClient(), live: mgr.GetAPIReader(), watch: watch, writing: keymutex.NewHashed(writeLocks)}, nil
}

type queue = workqueue.TypedRateLimitingInterface[ctrl.Request]

// Changes is a source of requests for the Producers whose entries have changed. They may no longer exist.
func (s *Store) Changes() source.Source {
	return s.watch.Source(handler.Funcs{
		CreateFunc: func(_ context.Context, e event.CreateEvent, q queue) { enqueueChanged(q, e.Object, &corev1.Secret{}) },
		DeleteFunc: func(_ context.Context, e event.DeleteEvent, q queue) { enqueueChanged(q, e.Object, &corev1.Secret{}) },
		UpdateFunc: func(_ context.Context, e event.UpdateEvent, q queue) {
			enqueueChanged(q, e.ObjectOld, e.ObjectNew)
			enqueueChanged(q, e.ObjectNew, e.ObjectOld)
		},
	})
}

// enqueueChanged adds the Producers with an entry in one Secret that is different or missing in the other.
func enqueueChanged(q queue, one, other client.Object) {
	for entry, value := range one.(*corev1.Secret).Data {
		if !bytes.Equal(value, other.(*corev1.Secret).Data[entry]) {
			q.Add(ctrl.Request{NamespacedName: client.ObjectKey{Namespace: one.GetNamespace(), Name: producerOf(entry)}})
		}
	}
}
