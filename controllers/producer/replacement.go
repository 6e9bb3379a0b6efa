package producer

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/apply"
)

// namedFields bounds the fields that an event names.
const namedFields = 3

// warnOfReplacement records what replaces the producer's pods, and what that costs,
// before the workload is applied.
func (r *Reconciler) warnOfReplacement(ctx context.Context, s state) error {
	pods := slices.DeleteFunc(slices.Clone(s.pods), func(p corev1.Pod) bool { return p.DeletionTimestamp != nil })
	i := slices.IndexFunc(s.children, func(o apply.Observed) bool {
		_, ok := workloadOf(o.Live)
		return ok && o.Wanted()
	})
	if i < 0 || len(pods) == 0 || len(s.invalid) > 0 || s.transport.holds(s.children[i]) {
		return nil
	}
	// The cache may not show yet that the workload was applied a moment ago.
	workload := s.children[i]
	live := workload.Empty()
	err := r.Live.Get(ctx, client.ObjectKeyFromObject(workload.Live), live)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("get %s %s: %w", workload.Kind, workload.Name, err)
	}
	// An admission policy may change what is written, so that nothing is replaced.
	next, err := workload.Write(ctx, r.Client, client.DryRunAll)
	if apply.Refused(err) {
		return nil // the status will say so
	}
	if err == nil && apiequality.Semantic.DeepEqual(podTemplateOf(live), podTemplateOf(next)) {
		return nil
	}
	fields, err := reasons(s, workload.Child, live)
	if err != nil {
		return err
	}
	// The number of jobs in the note changes between retries, so it is not part of the topic.
	topic := apply.Topic(s.producer, slices.Concat(fields, podNames(pods))...)
	r.Recorder.Eventf(s.producer, topic, corev1.EventTypeWarning, v1alpha1.EventPodsReplaced, "Replace", "%s", replacementNote(ctx, s.producer, fields, pods))
	return nil
}

// reasons names what replaces the pods: changes of the Producer and with them the stock
// image, or else changes of the workload that are undone.
func reasons(s state, wanted children.Child, live client.Object) ([]string, error) {
	all, err := children.TemplateChanges(s.producer, wanted, live)
	switch {
	case err != nil:
		return nil, err
	case len(s.changes) > 0 && slices.Contains(all, children.StockImageField) && !slices.Contains(s.changes, children.StockImageField):
		return append(slices.Clone(s.changes), children.StockImageField), nil
	case len(s.changes) > 0:
		return s.changes, nil
	case s.rendered != nil:
		return []string{wanted.Kind + " " + wanted.Name + " that the operator reverts"}, nil
	}
	return all, nil
}

// replacementNote says what replaces pods and how many jobs that costs.
func replacementNote(ctx context.Context, p *v1alpha1.Producer, fields []string, pods []corev1.Pod) string {
	if more := len(fields) - namedFields; more > 0 {
		fields = append(slices.Clone(fields[:namedFields]), fmt.Sprintf("and %d more", more))
	}
	noun := "pods"
	if len(pods) == 1 {
		noun = "pod"
	}
	note := fmt.Sprintf("replacing %s %s because of a change to %s", noun, strings.Join(podNames(pods), ", "), strings.Join(fields, ", "))
	place := volatileQueue(p)
	if place == "" {
		return note + "; accepted jobs are kept"
	}
	lost := 0
	for i := range pods {
		n, err := unfinished(ctx, &pods[i])
		if err != nil {
			return fmt.Sprintf("%s; the queue is %s, so unfinished jobs will be lost (cannot count them: %v)", note, place, err)
		}
		lost += n
	}
	return fmt.Sprintf("%s; the queue is %s, so unfinished jobs will be lost (currently %d)", note, place, lost)
}

func podNames(pods []corev1.Pod) []string {
	names := make([]string, len(pods))
	for i := range pods {
		names[i] = pods[i].Name
	}
	slices.Sort(names)
	return names
}
