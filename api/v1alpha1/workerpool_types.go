package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// WorkerPoolSpec says which workers there should be.
//
// +kubebuilder:validation:XValidation:rule="!has(self.minReadySeconds) || !has(self.progressDeadlineSeconds) || self.minReadySeconds < self.progressDeadlineSeconds",message="progressDeadlineSeconds (600 by default) must be greater than minReadySeconds"
// +kubebuilder:validation:XValidation:rule="!has(self.template.spec) || !has(self.template.spec.terminationGracePeriodSeconds) || self.template.spec.terminationGracePeriodSeconds <= 30 || !self.drain.timeout.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') || self.template.spec.terminationGracePeriodSeconds <= duration(self.drain.timeout).getSeconds() + 5",message="template.spec.terminationGracePeriodSeconds is longer than drain.timeout, after which a job is ended: set drain.timeout",messageExpression="'template.spec.terminationGracePeriodSeconds is %s, but a job is ended after drain.timeout (%s): set drain.timeout: %ss'.format([string(self.template.spec.terminationGracePeriodSeconds), self.drain.timeout, string(self.template.spec.terminationGracePeriodSeconds)])"
type WorkerPoolSpec struct {
	// ProducerRef names the Producer, in the same namespace, whose jobs the
	// workers do.
	// +required
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="producerRef is immutable; create another WorkerPool for the other Producer"
	ProducerRef ProducerReference `json:"producerRef"`

	// Replicas is the number of worker pods. The user, kubectl scale or an
	// autoscaler that uses /scale owns it. With autoscaling the operator writes
	// its own number here, so leave it out of the manifest.
	// +optional
	// +kubebuilder:default=1
	// +kubebuilder:validation:XValidation:rule="self >= 0 && self <= 1000",message="replicas must be between 0 and 1000"
	Replicas *int32 `json:"replicas,omitempty"`

	// Autoscaling lets the operator set the number of workers. Without it the pool has
	// spec.replicas of them.
	// +optional
	Autoscaling *Autoscaling `json:"autoscaling,omitempty"`

	// Weight orders the pools of a Producer. Those of a greater weight get jobs first, and grow first.
	// Existing pods keep their weight.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 0 && self <= 1000",message="weight must be between 0 and 1000"
	Weight int32 `json:"weight,omitempty"`

	// Suspend removes all workers, also from a pool without autoscaling. Busy ones finish their jobs
	// first. The Producer still accepts jobs. When it is false again, the pool has workers as before.
	// +optional
	Suspend bool `json:"suspend,omitempty"`

	// Worker is how each pod takes part.
	// +optional
	// +kubebuilder:default={}
	Worker Worker `json:"worker,omitzero"`

	// Drain is how a worker that has to go finishes its work.
	// +optional
	// +kubebuilder:default={}
	Drain Drain `json:"drain,omitzero"`

	// Eviction says whether node autoscalers and node drains may evict workers.
	// +optional
	Eviction Eviction `json:"eviction,omitzero"`

	// Strategy is how workers are replaced when the template or the membership changes. The older ones get no
	// more jobs, and are removed when the producer confirms that they have finished.
	// +optional
	Strategy RolloutStrategy `json:"strategy,omitzero"`

	// Paused keeps a change of the template from the workers until it is false again. New pods are made
	// from the template that was rolled out before.
	// +optional
	Paused bool `json:"paused,omitempty"`

	// MinReadySeconds is how long a new worker must have been ready before an older one is removed for it.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 0 && self <= 86400",message="minReadySeconds must be between 0 and 86400 seconds"
	MinReadySeconds int32 `json:"minReadySeconds,omitempty"`

	// ProgressDeadlineSeconds is how long a rollout may wait for new workers before the pool reports
	// ProgressDeadlineExceeded. The time in which older workers finish their jobs does not count.
	// +optional
	// +kubebuilder:default=600
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 86400",message="progressDeadlineSeconds must be between 1 and 86400 seconds"
	ProgressDeadlineSeconds *int32 `json:"progressDeadlineSeconds,omitempty"`

	// Recycle replaces workers after some time or some jobs, for instance because they leak memory. They are
	// replaced as in a rollout, and finish their jobs first.
	// +optional
	Recycle Recycle `json:"recycle,omitzero"`

	// RevisionHistoryLimit is the number of older templates that are kept.
	// +optional
	// +kubebuilder:default=10
	// +kubebuilder:validation:XValidation:rule="self >= 0 && self <= 1000",message="revisionHistoryLimit must be between 0 and 1000"
	RevisionHistoryLimit *int32 `json:"revisionHistoryLimit,omitempty"`

	// StartupDeadlineSeconds is how long a scheduled pod may take until it is
	// ready for the first time. After that it is replaced.
	// +optional
	// +kubebuilder:default=600
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 86400",message="startupDeadlineSeconds must be between 1 and 86400 seconds"
	StartupDeadlineSeconds *int32 `json:"startupDeadlineSeconds,omitempty"`

	// Template is the worker's pod. The container named "worker" is the
	// reserved one: the operator adds its environment, ports and probes. A
	// template of a Deployment can be copied here, once the container that does
	// the jobs is named "worker".
	// +required
	// +kubebuilder:validation:XValidation:rule="has(self.spec) && self.spec.containers.exists(c, c.name == 'worker')",message="template.spec.containers must have a container named \"worker\": rename the one that does the jobs to \"worker\""
	// +kubebuilder:validation:XValidation:rule="!has(self.spec) || !has(self.spec.restartPolicy) || self.spec.restartPolicy in ['', 'Always']",message="template.spec.restartPolicy must be absent or Always, because a worker that ends is started again"
	Template corev1.PodTemplateSpec `json:"template"`
}

