package v1alpha1

// Condition types of both kinds. Ready, Available, Progressing and Degraded are on
// each; ReplicaFailure is on WorkerPools only.
const (
	// ConditionReady is True when the object is as its spec says: it is available, its
	// pods are of the current template, and it is not degraded. Otherwise its reason and
	// message name the most telling cause. `kubectl wait`, `helm --wait` and Flux read it.
	ConditionReady = "Ready"
	// ConditionAvailable is True when the object does its work: a Producer
	// takes jobs, a WorkerPool has every worker that it should have.
	ConditionAvailable = "Available"
	// ConditionProgressing is True while the operator, or the cluster on its
	// behalf, is changing something.
	ConditionProgressing = "Progressing"
	// ConditionDegraded is True when somebody has to act: the cause will not
	// go away by itself.
	ConditionDegraded = "Degraded"
	// ConditionReplicaFailure is True when pods of a WorkerPool cannot be made
	// or do not stay alive.
	ConditionReplicaFailure = "ReplicaFailure"
)

// Reasons of Available.
const (
	// ReasonReady: the producer's pod is ready, or every desired worker is.
	ReasonReady = "Ready"
	// ReasonScaledToZero: the pool wants no worker and has none.
	ReasonScaledToZero = "ScaledToZero"
	// ReasonSuspended: spec.suspend is true, so the pool wants no worker.
	ReasonSuspended = "Suspended"
	// ReasonPodNotReady: the producer has no ready pod. Its log and its
	// readiness say why, for instance that its queue cannot be reached.
	ReasonPodNotReady = "PodNotReady"
	// ReasonWorkersNotReady: fewer workers are ready than are desired.
	ReasonWorkersNotReady = "WorkersNotReady"
	// ReasonProducerNotReady: the workers wait for their Producer, which is not available.
	ReasonProducerNotReady = "ProducerNotReady"
)

// Reasons of Progressing.
const (
	// ReasonStable: nothing is changing.
	ReasonStable = "Stable"
	// ReasonDeploying: the producer's Deployment is rolling out.
	ReasonDeploying = "Deploying"
	// ReasonScaling: workers are being added or removed.
	ReasonScaling = "Scaling"
	// ReasonRollingOut: workers of an older template are being replaced.
	ReasonRollingOut = "RollingOut"
	// ReasonPaused: spec.paused is true, and the template has changed. Workers of the older one stay.
	ReasonPaused = "Paused"
	// ReasonProgressDeadlineExceeded: no new worker became available for spec.progressDeadlineSeconds.
	// The operator still tries.
	ReasonProgressDeadlineExceeded = "ProgressDeadlineExceeded"
)

// Reasons of Degraded, and of any condition that follows from it.
const (
	// ReasonAsExpected: no fault is known that needs a correction.
	ReasonAsExpected = "AsExpected"
	// ReasonInvalidSpec: the stored object breaks a rule of this API; nothing
	// is changed until it is corrected.
	ReasonInvalidSpec = "InvalidSpec"
	// ReasonInvalidSchedule: a schedule of spec.autoscaling has an invalid time. The pool works without
	// this schedule until it is corrected.
	ReasonInvalidSchedule = "InvalidSchedule"
	// ReasonNameConflict: an object that belongs to somebody else has the name
	// of one that the operator has to make. It is never taken over.
	ReasonNameConflict = "NameConflict"
	// ReasonProducerNotFound: the pool's Producer does not exist or is being
	// deleted. No worker is made. Existing ones are kept, or leave when they have finished their
	// jobs if the pool has autoscaling.
	ReasonProducerNotFound = "ProducerNotFound"
	// ReasonChildFailed: the API server refuses an object that the operator
	// has to make.
	ReasonChildFailed = "ChildFailed"
	// ReasonQueueSecretNotFound: the Secret that spec.queue.postgres names does
	// not exist or lacks the key. The pod starts when it is there.
	ReasonQueueSecretNotFound = "QueueSecretNotFound"
	// ReasonContainerConfigError: the kubelet cannot configure a container. It refers to a
	// Secret or a ConfigMap that does not exist, its image runs as root, or its memory
	// limit is less than 1 KiB.
	ReasonContainerConfigError = "ContainerConfigError"
	// ReasonContainerStartFailed: the kubelet cannot make or start a container for another
	// cause, which the message names.
	ReasonContainerStartFailed = "ContainerStartFailed"
	// ReasonPodStartFailed: the kubelet cannot set up a pod, for instance because it mounts
	// a Secret that does not exist.
	ReasonPodStartFailed = "PodStartFailed"
)

