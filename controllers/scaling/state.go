// Package scaling decides how many workers each pool of a producer has, and which of them are
// removed.
//
// Decide is a pure function: it has no client, no clock and no I/O. It returns what it has to
// remember as a History, and the caller passes that to the next call.
//
// This package is the operator's own, and is not meant for other programs.
package scaling

import (
	"cmp"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"github.com/workpull/operator/internal/report"
)

const (
	// StaleAfter is the age at which a snapshot is too old to tell which workers are idle. A
	// producer sends one at least every second.
	StaleAfter = 10 * time.Second
	// StuckAfter is how long a pod may be unscheduled, failing or not ready. After that it is
	// stuck: it does not count as capacity, and another pool gets its share of the jobs.
	StuckAfter = 60 * time.Second
	// GoneAfter is how long a deleted producer has to be silent before its idle workers are removed
	// without asking it. A worker that drains waits for its producer as long.
	GoneAfter = 30 * time.Second
	// KeptWhileSilent is how long a worker that may have a job is kept while nobody can say whether it
	// has. It can confirm the job to another Producer of the same name, with the same queue.
	KeptWhileSilent = time.Hour
	// UnconfirmedAfter is how long a producer may say nothing during a switch of its transport, until its
	// workers are removed without its confirmation.
	UnconfirmedAfter = time.Minute
)

// ProducerState is what is known about a producer.
type ProducerState struct {
	// Gone: the Producer does not exist or is being deleted. A producer that does not answer
	// is not gone.
	Gone bool
	// Stale: the connection to the producer is down, or the producer has just started and does
	// not know its workers yet. Snapshot is then the last snapshot received.
	Stale bool
	// HeardSince is when the current session of the producer began to answer without a pause.
	// Zero means that it always has.
	HeardSince time.Time
	// Snapshot is the last snapshot received, or nil.
	Snapshot *Snapshot
	// History is what the last call of Decide returned. The first call gets an empty one.
	History History
}

// Snapshot is the report of a producer, with what was derived from it. A nil field is not known, which is never the
// same as zero.
type Snapshot struct {
	// Producer has no Workers here. Its At is when the operator received it, by the operator's clock.
	report.Producer
	// InSources counts the messages that stay in their sources, because waiting jobs fill the backlog.
	InSources int

	// ArrivalRate is the number of accepted jobs per second, ServiceRate that of confirmed jobs
	// and RejectionRate that of rejected attempts. All are measured over the same time.
	ArrivalRate, ServiceRate, RejectionRate *float64
	// BlockedRate is the part of ArrivalRate that was blocked on arrival.
	BlockedRate float64
	// JobTime is the mean time that a confirmed job was at its worker, over 30 s or ten jobs,
	// whichever is longer. Rejected attempts do not count. Nil before the first job was timed.
	JobTime *time.Duration
	// Ended counts the attempts that were confirmed or rejected since the producer started.
	Ended *uint64
	// Waited is how long the oldest job has waited that may run and has not started. Zero means none.
	Waited time.Duration
	// RunningFor has the time that each running job has been running, in any order.
	RunningFor []time.Duration
	// LastArrival is when the last job was accepted, by the operator's clock.
	LastArrival *time.Time
}

// Pool is a WorkerPool and its pods.
type Pool struct {
	Name string
	// Weight orders the pools of a producer. Pools with a higher weight get workers first and
	// lose them last.
	Weight int32
	// Slots is the number of jobs that a new pod works on at once, at least 1.
	Slots int
	// Replicas is spec.replicas, or nil if that is not set. Without Autoscaling it is the number
	// of workers.
	Replicas *int32
	// Autoscaling is nil if the user or another autoscaler sets the number of workers.
	Autoscaling *Autoscaling
	// Suspend removes all workers. Busy workers finish their jobs first.
	Suspend bool
	// StartTime is how long its pods have taken from their creation to readiness. Zero means that none was measured.
	StartTime time.Duration
	// StartOnNode is StartTime without the wait for a node, or zero. A budget's turns go by it: if they included that wait,
	// each turn would make the next one longer.
	StartOnNode time.Duration
	// LastIdleTimeout and LastWarm are Numbers of an earlier decision, or zero. They stand in for a StartTime and the History.
	LastIdleTimeout time.Duration
	LastWarm        int
	// RoomWantedBy is "", or names the owner of a pod that waits for room. Only WarmAtMost workers then stay for a chosen timeout.
	RoomWantedBy string
	WarmAtMost   int
	Workers      []Worker
	// Creating is the number of pods that are being created and are not among Workers yet.
	Creating int
	// Refused: the API server refuses more pods, for example because of a quota. Other pools get jobs then.
	Refused bool
	// TriesTemplate: a pool with Autoscaling needs a worker also without jobs, to try its template.
	TriesTemplate bool
	// Allowance is nil unless the pool's WorkerBudget limits it.
	Allowance *Allowance
}

