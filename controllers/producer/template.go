package producer

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/podstate"
)

// tuning is a pod that takes up other settings while it runs.
type tuning struct {
	pod    *corev1.Pod
	fields []string // that changed
}

// observeWorkload finds out what the workload should be, beside what there is.
func (r *Reconciler) observeWorkload(s *state) error {
	i := slices.IndexFunc(s.children, isWorkload)
	if i < 0 || s.children[i].Foreign {
		return nil
	}
	workload := &s.children[i]
	if err := r.observeTemplate(s, workload); err != nil || workload.Live == nil {
		return err
	}
	err := workload.KeepClaim(workload.Live)
	if err == nil {
		workload.Current, err = r.answers.Current(client.ObjectKeyFromObject(s.producer), workload.Child, workload.Live)
	}
	return err
}

// observeTemplate decides whether the pods keep their template. It is rendered again only
// for a change of the spec that shows in the pods, and that no running program can take
// up. So an upgrade of the operator replaces no pod (docs/decisions/010).
func (r *Reconciler) observeTemplate(s *state, workload *apply.Observed) error {
	pods := slices.DeleteFunc(slices.Clone(s.pods), func(p corev1.Pod) bool { return p.DeletionTimestamp != nil })
	rendered := renderingOf(*workload, pods)
	if rendered == nil {
		return nil
	}
	s.rendered = rendered
	others, settings, err := rendered.Changes(s.producer)
	if err != nil {
		return fmt.Errorf("compare the template of Producer %s: %w", s.producer.Name, err)
	}
	// Only a sidecar makes the callers show in the pods. They are no reason to lose the jobs of a volatile queue.
	if s.mesh.outdated(s.producer) && rendered.Spec.Intake.Auth == nil && volatileQueue(s.producer) == "" {
		others = append(others, "spec.intake.auth")
	}
	if s.changes = others; len(others) > 0 {
		return nil // the pods are replaced, and begin with the settings
	}
	if s.changes = settings; len(settings) > 0 && len(pods) == 0 {
		return nil
	}
	var untuned []tuning
	for j := range pods {
		if missing := rendered.MissingSettings(s.producer, &pods[j]); len(missing) > 0 {
			untuned = append(untuned, tuning{&pods[j], missing.Fields()})
		}
	}
	s.changes, s.untuned = nil, untuned
	if rendered, err = r.asFound(s, workload, rendered, pods); err != nil {
		return err
	}
	workload.Child, err = rendered.Workload(s.producer)
	return err
}

// found is the template of a workload when this process saw it first.
type found struct {
	workload types.UID
	rendered *children.Rendering // that the template stands for
	template *children.Rendering // nil where the workload should be as it was rendered
}

// asFound is the Rendering with the template that the workload had when this process saw it
// first, if a pod ran then. Another template may come from a policy that is gone since. To
// apply the original one would replace the pod, which an operator that starts never does.
// What somebody changes while the operator runs is undone.
func (r *Reconciler) asFound(s *state, workload *apply.Observed, rendered *children.Rendering, pods []corev1.Pod) (*children.Rendering, error) {
	if workload.Live == nil {
		return rendered, nil
	}
	key := client.ObjectKeyFromObject(s.producer)
	r.mu.Lock()
	defer r.mu.Unlock()
	first, seen := r.found[key]
	if !seen || first.workload != workload.Live.GetUID() || !first.rendered.Same(rendered) {
		first = found{workload: workload.Live.GetUID(), rendered: rendered}
		if !seen && slices.ContainsFunc(pods, runs) {
			var err error
			if first.template, err = rendered.AsFound(workload.Child, workload.Live); err != nil {
				return nil, err
			}
		}
		if r.found == nil {
			r.found = map[client.ObjectKey]found{}
		}
		r.found[key] = first
	}
	if first.template != nil {
		return first.template, nil
	}
	return rendered, nil
}

// runs reports whether the producer's program runs in the pod.
func runs(pod corev1.Pod) bool {
	c := podstate.Container(&pod, v1alpha1.ProducerContainer)
	return c != nil && c.State.Running != nil
}

// forget drops what is remembered of a Producer that is gone.
func (r *Reconciler) forget(producer client.ObjectKey) {
	r.notes.Forget(producer)
	r.refusals.Forget(producer)
	r.unready.Forget(producer)
	r.answers.Forget(producer)
	r.relays.Forget(producer)
	r.laneWarnings.Delete(producer)
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.found, producer)
	delete(r.queuePods, producer)
}

// renderingOf finds out what the pods were made from. It is nil where that is not known,
// and the template is rendered again.
func renderingOf(workload apply.Observed, pods []corev1.Pod) *children.Rendering {
	if workload.Live == nil { // a StatefulSet that is made again beside its pod
		return renderingOfPods(pods)
	}
	return children.RenderingOf(workload.Live)
}

// renderingOfPods returns the Rendering that one of the pods is annotated with, or nil.
func renderingOfPods(pods []corev1.Pod) *children.Rendering {
	for i := range pods {
		if rendered := children.RenderingOf(&pods[i]); rendered != nil {
			return rendered
		}
	}
	return nil
}