// ProducerReference names a Producer in the same namespace.
type ProducerReference struct {
	// Name is the name of the Producer.
	// +required
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.size() >= 1 && self.size() <= 40",message="producerRef.name must be the name of a Producer, 1 to 40 characters"
	Name string `json:"name"`
}

// Membership says how worker pods join their producer.
//
// +kubebuilder:validation:Enum=Attached;Member
type Membership string

const (
	// MembershipAttached workers know the producer by its address and hold no
	// part of the cluster's registry: any number may come or die at once.
	MembershipAttached Membership = "Attached"
	// MembershipMember workers are full members of the producer's GoAkt
	// cluster. Their actors can be addressed by name. Meant for pools of up
	// to some tens.
	MembershipMember Membership = "Member"
)

// Worker is how each pod takes part. Concurrency and flowControlWindow are not
// part of the template: a change restarts nothing and applies to pods made
// after it. A change of membership replaces the pods.
type Worker struct {
	// Concurrency is the number of jobs that a pod works on at once.
	// +optional
	// +kubebuilder:default=1
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 100",message="concurrency must be between 1 and 100 jobs per pod"
	Concurrency int32 `json:"concurrency,omitempty"`

	// FlowControlWindow is the number of jobs that may be under way to one
	// slot of a worker, including the one it works on.
	// +optional
	// +kubebuilder:default=50
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 10000",message="flowControlWindow must be between 1 and 10000 jobs"
	FlowControlWindow int32 `json:"flowControlWindow,omitempty"`

	// Membership is Attached (the default) or Member.
	// +optional
	// +kubebuilder:default=Attached
	Membership Membership `json:"membership,omitempty"`
}

// Drain is how a worker that has to go finishes its work.
type Drain struct {
	// Timeout is how long a worker may finish what it is running. The pod's
	// grace period is this plus 5 seconds, or that of the template if it is
	// longer. It applies to pods made after a change.
	// +optional
	// +kubebuilder:default="30s"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) <= duration('24h')",message="drain.timeout must be a duration between 0s and 24h, such as 30s or 10m"
	Timeout *metav1.Duration `json:"timeout,omitempty"`
}

