package producer

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/apply"
)

// workload is what the status wants to know of the Deployment or StatefulSet.
type workload struct {
	rolledOut bool   // every pod is of the current template and available
	refused   string // why a pod cannot be created or deleted, or ""
	stuck     string // why the rollout does not go on, or ""
	// refusedSince is when the grace of a refusal begins. For a Deployment, that is the first refusal. For a
	// StatefulSet, it is its creation or the time when the producer became unavailable, whichever is later.
	refusedSince time.Time
	// events is the object whose events tell of refused pods, or nil where its status does.
	events client.Object
	// revision is the one that a StatefulSet wants of its pod, or "".
	revision string
}

// workloadOf looks at a live object; ok is false for any other kind.
func workloadOf(live client.Object) (w workload, ok bool) {
	switch o := live.(type) {
	case *appsv1.Deployment:
		want := ptr.Deref(o.Spec.Replicas, 1)
		refusal := deploymentSays(o, appsv1.DeploymentReplicaFailure, corev1.ConditionTrue)
		return workload{
			rolledOut: o.Status.ObservedGeneration >= o.Generation && o.Status.Replicas == want &&
				o.Status.UpdatedReplicas == want && o.Status.AvailableReplicas == want,
			refused: refusal.Message, refusedSince: refusal.LastTransitionTime.Time,
			stuck: deploymentSays(o, appsv1.DeploymentProgressing, corev1.ConditionFalse).Message,
		}, true
	case *appsv1.StatefulSet:
		want := ptr.Deref(o.Spec.Replicas, 1)
		return workload{
			rolledOut: o.Status.ObservedGeneration >= o.Generation && o.Status.Replicas == want &&
				o.Status.UpdatedReplicas == want && o.Status.AvailableReplicas == want,
			events: o, revision: o.Status.UpdateRevision,
		}, true
	}
	return workload{}, false
}

// keeps reports whether a StatefulSet has yet to delete a pod of an older template.
func (w *workload) keeps(pod corev1.Pod) bool {
	return w.revision != "" && pod.Labels[appsv1.StatefulSetRevisionLabel] != w.revision && pod.DeletionTimestamp == nil
}

// isWorkload reports whether a child runs the producer's pods, whether or not it exists.
func isWorkload(o apply.Observed) bool { return o.Kind == "Deployment" || o.Kind == "StatefulSet" }

// podTemplateOf returns what a live workload makes its pods from, nil for anything else.
func podTemplateOf(live client.Object) *corev1.PodTemplateSpec {
	switch o := live.(type) {
	case *appsv1.Deployment:
		return &o.Spec.Template
	case *appsv1.StatefulSet:
		return &o.Spec.Template
	}
	return nil
}

// deploymentSays returns a Deployment's condition if it has the status, and otherwise the zero value.
func deploymentSays(d *appsv1.Deployment, t appsv1.DeploymentConditionType, status corev1.ConditionStatus) appsv1.DeploymentCondition {
	i := slices.IndexFunc(d.Status.Conditions, func(c appsv1.DeploymentCondition) bool {
		return c.Type == t && c.Status == status
	})
	if i < 0 {
		return appsv1.DeploymentCondition{}
	}
	return d.Status.Conditions[i]
}

// recreation is a StatefulSet whose template of the claim is not what it should
// be. It cannot be changed: the claim is enlarged, and the StatefulSet made
// again while its pod runs on.
type recreation struct {
	name  string
	uid   types.UID
	claim string // its name
	size  resource.Quantity

	rendered *children.Rendering // what the pods were made from, where that is known
	pods     []corev1.Pod
}
