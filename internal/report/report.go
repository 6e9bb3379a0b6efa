// Package report declares the state of a producer once. The controller fills it, the library returns it, the control
// service sends it, and the operator scales by it. Package workpull exports these types under aliases, so users depend
// on the names and the types of their fields.
//
// This package is the operator's own, and is not meant for other programs.
package report

import (
	"strings"
	"time"

	"github.com/workpull/operator/internal/fullgroups"
	"github.com/workpull/operator/job"
)

// Producer is the state of a producer endpoint's controller at one moment.
type Producer struct {
	// At is when this was the state, by the clock that all times here are of: it
	// never jumps.
	At time.Time
	// Session of the controller, which changes with each start, and Epoch of its
	// queue, 0 without one.
	Session, Epoch uint64
	// Waiting jobs have no worker, InFlight jobs are at one, Delayed jobs
	// wait for their backoff or snooze, Dead jobs are dead letters.
	Waiting, InFlight, Delayed, Dead int
	// Dependent jobs wait for another job with their unique key, for the jobs of a tag, or for room for their tag's
	// results. They are not among Waiting, because they need no worker.
	Dependent int
	// Scheduled jobs wait for their run-at time. Periodic counts the periodic entries, and FailingPeriodic those that no
	// longer succeed. NextDue is the time until the first scheduled job or entry is due, or 0.
	Scheduled, Periodic, FailingPeriodic int
	NextDue                              time.Duration
	// Groups counts the groups that have waiting, delayed or dispatched jobs. Blocked counts the waiting jobs
	// that could not start even with enough workers, because of GroupConcurrency. FullGroups are the groups that have such jobs.
	Groups, FullGroups, Blocked int
	// FullGroupClasses describes the full groups for scaling.
	FullGroupClasses fullgroups.Classes
	// GroupConcurrency and RateLimit are the limits in force. RateWait is the time until the rate limit allows a start, or 0.
	GroupConcurrency int
	RateLimit        RateLimit
	RateWait         time.Duration
	// StartsPerSecond is RateLimit as a rate, or 0 without a limit.
	StartsPerSecond float64
	// DeclinedInARow counts the runs that were rejected or snoozed since a job was last confirmed.
	DeclinedInARow int
	// FailingJobs counts the different jobs that have failed since a job was last confirmed. It is 0 until several have
	// failed and 30 s have passed, or 10 s with a tripped breaker. FailingFor is the time since the first of these
	// failures, and FailingReason at most 256 bytes of their commonest reason.
	FailingJobs   int
	FailingFor    time.Duration
	FailingReason string
	// Stuck has the kinds whose jobs hang or only fail. Those of a lane with FailingJobs are not listed as failing.
	Stuck []job.Stuck
	// BreakerTripped is true while the circuit breaker assumes an outage. BreakerOpen is true while it holds back retries.
	BreakerTripped, BreakerOpen bool
	// Overdrawn is true while failures have used up the memory, so that few new jobs start.
	Overdrawn bool
	// Unstored counts the outcomes that workers have reported and the queue lacks, once one of them has waited for 2 s.
	// No job is dispatched unless it is 0, except joins while results wait for room.
	Unstored int
	// Room says what takes the room of the queue, and which jobs wait for room.
	Room job.Room
	// DeadlineSlots is how many slots would finish the waiting jobs that have deadlines in half of their lifetimes.
	DeadlineSlots int
	// Urgent counts the jobs with the shortest lifetimes, of those that have a deadline and have not started. Their
	// lifetimes are between UrgentLifetime and twice that.
	Urgent         int
	UrgentLifetime time.Duration
	// Alone counts the waiting jobs that must run alone in a process.
	Alone int
	// AvoidedSlots counts the idle workers of pods that look broken, while a job's last attempt waits for another pod.
	// It also counts those that waiting jobs must leave for another lane.
	AvoidedSlots int
	// JobMemory is the part of their share of the memory limit that unfinished and dead jobs use. From 1 on, new jobs have no room.
	JobMemory float64
	// Running jobs are those in flight that their worker says have started, the
	// others are Buffered.
	Running, Buffered int
	// OldestAge is UnstartedAge for the waiting jobs that are dispatched next; 0 when none is next.
	OldestAge time.Duration
	// UnstartedAge is how long the oldest waiting or buffered job has waited; 0 when there is none.
	// It counts from when the job was accepted, due, redriven or interrupted. It may be
	// too high by 10 ms, or by a thousandth of the UnstartedAge at that time. After a restart, that is 5 s and a thirtieth.
	UnstartedAge time.Duration
	// OlderThanStart is set if that job was loaded from the queue, and it is not known since when it has waited.
	// UnstartedAge is then only a lower bound.
	OlderThanStart bool
	// RunningAge is how long the longest running job has run; 0 when none runs. A job that
	// started before its worker registered counts from the registration.
	RunningAge time.Duration
	// Totals since the controller started, in jobs.
	Accepted, Confirmed, Requeued, Rejected, Recalled uint64
	// Arrived counts a scheduled job when it is due, and any other job when it is accepted.
	// ArrivedBlocked counts those of them that were blocked then.
	Arrived, ArrivedBlocked uint64
	// Adopted attempts outlived an earlier controller.
	Adopted uint64
	// Snoozed counts the runs that ended with Snoozed. Rejected includes those that ended with Dead.
	Snoozed uint64
	// Canceled counts the canceled jobs that were dropped. Expired counts the jobs that were dropped for their deadline.
	Canceled, Expired uint64
	// DiscardedResults counts the confirmed jobs whose result was too large, or could not be encoded.
	DiscardedResults uint64
	// IllegalStateChanges counts the changes of a job's state that the protocol does not allow. Each is a bug in Workpull.
	IllegalStateChanges uint64
	// Timed counts the jobs whose time at their worker is known, and Worked is the sum of
	// these times. A rejected attempt is not counted, nor one that began under an earlier
	// controller or was confirmed after its worker had been given up.
	Timed   uint64
	Worked  time.Duration
	Workers []Worker
	// Lanes has each lane, with the default lane among them.
	Lanes []Lane
	// LanesVersion identifies the settings of the lanes, and is empty without any. LimitedLanes counts the lanes whose own
	// limits block jobs.
	LanesVersion string
	LimitedLanes int
}

