package control

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/internal/fullgroups"
	"github.com/workpull/operator/job"
)

// Snapshot is the state of a producer's pool at one moment. It is never changed
// once it was published.
type Snapshot struct {
	State
	// Workers in ascending order of identity.
	Workers []Worker
}

// State is what holds for the pool as a whole. The fields are those of the
// message State.
type State struct {
	// At is when it was so, by the producer's clock. All times of a snapshot are
	// by that clock: take ages as differences to it.
	At Known[time.Time]
	// Session of the controller, and Epoch of its queue, 0 without one.
	Session, Epoch Known[uint64]
	// Waiting jobs have no worker; Buffered ones lie at a worker; Running ones are
	// in its handler; Delayed ones wait for their backoff; Dead ones are out of
	// attempts.
	Waiting, Buffered, Running, Delayed, Dead Known[int]
	// Scheduled jobs wait for their run-at time. NextDue is the time until the first of them is due, to the
	// millisecond. It is not known when there is none. An older producer sends neither.
	Scheduled Known[int]
	NextDue   Known[time.Duration]
	// ArrivalRate and ServiceRate are jobs accepted and jobs confirmed, a second,
	// over RateWindow.
	ArrivalRate, ServiceRate Known[float64]
	// JobTime is how long a job keeps a worker, to the microsecond: the mean over
	// RateWindow or ten jobs, whichever is longer. Not known before a job was timed.
	JobTime Known[time.Duration]
	// OldestAge of the waiting jobs, to the millisecond. Not known when none
	// waits.
	OldestAge Known[time.Duration]
	// UnstartedAge is the age of the oldest waiting or buffered job, to the millisecond. It is
	// not known when there is none, or when the producer is of an older release.
	UnstartedAge Known[time.Duration]
	// Totals of the session, in jobs. A scheduled job counts in Accepted and ArrivalRate only when it is due.
	Accepted, Confirmed, Requeued, Rejected, Recalled Known[uint64]
	// Timed counts the jobs whose time at their worker is known, and Worked is the sum of
	// these times; totals of the session. A rejected attempt is not counted, nor one that
	// began under an earlier controller.
	Timed  Known[uint64]
	Worked Known[time.Duration]
	// RateLimit is the attempts that may start, a second, or 0 without a limit. An older producer has no limits, and sends
	// none of the fields from here on. RateWait is the time until the next start is allowed; not known when it is now.
	RateLimit Known[float64]
	RateWait  Known[time.Duration]
	// DeclinedInARow counts the runs that were rejected or snoozed since a job was last confirmed.
	DeclinedInARow Known[int]
	// FailingJobs counts the different jobs that have failed since a job was last confirmed. It is 0 until several have
	// failed and 30 s have passed, or 10 s with a tripped breaker. FailingFor is the time since the first of these
	// failures, and FailingReason at most 256 bytes of their commonest reason.
	FailingJobs   Known[int]
	FailingFor    Known[time.Duration]
	FailingReason string
	// BreakerTripped is true while the circuit breaker assumes an outage. BreakerOpen is true while it holds back retries.
	BreakerTripped, BreakerOpen Known[bool]
	// Overdrawn is true while failures have used up the memory, so that few new jobs start.
	Overdrawn Known[bool]
	// Unstored counts the outcomes that wait for a stalled queue. No job is dispatched unless it is 0.
	Unstored Known[int]
	// DeadlineSlots is how many slots would finish the waiting jobs that have deadlines in half of their lifetimes.
	DeadlineSlots Known[int]
	// Urgent counts the jobs with the shortest lifetimes, of those that have a deadline and have not started. Their
	// lifetimes are between UrgentLifetime and twice that.
	Urgent         Known[int]
	UrgentLifetime Known[time.Duration]
	// Alone counts the waiting jobs that must run alone in a process.
	Alone Known[int]
	// AvoidedSlots counts the idle workers of pods that look broken, while a job's last attempt waits for another pod.
	AvoidedSlots Known[int]
	// InSources counts the messages that stay in their sources, because waiting jobs fill the backlog.
	InSources Known[int]
	// Authenticates reports whether the intake requires credentials.
	Authenticates Known[bool]
	// Blocked is the part of Waiting that cannot start because its groups are full. FullGroups describes those groups.
	Blocked    Known[int]
	FullGroups fullgroups.Classes
	// AcceptedBlocked and BlockedRate are the parts of Accepted and ArrivalRate that were blocked on arrival.
	AcceptedBlocked Known[uint64]
	BlockedRate     Known[float64]
}

