package workerpool

import (
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/room"
)

// retryAnnotation is written to a producer's Deployment or StatefulSet so that its controller tries a refused pod again.
// By itself it waits for up to 17 minutes.
const retryAnnotation = "workpull.dev/retry-pod"

// observeProducer reads the producer's pods and its workload, which it returns too. The status of the Producer has room
// for one cause only.
func (r *Reconciler) observeProducer(ctx context.Context, s *state) (p room.Producer, workload client.Object, err error) {
	p = room.Producer{Name: s.pool.Spec.ProducerRef.Name, Down: s.producerWaits != ""}
	if !s.producer {
		return p, nil, nil
	}
	pods, err := r.producerPods(ctx, s.pool)
	if err != nil {
		return p, nil, err
	}
	var waits *corev1.Pod
	for i := range pods {
		switch pod := &pods[i]; {
		case pod.DeletionTimestamp != nil:
			p.Frees = p.Frees || freesRoom(pod, s.now)
		case podstate.Ended(pod), podstate.NodeLost(pod):
		case pod.Spec.NodeName != "":
			p.Pods = append(p.Pods, pod)
		case podstate.Unschedulable(pod) && (waits == nil || pod.Name < waits.Name):
			waits = pod
		}
	}
	if waits != nil {
		r.readVolumes(ctx, waits, s.now)
		_, p.Claim = r.rooms.ForPod(waits, p.Pods)
	}
	name := metav1.ObjectMeta{Namespace: s.pool.Namespace, Name: children.ProducerName(p.Name)}
	var deployment appsv1.Deployment
	err = r.Client.Get(ctx, client.ObjectKey{Namespace: name.Namespace, Name: name.Name}, &deployment)
	if client.IgnoreNotFound(err) != nil {
		return p, nil, fmt.Errorf("get Deployment %s: %w", name.Name, err)
	}
	// The refusals of a StatefulSet are in Events, which the Producer's status quotes.
	refusal, workload := s.producerWaits, &appsv1.StatefulSet{ObjectMeta: name}
	if err == nil {
		replicas := ptr.Deref(deployment.Spec.Replicas, 1)
		p.Surges, p.Rolls = len(p.Pods) >= int(replicas), deployment.Status.UpdatedReplicas < replicas
		refusal, workload = refusalOf(&deployment), &appsv1.Deployment{ObjectMeta: name}
	}
	if p.Claim == nil {
		p.Claim = room.ForRefusal(refusal)
	}
	return p, workload, nil
}

// observeWaiting compares the pool's unschedulable pods with the nodes. The oldest pod stands for all with its template and
// its message, because a thousand may wait.
func (r *Reconciler) observeWaiting(ctx context.Context, s *state) {
	type likeness struct{ revision, message string }
	alike := map[likeness][]*worker{}
	var placed []*corev1.Pod
	for i := range s.workers {
		switch w := &s.workers[i]; {
		case w.class == unscheduled && podstate.Unschedulable(w.pod):
			key := likeness{w.pod.Labels[v1alpha1.LabelRevision], room.WhyUnscheduled(w.pod)}
			alike[key] = append(alike[key], w)
		case w.class > finished && w.class != unscheduled:
			placed = append(placed, w.pod)
		}
	}
	for _, group := range alike {
		oldest := slices.MinFunc(group, func(a, b *worker) int { return a.pod.CreationTimestamp.Compare(b.pod.CreationTimestamp.Time) })
		r.readVolumes(ctx, oldest.pod, s.now)
		lack, claim := r.rooms.ForPod(oldest.pod, placed)
		for _, w := range group {
			if w.lack, w.claim = lack, claim; lack == room.OfLargerNode { // no other pod is in its way
				w.lack, w.tooLarge = room.None, true
			}
		}
	}
	if i := slices.IndexFunc(s.workers, func(w worker) bool { return !w.outdated && w.lack == room.OnNodes }); i >= 0 {
		s.newClaim = s.workers[i].claim
	}
}

func (r *Reconciler) readVolumes(ctx context.Context, pod *corev1.Pod, now time.Time) {
	if r.NodeStates != nil {
		r.NodeStates.ReadVolumes(ctx, pod, now)
	}
}

// ownClaim returns the claim of the pool's oldest pod that lacks room on the nodes. If no pod is pending, it returns that of a refused pod.
func (s *state) ownClaim() *room.Claim {
	var waits *worker
	pending := false
	for i := range s.workers {
		w := &s.workers[i]
		pending = pending || w.class == unscheduled
		if w.claim != nil && (waits == nil || w.pod.CreationTimestamp.Before(&waits.pod.CreationTimestamp)) {
			waits = w
		}
	}
	switch {
	case waits != nil:
		return waits.claim
	case !pending && s.refusal != nil:
		return room.ForRefusal(s.refusal.message)
	}
	return nil
}

func refusalOf(d *appsv1.Deployment) string {
	for _, c := range d.Status.Conditions {
		if c.Type == appsv1.DeploymentReplicaFailure && c.Status == corev1.ConditionTrue {
			return c.Message
		}
	}
	return ""
}

// retryPod has the controller of a workload try its refused pod now. After a failure, that controller's own backoff applies.
func (r *Reconciler) retryPod(ctx context.Context, workload client.Object, now time.Time) {
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, retryAnnotation, now.UTC().Format(time.RFC3339))
	if err := r.Client.Patch(ctx, workload, client.RawPatch(types.MergePatchType, patch)); client.IgnoreNotFound(err) != nil {
		ctrl.LoggerFrom(ctx).Info("Failed to request another try of the producer's pod", "reason", err.Error())
	}
}

// freesRoom reports whether a pod is about to end. One that takes longer may drain for hours, or be on a lost node.
func freesRoom(pod *corev1.Pod, now time.Time) bool {
	if pod.DeletionTimestamp == nil || podstate.NodeLost(pod) {
		return false
	}
	began := pod.DeletionTimestamp.Add(-time.Duration(ptr.Deref(pod.DeletionGracePeriodSeconds, 0)) * time.Second)
	return now.Sub(began) < time.Minute
}
