package workerpool

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/apply"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/grace"
)

// outcome is what came of a plan.
type outcome struct {
	created   []string // pods
	lastGood  bool     // they have the last good template
	deleted   []departure
	refusal   *refusal // of a pod, in force after this reconcile
	conflicts []string // objects of somebody else that have our names
	childErr  error    // of a child or a revision that was refused
	markErr   error    // of a pod that could not be annotated
	// skipped: a terminating pod of another owner had the name of a new pod, which needs another slot.
	skipped bool
	// overtaken: a pod was not deleted, because it has changed since the cache showed it.
	overtaken bool
	// recorded: spec.replicas has the number of workers that was decided.
	recorded bool
	// overridden are children that have other values than were written.
	overridden []*apply.Override
}

// execute writes the plan to the API server and notes every pod write in the
// ledger. All writes but that of the status start here.
func (r *Reconciler) execute(ctx context.Context, s state, p plan, book *ledger) (outcome, error) {
	out := outcome{refusal: book.refusal, lastGood: p.lastGood}
	for _, child := range s.children {
		if child.Foreign {
			out.conflicts = append(out.conflicts, child.Kind+" "+child.Name)
		}
	}
	if err := r.writeRevisions(ctx, s, p, book, &out); err != nil {
		return out, err
	}
	if err := r.writeChildren(ctx, s.pool, p, book, &out); err != nil {
		return out, err
	}
	if err := r.deletePods(ctx, p, book, &out); err != nil {
		return out, err
	}
	if p.replaced && len(out.deleted) > 0 {
		book.replace = book.replace.fail(s.now, replaceBackoffFirst, replaceBackoffCap)
		book.failing = book.failing.afterReplacement(s.now)
	}
	if p.replacedOlder && len(out.deleted) > 0 {
		book.replaceOlder = book.replaceOlder.fail(s.now, replaceBackoffFirst, replaceBackoffCap)
	}
	if out.overtaken {
		p.create = nil // the pod that stays may be one too many
	}
	if r.Producers != nil && len(p.create) > 0 {
		r.Producers.Creating(client.ObjectKeyFromObject(s.pool), len(p.create))
	}
	if err := r.createPods(ctx, s, p, book, &out); err != nil {
		return out, err
	}
	if err := r.writeReplicas(ctx, s, &out); err != nil {
		return out, err
	}
	r.markPods(ctx, s, p, book, &out)
	// Fewer replicas alone correct no cause, so the backoff goes on. Pods that are deleted
	// make room in a quota, which ends it.
	if p.missing > 0 || len(p.delete) > 0 {
		book.refusal = out.refusal
	}
	return out, nil
}

func (r *Reconciler) writeRevisions(ctx context.Context, s state, p plan, book *ledger, out *outcome) error {
	switch {
	case p.revision == nil:
	case p.renumber:
		latest := p.revision.DeepCopy()
		latest.Revision = newestRevision(s.stored) + 1
		before := p.revision.DeepCopy()
		before.UID = "" // the patch then has the UID, so that it is refused for another object of the name
		if err := r.Client.Patch(ctx, latest, client.MergeFrom(before)); err != nil {
			return fmt.Errorf("renumber revision %s: %w", p.revision.Name, err)
		}
	default:
		err := r.Client.Create(ctx, p.revision.DeepCopy())
		if apierrors.IsAlreadyExists(err) {
			err = r.checkRevision(ctx, s.pool, p.revision, out)
		}
		if namespaceTerminates(err) {
			book.closing = true
			return nil
		}
		if err != nil {
			return fmt.Errorf("create revision %s: %w", p.revision.Name, err)
		}
	}
	for _, revision := range p.expired {
		if err := r.Client.Delete(ctx, revision, client.Preconditions{UID: &revision.UID}); ignoreGone(err) != nil {
			return fmt.Errorf("delete revision %s: %w", revision.Name, err)
		}
	}
	return nil
}

// checkRevision tells a cache that lags, which is fine, from an object of
// somebody else.
func (r *Reconciler) checkRevision(ctx context.Context, pool *v1alpha1.WorkerPool, revision *appsv1.ControllerRevision, out *outcome) error {
	var live appsv1.ControllerRevision
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(revision), &live); err != nil {
		return err
	}
	if !metav1.IsControlledBy(&live, pool) {
		out.conflicts = append(out.conflicts, "ControllerRevision "+revision.Name)
	}
	return nil
}

func (r *Reconciler) writeChildren(ctx context.Context, pool *v1alpha1.WorkerPool, p plan, book *ledger, out *outcome) error {
	var failed []error
	for _, child := range p.children {
		written, err := r.answers.Apply(ctx, r.Client, client.ObjectKeyFromObject(pool), child)
		if written.Overridden != nil {
			out.overridden = append(out.overridden, written.Overridden)
		}
		switch {
		case namespaceTerminates(err):
			book.closing = true
			return nil
		case apierrors.IsInvalid(err), apierrors.IsForbidden(err):
			failed = append(failed, err)
		case child.Live == nil && apierrors.IsConflict(err):
			out.conflicts = append(out.conflicts, child.Kind+" "+child.Name) // created by another user meanwhile
		case err != nil:
			return err
		}
	}
	for _, object := range p.prune {
		uid := object.GetUID()
		switch err := r.Client.Delete(ctx, object, client.Preconditions{UID: &uid}); {
		case apierrors.IsForbidden(err):
			failed = append(failed, err)
		case ignoreGone(err) != nil:
			return fmt.Errorf("delete %T %s: %w", object, object.GetName(), err)
		}
	}
	out.childErr = errors.Join(failed...)
	return nil
}

