package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ProducerSpec configures how jobs are accepted, stored and dispatched.
//
// +kubebuilder:validation:XValidation:rule="!has(self.replicas) || self.replicas <= 1 || has(self.queue.postgres)",message="replicas above 1 need queue.postgres, because a standby must be able to read the jobs that the active producer stored"
// +kubebuilder:validation:XValidation:rule="self.?queue.?postgres.hasValue() || self.?queue.?embedded.?volumeClaimTemplate.hasValue() || (self.?intake.?auth.?apiKeysSecretName.hasValue() ? oldSelf.?intake.?auth.?apiKeysSecretName.hasValue() && self.intake.auth.apiKeysSecretName == oldSelf.intake.auth.apiKeysSecretName : !oldSelf.?intake.?auth.?apiKeysSecretName.hasValue()) && (self.?intake.?tls.?secretName.hasValue() ? oldSelf.?intake.?tls.?secretName.hasValue() && self.intake.tls.secretName == oldSelf.intake.tls.secretName : !oldSelf.?intake.?tls.?secretName.hasValue())",message="intake.tls and intake.auth.apiKeysSecretName cannot be changed with a memory or ephemeral queue, whose jobs would be lost with the producer's pod; create a second Producer, and delete this one when its jobs are done"
// +kubebuilder:validation:XValidation:rule="!self.?intake.?auth.hasValue() || !self.?template.?spec.?hostNetwork.orValue(false)",message="intake.auth cannot be used with hostNetwork, which opens the admin port to the node; remove one of the fields"
// +kubebuilder:validation:XValidation:rule="!has(self.sources) || self.sources.size() == 0 || self.?queue.?postgres.hasValue() || self.?queue.?embedded.?volumeClaimTemplate.hasValue()",message="sources need queue.postgres or queue.embedded.volumeClaimTemplate, because a source deletes each message that has become a job, and a memory or ephemeral queue loses its jobs with the pod"
// +kubebuilder:validation:XValidation:rule="!has(self.sources) || self.sources.size() == 0 || !has(self.delivery) || !has(self.delivery.deduplicationWindow) || !self.delivery.deduplicationWindow.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') || duration(self.delivery.deduplicationWindow) >= duration('5m')",message="delivery.deduplicationWindow must be at least 5m with sources, because a relay submits its last messages again after a crash"
type ProducerSpec struct {
	// Number of producer pods. One pod is active. The others are standbys that take over if it fails. More than
	// one pod requires queue.postgres.
	// +optional
	// +kubebuilder:default=1
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 10",message="replicas must be between 1 and 10"
	Replicas *int32 `json:"replicas,omitempty"`

	// Where accepted jobs are stored. Set exactly one of `memory`, `embedded` and `postgres`, such as
	// `queue: {memory: {}}`. Defaults to an embedded queue on a volume of 10Gi from the cluster's default storage class.
	// That volume is kept when the Producer is deleted. The kind of queue cannot be changed later.
	// +optional
	// +kubebuilder:default={embedded: {volumeClaimTemplate: {spec: {resources: {requests: {storage: "10Gi"}}}}}}
	Queue Queue `json:"queue,omitzero"`

	// The intake is the producer's HTTP API, to which your application submits jobs.
	// +optional
	// +kubebuilder:default={}
	Intake Intake `json:"intake,omitzero"`

	// How jobs are retried and deduplicated, and whether their results are kept.
	// +optional
	// +kubebuilder:default={}
	Delivery Delivery `json:"delivery,omitzero"`

	// Divides the jobs by their kinds, such as `lanes: [{name: pages, kinds: [ocr]}]`. Each lane has its own backlog of up
	// to intake.maxPending jobs, its own circuit breaker, and optionally its own limits and pools. A job is in the first lane
	// that takes its kind, or else in the lane `default`. A change also moves waiting jobs, and replaces no pod.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=128
	Lanes *[]Lane `json:"lanes,omitempty"`

	// Names of the lanes whose jobs do not start. Running jobs finish, and new jobs are still accepted.
	// `kubectl workpull pause --lane` adds a name, and `kubectl workpull resume --lane` removes it.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=128
	// +kubebuilder:validation:items:MaxLength=63
	// +kubebuilder:validation:items:Pattern=`^[a-zA-Z0-9][-a-zA-Z0-9._]*$`
	PausedLanes *[]string `json:"pausedLanes,omitempty"`

	// Jobs that recur, such as `periodic: [{name: digest, cron: "0 2 * * *", kind: digest}]`. The runs of an entry never
	// overlap, and only the latest missed run is made up after an outage. A change replaces no pod. An invalid entry makes
	// the Producer Degraded, and does not stop the others.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=256
	Periodic *[]PeriodicEntry `json:"periodic,omitempty"`

	// Restricts and encrypts connections to the pods of the Producer and of its pools. If unset, they use mutual TLS.
	// +optional
	Security Security `json:"security,omitzero"`

	// Places outside Workpull whose messages become jobs. The operator runs a relay for each source, and lets it submit
	// jobs also if the Producer has authentication and NetworkPolicies. A message leaves its source only when its job is
	// stored. Sources need a queue on a volume or in PostgreSQL. A change replaces no producer pod.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	Sources *[]Source `json:"sources,omitempty"`

	// Template of the producer's pods. The operator adds environment variables, ports and probes to the container named
	// "producer". If there is no template, or that container has no image, the pods run the default producer image.
	// +optional
	Template *corev1.PodTemplateSpec `json:"template,omitempty"`
}