// Worker is one worker endpoint that is bound to the controller.
type Worker struct {
	// Identity is pod UID, boot nonce and the endpoint's number, with slashes in
	// between.
	Identity string
	// Pod is the pod's name and Host the host:port of its remoting; empty when
	// not known.
	Pod, Host string
	// Demand is how many more jobs it asks for, Held how many it may hold.
	Demand, Held Known[int]
	// RunningID is the job in its handler, or its first 256 bytes; empty when
	// none is known to be. RunningAttempt counts from 1.
	RunningID      string
	RunningAttempt Known[int]
	RunningSince   Known[time.Time]
	// Progress is the latest report of that job's handler, with at most the first 256 bytes of its text.
	Progress Known[job.Progress]
	// IdleSince is since when it holds nothing; not known while it holds
	// something.
	IdleSince Known[time.Time]
	// Done is how many jobs it has finished, rejected ones too, since its process began.
	Done Known[uint64]
	// BoundSince is when it registered.
	BoundSince Known[time.Time]
	// Suspended: a send failed and it has not answered since. Draining: it will
	// leave, or its handler is unavailable. Retired: it gets nothing until Release. Uncertain: something
	// that was sent may not have arrived, or there was news of its end.
	Suspended, Draining, Retired, Uncertain Known[bool]
	// Failed is how many of its attempts have failed since it registered.
	Failed Known[uint64]
	// Pauses is how often in a row its pod was paused, because it failed jobs that other pods
	// confirmed. It is 0 again when the pod confirms a later job, or after ten minutes without a failure.
	Pauses Known[int]
	// Paused: its pod gets no jobs now. Unready: its pod is in the set of SetUnready.
	Paused, Unready Known[bool]
}

// PodUID is the UID of the worker's pod.
func (w *Worker) PodUID() string {
	uid, _, _ := strings.Cut(w.Identity, "/")
	return uid
}

// HoldsNothing tells that the worker is known to hold no job.
func (w *Worker) HoldsNothing() bool { return w.Held.Is(0) && w.Uncertain.Is(false) }

// Worker returns the worker of an identity.
func (s *Snapshot) Worker(identity string) (Worker, bool) {
	i, ok := slices.BinarySearchFunc(s.Workers, identity, func(w Worker, identity string) int { return cmp.Compare(w.Identity, identity) })
	if !ok {
		return Worker{}, false
	}
	return s.Workers[i], true
}

// Retirement is what a controller knows of a worker that it was told to retire.
type Retirement struct {
	Identity string
	// Known is false for a worker that has no binding: it may hold anything.
	Known bool
	// Held is how many jobs it may hold. Not known unless Known.
	Held Known[int]
	// Session of the controller that answered: what one promised, the next may
	// not know.
	Session uint64
}

// Empty tells that the worker is known to the controller and holds nothing: it
// may be taken away.
func (r Retirement) Empty() bool { return r.Known && r.Held.Is(0) }

// FailedAttempt is one failed run of a job. If it was not charged, the next run has the same number.
type FailedAttempt struct {
	// Attempt counts from 1.
	Attempt Known[int]
	// Worker is the identity of the worker that had it.
	Worker string
	At     Known[time.Time]
	Reason string
}

// Job is where a job is and why.
type Job struct {
	// State is stored, scheduled, waiting, buffered, running, delayed, dead or confirming.
	State string
	// Worker is the identity of the worker that has it.
	Worker string
	// Attempt is under way or comes next, from 1; Interruptions are attempts that
	// were cut short by what is not the job's fault.
	Attempt, Interruptions Known[int]
	// History has the last 32 failed runs.
	History []FailedAttempt
	// Due is when a delayed job is dispatched again.
	Due Known[time.Time]
	// Alone: it goes to a worker that holds nothing else.
	Alone Known[bool]
}

// DeadLetter is a dead job, without its payload.
type DeadLetter struct {
	ID                      string
	StoreSequence           Known[uint64]
	Attempts, Interruptions Known[int]
	// History has the last 32 failed runs.
	History []FailedAttempt
	// TypeURL is the payload's type and PayloadBytes its size; not known where the
	// payload was left with the queue.
	TypeURL      string
	PayloadBytes Known[uint64]
}
