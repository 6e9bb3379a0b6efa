package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Autoscaling lets the operator set the number of workers from their Producer's jobs.
//
// +kubebuilder:validation:XValidation:rule="!has(self.minReplicas) || self.minReplicas <= self.maxReplicas",message="autoscaling.minReplicas must not be greater than autoscaling.maxReplicas"
// +kubebuilder:validation:XValidation:rule="!has(self.targetDrainSeconds) || !has(self.targetJobsPerSlot)",message="set either autoscaling.targetDrainSeconds or autoscaling.targetJobsPerSlot, and remove the other"
type Autoscaling struct {
	// Minimum number of workers, even without jobs. With 0, the first job starts the first worker. The minimum must not
	// exceed maxReplicas.
	// +optional
	// +kubebuilder:default=0
	// +kubebuilder:validation:XValidation:rule="self >= 0 && self <= 1000",message="autoscaling.minReplicas must be between 0 and 1000"
	MinReplicas *int32 `json:"minReplicas,omitempty"`

	// Maximum number of workers. The pool can have more pods during a rollout (see maxSurge), and while workers finish
	// their jobs on a node that they must leave.
	//
	// When you lower it, busy workers finish their jobs before they are removed.
	// +required
	// +kubebuilder:validation:XValidation:rule="self >= 0 && self <= 1000",message="autoscaling.maxReplicas must be between 0 and 1000"
	MaxReplicas int32 `json:"maxReplicas"`

	// Number of additional idle workers to keep while the Producer has jobs, so that new jobs do not wait for a pod.
	// They are removed with the other workers, so the pool still scales to zero. They count towards maxReplicas.
	// Defaults to 0.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 0 && self <= 1000",message="autoscaling.spareReplicas must be between 0 and 1000"
	SpareReplicas int32 `json:"spareReplicas,omitempty"`

	// Time in which the waiting jobs should be finished. A lower value creates more workers. Not used with
	// targetJobsPerSlot. Defaults to 30.
	//
	// The operator measures how long jobs take. Until the first job has finished, it plans enough workers to run all
	// jobs at once. It adds workers if a job would wait for longer than this time plus the start of a pod.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 86400",message="autoscaling.targetDrainSeconds must be between 1 and 86400 seconds"
	TargetDrainSeconds *int32 `json:"targetDrainSeconds,omitempty"`

	// Target number of jobs, waiting or running, for each slot. A worker has worker.concurrency slots. Set it
	// instead of targetDrainSeconds if the number of workers should not depend on how long jobs take.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 100000",message="autoscaling.targetJobsPerSlot must be between 1 and 100000 jobs"
	TargetJobsPerSlot *int32 `json:"targetJobsPerSlot,omitempty"`

	// How long surplus workers are kept before they are removed. Without it, they are kept for 60 seconds, and the
	// operator keeps those of the usual load for up to 20 minutes if pods take longer to start than jobs take to run.
	//
	// If this is shorter than the time between two jobs, a pod is created and deleted for each job.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 0 && self <= 86400",message="autoscaling.idleTimeoutSeconds must be between 0 and 86400 seconds"
	IdleTimeoutSeconds *int32 `json:"idleTimeoutSeconds,omitempty"`

	// Limits how fast the number of workers changes. It has the fields of a HorizontalPodAutoscaler's behavior,
	// except tolerance. By default there is no limit and no stabilization.
	// +optional
	Behavior *ScalingBehavior `json:"behavior,omitempty"`

	// Schedules that override minReplicas, maxReplicas or both, from each start to the next end. If several are
	// active, the largest minReplicas and the largest maxReplicas apply.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=20
	Schedules []ScalingSchedule `json:"schedules,omitempty"`
}

// ScalingBehavior has the fields of the behavior of a HorizontalPodAutoscaler, except for tolerance. They
// mean the same, but their defaults differ: without policies there is no limit, and without a window there
// is no stabilization.
type ScalingBehavior struct {
	// Limits how fast workers are added.
	// +optional
	ScaleUp *ScalingRules `json:"scaleUp,omitempty"`

	// Limits how fast workers are removed. idleTimeoutSeconds applies too.
	// +optional
	ScaleDown *ScalingRules `json:"scaleDown,omitempty"`
}