// Intake is the HTTP endpoint to which clients submit jobs.
type Intake struct {
	// Maximum number of waiting jobs in each lane. Beyond it, the intake refuses new jobs with status 429. Defaults to 1000000.
	//
	// Scheduled jobs, and jobs whose retry is delayed by more than 30 s, count only when they are due. The intake
	// allows some more for jobs with a higher priority, jobs of small groups, and jobs that handlers submit.
	// It also answers 429 when the jobs have used up their share of the producer's memory.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 1000000",message="maxPending must be between 1 and 1000000 jobs"
	MaxPending int32 `json:"maxPending,omitempty"`

	// Maximum size of a job in bytes, without a unit: 1048576 is 1 MiB. The intake answers 413 to a larger job.
	//
	// The upper bound exists because a message between pods holds at most 16 MiB.
	// +optional
	// +kubebuilder:default=1048576
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 15728640",message="maxJobBytes must be between 1 and 15728640 bytes (15 MiB)"
	MaxJobBytes int32 `json:"maxJobBytes,omitempty"`

	// The Service in front of the intake. It has the same name as the Producer.
	// +optional
	// +kubebuilder:default={}
	Service IntakeService `json:"service,omitzero"`

	// If set, the intake serves only HTTPS. A change replaces the producer's pods, so it is allowed only with a queue
	// on a volume or in PostgreSQL.
	// +optional
	TLS *IntakeTLS `json:"tls,omitempty"`

	// The clients that may use the intake. If unset, these are the pods of this namespace, which need no credentials and
	// may use all routes but the admin routes. If set, they are only the listed callers. `auth: {}` admits none, but
	// `kubectl workpull` still works, because it uses the producer's admin port. Only a change of apiKeysSecretName
	// replaces the producer's pods, so it needs a queue on a volume or in PostgreSQL. This field cannot be used with
	// hostNetwork.
	// +optional
	Auth *IntakeAuth `json:"auth,omitempty"`
}

// ProducerStatus is the state of a Producer as the operator last observed it.
type ProducerStatus struct {
	// The metadata.generation that this status describes. It is -1 in a new object, so that tools such as Helm
	// wait for the operator.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// The conditions Ready, Available, Progressing, Degraded, JobsFailing, JobsStuck, LanesServed and Secured.
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// URL of the intake inside the cluster.
	// +optional
	Endpoint string `json:"endpoint,omitempty"`

	// Name of the pod that serves the intake. With standbys, it is the pod that holds the Lease.
	// +optional
	ActivePod string `json:"activePod,omitempty"`

	// The transport with which new pods are created.
	// +optional
	Transport Transport `json:"transport,omitempty"`

	// Numbers of unfinished jobs, updated at most every 5 seconds. Absent while the producer does not report them to the
	// operator.
	// +optional
	Jobs *JobCounts `json:"jobs,omitempty"`

	// The lanes whose jobs wait while no pool names them. To hand one back, give it `dedicated: false` in spec.lanes.
	// +optional
	// +listType=map
	// +listMapKey=name
	DedicatedLanes []DedicatedLane `json:"dedicatedLanes,omitempty"`

	// The state of each source in spec.sources. The counts are updated at most every 5 seconds. Absent while the spec
	// is invalid.
	// +optional
	// +listType=map
	// +listMapKey=name
	Sources []SourceStatus `json:"sources,omitempty"`
}

