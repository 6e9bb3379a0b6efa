package workerpool

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/internal/grace"
	"github.com/workpull/operator/controllers/room"
)

// outcome is what came of a plan.
type outcome struct {
	created   []string // pods
	lastGood  bool     // they have the last good template
	deleted   []departure
	refusal   *refusal // of a pod, in force after this reconcile
	conflicts []string // objects of somebody else that have our names
	refused   []error  // writes that make the pool Degraded
	undeleted int      // pods whose deletion was refused
	unscaled  error    // the refusal to write spec.replicas
	markErr   error    // of a pod that could not be annotated
	unmarked  string   // the last refusal of an annotation, until an attempt succeeds
	// skipped: a terminating pod of another owner had the name of a new pod, which needs another slot.
	skipped bool
	// overtaken: a pod was not deleted, because it has changed since the cache showed it.
	overtaken bool
	// recorded: spec.replicas has the number of workers that was decided.
	recorded bool
	// scaled: the write of that number has raised the generation.
	scaled bool
	// revised: the revision of a new template was created.
	revised bool
	// overridden are children that have other values than were written.
	overridden []*apply.Override
}

// execute writes the plan to the API server and notes every pod write in the
// ledger. All writes but that of the status start here.
func (r *Reconciler) execute(ctx context.Context, s state, p plan, book *ledger) (outcome, error) {
	out, err := r.carryOut(ctx, s, p, book)
	book.refused.finish(err == nil && s.settled)
	out.refused, out.unscaled, out.unmarked = book.refused.degrading(), book.refused[scaleWrite].err, book.marking.failure
	return out, err
}

