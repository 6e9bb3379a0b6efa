package producer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/internal/keys"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/untyped"
)

// namedPods bounds the pods that a message names.
const namedPods = 3

// transport is how far the pods are on their way to spec.security.transport. A pod has one transport, and cannot talk to pods with
// the other. So the pools are suspended first, then the producer is replaced, and then the pools resume. Each step follows from
// the pods that exist, so the operator may restart and the user may revert at any time.
type transport struct {
	asked    v1alpha1.Transport // by the spec or its default
	rendered v1alpha1.Transport // of the workload that is applied now; "" while it cannot be created for lack of keys
	// switching suspends the pools. oldWorkers and oldProducers are the names of the pods that it waits for.
	switching                bool
	oldWorkers, oldProducers []string
	deadline                 time.Time // when the first of them stops counting; zero for never

	volatile bool          // the queue loses its jobs with the pod, so a switch does not wait for the workers
	rotation keys.Rotation // zero without keys
	keysErr  error         // why the keys cannot be read or written, or nil
	newFiles bool          // other callers, lanes or periodic entries were written just now
}

// prepareTransport decides on the transport of the workload, and sets it in the spec that is rendered. It writes the keys first,
// because no pod may be created or stopped for keys that cannot be had.
func (r *Reconciler) prepareTransport(ctx context.Context, s *state) error {
	key, t := client.ObjectKeyFromObject(s.producer), &s.transport
	pods, err := r.allPods(ctx, key)
	if err != nil {
		return err
	}
	current, err := r.currentTransport(ctx, s.producer)
	if err != nil {
		return err
	}
	suspended := slices.ContainsFunc(s.producer.Status.Conditions, func(c metav1.Condition) bool { return c.Reason == v1alpha1.ReasonSwitchingTransport })
	t.volatile = s.producer.Spec.Queue.Postgres == nil && children.Claim(s.producer) == nil
	if s.mesh, err = r.observeMesh(ctx, s.producer, pods); err != nil {
		return err
	}
	r.ensureKeys(ctx, s, pods)
	t.decide(current, suspended, pods, s.now)
	s.producer.Spec.Security.Transport = cmp.Or(t.rendered, t.asked)
	return nil
}

// decide takes the next step of a switch. current is the workload's transport, or "" if there is none. suspended says whether
// the stored status has already suspended the pools.
func (t *transport) decide(current v1alpha1.Transport, suspended bool, pods []corev1.Pod, now time.Time) {
	target := t.asked
	lacksKeys := t.keysErr != nil                                 // the pods of either transport mount the callers
	if lacksKeys && (!suspended || keysReason(t.keysErr) != "") { // a temporary error delays a switch, and does not revert it
		target = current
	}
	if target == "" {
		return // a new Producer waits for its keys
	}
	t.findOldPods(target, pods, now)
	t.rendered = cmp.Or(current, target)
	t.switching = t.rendered != target || len(t.oldWorkers)+len(t.oldProducers) > 0
	if (t.volatile || suspended && len(t.oldWorkers) == 0) && !lacksKeys {
		t.rendered = target
	}
}

// holds reports whether the workload must stay as it is. New pods would lack their keys or their current callers, or the
// switch would replace them again. Its workers also need their producer to confirm their last jobs.
func (t *transport) holds(workload apply.Observed) bool {
	return t.keysErr != nil || workload.Live != nil && t.switching && t.rendered != t.asked
}

// findOldPods notes the pods that a switch waits for. It leaves out those that the operator would never remove, and those on
// lost nodes, which take many minutes to go.
func (t *transport) findOldPods(wanted v1alpha1.Transport, pods []corev1.Pod, now time.Time) {
	for i := range pods {
		pod := &pods[i]
		owner := metav1.GetControllerOfNoCopy(pod)
		if owner == nil || children.TransportOf(&pod.Spec) == wanted || podstate.Ended(pod) || podstate.NodeLost(pod) {
			continue
		}
		if end := pod.DeletionTimestamp; end != nil {
			if !now.Before(end.Time) {
				continue // its node is lost, or a finalizer holds it
			}
			if t.deadline.IsZero() || end.Time.Before(t.deadline) {
				t.deadline = end.Time
			}
		}
		switch {
		case owner.Kind == v1alpha1.WorkerPoolKind:
			t.oldWorkers = append(t.oldWorkers, pod.Name)
		case pod.Labels[v1alpha1.LabelComponent] == v1alpha1.ComponentProducer:
			t.oldProducers = append(t.oldProducers, pod.Name)
		}
	}
}

// progress says what a switch waits for.
func (t *transport) progress() string {
	what, names := "the producer to be replaced", t.oldProducers
	if len(t.oldWorkers) > 0 {
		what, names = "workers to finish their jobs and stop", t.oldWorkers
	}
	text := fmt.Sprintf("the pools are suspended for the switch to %s; waiting for %s", t.asked, what)
	if names = slices.Sorted(slices.Values(names)); len(names) > namedPods {
		names = append(names[:namedPods], "and more")
	}
	return strings.TrimSuffix(text+": "+strings.Join(names, ", "), ": ")
}

// currentTransport returns the transport of the workload, or "" if there is none.
func (r *Reconciler) currentTransport(ctx context.Context, p *v1alpha1.Producer) (v1alpha1.Transport, error) {
	workload := client.Object(&appsv1.Deployment{})
	if children.Claim(p) != nil {
		workload = &appsv1.StatefulSet{}
	}
	err := r.Client.Get(ctx, client.ObjectKey{Namespace: p.Namespace, Name: children.ProducerName(p.Name)}, workload)
	if err != nil { // a StatefulSet may be missing for a moment while its pod runs
		return p.Status.Transport, client.IgnoreNotFound(err)
	}
	return children.TransportOf(&podTemplateOf(workload).Spec), nil
}

// allPods returns the pods of a Producer and of its pools. They are the cache's own, and must not be changed.
func (r *Reconciler) allPods(ctx context.Context, producer client.ObjectKey) ([]corev1.Pod, error) {
	var pods corev1.PodList
	err := r.Client.List(ctx, &pods, client.InNamespace(producer.Namespace),
		client.MatchingLabels{v1alpha1.LabelProducer: producer.Name}, client.UnsafeDisableDeepCopy)
	if err != nil {
		return nil, fmt.Errorf("list the pods of Producer %s: %w", producer.Name, err)
	}
	return pods.Items, nil
}

// hasOtherTransport reports whether a worker's pod holds up a switch, or the removal of a deleted Producer's keys.
func (r *Reconciler) hasOtherTransport(ctx context.Context, producer client.ObjectKey, pod *corev1.Pod) bool {
	object := untyped.Object(v1alpha1.ProducerKind)
	if r.objects.Get(ctx, producer, object, client.UnsafeDisableDeepCopy) != nil {
		return hasKeys(*pod)
	}
	asked, _, _ := unstructured.NestedString(object.Object, "spec", "security", "transport")
	return children.TransportOf(&pod.Spec) != cmp.Or(v1alpha1.Transport(asked), v1alpha1.TransportMutualTLS)
}