// JobCounts has the numbers of a producer's jobs by state.
type JobCounts struct {
	// Jobs that are due and have not been dispatched to a worker.
	// +optional
	Waiting int64 `json:"waiting"`

	// Waiting jobs that cannot start because of delivery.groupConcurrency or their lane's concurrency. Absent if there are none.
	// +optional
	Blocked int64 `json:"blocked,omitempty"`

	// Jobs that are dispatched to a worker and have not started.
	// +optional
	Buffered int64 `json:"buffered"`

	// Jobs that are running in a worker's handler.
	// +optional
	Running int64 `json:"running"`

	// Failed or snoozed jobs that wait for their next run.
	// +optional
	Delayed int64 `json:"delayed"`

	// Jobs that are scheduled for a later time. Absent if there are none.
	// +optional
	Scheduled int64 `json:"scheduled,omitempty"`

	// Jobs that have used all their attempts, or that a handler declared dead.
	// +optional
	Dead int64 `json:"dead"`

	// Jobs that were confirmed since the producer's start, and whose result was too large or could not be encoded. Absent if
	// there are none.
	// +optional
	DiscardedResults int64 `json:"discardedResults,omitempty"`
}

// Producer is a server that holds one queue. It accepts jobs from your application over HTTP, and dispatches each
// job to one worker at a time.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=wpp,categories=workpull;all
// +kubebuilder:printcolumn:name="Available",type=string,JSONPath=`.status.conditions[?(@.type=="Available")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Endpoint",type=string,JSONPath=`.status.endpoint`
// +kubebuilder:printcolumn:name="Waiting",type=integer,JSONPath=`.status.jobs.waiting`
// +kubebuilder:printcolumn:name="Buffered",type=integer,JSONPath=`.status.jobs.buffered`
// +kubebuilder:printcolumn:name="Running",type=integer,JSONPath=`.status.jobs.running`
// +kubebuilder:printcolumn:name="Delayed",type=integer,JSONPath=`.status.jobs.delayed`,priority=1
// +kubebuilder:printcolumn:name="Scheduled",type=integer,JSONPath=`.status.jobs.scheduled`,priority=1
// +kubebuilder:printcolumn:name="Dead",type=integer,JSONPath=`.status.jobs.dead`
// +kubebuilder:printcolumn:name="Active Pod",type=string,JSONPath=`.status.activePod`,priority=1
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:validation:XValidation:rule="self.metadata.name.size() <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="metadata.name must be at most 40 lower-case letters, digits or dashes and begin with a letter, such as mail-jobs, because Services get their names from it"
// +kubebuilder:validation:XValidation:rule="self.?spec.?queue.?postgres.hasValue() || self.?spec.?queue.?embedded.?volumeClaimTemplate.hasValue() || (self.?spec.?security.?transport.orValue('MutualTLS') == 'Plain' ? oldSelf.?spec.?security.?transport.orValue('MutualTLS') == 'Plain' || oldSelf.?status.?transport.orValue('Plain') == 'Plain' : oldSelf.?spec.?security.?transport.orValue('MutualTLS') != 'Plain' || oldSelf.?status.?transport.orValue('Plain') != 'Plain')",message="spec.security.transport cannot be changed with a memory or ephemeral queue, whose jobs would be lost with the producer's pod; create a second Producer, and delete this one when its jobs are done"
type Producer struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Desired state of the Producer.
	// +required
	Spec ProducerSpec `json:"spec"`

	// State of the Producer as the operator last observed it.
	// +optional
	// +kubebuilder:default={"observedGeneration":-1}
	Status ProducerStatus `json:"status,omitzero"`
}

// ProducerList is a list of Producers.
//
// +kubebuilder:object:root=true
type ProducerList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Producer `json:"items"`
}
