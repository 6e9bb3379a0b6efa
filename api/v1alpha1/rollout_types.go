package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// RolloutStrategy is how workers are replaced.
type RolloutStrategy struct {
	// The only type is RollingUpdate. The field exists so that you can copy the strategy of a Deployment. Defaults
	// to RollingUpdate.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self == 'RollingUpdate'",message="strategy.type must be RollingUpdate; to replace all workers at once, set strategy.rollingUpdate: {maxSurge: 0, maxUnavailable: 100%}"
	Type string `json:"type,omitempty"`

	// Limits how many workers are replaced at once. As in a Deployment, each limit is a number of workers or a
	// percentage of the desired number.
	// +optional
	RollingUpdate RollingUpdate `json:"rollingUpdate,omitzero"`

	// Starts one worker of a new template even if the pool needs none, and keeps it until it has been ready.
	//
	// The pool is not Ready before that, so Helm 4's `--wait` fails for a broken template even in a pool without jobs.
	// +optional
	TryTemplate bool `json:"tryTemplate,omitempty"`
}

// TemplateStatus says whether a template works.
type TemplateStatus struct {
	// Revision of the template. Its pods have this value in the label workpull.dev/revision.
	// +optional
	Revision string `json:"revision,omitempty"`

	// The state is Trying while the template's first pods start, or their jobs are compared with the last good template's.
	// It is Proven once a pod has been ready for spec.minReadySeconds and, if short jobs arrive, has confirmed one. It is
	// Failed if a pod failed before that, or if its pods fail jobs that the template of lastGoodRevision finishes. It is
	// Untried if the pool has needed no workers.
	// +optional
	State TemplateState `json:"state,omitempty"`

	// Reason of the last failure, as in the condition ReplicaFailure. Absent unless the state is Failed.
	// +optional
	Reason string `json:"reason,omitempty"`

	// Message of the last failure. It stays when the pod is gone.
	// +optional
	Message string `json:"message,omitempty"`

	// When the rollout of the template ended. For an hour from then, the pool can still go back to lastGoodRevision.
	// +optional
	RolledOutAt *metav1.Time `json:"rolledOutAt,omitempty"`
}

// TemplateState says whether a template works.
type TemplateState string

// Values of TemplateState.
const (
	TemplateTrying  TemplateState = "Trying"
	TemplateUntried TemplateState = "Untried"
	TemplateFailed  TemplateState = "Failed"
	TemplateProven  TemplateState = "Proven"
)

// RollingUpdate has the fields of a Deployment's rollingUpdate. Each is a number of workers, or a percentage of
// the desired number.
//
// +kubebuilder:validation:XValidation:rule="!has(self.maxSurge) || !has(self.maxUnavailable) || !string(self.maxSurge).matches('^0+%?$') || !string(self.maxUnavailable).matches('^0+%?$')",message="strategy.rollingUpdate.maxSurge and maxUnavailable must not both be 0"
type RollingUpdate struct {
	// Maximum number of pods above the desired number of workers. Old workers that are finishing their jobs count. A
	// percentage is rounded up. This field and maxUnavailable cannot both be 0. Defaults to 25%.
	// +optional
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self >= 0 && self <= 1000 : self.matches('^(100|[0-9]{1,2})%$')",message="strategy.rollingUpdate.maxSurge must be a number from 0 to 1000 or a percentage from 0% to 100%, such as 1 (without quotes) or 25%"
	MaxSurge *intstr.IntOrString `json:"maxSurge,omitempty"`

	// Maximum number of the desired workers that may be unavailable. Old workers that are finishing their jobs count as
	// unavailable. A percentage is rounded down. Defaults to 0, or to 1 if maxSurge is 0 or the cluster has no room for
	// another pod.
	// +optional
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self >= 0 && self <= 1000 : self.matches('^(100|[0-9]{1,2})%$')",message="strategy.rollingUpdate.maxUnavailable must be a number from 0 to 1000 or a percentage from 0% to 100%, such as 1 (without quotes) or 25%"
	MaxUnavailable *intstr.IntOrString `json:"maxUnavailable,omitempty"`
}

// Recycle says when a worker is replaced. Both limits can be set.
type Recycle struct {
	// Number of jobs after which a worker is replaced, including failed and snoozed jobs. It counts from the start of
	// the worker process.
	//
	// The worker can run a few more jobs before it is replaced.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 1000000000",message="recycle.maxJobs must be between 1 and 1000000000 jobs"
	MaxJobs *int32 `json:"maxJobs,omitempty"`

	// Age of the pod at which a worker is replaced, such as `24h`. It must be longer than a worker takes to start.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) >= duration('1m') && duration(self) <= duration('8760h')",message="recycle.maxAge must be a duration between 1m and 8760h, such as 24h"
	MaxAge *metav1.Duration `json:"maxAge,omitempty"`
}
