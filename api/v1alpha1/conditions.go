package v1alpha1

// docs/reference/conditions.md is generated from the comments in this file. The last lines of each comment say
// where the constant appears, for each kind: the conditions of a reason, and the type of an Event.

// Condition types. Each comment says what True means.
const (
	// ConditionReady: The object is available and not degraded, and its pods have the current template. Old workers may
	// still be finishing their jobs. When Ready is False, its reason and message name the main cause. A WorkerBudget is
	// Ready if it is valid, and each of its pools can get a worker.
	//
	// Producer: yes
	// WorkerPool: yes
	// WorkerBudget: yes
	ConditionReady = "Ready"

	// ConditionAvailable: The Producer accepts jobs, or the WorkerPool has all its desired workers.
	//
	// Producer: yes
	// WorkerPool: yes
	ConditionAvailable = "Available"

	// ConditionProgressing: Pods are being created, replaced or removed.
	//
	// Producer: yes
	// WorkerPool: yes
	ConditionProgressing = "Progressing"

	// ConditionDegraded: There is a fault that you need to fix. It is unlikely to go away by itself.
	//
	// Producer: yes
	// WorkerPool: yes
	ConditionDegraded = "Degraded"

	// ConditionReplicaFailure: Pods of the pool cannot be created, do not start, or do not keep running.
	//
	// WorkerPool: yes
	ConditionReplicaFailure = "ReplicaFailure"

	// ConditionStalled: A fault has lasted so long that it needs a person. The condition is Unknown while the fault may
	// still pass, and absent without one. It has the reason and message of Ready.
	//
	// Producer: yes
	// WorkerPool: yes
	// WorkerBudget: yes
	ConditionStalled = "Stalled"

	// ConditionJobsFailing: Several jobs of one lane or one kind have failed, and none of these has succeeded since. A pool has it for its own lanes. The message names the
	// command that shows why. It affects neither Ready nor Degraded, so you can roll out a fix. It is absent while the producer
	// does not answer.
	//
	// Producer: yes
	// WorkerPool: yes
	ConditionJobsFailing = "JobsFailing"

	// ConditionJobsStuck: Jobs have run far longer than their kind usually does while others wait, or jobs wait for room
	// for their results. The condition is Unknown while jobs run long, and their usual time is not known yet. In all else it is like JobsFailing.
	//
	// Producer: yes
	// WorkerPool: yes
	ConditionJobsStuck = "JobsStuck"

	// ConditionLanesServed: A pool serves each lane, and the pools' spec.lanes fit together. A fault here leaves the Producer
	// Ready, because the other lanes work. It is absent unless the Producer or one of its pools has lanes.
	//
	// Producer: yes
	ConditionLanesServed = "LanesServed"

	// ConditionSecured: The pods have mutual TLS, and the intake authenticates its clients. It does not affect Ready.
	//
	// Producer: yes
	ConditionSecured = "Secured"

	// ConditionClientsRefused: The intake keeps refusing clients that it does not admit. Any stranger can cause that, so it
	// affects neither Ready nor Degraded. It is absent without such refusals.
	//
	// Producer: yes
	ConditionClientsRefused = "ClientsRefused"
)

