package core

import (
	"time"

	"github.com/workpull/operator/internal/fullgroups"
	"github.com/workpull/operator/job"
)

// Snapshot is the state of a producer controller at one moment. It costs
// time in proportion to the workers, not to the jobs.
type Snapshot struct {
	// Session is the controller's session. Epoch is the epoch of its queue, or 0 without a durable queue.
	Session, Epoch uint64
	// Waiting counts the jobs that wait for a worker, and InFlight the jobs at workers. Delayed counts the jobs that
	// wait for the end of a backoff or snooze. Dead counts the dead letters.
	Waiting, InFlight, Delayed, Dead int
	// Scheduled jobs wait for their run-at time. NextDue is the time until the first of them is due, or 0.
	Scheduled int
	NextDue   time.Duration
	// Groups counts the groups that have waiting, delayed or dispatched jobs. Blocked counts the waiting jobs
	// that could not start even with enough workers, because of GroupConcurrency. FullGroups are the groups that have such jobs.
	Groups, FullGroups, Blocked int
	// FullGroupClasses describes the full groups for scaling.
	FullGroupClasses fullgroups.Classes
	// GroupConcurrency and RateLimit are the limits in force. RateWait is the time until the rate limit allows a start, or 0.
	GroupConcurrency int
	RateLimit        RateLimit
	RateWait         time.Duration
	// DeclinedInARow counts the runs that were rejected or snoozed since a job was last confirmed.
	DeclinedInARow int
	// FailingJobs counts the different jobs that have failed since a job was last confirmed. It is 0 unless several
	// have failed and FailingAfter has passed, or less with a tripped breaker. FailingFor is the time since the first of these
	// failures, and FailingReason at most 256 bytes of their commonest reason.
	FailingJobs   int
	FailingFor    time.Duration
	FailingReason string
	// BreakerTripped is set while the circuit breaker assumes an outage. BreakerOpen is set while it withholds delayed jobs.
	BreakerTripped, BreakerOpen bool
	// Overdrawn is set while failures have used up the memory, so that few new jobs start.
	Overdrawn bool
	// Unstored counts the outcomes that wait for a stalled queue. No job is dispatched unless it is 0.
	Unstored int
	// DeadlineSlots is how many slots would finish the waiting jobs that have deadlines in half of their lifetimes.
	DeadlineSlots int
	// Urgent counts the jobs with the shortest lifetimes, of those that have a deadline and have not started. Their
	// lifetimes are between UrgentLifetime and twice that.
	Urgent         int
	UrgentLifetime time.Duration
	// Alone counts the waiting jobs that must run alone in a process.
	Alone int
	// AvoidedSlots counts the idle workers of pods that look broken, while a job's last attempt waits for another pod.
	AvoidedSlots int
	// JobMemory is the fraction of their memory budget that the unfinished and dead jobs use. At 1 or above, there is
	// no room for new jobs.
	JobMemory float64
	// Running jobs are those in flight that are known to have started, the
	// others are Buffered. A worker says within FlushDelay what has started.
	Running, Buffered int
	// OldestAge is the highest age among the jobs at the heads of the lines, or 0 if no line has a job that could
	// start. UnstartedAge is the age of the oldest waiting or buffered job, or 0 if there is none.
	OldestAge, UnstartedAge time.Duration
	// RunningAge is how long the longest running job is known to have run; 0 when none runs.
	// A job of an earlier binding counts from the start of the present one.
	RunningAge time.Duration
	// These are the totals of this session, in jobs.
	Accepted, Confirmed, Requeued, Rejected, Recalled, Adopted, Snoozed, Canceled, Expired uint64
	// Arrived counts a scheduled job when it is due, and any other job when it is accepted.
	// ArrivedBlocked counts those of them that were blocked then.
	Arrived, ArrivedBlocked uint64
	// IllegalStateChanges counts the changes of a job's state that the protocol does not allow. Each is a bug in Workpull.
	IllegalStateChanges uint64
	// Timed counts the jobs whose time at their worker is known, and Worked is the sum of
	// these times. A rejected attempt is not counted, nor one that began under an earlier
	// controller or was confirmed after its binding had ended.
	Timed   uint64
	Worked  time.Duration
	Workers []WorkerSnapshot
}

// WorkerSnapshot is one binding in a Snapshot.
type WorkerSnapshot struct {
	Identity, Endpoint, Host string
	Peer                     Peer
	Binding                  uint64
	// Demand is the worker's free demand, and InFlight is the number of jobs that it holds. A job of an earlier binding
	// counts here, but not in Snapshot.InFlight.
	Demand, InFlight int
	// Confirmed is the highest sequence of the binding that is done.
	Confirmed uint64
	// RunningID is the id of the oldest job that the worker holds, which is running or is about to start.
	// RunningAttempt is that job's attempt number.
	RunningID      string
	RunningAttempt uint32
	// Running is set if that job is known to have started, and RunningSince when
	// the controller learned that.
	Running      bool
	RunningSince time.Duration
	// Progress is the latest report of the running job's handler, or nil.
	Progress *job.Progress
	// IdleSince is when an idle worker became idle.
	IdleSince time.Duration
	// Done counts the jobs that the worker has finished since its process began.
	Done uint64
	// Since is when the binding began.
	Since               time.Duration
	Suspended, Draining bool
	Retired             bool
	// Uncertain is set if the worker may have missed a message or may have ended, and has not been heard from since.
	// The worker may never have received its jobs.
	Uncertain bool
	// Failed counts the attempts that were charged under this binding.
	Failed uint64
	// Pauses counts the pauses of its pod since the pod last confirmed a job. PausedUntil is the
	// end of the present pause, 0 if there is none.
	Pauses      int
	PausedUntil time.Duration
	// Unready reports that its pod was named in SetUnready.
	Unready bool
}

// Pulse is a small summary of the controller's state. The autoscaler uses it to start an empty pool at once, and to see
// that a worker is idle.
type Pulse struct {
	// Waiting is set if a job has no worker and is not blocked. Idle is set if a worker holds no job and asks for one.
	Waiting, Idle bool
}
