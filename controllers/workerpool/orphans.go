package workerpool

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/apply"
)

// orphans returns the objects of the pool that have no owner. They count as the pool's before they are adopted, so that it
// creates no pods in their place.
func (s *state) orphans() (orphans []client.Object) {
	add := func(object client.Object) {
		if apply.Orphan(s.pool, object) && object.GetDeletionTimestamp() == nil {
			orphans = append(orphans, object)
		}
	}
	for _, revision := range s.stored {
		add(revision)
	}
	for _, child := range s.children {
		if child.Live != nil {
			add(child.Live)
		}
	}
	for _, w := range s.workers {
		if !w.foreign {
			add(w.pod)
		} else if metav1.GetControllerOfNoCopy(w.pod) == nil && w.class != terminating { // only an owner learns of its end
			orphans = append(orphans, w.pod)
		}
	}
	return orphans
}

// adopt makes the pool the owner of its orphans. After a full batch, the next reconcile adopts the rest.
func (r *Reconciler) adopt(ctx context.Context, pool *v1alpha1.WorkerPool, orphans []client.Object, book *ledger) error {
	owner := metav1.NewControllerRef(pool, v1alpha1.GroupVersion.WithKind(v1alpha1.WorkerPoolKind))
	for _, object := range orphans[:min(len(orphans), createBatch)] {
		adopt := func() error {
			return r.setOwners(ctx, object, append(slices.Clone(object.GetOwnerReferences()), *owner))
		}
		if err := r.attempt(book, write{"adopt", kindOf(object), object.GetName()}, adopt); err != nil {
			return err
		}
	}
	return nil
}

// releaseRevisions orphans the revisions of a pool that is deleted with --cascade=orphan. The garbage collector cannot patch
// those that were stored with unsorted keys, and the deletion would never end.
func (r *Reconciler) releaseRevisions(ctx context.Context, pool *v1alpha1.WorkerPool) error {
	if !slices.Contains(pool.Finalizers, metav1.FinalizerOrphanDependents) {
		return nil
	}
	revisions, err := r.revisionsOf(ctx, pool)
	if err != nil {
		return err
	}
	for _, revision := range slices.DeleteFunc(revisions, func(r *appsv1.ControllerRevision) bool { return apply.Orphan(pool, r) }) {
		others := slices.DeleteFunc(slices.Clone(revision.OwnerReferences), func(o metav1.OwnerReference) bool { return o.UID == pool.UID })
		if err := r.setOwners(ctx, revision, others); apply.Refused(err) || client.IgnoreNotFound(err) != nil {
			return apply.WarnOfRefusal(r.Recorder, pool, fmt.Errorf("orphan revision %s: %w", revision.Name, err))
		}
	}
	return nil
}

// setOwners writes the owners of an object, if it is as the cache shows it.
func (r *Reconciler) setOwners(ctx context.Context, object client.Object, owners []metav1.OwnerReference) error {
	changed := object.DeepCopyObject().(client.Object)
	changed.SetOwnerReferences(owners)
	return r.Client.Patch(ctx, changed, client.MergeFromWithOptions(object, client.MergeFromWithOptimisticLock{}))
}