// Worker is one worker endpoint that is registered with the controller.
type Worker struct {
	// Identity of the worker endpoint, its name, and the host:port of its
	// node; Host is empty for one of the producer's own system.
	Identity, Endpoint, Host string
	// Pod is the name of its pod. Only the control service of a producer's pod knows it.
	Pod string
	// Pool is the name of its pool, if the producer knows it.
	Pool string
	// Demand is how many more jobs it asks for, InFlight how many it holds. A job
	// that it still runs from before it registered counts here, and not in the
	// Producer's InFlight.
	Demand, InFlight int
	// RunningID is the oldest job that it holds and got since it registered, empty for
	// none. RunningAttempt counts from 1 how often that one was dispatched.
	RunningID      string
	RunningAttempt int
	// RunningKind is the kind of that job.
	RunningKind string
	// Running tells that the worker has said that it runs, and RunningSince when;
	// a job that outlived a controller runs for longer than the new one knows.
	Running      bool
	RunningSince time.Time
	// Progress is the latest report of the running job's handler, or nil. Its text is cut after 64 characters,
	// and then ends with an ellipsis. Lookup and List have all of it.
	Progress *job.Progress
	// IdleSince is since when it holds nothing; zero while it holds something.
	IdleSince time.Time
	// Done counts the jobs that it has finished, rejected ones too, also for earlier producers.
	Done uint64
	// Since is when it registered.
	Since time.Time
	// Suspended workers get nothing until they answer; draining ones leave or have called Pause;
	// retired ones get nothing until they are released.
	Suspended, Draining, Retired bool
	// Unavailable workers are draining because they have called Pause.
	Unavailable bool
	// Uncertain workers are suspended, or there was news of their end: what they
	// hold they may never have got.
	Uncertain bool
	// Failed counts the runs that have failed at this worker since it registered.
	Failed uint64
	// Pauses is how often in a row its pod was paused, because it failed jobs that other pods
	// confirmed. It is 0 again when the pod confirms a job. Pods are named as for RetirePods.
	Pauses int
	// Paused is true while its pod gets no jobs. PausedUntil is the end of that pause, or zero.
	Paused      bool
	PausedUntil time.Time
	// Unready is true if its pod is in the set of SetUnready.
	Unready bool
}

// PodUID returns what the identity begins with. In a pod, an identity is the pod's UID, a nonce of the process and the
// number of the endpoint, with slashes between them.
func (w *Worker) PodUID() string {
	uid, _, _ := strings.Cut(w.Identity, "/")
	return uid
}

// RateLimit lets at most Jobs attempts start in any Interval, at all workers together. The zero value is no limit.
type RateLimit struct {
	Jobs     int
	Interval time.Duration
}

// Totals are the numbers of a Producer that cost the same however many workers there are.
type Totals struct {
	// Session of the controller: the counts begin again with each.
	Session                                                    uint64
	Accepted, Confirmed, Requeued, Rejected, Recalled, Adopted uint64
	// Timed, Worked, Arrived and ArrivedBlocked are as in a Producer.
	Timed                   uint64
	Worked                  time.Duration
	Arrived, ArrivedBlocked uint64
}

// Unfinished counts the jobs that are neither finished nor dead.
func (p *Producer) Unfinished() int {
	return p.Scheduled + p.Dependent + p.Waiting + p.InFlight + p.Delayed
}

// Expects reports whether a job is due after NextDue.
func (p *Producer) Expects() bool { return p.Scheduled+p.Periodic > 0 }