// WorkerPoolStatus is what the operator saw last.
type WorkerPoolStatus struct {
	// ObservedGeneration is the generation of the spec that this status is
	// about.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Selector selects the pool's pods. The scale subresource shows it to
	// autoscalers.
	// +optional
	Selector string `json:"selector,omitempty"`

	// Replicas is the number of pods that are neither finished nor
	// terminating, and never more than are desired, so that a rollout does not
	// mislead an autoscaler.
	// +optional
	Replicas int32 `json:"replicas"`

	// DesiredReplicas is the number of pods that the operator works towards.
	// +optional
	DesiredReplicas int32 `json:"desiredReplicas"`

	// StartingReplicas have not been ready yet since they last started.
	// +optional
	StartingReplicas int32 `json:"startingReplicas"`

	// ReadyReplicas are ready: registered with the producer.
	// +optional
	ReadyReplicas int32 `json:"readyReplicas"`

	// BusyReplicas have a job. Absent while the producer does not say which workers have one.
	// +optional
	BusyReplicas *int32 `json:"busyReplicas,omitempty"`

	// IdleReplicas are registered with the producer and have no job. Absent while the producer
	// does not say which workers have one.
	// +optional
	IdleReplicas *int32 `json:"idleReplicas,omitempty"`

	// RetiringReplicas get no more jobs and are deleted when they have finished those that they
	// have.
	// +optional
	RetiringReplicas int32 `json:"retiringReplicas"`

	// TerminatingReplicas are being deleted. They are no capacity.
	// +optional
	TerminatingReplicas int32 `json:"terminatingReplicas"`

	// UpdatedReplicas were made from the template in spec.template.
	// +optional
	UpdatedReplicas int32 `json:"updatedReplicas"`

	// CurrentRevision is the template that was rolled out last. The label workpull.dev/revision of its pods
	// has this value.
	// +optional
	CurrentRevision string `json:"currentRevision,omitempty"`

	// RolloutBaseline is the greatest number of workers that were available at once during the rollout, up to the
	// desired number. To make room on a full cluster, the rollout goes at most one below it. It is absent while no
	// worker is to be replaced.
	// +optional
	RolloutBaseline int32 `json:"rolloutBaseline,omitempty"`

	// FailedReplicas failed, crash again and again, missed their start-up
	// deadline, or are on a lost node.
	// +optional
	FailedReplicas int32 `json:"failedReplicas"`

	// LastDecision is why a pool with autoscaling has its number of workers.
	// +optional
	LastDecision *ScalingDecision `json:"lastDecision,omitempty"`

	// Conditions are Ready, Available, Progressing, ReplicaFailure and Degraded.
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// WorkerPool is a set of uniform worker pods that do the jobs of one Producer.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:subresource:scale:specpath=.spec.replicas,statuspath=.status.replicas,selectorpath=.status.selector
// +kubebuilder:resource:shortName=wp,categories=workpull
// +kubebuilder:printcolumn:name="Producer",type=string,JSONPath=`.spec.producerRef.name`
// +kubebuilder:printcolumn:name="Desired",type=integer,JSONPath=`.status.desiredReplicas`
// +kubebuilder:printcolumn:name="Ready",type=integer,JSONPath=`.status.readyReplicas`
// +kubebuilder:printcolumn:name="Busy",type=integer,JSONPath=`.status.busyReplicas`
// +kubebuilder:printcolumn:name="Idle",type=integer,JSONPath=`.status.idleReplicas`
// +kubebuilder:printcolumn:name="Limited By",type=string,JSONPath=`.status.lastDecision.limitedBy`
// +kubebuilder:printcolumn:name="Updated",type=integer,JSONPath=`.status.updatedReplicas`
// +kubebuilder:printcolumn:name="Starting",type=integer,JSONPath=`.status.startingReplicas`,priority=1
// +kubebuilder:printcolumn:name="Retiring",type=integer,JSONPath=`.status.retiringReplicas`,priority=1
// +kubebuilder:printcolumn:name="Terminating",type=integer,JSONPath=`.status.terminatingReplicas`,priority=1
// +kubebuilder:printcolumn:name="Failed",type=integer,JSONPath=`.status.failedReplicas`,priority=1
// +kubebuilder:printcolumn:name="Available",type=string,JSONPath=`.status.conditions[?(@.type=="Available")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:validation:XValidation:rule="self.metadata.name.size() <= 50 && self.metadata.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",message="metadata.name must be at most 50 lower-case letters, digits or dashes, because pods get their names from it"
type WorkerPool struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec is what is wanted.
	// +required
	Spec WorkerPoolSpec `json:"spec"`

	// Status is what the operator saw last. A new object has an observedGeneration of -1,
	// so that tools such as Helm wait until the operator has seen it.
	// +optional
	// +kubebuilder:default={"observedGeneration":-1}
	Status WorkerPoolStatus `json:"status,omitzero"`
}

// WorkerPoolList is a list of WorkerPools.
//
// +kubebuilder:object:root=true
type WorkerPoolList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []WorkerPool `json:"items"`
}