// ScalingRules limit how fast the number of workers rises or falls.
type ScalingRules struct {
	// How long a change in this direction must have been needed before the number of workers changes. Defaults to
	// 0.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 0 && self <= 3600",message="stabilizationWindowSeconds must be between 0 and 3600 seconds"
	StabilizationWindowSeconds *int32 `json:"stabilizationWindowSeconds,omitempty"`

	// Which of several policies applies. Max selects the policy that allows the largest change, and Min the
	// smallest. Disabled turns off scaling in this direction. Defaults to Max.
	// +optional
	SelectPolicy *ScalingPolicySelect `json:"selectPolicy,omitempty"`

	// Limits on the change within a period. Without policies there is no limit.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=20
	Policies []ScalingPolicy `json:"policies,omitempty"`
}

// ScalingPolicySelect says which of several policies applies.
//
// +kubebuilder:validation:Enum=Max;Min;Disabled
type ScalingPolicySelect string

const (
	// MaxChangePolicySelect applies the policy with the highest limit.
	MaxChangePolicySelect ScalingPolicySelect = "Max"
	// MinChangePolicySelect applies the policy with the lowest limit.
	MinChangePolicySelect ScalingPolicySelect = "Min"
	// DisabledPolicySelect turns off scaling in this direction.
	DisabledPolicySelect ScalingPolicySelect = "Disabled"
)

// ScalingPolicy limits the change of the number of workers within a period.
type ScalingPolicy struct {
	// Unit of the value: a number of workers (Pods), or a percentage of the workers at the start of the period
	// (Percent).
	// +required
	Type ScalingPolicyType `json:"type"`

	// Maximum change within the period.
	// +required
	// +kubebuilder:validation:XValidation:rule="self >= 1",message="the value of a policy must be at least 1"
	Value int32 `json:"value"`

	// Length of the period.
	// +required
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 1800",message="periodSeconds must be between 1 and 1800 seconds"
	PeriodSeconds int32 `json:"periodSeconds"`
}

// ScalingPolicyType says what the value of a policy counts.
//
// +kubebuilder:validation:Enum=Pods;Percent
type ScalingPolicyType string

const (
	// PodsScalingPolicy counts workers.
	PodsScalingPolicy ScalingPolicyType = "Pods"
	// PercentScalingPolicy is a percentage of the workers at the start of the period.
	PercentScalingPolicy ScalingPolicyType = "Percent"
)

// ScalingSchedule replaces minReplicas, maxReplicas or both, from each start to the next end.
//
// +kubebuilder:validation:XValidation:rule="has(self.minReplicas) || has(self.maxReplicas)",message="a schedule must set minReplicas, maxReplicas or both"
// +kubebuilder:validation:XValidation:rule="!has(self.minReplicas) || !has(self.maxReplicas) || self.minReplicas <= self.maxReplicas",message="minReplicas of a schedule must not be greater than its maxReplicas"
type ScalingSchedule struct {
	// Name of the schedule, unique within the pool.
	// +required
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",message="the name of a schedule must be lower-case letters, digits or dashes, such as office-hours"
	Name string `json:"name"`

	// Time zone of `start` and `end`: a name from the IANA time zone database, such as Europe/Paris.
	// Defaults to UTC.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self != 'Local' && !self.contains(':') && timestamp('2000-01-01T00:00:00Z').getFullYear(self) > 0",message="timeZone must be a name of the IANA time zone database, such as Europe/Paris"
	TimeZone string `json:"timeZone,omitempty"`

	// When the schedule becomes active, as a cron expression: minute, hour, day of the month, month, and day of
	// the week. For example, "0 8 * * 1-5" is 08:00 from Monday to Friday.
	// +required
	// +kubebuilder:validation:MaxLength=100
	// +kubebuilder:validation:XValidation:rule="isCron(self)",message="start must be a cron expression of minute, hour, day of the month, month, and day of the week, with values and steps that fit their fields, such as 0 8 * * 1-5"
	Start string `json:"start"`

	// When the schedule becomes inactive, as a cron expression like `start`.
	// +required
	// +kubebuilder:validation:MaxLength=100
	// +kubebuilder:validation:XValidation:rule="isCron(self)",message="end must be a cron expression of minute, hour, day of the month, month, and day of the week, with values and steps that fit their fields, such as 0 20 * * 1-5"
	End string `json:"end"`

	// Overrides autoscaling.minReplicas. If it is above the maxReplicas in effect, the maximum applies. It must not
	// exceed this schedule's maxReplicas.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 0 && self <= 1000",message="minReplicas of a schedule must be between 0 and 1000"
	MinReplicas *int32 `json:"minReplicas,omitempty"`

	// Overrides autoscaling.maxReplicas.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 0 && self <= 1000",message="maxReplicas of a schedule must be between 0 and 1000"
	MaxReplicas *int32 `json:"maxReplicas,omitempty"`
}