// Reasons for normal states and changes in progress.
const (
	// ReasonReady: The producer's active pod is ready, or all desired workers are ready. A
	// WorkerBudget has no fault, even if it is full.
	//
	// Producer: Available=True, Ready=True
	// WorkerPool: Available=True, Ready=True
	// WorkerBudget: Ready=True
	ReasonReady = "Ready"

	// ReasonScaledToZero: The desired number of workers is 0.
	//
	// WorkerPool: Available=True, Ready=True
	ReasonScaledToZero = "ScaledToZero"

	// ReasonSuspended: spec.suspend is true, so all workers are removed.
	//
	// WorkerPool: Available=True, Ready=True
	ReasonSuspended = "Suspended"

	// ReasonPodNotReady: The producer has no ready pod. If a pod is running, the message gives the cause after 5 s,
	// such as a database that cannot be reached.
	//
	// Producer: Available=False, Ready=False
	ReasonPodNotReady = "PodNotReady"

	// ReasonWorkersNotReady: Fewer workers are ready than desired. A pool with spec.autoscaling is still Ready if it has its minimum.
	//
	// WorkerPool: Available=False, Ready=False, Ready=True
	ReasonWorkersNotReady = "WorkersNotReady"

	// ReasonProducerNotReady: The workers wait for their Producer, which is not available.
	//
	// WorkerPool: Ready=False
	ReasonProducerNotReady = "ProducerNotReady"

	// ReasonStable: No pod is being created, replaced or removed.
	//
	// Producer: Progressing=False
	// WorkerPool: Progressing=False
	ReasonStable = "Stable"

	// ReasonDeploying: The producer's Deployment or StatefulSet is rolling out.
	//
	// Producer: Progressing=True, Ready=False
	ReasonDeploying = "Deploying"

	// ReasonSourceStarting: The producer accepts jobs, but the relay of a source does not work yet. The message names the
	// source, and what its relay waits for.
	//
	// Producer: Ready=False
	ReasonSourceStarting = "SourceStarting"

	// ReasonSwitchingTransport: spec.security.transport has changed. The Producer's pools are suspended until all pods with
	// the old transport are gone. The Producer's message names them.
	//
	// Producer: Progressing=True, Ready=False
	// WorkerPool: Available=False, Ready=False
	ReasonSwitchingTransport = "SwitchingTransport"

	// ReasonPlain: spec.security.transport is Plain, or not all pods have mutual TLS yet.
	//
	// Producer: Secured=False
	ReasonPlain = "Plain"

	// ReasonNotVerified: Mutual TLS is configured, but the operator has not yet reached the active pod over it. Or the
	// operator cannot update the list of callers.
	//
	// Producer: Secured=False
	ReasonNotVerified = "NotVerified"

	// ReasonIntakeOpen: The pods have mutual TLS, but the intake admits strangers: spec.intake.auth has the caller
	// `anyone`, or a pod was created without a list of callers.
	//
	// Producer: Secured=False
	ReasonIntakeOpen = "IntakeOpen"

	// ReasonVerified: The operator has reached the active pod over mutual TLS, and that pod's intake admits only
	// its callers.
	//
	// Producer: Secured=True
	ReasonVerified = "Verified"

	// ReasonScaling: Workers are being added or removed, or replaced outside a rollout. Or the pool keeps room free
	// for its producer's pod.
	//
	// WorkerPool: Progressing=True, Ready=False, Ready=True
	ReasonScaling = "Scaling"

	// ReasonRollingOut: Workers with an old template are being replaced.
	//
	// WorkerPool: Progressing=True, Ready=False
	ReasonRollingOut = "RollingOut"

	// ReasonPaused: spec.paused is true, and the template has changed. Workers with the old template are kept.
	//
	// WorkerPool: Progressing=False, Ready=True
	ReasonPaused = "Paused"

	// ReasonAsExpected: There is no known fault to fix.
	//
	// Producer: Degraded=False, JobsFailing=False, JobsStuck=False, LanesServed=True
	// WorkerPool: Degraded=False, JobsFailing=False, JobsStuck=False
	ReasonAsExpected = "AsExpected"

	// ReasonNoFailure: No pod is failing, and the API server refuses none. A new pod may still be waiting briefly for a
	// missing object, such as a Secret.
	//
	// WorkerPool: ReplicaFailure=False
	ReasonNoFailure = "NoFailure"
)

