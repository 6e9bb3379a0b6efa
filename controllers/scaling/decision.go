package scaling

import "time"

// Limit is the reason why a pool does not have the number of workers that its jobs need.
type Limit string

// If several limits apply, a decision names the limit that set the number.
const (
	// Unlimited: the pool has the workers that its jobs need.
	Unlimited Limit = ""
	// Suspended: spec.suspend is true. All workers are removed; busy ones finish first.
	Suspended Limit = "Suspended"
	// ProducerNotFound: the producer does not exist or is being deleted. All workers are removed;
	// busy ones finish first.
	ProducerNotFound Limit = "ProducerNotFound"
	// ProducerUnknown: the producer does not answer, so only pods without a node are removed.
	ProducerUnknown Limit = "ProducerUnknown"
	// ExternalOwner: the pool has no autoscaling. The user or another autoscaler sets
	// spec.replicas.
	ExternalOwner Limit = "ExternalOwner"
	// MaxReplicas and MinReplicas are the bounds of the pool.
	MaxReplicas Limit = "MaxReplicas"
	MinReplicas Limit = "MinReplicas"
	// ScheduleMax and ScheduleMin are the bounds of an active schedule.
	ScheduleMax Limit = "ScheduleMax"
	ScheduleMin Limit = "ScheduleMin"
	// Budget: the pool's WorkerBudget allows no more workers.
	Budget Limit = "Budget"
	// Jobs: there is one slot for each job. More would be idle.
	Jobs Limit = "Jobs"
	// RateLimit: the producer's rate limit keeps no more slots busy.
	RateLimit Limit = "RateLimit"
	// GroupConcurrency: full groups have all the slots that they may use.
	GroupConcurrency Limit = "GroupConcurrency"
	// LaneLimit: lanes have all the slots that their own limits let them use.
	LaneLimit Limit = "LaneLimit"
	// CircuitBreaker: all jobs fail, so the pool keeps its size.
	CircuitBreaker Limit = "CircuitBreaker"
	// QueueStalled: the producer's queue stores no outcomes, so no job starts and the pool keeps its size.
	QueueStalled Limit = "QueueStalled"
	// SpareReplicas: the pool has spare workers above the need.
	SpareReplicas Limit = "SpareReplicas"
	// Busy: fewer workers would do, but the surplus ones are busy.
	Busy Limit = "Busy"
	// StuckPods: pods of the pool cannot be scheduled, fail, are not ready or are paused.
	StuckPods Limit = "StuckPods"
	// NoProgress: the workers that were added last did not raise the throughput.
	NoProgress Limit = "NoProgress"
	// ScaleUpPolicy and ScaleDownPolicy are the policies of spec.autoscaling.behavior.
	ScaleUpPolicy   Limit = "ScaleUpPolicy"
	ScaleDownPolicy Limit = "ScaleDownPolicy"
	// Stabilized: a stabilization window of spec.autoscaling.behavior keeps an earlier number.
	Stabilized Limit = "Stabilized"
	// IdleTime: more workers were needed within the idle timeout.
	IdleTime Limit = "IdleTime"
	// RecentArrival: a job arrived within the idle timeout, so a free slot and the spare workers are kept.
	RecentArrival Limit = "RecentArrival"
	// ScheduledJob: the workers for one job run already, because a scheduled job is due soon.
	ScheduledJob Limit = "ScheduledJob"
	// UntriedTemplate: one worker runs although none is needed, because no pod of the template has been ready.
	UntriedTemplate Limit = "UntriedTemplate"
)

// Decision is what is decided for one pool.
type Decision struct {
	Pool string
	// Desired is the number of workers that the pool is to have.
	Desired int
	// Need is the part of Desired that the jobs and the minimum need now, without idle and spare workers. Minimum is the
	// part for minReplicas.
	Need, Minimum int
	// Broken is the number of present pods that fail or are stuck.
	Broken int
	// Owned: the operator writes Desired to spec.replicas. It is false for a pool without
	// autoscaling.
	Owned bool
	// Create is the number of pods to create.
	Create int
	// Victims are the workers to remove, in this order. Each is retired first, and deleted once
	// the producer confirms that it has no job. Victims of earlier decisions that still exist are
	// named again.
	Victims []string
	// Drain are busy workers that get no more jobs. They become victims when they have no job
	// left. There are some only if too few of the surplus workers are without a job.
	Drain []string
	// Unconfirmed: the producer is gone and silent, so nobody can be asked whether the victims
	// have a job. They may be deleted without asking.
	Unconfirmed bool
	// LimitedBy is the limit that set Desired.
	LimitedBy Limit
	// Due is when the same state may lead to another decision: an idle timeout ends, or workers have to start
	// for a later job. It is zero if there is no such time.
	Due time.Time
	// Reason explains the decision to a user.
	Reason string
	// Numbers are the numbers behind the decision.
	Numbers Numbers
}

// Numbers are the numbers behind a decision. A nil field is not known.
type Numbers struct {
	// Waiting, Buffered, Running and Delayed are those of the Snapshot.
	Waiting, Buffered, Running, Delayed *int64
	// InSources is that of the Snapshot.
	InSources int
	// OnLeaving is the number of running jobs at workers that are leaving or terminating.
	OnLeaving int
	// ArrivalRate and ServiceRate are in jobs per second.
	ArrivalRate, ServiceRate *float64
	// JobTime is how long a queued job is expected to take. Before a job was measured it is an
	// assumption, and Measured is false.
	JobTime  time.Duration
	Measured bool
	// Residual is how long a running job is expected to go on.
	Residual time.Duration
	// StartTime is that of the Pool.
	StartTime time.Duration
	// IdleTimeout is the one that was chosen, or zero if the pool sets its own. Up to Warm surplus workers stay that long.
	IdleTimeout time.Duration
	Warm        int
	// Slots is the number of slots that all jobs of the producer need.
	Slots float64
	// Wanted is the number of workers that the jobs need, before idle time, stabilization and
	// policies.
	Wanted int
	// Min and Max are the bounds that apply now, with schedules.
	Min, Max int
	// Each pod counts in one of these. Present is the sum of the first six.
	Busy, Idle, Starting, Unscheduled, NotReady, Failing int
	Lost, Terminating, Leaving, Present                  int
	// Stuck is the number of present pods that do not count as capacity.
	Stuck int
}
