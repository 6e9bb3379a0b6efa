package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// RolloutStrategy is how workers are replaced.
type RolloutStrategy struct {
	// Type can only be RollingUpdate. It exists so that the strategy of a Deployment can be copied.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self == 'RollingUpdate'",message="strategy.type must be RollingUpdate; to replace all workers at once, set strategy.rollingUpdate: {maxSurge: 0, maxUnavailable: 100%}"
	Type string `json:"type,omitempty"`

	// RollingUpdate limits how many workers are replaced at once.
	// +optional
	RollingUpdate RollingUpdate `json:"rollingUpdate,omitzero"`
}

// RollingUpdate has the fields of a Deployment's rollingUpdate. Each is a number of workers, or a percentage of
// the desired number.
//
// +kubebuilder:validation:XValidation:rule="!has(self.maxSurge) || !has(self.maxUnavailable) || !string(self.maxSurge).matches('^0+%?$') || !string(self.maxUnavailable).matches('^0+%?$')",message="strategy.rollingUpdate.maxSurge and maxUnavailable must not both be 0"
type RollingUpdate struct {
	// MaxSurge is how many pods there may be above the desired number of workers, including older ones that
	// finish their jobs. The default is 25%. A percentage is rounded up.
	// +optional
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self >= 0 && self <= 1000 : self.matches('^(100|[0-9]{1,2})%$')",message="strategy.rollingUpdate.maxSurge must be a number from 0 to 1000 or a percentage from 0% to 100%"
	MaxSurge *intstr.IntOrString `json:"maxSurge,omitempty"`

	// MaxUnavailable is how many of the desired workers may be missing. By default none is, unless maxSurge is 0
	// or the cluster has no room for another pod: then one is. A percentage is rounded down.
	// +optional
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self >= 0 && self <= 1000 : self.matches('^(100|[0-9]{1,2})%$')",message="strategy.rollingUpdate.maxUnavailable must be a number from 0 to 1000 or a percentage from 0% to 100%"
	MaxUnavailable *intstr.IntOrString `json:"maxUnavailable,omitempty"`
}

// Recycle says when a worker is replaced. Both limits can be set.
type Recycle struct {
	// MaxJobs is the number of jobs that the worker process does, including rejected ones. It can do some more
	// before it is replaced.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 1000000000",message="recycle.maxJobs must be between 1 and 1000000000 jobs"
	MaxJobs *int32 `json:"maxJobs,omitempty"`

	// MaxAge is the age of the pod.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) >= duration('1m') && duration(self) <= duration('8760h')",message="recycle.maxAge must be a duration between 1m and 8760h, such as 24h"
	MaxAge *metav1.Duration `json:"maxAge,omitempty"`
}