// Reasons for failures.
const (
	// ReasonProgressDeadlineExceeded: No new worker became available for spec.progressDeadlineSeconds during a
	// rollout. The operator keeps trying.
	//
	// WorkerPool: Progressing=False, Degraded=True, Ready=False
	ReasonProgressDeadlineExceeded = "ProgressDeadlineExceeded"

	// ReasonInvalidSpec: The stored object breaks a validation rule. The operator changes nothing until you fix
	// the spec.
	//
	// Producer: Degraded=True, Ready=False
	// WorkerPool: Degraded=True, Ready=False
	// WorkerBudget: Ready=False
	ReasonInvalidSpec = "InvalidSpec"

	// ReasonInvalidSchedule: An entry of spec.autoscaling.schedules has an invalid time, such as 31 February. The
	// pool works without this schedule until you fix it.
	//
	// WorkerPool: Degraded=True, Ready=False
	ReasonInvalidSchedule = "InvalidSchedule"

	// ReasonNameConflict: The operator needs to create an object whose name is taken. The existing object has another
	// owner, or has no owner and lacks the labels workpull.dev/producer and workpull.dev/pool that the operator would
	// set.
	//
	// Producer: Degraded=True, Ready=False
	// WorkerPool: Degraded=True, Ready=False
	ReasonNameConflict = "NameConflict"

	// ReasonSecretFull: The Secret in which the operator keeps this namespace's keys and callers is full. It holds at
	// most 180 Producers with mutual TLS or authentication, and has limited room for their callers.
	//
	// Producer: Degraded=True, Ready=False
	ReasonSecretFull = "SecretFull"

	// ReasonProducerNotFound: The pool's Producer does not exist or is being deleted. No worker is
	// created. Idle workers are removed, and busy workers when they have finished their jobs.
	//
	// WorkerPool: Degraded=True, Ready=False
	ReasonProducerNotFound = "ProducerNotFound"

	// ReasonChildFailed: The API server or an admission policy refuses a request of the operator, or the producer's
	// rollout is stuck. The message quotes the refusal. If the update of the status itself is refused, there is only an
	// Event.
	//
	// Producer: Degraded=True, Ready=False
	// WorkerPool: Degraded=True, Ready=False
	ReasonChildFailed = "ChildFailed"

	// ReasonProducerUnreachable: The Producer is available, but has not reported its jobs to the operator for 30 s.
	// A pool with spec.autoscaling cannot follow its jobs meanwhile.
	//
	// WorkerPool: Degraded=True, Ready=False
	ReasonProducerUnreachable = "ProducerUnreachable"

	// ReasonBudgetUnavailable: The WorkerBudget of spec.budget does not exist, is invalid, or cannot be read by the
	// operator. The pool keeps its workers, and gets no new pods.
	//
	// WorkerPool: Degraded=True, Ready=False
	ReasonBudgetUnavailable = "BudgetUnavailable"

	// ReasonResourceNotRequested: The template of a pool does not request the resource that its WorkerBudget counts. The
	// pool keeps its workers, and gets no new pods.
	//
	// WorkerPool: Degraded=True, Ready=False
	// WorkerBudget: Ready=False
	ReasonResourceNotRequested = "ResourceNotRequested"

	// ReasonPodExceedsBudget: One pod of a pool requests more than the limit of its WorkerBudget. The pool keeps its
	// workers, and gets no new pods.
	//
	// WorkerPool: Degraded=True, Ready=False
	// WorkerBudget: Ready=False
	ReasonPodExceedsBudget = "PodExceedsBudget"

	// ReasonMinimumsExceedBudget: The minReplicas of the pools need more than the limit, or leave no place for another
	// pool. Each pool keeps the workers of its minimum that it has.
	//
	// WorkerBudget: Ready=False
	ReasonMinimumsExceedBudget = "MinimumsExceedBudget"

	// ReasonStarved: A pool in a WorkerBudget has had jobs and no worker for ten minutes, beyond the turns of the other
	// pools. The message says what it waits for.
	//
	// WorkerPool: Ready=False
	// WorkerBudget: Ready=False
	ReasonStarved = "Starved"

	// ReasonStandbyNotReady: The producer accepts jobs, but for 20 s a standby has not been able to use the database or
	// to read the Lease. The message has the cause. A rollout waits for that pod, and the older pods keep working.
	//
	// Producer: Degraded=True, Ready=False
	ReasonStandbyNotReady = "StandbyNotReady"

	// ReasonQueueSecretNotFound: The Secret that spec.queue.postgres names does not exist or lacks the key. The
	// pod starts as soon as the key exists.
	//
	// Producer: Available=False, Degraded=True, Ready=False
	ReasonQueueSecretNotFound = "QueueSecretNotFound"

	// ReasonNoPool: No pool serves a lane, so its jobs wait. Name the lane in spec.lanes of a WorkerPool. A WorkerPool
	// without spec.lanes serves it too, unless a pool has named it before; `dedicated: false` in the lane undoes that.
	// The lane `default` is reported only while it has jobs or periodic entries.
	//
	// Producer: LanesServed=False
	ReasonNoPool = "NoPool"

	// ReasonLaneRemoved: A lane with a limit, a pause or a pool of its own was renamed or removed, and its jobs wait. List its
	// name in the aliases of another lane. If the name is in spec.pausedLanes, remove it there.
	//
	// Producer: LanesServed=False
	ReasonLaneRemoved = "LaneRemoved"

	// ReasonUnknownQueue: Django tasks run in the lane `default`, because no lane has their queue's name or takes their
	// kind. Correct the name, or list it in the aliases of a lane. A queue is reported for a day after its last task.
	//
	// Producer: LanesServed=False
	ReasonUnknownQueue = "UnknownQueue"

	// ReasonLanesOverlap: Two pools name the same lane, and their lists differ. Only the pool with the shorter list serves
	// that lane. Make the lists equal or disjoint.
	//
	// Producer: LanesServed=False
	// WorkerPool: Degraded=True, Ready=False
	ReasonLanesOverlap = "LanesOverlap"

	// ReasonUnknownLane: A pool names a lane that its Producer lacks. The message lists the Producer's lanes.
	//
	// Producer: LanesServed=False
	// WorkerPool: Degraded=True, Ready=False
	ReasonUnknownLane = "UnknownLane"

	// ReasonLanesPending: The lanes or the pools have changed, and the producer has not loaded the change yet. That takes
	// a few seconds. If it lasts, the producer's pod needs a later release.
	//
	// Producer: LanesServed=False, Ready=False
	ReasonLanesPending = "LanesPending"

	// ReasonInvalidPeriodicEntry: An entry of spec.periodic has a mistake, such as a bad cron expression, an unknown time
	// zone or lane, or too large a payload. The message names the entry and the mistake. The other entries and all jobs still run.
	//
	// Producer: Degraded=True, Ready=False
	ReasonInvalidPeriodicEntry = "InvalidPeriodicEntry"

	// ReasonPeriodicPending: The producer has not loaded a change of spec.periodic yet. That takes a few seconds. If it
	// lasts, the Producer's own image needs a release that has periodic jobs.
	//
	// Producer: Ready=False
	ReasonPeriodicPending = "PeriodicPending"

	// ReasonSourceFailing: The messages of a source do not become jobs, and wait in that source. The message names the source
	// and the cause, such as a wrong password or a missing table or queue. The Producer is Degraded after 30 s. It still
	// accepts and dispatches jobs.
	//
	// Producer: Degraded=True, Ready=False
	ReasonSourceFailing = "SourceFailing"

	// ReasonRefusalsLast: The intake has refused requests for 30 s, the last one within five minutes. The message has one
	// client's address, the cause and the remedy.
	//
	// Producer: ClientsRefused=True
	ReasonRefusalsLast = "RefusalsLast"

	// ReasonPodsUnknown: For a minute, the producer has not been able to read the pods of its namespace, which it admits by
	// their addresses. New pods get 503, and after five minutes all do.
	//
	// Producer: Degraded=True, Ready=False
	ReasonPodsUnknown = "PodsUnknown"

	// ReasonMeshDemandsTLS: The Producer lists no callers, and a policy of Istio or Linkerd forbids the plain connections that
	// show a client's address. The intake admits no client. List the clients in spec.intake.auth.callers.
	//
	// Producer: Degraded=True, Ready=False
	ReasonMeshDemandsTLS = "MeshDemandsTLS"

	// ReasonIntakeOutsideMesh: The Producer now lists callers, but its pod's intake still bypasses a mesh's sidecar. A new pod
	// would lose the jobs of its memory or ephemeral queue, so the operator waits for `kubectl workpull restart`.
	//
	// Producer: Degraded=True, Ready=False
	ReasonIntakeOutsideMesh = "IntakeOutsideMesh"

	// ReasonNoJobSucceeds: Jobs have failed for 30 s with no success in between, but the circuit breaker has not tripped.
	//
	// Producer: JobsFailing=True
	// WorkerPool: JobsFailing=True
	ReasonNoJobSucceeds = "NoJobSucceeds"

	// ReasonKindOnlyFails: Several jobs of one kind have failed for 30 s, and no job of that kind has succeeded since.
	//
	// Producer: JobsFailing=True
	// WorkerPool: JobsFailing=True
	ReasonKindOnlyFails = "KindOnlyFails"

	// ReasonJobsOverdue: Jobs have gone without progress for far longer than their kind usually takes, while others wait.
	//
	// Producer: JobsStuck=True
	// WorkerPool: JobsStuck=True
	ReasonJobsOverdue = "JobsOverdue"

	// ReasonNoRoomForResults: Jobs wait because the queue has no room for their results, or for those of their tag.
	//
	// Producer: JobsStuck=True
	// WorkerPool: JobsStuck=True
	ReasonNoRoomForResults = "NoRoomForResults"

	// ReasonUsualTimeUnknown: Jobs have gone without progress for over a minute while others wait, but the producer has seen
	// too few like them finish. They may hang, or be long jobs.
	//
	// Producer: JobsStuck=Unknown
	// WorkerPool: JobsStuck=Unknown
	ReasonUsualTimeUnknown = "UsualTimeUnknown"

	// ReasonCircuitBreakerTripped: So many jobs have failed in a row that the circuit breaker assumes an outage. It
	// slows retries and the growth of pools until a job succeeds.
	//
	// Producer: JobsFailing=True
	// WorkerPool: JobsFailing=True
	ReasonCircuitBreakerTripped = "CircuitBreakerTripped"

	// ReasonContainerConfigError: The kubelet cannot configure a container. The container refers to a Secret or
	// ConfigMap that does not exist, its image runs as root, or its memory limit is less than 256 KiB.
	//
	// Producer: Available=False, Degraded=True, Ready=False
	// WorkerPool: ReplicaFailure=True, Degraded=True, Ready=False
	ReasonContainerConfigError = "ContainerConfigError"

	// ReasonContainerStartFailed: The kubelet cannot create or start a container. The message gives the cause.
	//
	// Producer: Available=False, Degraded=True, Ready=False
	// WorkerPool: ReplicaFailure=True, Degraded=True, Ready=False
	ReasonContainerStartFailed = "ContainerStartFailed"

	// ReasonPodStartFailed: The kubelet cannot set up a pod, for example because it mounts a Secret that does not
	// exist, or a volume that another pod holds.
	//
	// Producer: Available=False, Degraded=True, Ready=False
	// WorkerPool: ReplicaFailure=True, Degraded=True, Ready=False, Ready=True
	ReasonPodStartFailed = "PodStartFailed"

	// ReasonQuotaExceeded: A ResourceQuota refuses a pod. Running pods are kept, and the operator keeps trying.
	//
	// Producer: Degraded=True, Ready=False
	// WorkerPool: ReplicaFailure=True, Ready=False, Ready=True
	ReasonQuotaExceeded = "QuotaExceeded"

	// ReasonPodForbidden: An admission rule other than a quota refuses a pod, or a webhook cannot be called.
	//
	// Producer: Degraded=True, Ready=False
	// WorkerPool: ReplicaFailure=True, Degraded=True, Ready=False
	ReasonPodForbidden = "PodForbidden"

	// ReasonInvalidTemplate: The API server refuses a pod as invalid.
	//
	// WorkerPool: ReplicaFailure=True, Degraded=True, Ready=False
	ReasonInvalidTemplate = "InvalidTemplate"

	// ReasonCreateFailed: Reserved. The operator does not report it, so the reference leaves it out.
	ReasonCreateFailed = "CreateFailed"

	// ReasonCrashLoopBackOff: A container keeps crashing. A worker's pod is replaced, with a backoff of up to 5
	// minutes.
	//
	// Producer: Available=False, Degraded=True, Ready=False
	// WorkerPool: ReplicaFailure=True, Ready=False
	ReasonCrashLoopBackOff = "CrashLoopBackOff"

	// ReasonJobsFail: The workers of a new template fail jobs, or hang in jobs, that the last good template finishes. The pool has gone back
	// to that template. The message names the kind of job, the age of that template, and the command that shows the last error. Correct spec.template.
	//
	// WorkerPool: ReplicaFailure=True, Degraded=True, Ready=False
	ReasonJobsFail = "JobsFail"

	// ReasonJobsFailSinceRollout: A kind of job that used to succeed has only failed under the pool's template. The rollout
	// is over an hour ago, so the pool does not go back. Correct spec.template, or apply the earlier one.
	//
	// WorkerPool: Degraded=True, Ready=False
	ReasonJobsFailSinceRollout = "JobsFailSinceRollout"

	// ReasonHandlerExposed: Other pods can connect to the HTTP handler of a new template, because it listens on the pod's
	// address and the cluster does not enforce the NetworkPolicy. The pool runs no pod of that template. Let the server
	// listen on 127.0.0.1, or set worker.handler.http.exposed.
	//
	// WorkerPool: ReplicaFailure=True, Degraded=True, Ready=False
	ReasonHandlerExposed = "HandlerExposed"

	// ReasonSidecarFailed: A container other than "worker" and the agent is not running. The worker still runs, so
	// the pod is kept and keeps its jobs.
	//
	// WorkerPool: ReplicaFailure=True
	ReasonSidecarFailed = "SidecarFailed"

	// ReasonPodFailed: A pod ended unexpectedly, for example by an eviction, and is being replaced.
	//
	// WorkerPool: ReplicaFailure=True, Ready=False
	ReasonPodFailed = "PodFailed"

	// ReasonImagePullFailed: An image of a pod cannot be pulled.
	//
	// Producer: Available=False, Degraded=True, Ready=False
	// WorkerPool: ReplicaFailure=True, Degraded=True, Ready=False
	ReasonImagePullFailed = "ImagePullFailed"

	// ReasonUnschedulable: A pod fits on no node, or a worker has a scheduling gate. A Producer is Degraded only if its
	// PersistentVolumeClaim has no volume.
	//
	// Producer: Available=False, Degraded=True, Ready=False
	// WorkerPool: ReplicaFailure=True, Ready=False, Ready=True
	ReasonUnschedulable = "Unschedulable"

	// ReasonStartupDeadlineExceeded: A pod was not ready within spec.startupDeadlineSeconds. It is replaced, with a
	// backoff of up to 5 minutes.
	//
	// WorkerPool: ReplicaFailure=True, Ready=False
	ReasonStartupDeadlineExceeded = "StartupDeadlineExceeded"

	// ReasonNodeLost: The node of a pod has stopped reporting. A worker is replaced on another node. A Producer is
	// Degraded only if it has an embedded queue on a volume: it waits until the node returns or you mark the node
	// as out of service.
	//
	// Producer: Available=False, Degraded=True, Ready=False
	// WorkerPool: ReplicaFailure=True, Ready=False
	ReasonNodeLost = "NodeLost"
)

