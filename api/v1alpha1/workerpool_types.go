package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// WorkerPoolSpec describes the desired workers.
//
// +kubebuilder:validation:XValidation:rule="!has(self.minReadySeconds) || !has(self.progressDeadlineSeconds) || self.minReadySeconds < self.progressDeadlineSeconds",message="progressDeadlineSeconds (600 by default) must be greater than minReadySeconds"
// +kubebuilder:validation:XValidation:rule="!has(self.template.spec) || !has(self.template.spec.terminationGracePeriodSeconds) || self.template.spec.terminationGracePeriodSeconds <= 30 || !has(self.drain) || !has(self.drain.timeout) || !self.drain.timeout.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') || self.template.spec.terminationGracePeriodSeconds <= duration(self.drain.timeout).getSeconds() + 5",message="template.spec.terminationGracePeriodSeconds is longer than drain.timeout, after which running jobs are interrupted: set drain.timeout",messageExpression="'template.spec.terminationGracePeriodSeconds is %s, but running jobs are interrupted after drain.timeout (%s): set drain.timeout: %ss'.format([string(self.template.spec.terminationGracePeriodSeconds), self.drain.timeout, string(self.template.spec.terminationGracePeriodSeconds)])"
// +kubebuilder:validation:XValidation:rule="!has(self.worker) || !has(self.worker.handler) || !has(self.template.spec) || self.template.spec.containers.all(c, !has(c.lifecycle) || !has(c.lifecycle.preStop) || c.name != 'worker' && c.name != 'workpull-agent')",message="template.spec.containers: worker and workpull-agent must have no lifecycle.preStop in a pool with a handler, because the hook would run before the jobs have finished: remove it (an http or pull handler can clean up on SIGTERM)"
// +kubebuilder:validation:XValidation:rule="!has(self.worker) || !has(self.worker.handler) || !has(self.worker.handler.exec) || !has(self.template.spec) || self.template.spec.containers.all(c, c.name != 'worker' || (!has(c.command) || c.command.size() == 0) && (!has(c.args) || c.args.size() == 0))",message="template.spec.containers: worker must have no command or args with handler.exec, because they would not run: move them to worker.handler.exec.command"
// +kubebuilder:validation:XValidation:rule="!has(self.worker) || !has(self.worker.handler) || !has(self.worker.handler.exec) || !has(self.template.spec) || self.template.spec.containers.all(c, c.name != 'workpull-agent')",message="template.spec.containers must have no workpull-agent with handler.exec, because the agent runs in the container worker: move its settings there"
// +kubebuilder:validation:XValidation:rule="!has(self.budget) || has(self.autoscaling)",message="a pool with a budget needs autoscaling, such as {maxReplicas: 4}"
type WorkerPoolSpec struct {
	// The Producer whose jobs the workers run, such as `producerRef: {name: mails}`. It must be in the same namespace,
	// and cannot be changed later.
	// +required
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="producerRef is immutable; create another WorkerPool for the other Producer"
	ProducerRef ProducerReference `json:"producerRef"`

	// Names of the Producer's lanes that this pool serves, such as `[pages]`. The pool gets only their jobs, and scales
	// on them alone. The lists of two pools must be equal or disjoint. If unset, the pool serves every lane that is not
	// dedicated, which a lane becomes when a pool names it. A change replaces no pod.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=128
	// +kubebuilder:validation:items:MaxLength=63
	// +kubebuilder:validation:items:Pattern=`^[a-zA-Z0-9][-a-zA-Z0-9._]*$`
	Lanes []string `json:"lanes,omitempty"`

	// Number of worker pods. You can also set it with `kubectl scale`, or with an autoscaler that uses the scale
	// subresource. With spec.autoscaling the operator writes this field, so leave it out of the manifest.
	// +optional
	// +kubebuilder:default=1
	// +kubebuilder:validation:XValidation:rule="self >= 0 && self <= 1000",message="replicas must be between 0 and 1000"
	Replicas *int32 `json:"replicas,omitempty"`

	// Lets the operator set the number of workers from the Producer's jobs, such as
	// `autoscaling: {minReplicas: 0, maxReplicas: 10}`. If unset, the pool has spec.replicas workers.
	// +optional
	Autoscaling *Autoscaling `json:"autoscaling,omitempty"`

	// Shares a limit, such as a number of GPUs, with pools of this and other Producers: `budget: {name: gpus}`. It
	// needs spec.autoscaling. The budget can keep the pool below the number of workers that its jobs need.
	// +optional
	Budget *BudgetReference `json:"budget,omitempty"`

	// Priority among the pools that serve the same lanes. A pool with a greater weight gets jobs first and grows first.
	// A change replaces the pods. Defaults to 0.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 0 && self <= 1000",message="weight must be between 0 and 1000"
	Weight int32 `json:"weight,omitempty"`

	// Removes all workers, with or without spec.autoscaling. Busy workers finish their jobs first, and the Producer
	// still accepts jobs. `kubectl workpull pause` sets this field, and `kubectl workpull resume` removes it.
	// +optional
	Suspend bool `json:"suspend,omitempty"`

	// How each pod connects to the producer and receives jobs.
	// +optional
	// +kubebuilder:default={}
	Worker Worker `json:"worker,omitzero"`

	// How a worker shuts down when its pod is deleted or evicted.
	// +optional
	// +kubebuilder:default={}
	Drain Drain `json:"drain,omitzero"`

	// Whether node autoscalers and node drains may evict workers.
	// +optional
	Eviction Eviction `json:"eviction,omitzero"`

	// How workers are replaced when spec.template, spec.worker, spec.drain or spec.weight changes.
	//
	// Old workers get no more jobs, and are deleted when the producer confirms that they have finished.
	// +optional
	Strategy RolloutStrategy `json:"strategy,omitzero"`

	// Holds rollouts: a change of the template reaches no worker until this is false again. New pods are created from
	// the template that was rolled out last. Workers keep running jobs. To stop that, use spec.suspend.
	// +optional
	Paused bool `json:"paused,omitempty"`

	// How long a new worker must be ready before a rollout retires an old worker for it. Defaults to 0.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 0 && self <= 86400",message="minReadySeconds must be between 0 and 86400 seconds"
	MinReadySeconds int32 `json:"minReadySeconds,omitempty"`

	// How long a rollout may wait for a new worker before the pool reports ProgressDeadlineExceeded. The time in which
	// old workers finish their jobs does not count. The deadline must be greater than minReadySeconds.
	// +optional
	// +kubebuilder:default=600
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 86400",message="progressDeadlineSeconds must be between 1 and 86400 seconds"
	ProgressDeadlineSeconds *int32 `json:"progressDeadlineSeconds,omitempty"`

	// Replaces workers after a time or a number of jobs, for example because they leak memory. They are replaced
	// as in a rollout, and finish their jobs first.
	// +optional
	Recycle Recycle `json:"recycle,omitzero"`

	// Number of old templates to keep.
	// +optional
	// +kubebuilder:default=10
	// +kubebuilder:validation:XValidation:rule="self >= 0 && self <= 1000",message="revisionHistoryLimit must be between 0 and 1000"
	RevisionHistoryLimit *int32 `json:"revisionHistoryLimit,omitempty"`

	// How long a worker may take to become ready, for example to load a model. After that its pod is replaced. The time
	// starts when the pod is scheduled, and again when its container restarts. It does not run while the Producer is
	// unavailable.
	//
	// A worker that stops being ready has the same time to recover, and is then replaced when it has no job.
	// +optional
	// +kubebuilder:default=600
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 86400",message="startupDeadlineSeconds must be between 1 and 86400 seconds"
	StartupDeadlineSeconds *int32 `json:"startupDeadlineSeconds,omitempty"`

	// Template of the worker pods. The container that runs the jobs must be named "worker". A change replaces the pods,
	// which finish their jobs first. The restartPolicy must be absent or Always. With a handler, the worker and the
	// agent must have no preStop hook. With handler.exec, there must be no container `workpull-agent`.
	//
	// The operator adds environment variables, ports and probes to it, or to the agent's container with an http or pull
	// handler. It keeps a serviceAccountName that you set. You can copy the template of a Deployment.
	// +required
	// +kubebuilder:validation:XValidation:rule="has(self.spec) && self.spec.containers.exists(c, c.name == 'worker')",message="template.spec.containers must have a container named \"worker\": rename the container that runs the jobs to \"worker\""
	// +kubebuilder:validation:XValidation:rule="!has(self.spec) || !has(self.spec.restartPolicy) || self.spec.restartPolicy in ['', 'Always']",message="template.spec.restartPolicy must be absent or Always, because a worker that exits must be restarted"
	Template corev1.PodTemplateSpec `json:"template"`
}