// ScalingDecision is the number of workers that the operator chose last, and why.
type ScalingDecision struct {
	// When the operator wrote this decision.
	// +optional
	Time metav1.Time `json:"time,omitzero"`

	// Number of workers that the operator chose.
	// +optional
	Desired int32 `json:"desired"`

	// The limit that set the number of workers. It is empty if the pool has the workers that its jobs need.
	//
	//   - MaxReplicas: The jobs need more workers than autoscaling.maxReplicas allows.
	//   - MinReplicas: The jobs need fewer workers than autoscaling.minReplicas.
	//   - ScheduleMax: The jobs need more workers than the maxReplicas of an active schedule allows.
	//   - ScheduleMin: The jobs need fewer workers than the minReplicas of an active schedule.
	//   - Budget: The WorkerBudget of spec.budget allows no more workers. The message names the pools that have the rest.
	//   - Suspended: spec.suspend is true. All workers are removed. Busy workers finish first.
	//   - Jobs: More workers would be idle, because the pool can already run all jobs at once.
	//   - RateLimit: More workers would be idle, because of the Producer's delivery.rateLimit.
	//   - GroupConcurrency: More workers would be idle, because of the Producer's delivery.groupConcurrency.
	//   - LaneLimit: More workers would be idle, because of the concurrency or the rateLimit of a lane.
	//   - CircuitBreaker: The pool does not grow yet, because all jobs fail and the Producer's circuit breaker has tripped.
	//   - QueueStalled: The pool does not grow, because the Producer's queue is full or too slow to store outcomes, and no job starts.
	//   - SpareReplicas: The pool keeps additional idle workers, because of autoscaling.spareReplicas.
	//   - Busy: Fewer workers are needed, and the surplus workers are finishing their jobs.
	//   - IdleTime: More workers were needed within the idle timeout.
	//   - RecentArrival: A free slot and the spare workers are kept, because a job arrived within the idle timeout.
	//   - ScheduledJob: Workers were started ahead of time, because a scheduled job is due soon.
	//   - UntriedTemplate: One worker runs although none is needed, because of strategy.tryTemplate, or to judge a new template by its jobs.
	//   - ScaleUpPolicy: behavior.scaleUp does not allow the pool to grow further yet.
	//   - ScaleDownPolicy: behavior.scaleDown does not allow the pool to shrink further yet.
	//   - Stabilized: A stabilization window of autoscaling.behavior keeps an earlier number.
	//   - StuckPods: Pods cannot be scheduled, fail or are not ready, or the API server refuses more pods.
	//   - NoProgress: The workers that were added last did not raise the throughput.
	//   - ProducerUnknown: The producer does not answer, so only pods without a node are removed.
	//   - ProducerNotFound: The Producer does not exist or is being deleted. All workers are removed. Busy workers
	//     finish first.
	// +optional
	LimitedBy string `json:"limitedBy,omitempty"`

	// Human-readable explanation of the decision.
	// +optional
	Message string `json:"message,omitempty"`

	// The idle timeout that the operator chose from the start time of pods. Absent if autoscaling.idleTimeoutSeconds is set.
	// +optional
	IdleTimeoutSeconds int32 `json:"idleTimeoutSeconds,omitempty"`

	// Greatest number of surplus workers that stay for that timeout. It follows the recent load. Others stay for 60 seconds.
	// +optional
	WarmReplicas int32 `json:"warmReplicas,omitempty"`

	// Number of jobs that are not dispatched to a worker. Absent if the producer did not report it.
	// +optional
	Waiting *int64 `json:"waiting,omitempty"`

	// Number of jobs that are dispatched to a worker and have not started. Absent if the producer did not report
	// it.
	// +optional
	Buffered *int64 `json:"buffered,omitempty"`

	// Number of running jobs. Absent if the producer did not report it.
	// +optional
	Running *int64 `json:"running,omitempty"`
}
