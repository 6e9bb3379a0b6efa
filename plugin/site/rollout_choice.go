package site

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/workpull/operator/api/v1alpha1"
)

// revision is a stored template of a pool.
type revision struct {
	name   string
	number int64
	// content is without the mark of a restart, which makes no other release.
	content struct {
		Template                      corev1.PodTemplateSpec
		Membership, Handler, Settings any
	}
}

func (r revision) sameRelease(other revision) bool {
	return apiequality.Semantic.DeepEqual(r.content, other.content)
}

// Accept keeps a pool from going back from spec.template, and returns that template's revision.
func (o *Object) Accept(ctx context.Context) (string, error) {
	t, err := o.template()
	if err != nil {
		return "", err
	}
	if t.State == v1alpha1.TemplateFailed && t.Reason != v1alpha1.ReasonJobsFail {
		return "", fmt.Errorf("the template of %s fails with %s, and only failed jobs can be accepted: %s", o, t.Reason, t.Message)
	}
	return t.Revision, o.annotate(ctx, v1alpha1.AnnotationAccept, &t.Revision)
}

// Undo gives a pool's workers a revision in place of spec.template, and returns its name. The argument is a name, a
// number, or "" for the previous release. A repetition goes no further back.
func (o *Object) Undo(ctx context.Context, to string) (string, error) {
	t, err := o.template()
	if err != nil {
		return "", err
	}
	status := &o.Pool.Status
	if to == "" && status.UndoneRevision != "" {
		return t.Revision, nil
	}
	all, err := o.revisions(ctx)
	if err != nil {
		return "", err
	}
	if len(all) == 0 || all[0].name != cmp.Or(status.UndoneRevision, t.Revision) {
		return "", fmt.Errorf("the operator has not stored the latest template of %s yet: try again", o)
	}
	i := slices.IndexFunc(all, func(r revision) bool { return r.name == to || strconv.FormatInt(r.number, 10) == to })
	if to == "" {
		i = previousRelease(all, status)
	}
	switch {
	case i == 0:
		return all[0].name, o.annotate(ctx, v1alpha1.AnnotationUndo, nil)
	case i > 0:
		return all[i].name, o.annotate(ctx, v1alpha1.AnnotationUndo, new(fmt.Sprintf("%s/%d", all[i].name, all[0].number)))
	case to == "":
		return "", fmt.Errorf("%s keeps no earlier template that has neither failed nor been rolled back: apply one, or pass --to-revision with one of %s", o, listOf(all))
	}
	return "", fmt.Errorf("%s has no revision %q: want one of %s", o, to, listOf(all))
}

// previousRelease returns the index of the revision that undoes the first one, or -1.
func previousRelease(all []revision, status *v1alpha1.WorkerPoolStatus) int {
	fit := func(r revision) bool {
		return !r.sameRelease(all[0]) && !slices.Contains(status.RejectedRevisions, r.name)
	}
	for _, name := range append([]string{status.LastGoodRevision}, status.OlderRevisions...) {
		if i := slices.IndexFunc(all, func(r revision) bool { return r.name == name }); i >= 0 && fit(all[i]) {
			return i
		}
	}
	return slices.IndexFunc(all, func(r revision) bool { // the latest restart of a release stands for it
		return fit(r) && fit(all[slices.IndexFunc(all, r.sameRelease)])
	})
}

func listOf(all []revision) string {
	names := make([]string, len(all))
	for i, r := range all {
		names[i] = fmt.Sprintf("%d (%s)", r.number, r.name)
	}
	return strings.Join(names, ", ")
}

// Follows reads a pool again, and reports whether its status shows the revision that Accept or Undo has returned.
func (o *Object) Follows(ctx context.Context, revision string) bool {
	if o.read(ctx) != nil {
		return false
	}
	status := &o.Pool.Status
	accepted := o.Pool.Annotations[v1alpha1.AnnotationAccept] == revision
	return status.Template != nil && status.Template.Revision == revision && (!accepted || status.LastGoodRevision == revision)
}

// template returns the state of a pool's template. The operator keeps none for an invalid spec.
func (o *Object) template() (*v1alpha1.TemplateStatus, error) {
	if c := meta.FindStatusCondition(o.Pool.Status.Conditions, v1alpha1.ConditionDegraded); c != nil && c.Reason == v1alpha1.ReasonInvalidSpec {
		return nil, fmt.Errorf("%s is invalid, so correct its manifest: %s", o, c.Message)
	}
	if o.Pool.Status.Template == nil {
		return nil, fmt.Errorf("the status of %s names no template: check that the operator runs", o)
	}
	return o.Pool.Status.Template, nil
}

// revisions returns those of a pool, the newest first.
func (o *Object) revisions(ctx context.Context) (all []revision, _ error) {
	list, err := o.cluster.objects.Resource(appsv1.SchemeGroupVersion.WithResource("controllerrevisions")).Namespace(o.cluster.namespace).
		List(ctx, metav1.ListOptions{LabelSelector: v1alpha1.LabelPool + "=" + o.Name})
	if err != nil {
		return nil, o.cluster.failed(err)
	}
	for _, item := range list.Items {
		var stored appsv1.ControllerRevision
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(item.Object, &stored); err != nil {
			return nil, fmt.Errorf("read ControllerRevision %s: %w", item.GetName(), err)
		}
		r := revision{name: stored.Labels[v1alpha1.LabelRevision], number: stored.Revision}
		if metav1.IsControlledBy(&stored, o.Pool) && json.Unmarshal(stored.Data.Raw, &r.content) == nil {
			delete(r.content.Template.Annotations, v1alpha1.AnnotationRestartedAt)
			all = append(all, r)
		}
	}
	slices.SortFunc(all, func(a, b revision) int { return cmp.Compare(b.number, a.number) })
	return all, nil
}

// annotate sets an annotation of the object, or removes it if the value is nil.
func (o *Object) annotate(ctx context.Context, key string, value *string) error {
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"annotations": map[string]*string{key: value}}})
	if err != nil {
		return err
	}
	if err := patchUnowned(ctx, o.resource(), o.Name, patch); err != nil {
		return o.cluster.failed(err)
	}
	return nil
}