// ProducerReference names a Producer in the same namespace.
type ProducerReference struct {
	// Name of the Producer.
	// +required
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.size() >= 1 && self.size() <= 40",message="producerRef.name must be the name of a Producer, 1 to 40 characters"
	// +kubebuilder:validation:XValidation:rule="oldSelf.hasValue() || self.matches('^[a-z]([-a-z0-9]{0,38}[a-z0-9])?$')",optionalOldSelf=true,message="producerRef.name must be the lower-case name of a Producer in the same namespace, such as jobs, without a namespace or a kind"
	Name string `json:"name"`
}

// Membership says how worker pods join their producer.
//
// +kubebuilder:validation:Enum=Attached;Member
type Membership string

const (
	// MembershipAttached workers connect to the producer's address and hold no
	// part of the cluster's registry. Any number can start or die at once.
	MembershipAttached Membership = "Attached"
	// MembershipMember workers are full members of the producer's GoAkt
	// cluster. Their actors can be addressed by name. Use it for pools of up
	// to a few tens of workers.
	MembershipMember Membership = "Member"
)

// Worker configures how each pod connects to the producer and receives jobs.
//
// +kubebuilder:validation:XValidation:rule="!has(self.handler) || !has(self.membership) || self.membership != 'Member'",message="membership must be Attached in a pool with a handler"
type Worker struct {
	// Number of jobs that a pod runs at once, also called its slots. A change replaces the pods.
	// +optional
	// +kubebuilder:default=1
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 2000",message="concurrency must be between 1 and 2000 jobs per pod"
	Concurrency int32 `json:"concurrency,omitempty"`

	// Maximum number of jobs that are dispatched to one slot, including the running job. The others are buffered
	// in the worker. A change replaces the pods.
	// +optional
	// +kubebuilder:default=50
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 10000",message="flowControlWindow must be between 1 and 10000 jobs"
	FlowControlWindow int32 `json:"flowControlWindow,omitempty"`

	// How workers connect to the producer. Attached suits nearly all pools, and any number of such workers can start or
	// die at once. Member is for Go workers whose GoAkt actors must be addressable by name. These join the producer's
	// GoAkt cluster, which suits up to a few tens of workers. A change replaces the pods. A pool with a handler must be
	// Attached.
	// +optional
	// +kubebuilder:default=Attached
	Membership Membership `json:"membership,omitempty"`

	// How jobs reach a program in any language, such as `handler: {http: {port: 8080}}`. Set exactly one of http, exec
	// and pull. If unset, the program must use the Go SDK. A change replaces the pods.
	//
	// The operator adds an agent to the pod, which pulls the jobs and passes them on.
	// +optional
	Handler *Handler `json:"handler,omitempty"`
}