// Autoscaling is spec.autoscaling.
type Autoscaling struct {
	MinReplicas, MaxReplicas int
	// SpareReplicas is the number of workers above the need while the producer has jobs.
	SpareReplicas int

	// TargetDrain is the time in which the waiting jobs should be done. If it is zero,
	// TargetJobsPerSlot applies: the number of jobs, waiting or running, for each slot.
	TargetDrain       time.Duration
	TargetJobsPerSlot float64

	// IdleTimeout is how long fewer workers must have been needed before the surplus is removed.
	IdleTimeout time.Duration
	// ChoosesIdleTimeout lets the workers of the usual load stay for longer, in proportion to Pool.StartTime.
	ChoosesIdleTimeout bool

	// ScaleUp and ScaleDown mean the same as in a HorizontalPodAutoscaler. Their defaults differ:
	// without policies there is no limit, and without a window there is no stabilization.
	ScaleUp, ScaleDown *autoscalingv2.HPAScalingRules

	Schedules []Schedule
}

// Phase is the state of a pod.
type Phase int

const (
	// Unscheduled pods have no node yet.
	Unscheduled Phase = iota
	// Starting pods have a node and have never been ready.
	Starting
	// Ready pods are registered with the producer.
	Ready
	// NotReady pods were ready before. They may still run jobs.
	NotReady
	// Failing pods crash repeatedly, have ended, or cannot pull their image.
	Failing
	// Lost pods are on a node that does not report. They are replaced at once.
	Lost
	// Terminating pods are being deleted.
	Terminating
)

// Worker is a pod of a pool, with what the producer knows about it.
type Worker struct {
	// Name is the UID of the pod. A UID is never reused, unlike the name of a pod.
	Name  string
	Phase Phase
	// Since is when the pod entered its phase. For a starting pod that is when it got its node.
	Since time.Time
	// Slots is the number of jobs that the worker works on at once. It is fixed when the pod is
	// created. Zero means Pool.Slots.
	Slots int
	// Held is the number of jobs that the worker runs or has buffered. Nil means that the
	// producer did not say it. A worker that is ready, or was before, then counts as busy.
	Held *int
	// IdleSince is when the worker last became idle. It orders the surplus workers.
	IdleSince *time.Time
	// Node is the name of its node, or "". Neighbors weighs the operator's pods there that are not of this pool.
	Node      string
	Neighbors int
	// Retiring: the worker gets no more jobs, because an earlier decision named it. Decide names
	// it again for as long as it is surplus. If it is not named again, it is to be released.
	Retiring bool
	// Leaving: the worker is being replaced for another reason, such as a new template. It does
	// not count as capacity.
	Leaving bool
	// Extra: the worker starts in place of another one that still gets jobs. It does not count as capacity,
	// and is not removed.
	Extra bool
	// Outdated workers are to be replaced, for a new template, by spec.recycle or for a cordon. They are removed before others.
	Outdated bool
	// Disrupted: the node of the worker is about to go down. Of idle workers, these are removed
	// first.
	Disrupted bool
	// FailsJobs: the producer has paused the worker, and it has confirmed no job since. It is removed before others.
	FailsJobs bool
	// Paused: that pause lasts. The worker is stuck at once, and its phase is NotReady.
	Paused bool
}

// unknown reports whether the state of the producer is missing or too old. No worker that runs may be
// removed then.
func (p *ProducerState) unknown(now time.Time) bool {
	return p.Stale || p.Snapshot == nil || now.Sub(p.Snapshot.At) > StaleAfter
}

// silent reports whether the producer is gone and will not answer any more. It must have been gone
// for GoneAfter, and not heard for as long: until then its pod may still run and its workers may be
// busy.
func (p *ProducerState) silent(now time.Time) bool { return p.silentFor(GoneAfter, now) }

func (p *ProducerState) silentFor(d time.Duration, now time.Time) bool {
	since := p.History.GoneSince
	return p.Gone && !since.IsZero() && now.Sub(since) >= d &&
		(p.Snapshot == nil || now.Sub(p.Snapshot.At) >= d)
}

// goneSince is when the producer was first seen to be gone.
func (p *ProducerState) goneSince(now time.Time) time.Time {
	if !p.Gone {
		return time.Time{}
	}
	return cmp.Or(p.History.GoneSince, now)
}

func orZero[T any](v *T) (zero T) {
	if v == nil {
		return zero
	}
	return *v
}
