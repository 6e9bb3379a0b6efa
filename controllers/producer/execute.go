package producer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/internal/podenv"
)

// outcome is what came of a plan.
type outcome struct {
	applied   []string
	deleted   []string
	activated string   // the pod that was labelled as the active one, or ""
	enlarged  string   // the claim that was enlarged, or ""
	tuned     []string // what pods go on with, in words
	conflicts []string
	// overridden are children that have other values than were written.
	overridden  []*apply.Override
	refused     []error // requests for children
	unprotected error   // the refusal to annotate the claim
	keysRefused bool
	// refusedRelays has the errors for relays' children that the API server refused, by name. They fail only the sources that need them.
	refusedRelays map[string]error
}

// execute writes the plan to the API server. A child that is refused does not
// keep the others from being made.
func (r *Reconciler) execute(ctx context.Context, producer *v1alpha1.Producer, p plan) (outcome, error) {
	out := outcome{conflicts: p.conflicts, refusedRelays: map[string]error{}}
	var failed []error
	note := func(err error) {
		switch {
		case err == nil:
		case apply.Refused(err):
			out.refused = append(out.refused, err)
		default:
			failed = append(failed, err)
		}
	}
	note(p.forbidden)
	if out.keysRefused = keysReason(p.keysErr) != ""; !out.keysRefused {
		note(p.keysErr)
	}
	for i, child := range slices.Concat(p.apply, p.relays) {
		written, err := r.answers.Apply(ctx, r.Client, client.ObjectKeyFromObject(producer), child)
		if written.Overridden != nil {
			out.overridden = append(out.overridden, written.Overridden)
		}
		switch {
		case err == nil && !written.Changed:
		case err == nil:
			out.applied = append(out.applied, child.Kind+" "+child.Name)
		case apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause):
			return out, nil // the namespace is being deleted, so a retry cannot succeed
		case child.Live == nil && apierrors.IsConflict(err) && !apply.Refused(err):
			out.conflicts = append(out.conflicts, child.Kind+" "+child.Name) // a stranger's, made meanwhile
		case i >= len(p.apply) && apply.Refused(err):
			out.refusedRelays[child.Name] = err
		case apply.Refuses(err, "spec.loadBalancerClass"):
			note(fmt.Errorf("the class of a load balancer cannot be changed; delete Service %s, and the operator creates it again: %w", child.Name, err))
		default:
			note(err)
		}
	}
	for _, child := range p.unwanted {
		name, err := r.deleteChild(ctx, child)
		if err == nil {
			out.deleted = append(out.deleted, name)
		}
		note(ignoreGone(err))
	}
	if p.recreate != nil {
		enlarged, err := r.enlarge(ctx, producer.Namespace, p)
		out.enlarged = enlarged
		note(err)
	}
	for _, role := range p.roles {
		err := r.label(ctx, role)
		if err == nil && role.role == v1alpha1.RoleActive {
			out.activated = role.pod.Name
		}
		note(err)
	}
	for _, t := range p.tune {
		err := r.tune(ctx, producer, t.pod)
		if err == nil {
			out.tuned = append(out.tuned, fmt.Sprintf("updated pod %s without a restart: %s", t.pod.Name, strings.Join(t.fields, ", ")))
		}
		note(err)
	}
	if err := r.protectClaim(ctx, p.claim); apply.Refused(err) {
		out.unprotected = err
	} else {
		note(client.IgnoreNotFound(err))
	}
	return out, errors.Join(failed...)
}

// deleteChild deletes the object that was observed, and no later one of its name. It returns the object's kind and name.
func (r *Reconciler) deleteChild(ctx context.Context, child client.Object) (string, error) {
	kind, err := r.Client.GroupVersionKindFor(child)
	name := kind.Kind + " " + child.GetName()
	if err == nil {
		err = r.Client.Delete(ctx, child, client.Preconditions{UID: new(child.GetUID())})
	}
	if err != nil {
		return name, fmt.Errorf("delete %s: %w", name, err)
	}
	return name, nil
}