// deletePods deletes by UID: a namesake that was made meanwhile is not ours to delete. A pod that goes because it does not
// run must be as the cache shows it, because it may have a job by now.
func (r *Reconciler) deletePods(ctx context.Context, p plan, book *ledger, out *outcome) error {
	for _, d := range p.delete {
		uid := d.pod.UID
		required := client.Preconditions{UID: &uid}
		if !d.serving() {
			required.ResourceVersion = &d.pod.ResourceVersion
		}
		err := r.Client.Delete(ctx, d.pod, required)
		if apierrors.IsConflict(err) && !d.serving() {
			out.overtaken = true
			continue
		}
		if ignoreGone(err) != nil {
			return fmt.Errorf("delete pod %s: %w", d.pod.Name, err)
		}
		book.deleted[uid] = pending{pod: d.pod.Name, since: r.Clock.Now()}
		if d.why == becauseUnconfirmed {
			book.unconfirmed[uid] = true
		}
		if err == nil {
			out.deleted = append(out.deleted, d)
		}
	}
	return nil
}

// createPods creates with POST, never apply, which would patch an existing
// pod. It stops at the first refusal: the others would be refused as well.
func (r *Reconciler) createPods(ctx context.Context, s state, p plan, book *ledger, out *outcome) error {
	// While the cache lags, nobody knows how many pods are missing: the last refusal holds.
	if s.settled && p.missing == 0 || len(p.create) > 0 {
		out.refusal = nil
	}
	var secrets []corev1.LocalObjectReference
	pool, revision := s.pool, s.current.Labels[v1alpha1.LabelRevision]
	if p.lastGood {
		pool, revision = s.lastGood, s.pool.Status.CurrentRevision
	}
	avoid := s.nodesToAvoid(revision)
	for i, slot := range p.create {
		pod := children.WorkerPod(pool, slot, revision)
		if hasInstaller(pod) {
			children.SetAgentImage(pod, r.Image)
		}
		name := pod.Name
		if i == 0 { // the others have the same ServiceAccount
			var err error
			if secrets, err = r.pullSecrets(ctx, pod); err != nil {
				return err
			}
		}
		pod.Spec.ImagePullSecrets = slices.Clone(secrets)
		uid, err := r.createPod(ctx, pod, avoid)
		switch {
		case err == nil:
			book.created[uid] = pending{pod: name, since: r.Clock.Now()}
			book.churn = append(book.churn, creation{uid, s.now, int(s.desired())})
			out.created = append(out.created, name)
		case namespaceTerminates(err):
			book.closing = true
			return nil
		case apierrors.IsAlreadyExists(err):
			if err := r.nameTaken(ctx, s.pool, slot, name, book, out); err != nil {
				return err
			}
		case podRefused(err):
			out.refusal = refusedCreate(err, book.refusal, s.now)
			out.refusal.lastGood = p.lastGood
			return nil
		default:
			book.verified = false // the pod may exist all the same: compare before the next decision
			return fmt.Errorf("create pod %s: %w", name, err)
		}
	}
	return nil
}

// createPod creates a pod that avoids some nodes. If a policy does not allow that, the pod avoids none.
func (r *Reconciler) createPod(ctx context.Context, pod *corev1.Pod, avoid []string) (types.UID, error) {
	if len(avoid) > 0 {
		other := avoiding(pod, avoid)
		if err := r.Client.Create(ctx, other); !podRefused(err) || quotaUsedUp(err.Error()) {
			return other.UID, err
		}
	}
	err := r.Client.Create(ctx, pod)
	return pod.UID, err
}

// nameTaken looks at who has the name: ourselves, unseen by a lagging cache, or
// somebody else, whose pod is never touched.
func (r *Reconciler) nameTaken(ctx context.Context, pool *v1alpha1.WorkerPool, slot int, name string, book *ledger, out *outcome) error {
	var live corev1.Pod
	err := r.Live.Get(ctx, client.ObjectKey{Namespace: pool.Namespace, Name: name}, &live)
	switch {
	case apierrors.IsNotFound(err):
		book.verified = false // it just went; look again
		return nil
	case err != nil:
		return fmt.Errorf("get pod %s: %w", name, err)
	case metav1.IsControlledBy(&live, pool):
		book.verified = false
		return nil
	}
	book.blocked[slot] = r.Clock.Now().Add(blockedSlotFor)
	if live.DeletionTimestamp != nil { // such as a worker of an earlier pool of this name
		out.skipped = true
		return nil
	}
	out.conflicts = append(out.conflicts, "Pod "+name)
	return nil
}

// refusedCreate turns a refused create into a stable reason and a backoff that
// grows with each refusal in a row.
func refusedCreate(err error, before *refusal, now time.Time) *refusal {
	reason := v1alpha1.ReasonInvalidTemplate
	if apierrors.IsForbidden(err) {
		reason = v1alpha1.ReasonPodForbidden
		if strings.Contains(err.Error(), "exceeded quota") || strings.Contains(err.Error(), "failed quota") {
			reason = v1alpha1.ReasonQuotaExceeded
		}
	}
	var b backoff
	since := now
	if before != nil {
		b = before.backoff
		if before.reason == reason {
			since = before.since
		}
	}
	b = b.fail(now, refusalBackoffFirst, refusalBackoffCap)
	// The end of a grace needs a new try, because the object may have been created since the last one.
	if end := grace.End(err.Error(), since); end.After(now) && end.Before(b.until) {
		b.until = end
	}
	return &refusal{reason: reason, message: err.Error(), since: since, at: now, backoff: b}
}

// podRefused reports whether validation, a quota or a policy refused the write of a pod.
func podRefused(err error) bool {
	return apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)
}

func namespaceTerminates(err error) bool {
	return apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause)
}

// ignoreGone drops the errors of deleting what is gone or has a namesake.
func ignoreGone(err error) error {
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return nil
	}
	return err
}