// Drain configures how a worker shuts down when its pod is deleted or evicted.
type Drain struct {
	// How long running jobs may continue after the pod is deleted or evicted, such as `30s` or `10m`. The pod's grace
	// period is this plus 5 s, or that of the template if it is longer. A longer one in the template is refused if it
	// exceeds 30 s. A worker exits as soon as its jobs have ended. A change replaces the pods. Defaults to 1h, or to the
	// jobTimeout of the Producer or of the pool's lanes, or the template's grace period if one of those is longer.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) <= duration('24h')",message="drain.timeout must be a duration between 0s and 24h, such as 30s or 10m"
	Timeout *metav1.Duration `json:"timeout,omitempty"`
}

// WorkerPoolStatus is the state of a WorkerPool as the operator last observed it.
type WorkerPoolStatus struct {
	// The metadata.generation that this status describes. It is -1 in a new object, so that tools such as Helm
	// wait for the operator.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Label selector of the pool's pods. Autoscalers read it through the scale subresource.
	// +optional
	Selector string `json:"selector,omitempty"`

	// Number of pods that are neither finished nor terminating. It is capped at desiredReplicas, so that a rollout
	// does not mislead an autoscaler.
	// +optional
	Replicas int32 `json:"replicas"`

	// Number of pods that the pool should have.
	// +optional
	DesiredReplicas int32 `json:"desiredReplicas"`

	// Number of pods that wait for a node, or have not been ready since they last started.
	// +optional
	StartingReplicas int32 `json:"startingReplicas"`

	// Number of ready pods. A pod is ready when it is registered with the producer.
	// +optional
	ReadyReplicas int32 `json:"readyReplicas"`

	// Number of pods that have a job. Absent while the producer does not report which workers have jobs.
	// +optional
	BusyReplicas *int32 `json:"busyReplicas,omitempty"`

	// Number of pods that are registered with the producer and have no job. Absent while the producer does not
	// report which workers have jobs.
	// +optional
	IdleReplicas *int32 `json:"idleReplicas,omitempty"`

	// Number of pods that get no more jobs, and are deleted when they have finished their current jobs.
	// +optional
	RetiringReplicas int32 `json:"retiringReplicas"`

	// Number of pods that are being deleted. They do not count as capacity.
	// +optional
	TerminatingReplicas int32 `json:"terminatingReplicas"`

	// Number of pods that were created from the current spec.template.
	// +optional
	UpdatedReplicas int32 `json:"updatedReplicas"`

	// Revision of the template that was rolled out last. Its pods have this value in the label
	// workpull.dev/revision. Absent until a pod has been ready.
	// +optional
	CurrentRevision string `json:"currentRevision,omitempty"`

	// Revision of the latest earlier template that has not failed. The pool goes back to it if spec.template fails jobs that
	// this one finishes. It becomes the revision of spec.template an hour after its rollout, if that has confirmed a job.
	// After a rollback or `kubectl workpull rollout accept`, it does so at once.
	// +optional
	LastGoodRevision string `json:"lastGoodRevision,omitempty"`

	// Revisions before lastGoodRevision, the latest first, if that template was replaced within its hour. The pool tries them
	// if it fails the same kind of job.
	// +optional
	// +listType=atomic
	OlderRevisions []string `json:"olderRevisions,omitempty"`

	// Earlier revisions that have failed, or that a rollback has replaced. If you apply one of them again, it is judged like a new template.
	// +optional
	// +listType=atomic
	RejectedRevisions []string `json:"rejectedRevisions,omitempty"`

	// Revision of spec.template, while `kubectl workpull rollout undo` keeps it from the workers. The other fields then
	// describe the earlier template that they get.
	// +optional
	UndoneRevision string `json:"undoneRevision,omitempty"`

	// Whether spec.template works. While it fails, new workers get the template of lastGoodRevision.
	// +optional
	Template *TemplateStatus `json:"template,omitempty"`

	// Highest number of workers that were available at once during the current rollout, up to the desired number.
	// Absent while no worker needs to be replaced.
	//
	// When the rollout has to make room on a full cluster, it goes at most one worker below this number.
	// +optional
	RolloutBaseline int32 `json:"rolloutBaseline,omitempty"`

	// Number of pods that failed, keep crashing, missed their startup deadline, or are on a lost node.
	// +optional
	FailedReplicas int32 `json:"failedReplicas"`

	// Why a pool with spec.autoscaling has its number of workers.
	//
	// It is updated at once when the desired number changes, or the producer stops or starts answering. Otherwise it is
	// updated at most every 5 s.
	// +optional
	LastDecision *ScalingDecision `json:"lastDecision,omitempty"`

	// The conditions Ready, Available, Progressing, ReplicaFailure, JobsFailing, JobsStuck and Degraded.
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// WorkerPool is a set of identical worker pods that run the jobs of one Producer.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:subresource:scale:specpath=.spec.replicas,statuspath=.status.replicas,selectorpath=.status.selector
// +kubebuilder:resource:shortName=wp,categories=workpull;all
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
// +kubebuilder:printcolumn:name="Template",type=string,JSONPath=`.status.template.state`,priority=1
// +kubebuilder:printcolumn:name="Available",type=string,JSONPath=`.status.conditions[?(@.type=="Available")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:validation:XValidation:rule="self.metadata.name.size() <= 50 && self.metadata.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",message="metadata.name must be at most 50 lower-case letters, digits or dashes, such as mail-workers, because pods get their names from it"
type WorkerPool struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Desired state of the WorkerPool.
	// +required
	Spec WorkerPoolSpec `json:"spec"`

	// State of the WorkerPool as the operator last observed it. Changes of the pod counts, except desiredReplicas,
	// are written at most every 5 s.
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
