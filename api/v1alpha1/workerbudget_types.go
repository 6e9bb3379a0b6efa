package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// WorkerBudgetSpec describes what the pools of a budget share.
//
// +kubebuilder:validation:XValidation:rule="!(self.resource == 'pods' || self.resource.contains('/')) || !string(self.limit).matches('^[0-9]{1,16}([.][0-9]{1,9})?(m|k|Ki|[MGTP]i?)?$') || string(self.limit).matches('^[0-9]+([kKMGTP]i?)?$')",fieldPath=".limit",message="limit must be a whole number for pods and for devices, such as 8; for a fraction of a core, set resource: cpu"
// +kubebuilder:validation:XValidation:rule="!(self.resource in ['pods', 'cpu']) || !string(self.limit).matches('^[0-9]{1,16}([.][0-9]{1,9})?(m|k|Ki|[MGTP]i?)?$') || quantity(string(self.limit)).compareTo(quantity('1M')) <= 0",fieldPath=".limit",message="limit must be at most 1000000 for pods and cpu, such as 8; for a size, set resource: memory"
// +kubebuilder:validation:XValidation:rule="!self.resource.matches('^(memory|ephemeral-storage|hugepages-[^/]*)$') || !string(self.limit).matches('^[0-9]{1,16}([.][0-9]{1,9})?(m|k|Ki|[MGTP]i?)?$') || quantity(string(self.limit)).compareTo(quantity('1Mi')) >= 0 || quantity(string(self.limit)).compareTo(quantity('0')) == 0",fieldPath=".limit",message="limit counts bytes for this resource, and must be 0 or at least 1Mi: write the unit Mi or Gi, such as 64Gi"
type WorkerBudgetSpec struct {
	// The resource that the pools share, such as `nvidia.com/gpu`, `cpu` or `memory`. A pod counts with what it
	// requests. With the default, `pods`, each pod counts as one.
	// +optional
	// +kubebuilder:default=pods
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=317
	// +kubebuilder:validation:XValidation:rule="self.matches('^(pods|cpu|memory|ephemeral-storage|hugepages-[0-9]+[KMG]i|[a-z0-9]([-a-z0-9.]*[a-z0-9])?/[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)$') && !self.startsWith('requests.') && !self.startsWith('limits.')",message="resource must be pods, or a name in the resources of a container, such as nvidia.com/gpu, cpu or memory, without the prefix requests. or limits."
	Resource corev1.ResourceName `json:"resource,omitempty"`

	// How much of the resource the pods of all pools may request together, such as `8` or `64Gi`. Pending and
	// terminating pods count too. When you lower it, surplus workers finish their jobs before they are removed.
	// The limit of pods or devices is a whole number. Write a fraction of a core as `1500m`.
	// +required
	// +kubebuilder:validation:XValidation:rule="string(self).matches('^[0-9]{1,16}([.][0-9]{1,9})?(m|k|Ki|[MGTP]i?)?$') && quantity(string(self)).compareTo(quantity('1Pi')) <= 0",message="limit must be between 0 and 1Pi, such as 8 or 64Gi"
	Limit resource.Quantity `json:"limit"`

	// How long a worker that has become ready keeps its place while its pool has jobs for it, even if another pool
	// waits. A longer time loses less to pod starts, and a shorter time lets pools wait less. Defaults to four times
	// the time that the pool's pods take to start, and at least 30.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 86400",message="minTurnSeconds must be between 1 and 86400 seconds"
	MinTurnSeconds *int32 `json:"minTurnSeconds,omitempty"`
}

// BudgetReference makes a pool a member of a WorkerBudget.
type BudgetReference struct {
	// Name of the WorkerBudget, which must be in the same namespace. While it does not exist, the pool gets no new pods.
	// +required
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]{0,48}[a-z0-9])?$')",message="budget.name must be the lower-case name of a WorkerBudget in the same namespace, such as gpus, without a namespace or a kind"
	Name string `json:"name"`

	// Weight of the pool when the pools need more than the limit. A pool with share 2 gets twice as much of the
	// resource as a pool with share 1. When pools have to take turns, its turns are twice as long.
	// +optional
	// +kubebuilder:default=1
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 1000",message="budget.share must be between 1 and 1000"
	Share int32 `json:"share,omitempty"`
}

// WorkerBudgetStatus is the state of a WorkerBudget as the operator last observed it.
type WorkerBudgetStatus struct {
	// The metadata.generation that this status describes. It is -1 in a new object, so that tools such as Helm
	// wait for the operator.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// How much of the resource the pools need together. It can be above the limit.
	// +optional
	Need *resource.Quantity `json:"need,omitempty"`

	// How much of the resource the pods of the pools request together.
	// +optional
	Used *resource.Quantity `json:"used,omitempty"`

	// The pools that name this budget.
	// +optional
	// +listType=map
	// +listMapKey=name
	Pools []BudgetPoolStatus `json:"pools,omitempty"`

	// The condition Ready.
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// BudgetPoolStatus is one pool's part of a budget. All amounts are in the unit of spec.resource.
type BudgetPoolStatus struct {
	// Name of the WorkerPool.
	// +required
	Name string `json:"name"`

	// Name of the pool's Producer.
	// +optional
	Producer string `json:"producer,omitempty"`

	// How much the pool needs for its jobs and its minReplicas, up to its maxReplicas. Idle and spare workers do not
	// count.
	// +required
	Need resource.Quantity `json:"need"`

	// How much the budget gives to the pool now. This includes idle and spare workers whose places no other pool needs.
	// +required
	Share resource.Quantity `json:"share"`

	// How much the pool's pods request. It is above the share while retired workers finish their jobs, and below it
	// while the pool waits for those of another pool.
	// +required
	Used resource.Quantity `json:"used"`
}

// WorkerBudget is an amount of a resource, such as GPUs, that pools of several Producers share. A pool joins it with
// spec.budget. The operator moves places between the pools as their jobs require, and interrupts no job for that.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=wb,categories=workpull;all
// +kubebuilder:validation:XValidation:rule="self.metadata.name.matches('^[a-z0-9]([-a-z0-9]{0,48}[a-z0-9])?$')",message="metadata.name must be at most 50 lower-case letters, digits or dashes, such as gpus"
// +kubebuilder:printcolumn:name="Resource",type=string,JSONPath=`.spec.resource`
// +kubebuilder:printcolumn:name="Limit",type=string,JSONPath=`.spec.limit`
// +kubebuilder:printcolumn:name="Used",type=string,JSONPath=`.status.used`
// +kubebuilder:printcolumn:name="Need",type=string,JSONPath=`.status.need`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
type WorkerBudget struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Desired state of the WorkerBudget.
	// +required
	Spec WorkerBudgetSpec `json:"spec"`

	// State of the WorkerBudget as the operator last observed it. Changes of the amounts are written at most every 5 s.
	// +optional
	// +kubebuilder:default={"observedGeneration":-1}
	Status WorkerBudgetStatus `json:"status,omitzero"`
}

// WorkerBudgetList is a list of WorkerBudgets.
//
// +kubebuilder:object:root=true
type WorkerBudgetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []WorkerBudget `json:"items"`
}