func (r *Reconciler) carryOut(ctx context.Context, s state, p plan, book *ledger) (outcome, error) {
	out := outcome{refusal: book.refusal, lastGood: p.lastGood}
	for _, child := range s.children {
		if child.Foreign {
			out.conflicts = append(out.conflicts, child.Kind+" "+child.Name)
		}
	}
	if err := r.adopt(ctx, s.pool, p.adopt, book); err != nil {
		return out, err
	}
	if err := r.writeRevisions(ctx, s, p, book, &out); err != nil {
		return out, err
	}
	if err := r.writeChildren(ctx, s.pool, p, book, &out); err != nil {
		return out, err
	}
	if err := r.deletePods(ctx, s, p, book, &out); err != nil {
		return out, err
	}
	if s.yield.retry != nil {
		r.retryPod(ctx, s.yield.retry, s.now)
	}
	p.create = p.create[:max(len(p.create)-out.undeleted, 0)] // those pods keep their places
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
	if err := r.writeReplicas(ctx, s, book, &out); err != nil {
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
		renumber := func() error { return r.Client.Patch(ctx, latest, client.MergeFrom(before)) }
		if err := r.attempt(book, write{"renumber", "revision", latest.Name}, renumber); err != nil {
			return err
		}
	default:
		w := write{"create", "revision", p.revision.Name}
		err := r.try(book, w, func() error {
			err := r.Client.Create(ctx, p.revision.DeepCopy())
			out.revised = err == nil
			return w.wrap(err)
		})
		switch {
		case namespaceTerminates(err):
			book.closing = true
			return nil
		case apply.Refused(err):
			err = nil
		case apierrors.IsAlreadyExists(err):
			err = w.wrap(r.checkRevision(ctx, s.pool, p.revision, out))
		}
		if err != nil {
			return err
		}
	}
	for _, revision := range p.expired {
		if err := r.prune(ctx, revision, book); err != nil {
			return err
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
	if !apply.Owns(pool, &live) {
		out.conflicts = append(out.conflicts, "ControllerRevision "+revision.Name)
	}
	return nil
}

func (r *Reconciler) writeChildren(ctx context.Context, pool *v1alpha1.WorkerPool, p plan, book *ledger, out *outcome) error {
	for _, child := range p.children {
		err := r.try(book, write{"apply", child.Kind, child.Name}, func() error {
			written, err := r.answers.Apply(ctx, r.Client, client.ObjectKeyFromObject(pool), child)
			if written.Overridden != nil {
				out.overridden = append(out.overridden, written.Overridden)
			}
			return err
		})
		switch {
		case namespaceTerminates(err):
			book.closing = true
			return nil
		case apply.Refused(err):
		case child.Live == nil && apierrors.IsConflict(err):
			out.conflicts = append(out.conflicts, child.Kind+" "+child.Name) // created by another user meanwhile
		case err != nil:
			return err
		}
	}
	for _, object := range p.prune {
		if err := r.prune(ctx, object, book); err != nil {
			return err
		}
	}
	return nil
}

// prune deletes an object that the pool no longer needs.
func (r *Reconciler) prune(ctx context.Context, object client.Object, book *ledger) error {
	return r.attempt(book, write{"delete", kindOf(object), object.GetName()}, func() error {
		return r.Client.Delete(ctx, object, client.Preconditions{UID: new(object.GetUID())})
	})
}

func kindOf(object client.Object) string { return reflect.TypeOf(object).Elem().Name() }

// deletePods deletes by UID: a namesake that was made meanwhile is not ours to delete. A pod that goes because it does not
// run must be as the cache shows it, because it may have a job by now.
func (r *Reconciler) deletePods(ctx context.Context, s state, p plan, book *ledger, out *outcome) error {
	for _, d := range p.delete {
		uid := d.pod.UID
		required := client.Preconditions{UID: &uid}
		if !d.serving() && !d.foreign {
			required.ResourceVersion = &d.pod.ResourceVersion
		}
		options := &client.DeleteOptions{Preconditions: (*metav1.Preconditions)(&required)}
		if s.needsNoDrain(d.worker) || d.why == becauseHangs {
			options.GracePeriodSeconds = s.emptyGrace
		}
		w := write{"delete", "pod", d.pod.Name}
		err := r.try(book, w, func() error { return w.wrap(r.Client.Delete(ctx, d.pod, options)) })
		switch {
		case apply.Refused(err):
			out.undeleted++
			continue
		case apierrors.IsConflict(err) && !d.serving():
			out.overtaken = true
			continue
		case err != nil && !apply.Overtaken(err):
			return err
		}
		book.deleted[uid] = pending{pod: d.pod.Name, since: r.Clock.Now()}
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
	pool, revision := s.templateOfNewPods(p.lastGood)
	avoid := s.nodesToAvoid(revision)
	for i, slot := range p.create {
		pod := children.WorkerPod(pool, slot, revision)
		if s.transport.tls {
			children.MountWorkerKeys(pool, pod)
		}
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
		created, err := r.createInBudget(ctx, &s, pod, avoid)
		if errors.Is(err, errNoPlace) {
			return nil // the budget has the pool reconciled when there is one
		}
		switch uid := created.UID; {
		case err == nil:
			if i == 0 { // the others lose the same
				out.noteLostFields(s.pool, pod, created)
			}
			book.created[uid] = pending{pod: name, since: r.Clock.Now()}
			book.churn = append(book.churn, creation{uid, s.now, int(s.desired())})
			out.created = append(out.created, name)
		case namespaceTerminates(err):
			book.closing = true
			return nil
		case apply.Refused(err):
			out.refusal = refusedCreate(err, book.refusal, s.now)
			out.refusal.lastGood = p.lastGood
			return nil
		case apierrors.IsAlreadyExists(err):
			if err := r.nameTaken(ctx, s.pool, slot, name, book, out); err != nil {
				return err
			}
		default:
			book.verified = false // the pod may exist all the same: compare before the next decision
			return fmt.Errorf("create pod %s: %w", name, err)
		}
	}
	return nil
}

// createPod creates a pod that avoids some nodes. If a policy does not allow that, the pod avoids none.
func (r *Reconciler) createPod(ctx context.Context, pod *corev1.Pod, avoid []string) (*corev1.Pod, error) {
	if len(avoid) > 0 {
		other := avoiding(pod, avoid)
		if err := r.Client.Create(ctx, other); !apply.Refused(err) || room.Of(err.Error()) == room.InQuota {
			return other, err
		}
	}
	created := pod.DeepCopy()
	return created, r.Client.Create(ctx, created)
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
	case ownsPod(pool, &live):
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
	switch {
	case strings.Contains(err.Error(), "exceeded quota") || strings.Contains(err.Error(), "failed quota"):
		reason = v1alpha1.ReasonQuotaExceeded
	case apply.FromWebhook(err), !apierrors.IsInvalid(err) && !apierrors.IsBadRequest(err):
		reason = v1alpha1.ReasonPodForbidden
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
	return &refusal{reason: reason, message: apply.RefusalMessage([]error{err}), since: since, at: now, backoff: b}
}

func namespaceTerminates(err error) bool {
	return apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause)
}
