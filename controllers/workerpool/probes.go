package workerpool

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/internal/podenv"
)

// failsOwnProbeFrom returns from when a pod counts as failing a readiness probe of the user, or the zero time. A container
// that is not ready is starting until its probe has had the time to fail failureThreshold times.
func failsOwnProbeFrom(pod *corev1.Pod) (from time.Time) {
	if podstate.Ready(pod) {
		return from
	}
	containers := slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		i := slices.IndexFunc(containers, func(c corev1.Container) bool { return c.Name == status.Name })
		if i < 0 || status.Ready || status.State.Running == nil || status.Started != nil && !*status.Started {
			continue
		}
		probe := containers[i].ReadinessProbe
		if probe == nil || asksWorkpull(probe) {
			continue
		}
		at := status.State.Running.StartedAt.Add(seconds(probe.InitialDelaySeconds) + seconds(probe.PeriodSeconds)*time.Duration(probe.FailureThreshold))
		if from.IsZero() || at.Before(from) {
			from = at
		}
	}
	return from
}

// asksWorkpull reports whether a probe is the operator's. That one fails only if the worker takes no jobs anyway.
func asksWorkpull(probe *corev1.Probe) bool {
	get := probe.HTTPGet
	return get != nil && get.Path == podenv.ReadinessPath && get.Port.IntValue() == podenv.DefaultHealthPort
}