// Reasons of ReplicaFailure. Those of pods that do not start or do not stay alive are also
// given for a Producer, as reasons of Available, Degraded and Ready.
const (
	// ReasonNoFailure: no pod fails and none is refused.
	ReasonNoFailure = "NoFailure"
	// ReasonQuotaExceeded: a ResourceQuota refuses a pod. What runs is kept,
	// and the create is tried again with a capped backoff.
	ReasonQuotaExceeded = "QuotaExceeded"
	// ReasonPodForbidden: an admission rule other than a quota refuses a pod.
	ReasonPodForbidden = "PodForbidden"
	// ReasonInvalidTemplate: the API server refuses the pod as invalid.
	ReasonInvalidTemplate = "InvalidTemplate"
	// ReasonCreateFailed: a pod could not be made for another cause.
	ReasonCreateFailed = "CreateFailed"
	// ReasonCrashLoopBackOff: a container crashes again and again. A worker's pod is
	// replaced with a capped backoff.
	ReasonCrashLoopBackOff = "CrashLoopBackOff"
	// ReasonSidecarFailed: a container beside the worker does not run. The worker does, and
	// its pod is left alone.
	ReasonSidecarFailed = "SidecarFailed"
	// ReasonPodFailed: a pod ended although it should not, for instance by
	// eviction, and waits for its replacement.
	ReasonPodFailed = "PodFailed"
	// ReasonImagePullFailed: an image of a pod cannot be pulled.
	ReasonImagePullFailed = "ImagePullFailed"
	// ReasonUnschedulable: no node can take a pod.
	ReasonUnschedulable = "Unschedulable"
	// ReasonStartupDeadlineExceeded: a pod was not ready within
	// spec.startupDeadlineSeconds. It is replaced with a capped backoff.
	ReasonStartupDeadlineExceeded = "StartupDeadlineExceeded"
	// ReasonNodeLost: a worker's node does not report. The worker was replaced
	// on another node. Of a Producer: the node of its pod does not report, and
	// with an embedded queue on a volume somebody has to say that it is gone.
	ReasonNodeLost = "NodeLost"
)

// Reasons of events. An event is recorded only after the status that it
// belongs to was written, except for EventPodsReplaced.
const (
	// EventScaled: the operator chose another number of workers for a pool with autoscaling.
	EventScaled = "Scaled"
	// EventWorkerCreated: pods were made.
	EventWorkerCreated = "WorkersCreated"
	// EventWorkerDeleted: pods were deleted; the message says why.
	EventWorkerDeleted = "WorkersDeleted"
	// EventAnnotationFailed: the annotations for node autoscalers could not be written to a worker's pod.
	EventAnnotationFailed = "AnnotationFailed"
	// EventActivated: another pod of a Producer is the active one.
	EventActivated = "Activated"
	// EventPodsReplaced: a change of the Producer is about to replace its pods. The
	// message names the fields, and says how many jobs are lost.
	EventPodsReplaced = "PodsReplaced"
	// EventSettingsChanged: a pod of a Producer takes up a change of its settings
	// while it runs.
	EventSettingsChanged = "SettingsChanged"
	// EventFieldsOverridden: an object that belongs to a Producer or a WorkerPool has
	// other values than the operator writes. The message names the fields.
	EventFieldsOverridden = "FieldsOverridden"
	// EventVolumeEnlarged: the claim of an embedded queue was enlarged.
	EventVolumeEnlarged = "VolumeEnlarged"
	// EventChildApplied: an object that belongs to a Producer or a WorkerPool
	// was made or changed.
	EventChildApplied = "ChildApplied"
)