// label writes the role of a pod. A Deployment removes the pod with the highest deletion cost last, so a rollout changes the
// active pod once, and a removed standby not at all.
func (r *Reconciler) label(ctx context.Context, role roleOf) error {
	cost := "0"
	if role.role == v1alpha1.RoleActive {
		cost = "1"
	}
	marks := metav1.ObjectMeta{Labels: map[string]string{v1alpha1.LabelRole: role.role}, Annotations: map[string]string{corev1.PodDeletionCost: cost}}
	if err := r.mark(ctx, role.pod, marks); err != nil {
		return fmt.Errorf("label pod %s as %s: %w", role.pod.Name, role.role, err)
	}
	return nil
}

// tune writes the Producer's settings on a pod, whose program follows them.
func (r *Reconciler) tune(ctx context.Context, producer *v1alpha1.Producer, pod *corev1.Pod) error {
	settings, err := children.SettingsAnnotation(producer)
	if err != nil {
		return err
	}
	if err := r.mark(ctx, pod, metav1.ObjectMeta{Annotations: map[string]string{podenv.SettingsAnnotation: settings}}); err != nil {
		return fmt.Errorf("write the settings to pod %s: %w", pod.Name, err)
	}
	return nil
}

// mark writes labels and annotations of the pod that was observed, and of no later one
// of its name. A pod that is gone has none.
func (r *Reconciler) mark(ctx context.Context, observed *corev1.Pod, marks metav1.ObjectMeta) error {
	marks.UID = observed.UID
	patch, err := json.Marshal(map[string]any{"metadata": marks})
	if err != nil {
		return err
	}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: observed.Namespace, Name: observed.Name}}
	err = r.Client.Patch(ctx, pod, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(children.FieldOwner))
	return ignoreGone(err)
}

// ignoreGone drops the error of a write to an object that is gone.
func ignoreGone(err error) error {
	if apply.Refused(err) {
		return err
	}
	return client.IgnoreNotFound(err)
}

// enlarge lets the claim ask for the size, and deletes the StatefulSet, whose
// template of the claim cannot be changed, without its pod. It is made again,
// with that pod, when it is gone.
func (r *Reconciler) enlarge(ctx context.Context, namespace string, p plan) (enlarged string, err error) {
	var claim corev1.PersistentVolumeClaim
	name, size := p.recreate.claim, p.recreate.size
	err = r.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &claim)
	switch {
	case apierrors.IsNotFound(err): // it will be made with the new size
	case err != nil:
		return "", fmt.Errorf("get PersistentVolumeClaim %s: %w", name, err)
	default:
		has := claim.Spec.Resources.Requests[corev1.ResourceStorage]
		if has.Cmp(size) >= 0 {
			break
		}
		before := claim.DeepCopy()
		claim.Spec.Resources.Requests[corev1.ResourceStorage] = size
		if err := r.Client.Patch(ctx, &claim, client.MergeFrom(before)); err != nil {
			return "", fmt.Errorf("expand PersistentVolumeClaim %s to %s: %w", name, size.String(), err)
		}
		enlarged = name
	}
	if err := r.keepRendering(ctx, p.recreate); err != nil {
		return enlarged, err
	}
	set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: p.recreate.name}}
	err = r.Client.Delete(ctx, set, client.PropagationPolicy(metav1.DeletePropagationOrphan),
		client.Preconditions{UID: &p.recreate.uid})
	if ignoreGone(err) != nil {
		return enlarged, fmt.Errorf("delete StatefulSet %s to recreate it: %w", p.recreate.name, err)
	}
	return enlarged, nil
}

// keepRendering notes on the pods what they were made from, which goes with the
// StatefulSet. The next one gets the same template, and keeps them.
func (r *Reconciler) keepRendering(ctx context.Context, again *recreation) error {
	if again.rendered == nil {
		return nil
	}
	text, err := again.rendered.Annotation()
	if err != nil || text == "" {
		return err
	}
	for i := range again.pods {
		if err := r.mark(ctx, &again.pods[i], metav1.ObjectMeta{Annotations: map[string]string{children.RenderedAnnotation: text}}); err != nil {
			return fmt.Errorf("record the template on pod %s: %w", again.pods[i].Name, err)
		}
	}
	return nil
}