// Reasons of Events. An Event about a change of the status is recorded only after the status was written.
const (
	// EventScaled: The operator changed the desired number of workers of a pool with spec.autoscaling. The message
	// says why.
	//
	// WorkerPool: Normal
	EventScaled = "Scaled"

	// EventWorkerCreated: The operator created worker pods.
	//
	// WorkerPool: Normal
	EventWorkerCreated = "WorkersCreated"

	// EventWorkerDeleted: The operator deleted worker pods. The message says why.
	//
	// WorkerPool: Normal
	EventWorkerDeleted = "WorkersDeleted"

	// EventWorkersPaused: The producer has paused worker pods, because they fail jobs that other pods finish. The
	// message names the pods and their nodes.
	//
	// WorkerPool: Warning
	EventWorkersPaused = "WorkersPaused"

	// EventOutOfMemory: A worker was killed because it ran out of memory. The message names the jobs that it ran, if the
	// producer knows them.
	//
	// WorkerPool: Warning
	EventOutOfMemory = "OutOfMemory"

	// EventAnnotationFailed: The operator could not write the annotations for node autoscalers to a worker's pod.
	//
	// WorkerPool: Warning
	EventAnnotationFailed = "AnnotationFailed"

	// EventKeysCreated: The operator created TLS keys. The Event is a Warning if pods still use earlier keys that were
	// deleted or damaged.
	//
	// Producer: Normal, Warning
	EventKeysCreated = "KeysCreated"

	// EventKeysRotated: The operator completed one step in the rotation of the TLS keys.
	//
	// Producer: Normal
	EventKeysRotated = "KeysRotated"

	// EventActivated: A pod became the active producer.
	//
	// Producer: Normal
	EventActivated = "Activated"

	// EventPodsReplaced: A change of the Producer is about to replace its pods. The message names the changed
	// fields. With queue.memory or queue.embedded.ephemeral, it also says how many jobs will be lost.
	//
	// Producer: Warning
	EventPodsReplaced = "PodsReplaced"

	// EventJobsLost: The pod of a producer with queue.memory or queue.embedded.ephemeral has ended, or its memory queue
	// has restarted. The message has the last known number of unfinished jobs. There is no Event if that is 0.
	//
	// Producer: Warning
	EventJobsLost = "JobsLost"

	// EventReplicasIgnored: A manifest, `kubectl scale` or another autoscaler has set spec.replicas of a pool with
	// spec.autoscaling.
	//
	// WorkerPool: Warning
	EventReplicasIgnored = "ReplicasIgnored"

	// EventSettingsChanged: The operator sent changed settings to a running producer pod, which applies them
	// without a restart.
	//
	// Producer: Normal
	EventSettingsChanged = "SettingsChanged"

	// EventFieldsOverridden: Something, such as an admission webhook, has changed values in an object that the operator
	// wrote. Or new worker pods lack fields of the template, for example because the cluster does not know them. The
	// message names the fields.
	//
	// Producer: Warning
	// WorkerPool: Warning
	EventFieldsOverridden = "FieldsOverridden"

	// EventSuspiciousValue: The spec has a valid value that is almost certainly a mistake, such as `memory: 512m`,
	// which is half a byte. The message names the field and gives an example.
	//
	// Producer: Warning
	// WorkerPool: Warning
	EventSuspiciousValue = "SuspiciousValue"

	// EventVolumeEnlarged: The operator raised the storage request of the embedded queue's claim.
	//
	// Producer: Normal
	EventVolumeEnlarged = "VolumeEnlarged"

	// EventClaimDiffers: The embedded queue uses a claim that differs from its volumeClaimTemplate, usually the
	// claim of an earlier Producer of the same name.
	//
	// Producer: Warning
	EventClaimDiffers = "ClaimDiffers"

	// EventChildApplied: The operator created or updated objects that belong to the Producer. The message names
	// them.
	//
	// Producer: Normal
	EventChildApplied = "ChildApplied"

	// EventChildDeleted: The operator deleted NetworkPolicies or relays that the Producer no longer asks for. The message
	// names them.
	//
	// Producer: Normal
	EventChildDeleted = "ChildDeleted"
)
