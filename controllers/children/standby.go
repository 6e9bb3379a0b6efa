package children

import (
	"cmp"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	coordinationv1ac "k8s.io/client-go/applyconfigurations/coordination/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	policyv1ac "k8s.io/client-go/applyconfigurations/policy/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

// StandbyObjects are what a Producer needs beside its workload when it has
// standbys. They stay, and do no harm, when it has none any more: the budget of
// one pod allows its eviction, and nobody looks at the Lease.
func StandbyObjects(p *v1alpha1.Producer) []Child {
	if !Standbys(p) {
		return nil
	}
	return []Child{lease(p), disruptionBudget(p)}
}

// lease is made empty: its fields are the pods', which may not create one.
func lease(p *v1alpha1.Producer) Child {
	name := LeaseName(p.Name)
	config := coordinationv1ac.Lease(name, p.Namespace).
		WithLabels(ProducerLabels(p.Name)).
		WithOwnerReferences(ownerReference(p, v1alpha1.ProducerKind))
	return newChild("Lease", name, config,
		func() *coordinationv1.Lease { return &coordinationv1.Lease{} }, coordinationv1ac.ExtractLease)
}

// disruptionBudget lets one pod at a time be evicted, so that a drain never
// takes the active pod and its standby together. Pods that are not ready serve
// nobody and may always go.
func disruptionBudget(p *v1alpha1.Producer) Child {
	name := ProducerName(p.Name)
	config := policyv1ac.PodDisruptionBudget(name, p.Namespace).
		WithLabels(ProducerLabels(p.Name)).
		WithOwnerReferences(ownerReference(p, v1alpha1.ProducerKind)).
		WithSpec(policyv1ac.PodDisruptionBudgetSpec().
			WithMaxUnavailable(intstr.FromInt32(1)).
			WithUnhealthyPodEvictionPolicy(policyv1.AlwaysAllow).
			WithSelector(metav1ac.LabelSelector().WithMatchLabels(ProducerSelector(p.Name))))
	return newChild("PodDisruptionBudget", name, config,
		func() *policyv1.PodDisruptionBudget { return &policyv1.PodDisruptionBudget{} }, policyv1ac.ExtractPodDisruptionBudget)
}

// spread prefers another node and another zone for each pod, unless the user has said how pods are spread.
// The pods of an older template do not count, because a rollout is about to remove them.
//
// The zone is no second constraint. The scheduler ignores all preferred constraints on a node that lacks the label of one
// of them, and many clusters have no zones.
func spread(p *v1alpha1.Producer, pod *corev1.PodSpec) {
	if len(pod.TopologySpreadConstraints) > 0 || pod.Affinity != nil && pod.Affinity.PodAntiAffinity != nil {
		return
	}
	ours, template := &metav1.LabelSelector{MatchLabels: ProducerSelector(p.Name)}, []string{appsv1.DefaultDeploymentUniqueLabelKey}
	pod.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{
		MaxSkew: 1, TopologyKey: corev1.LabelHostname, WhenUnsatisfiable: corev1.ScheduleAnyway, LabelSelector: ours, MatchLabelKeys: template,
	}}
	pod.Affinity = cmp.Or(pod.Affinity, &corev1.Affinity{})
	pod.Affinity.PodAntiAffinity = &corev1.PodAntiAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{
		Weight: 100, PodAffinityTerm: corev1.PodAffinityTerm{TopologyKey: corev1.LabelTopologyZone, LabelSelector: ours, MatchLabelKeys: template},
	}}}
}

// restartFrozen has the kubelet kill a producer that has been silent for about 10 s, unless the user has a liveness probe.
// A standby has taken over by then, but clients stay with the frozen process until its connections are closed.
func restartFrozen(p *v1alpha1.Producer, pod *corev1.PodSpec) {
	if p.Spec.Template != nil {
		if own := container(&p.Spec.Template.Spec, podenv.ProducerContainer); own != nil && own.LivenessProbe != nil {
			return
		}
	}
	probe := container(pod, podenv.ProducerContainer).LivenessProbe
	probe.PeriodSeconds, probe.TimeoutSeconds, probe.TerminationGracePeriodSeconds = 2, 3, new(int64(1))
}
