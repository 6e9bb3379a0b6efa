package v1alpha1

import "time"

// EvictionSafe says when a worker may be evicted.
//
// +kubebuilder:validation:Enum=Always;OnUpgrade;Never
type EvictionSafe string

const (
	// EvictionSafeAlways lets node autoscalers and node drains evict every worker.
	EvictionSafeAlways EvictionSafe = "Always"
	// EvictionSafeOnUpgrade lets node drains evict every worker, and node autoscalers only idle ones.
	EvictionSafeOnUpgrade EvictionSafe = "OnUpgrade"
	// EvictionSafeNever lets nothing evict a worker. A node drain waits until its jobs are finished.
	EvictionSafeNever EvictionSafe = "Never"
)

// autoscalerGrace is the longest grace period that Cluster Autoscaler gives a pod by default.
const autoscalerGrace = 10 * time.Minute

// Eviction says what may evict the workers of a pool.
type Eviction struct {
	// Always lets node autoscalers and node drains evict any worker. OnUpgrade lets node drains evict any worker,
	// and node autoscalers only idle workers. Never refuses evictions with a PodDisruptionBudget: workers on a
	// cordoned node are deleted when they have finished their jobs. A change applies to existing pods and restarts
	// none. Defaults to OnUpgrade, or to Always if drain.timeout is at most 10m. Without drain.timeout, it is also
	// Always on GKE Autopilot, and for a template that selects GKE's Spot nodes.
	// +optional
	Safe EvictionSafe `json:"safe,omitempty"`
}

// EvictionSafe returns eviction.safe or its default. The default is not stored, because it follows drain.timeout.
func (s *WorkerPoolSpec) EvictionSafe() EvictionSafe {
	switch {
	case s.Eviction.Safe != "":
		return s.Eviction.Safe
	case s.Drain.Timeout == nil && !selectsSpot(&s.Template.Spec), orZero(s.Drain.Timeout).Duration > autoscalerGrace:
		return EvictionSafeOnUpgrade
	default:
		return EvictionSafeAlways
	}
}
