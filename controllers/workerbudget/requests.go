package workerbudget

import (
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	podresource "k8s.io/component-helpers/resource"
)

// largest bounds an amount, so that sums do not overflow. It is above every valid limit.
const largest = 1<<50 + 1

// Requests returns what the scheduler reserves for a pod, and 1 for the resource "pods". The pod may come straight
// from a template: a limit without a request counts as the request, as it does for the API server.
func Requests(pod *corev1.Pod) corev1.ResourceList {
	spec := corev1.PodSpec{
		Containers: withRequests(pod.Spec.Containers), InitContainers: withRequests(pod.Spec.InitContainers),
		Resources: pod.Spec.Resources, Overhead: pod.Spec.Overhead,
	}
	requests := podresource.PodRequests(&corev1.Pod{Spec: spec}, podresource.PodResourcesOptions{})
	if spec.Resources != nil {
		requests = overLimits(corev1.ResourceRequirements{Requests: requests, Limits: spec.Resources.Limits})
	}
	requests[corev1.ResourcePods] = *resource.NewQuantity(1, resource.DecimalSI)
	return requests
}

// Add adds requests to a sum.
func Add(sum, requests corev1.ResourceList) {
	for name, amount := range requests {
		total := sum[name]
		total.Add(amount)
		sum[name] = total
	}
}

func withRequests(containers []corev1.Container) []corev1.Container {
	out := make([]corev1.Container, len(containers))
	for i := range containers {
		out[i].RestartPolicy, out[i].Resources.Requests = containers[i].RestartPolicy, overLimits(containers[i].Resources)
	}
	return out
}

// overLimits returns the requests, and the limit of each resource that has no request.
func overLimits(r corev1.ResourceRequirements) corev1.ResourceList {
	out := corev1.ResourceList{}
	maps.Copy(out, r.Limits)
	maps.Copy(out, r.Requests)
	return out
}

// unit converts between quantities of a resource and whole numbers. As in the scheduler, cpu counts in thousandths.
type unit struct {
	resource corev1.ResourceName
	format   resource.Format
}

func (u unit) scale() resource.Scale {
	if u.resource == corev1.ResourceCPU {
		return resource.Milli
	}
	return 0
}

func (u unit) amount(q resource.Quantity) int64 {
	if q.Cmp(*resource.NewScaledQuantity(largest, u.scale())) > 0 {
		return largest
	}
	return max(q.ScaledValue(u.scale()), 0)
}

func (u unit) in(list corev1.ResourceList) int64 { return u.amount(list[u.resource]) }

func (u unit) quantity(amount int64) *resource.Quantity {
	q := resource.NewScaledQuantity(amount, u.scale())
	q.Format = u.format
	return q
}
