// Package job describes a job. Go programs get these types from package workpull, and decode the
// answers of a producer's HTTP interface into them. It imports only the standard library.
package job

import (
	"cmp"
	"time"
)

// State is the state of a job.
type State string

// The states of a job.
const (
	// Scheduled jobs are accepted, and their Options.RunAt has not come.
	Scheduled State = "scheduled"
	// Waiting jobs are accepted and have not reached a worker's handler.
	Waiting State = "waiting"
	// Running jobs are in a worker's handler.
	Running State = "running"
	// Delayed jobs failed or were snoozed, and will run again later.
	Delayed State = "delayed"
	// Dead jobs have run out of attempts, or their handler gave up. They are kept
	// until they are redriven or dropped.
	Dead State = "dead"
	// Confirmed jobs were completed by a worker.
	Confirmed State = "confirmed"
	// Dropped jobs were canceled or replaced, have passed their deadline, or were dead and have been discarded.
	Dropped State = "dropped"
)

// Finished reports whether the state is final.
func (s State) Finished() bool { return s == Confirmed || s == Dropped }

// Ended reports whether the job will not run again unless it is redriven: it is finished or dead.
func (s State) Ended() bool { return s.Finished() || s == Dead }

// Detail says more about a state.
type Detail string

// The details of a state.
const (
	// Stored is the detail of a waiting job whose acceptance is not complete.
	Stored Detail = "stored"
	// Buffered is the detail of a waiting job that a worker has received.
	Buffered Detail = "buffered"
	// GroupFull is the detail of a waiting job whose group is at its limit of running jobs.
	GroupFull Detail = "groupFull"
	// RateLimited is the detail of a waiting job while the rate limit allows no start.
	RateLimited Detail = "rateLimited"
	// OtherPod is the detail of a retry that waits for a pod which has not failed it.
	OtherPod Detail = "otherPod"
	// RunsAlone is the detail of a job that was in two crashes, and waits for a worker process without other jobs.
	RunsAlone Detail = "runsAlone"
	// HeldBack is the detail of a waiting job after a restart, until the workers have reported which jobs they run.
	HeldBack Detail = "heldBack"
	// ChildrenFirst is the detail of a waiting job whose turns go to the jobs that handlers have submitted into a full backlog.
	ChildrenFirst Detail = "childrenFirst"
	// ShortOfTime is the detail of a waiting job that later jobs pass, because it would probably miss its deadline.
	ShortOfTime Detail = "shortOfTime"
	// ShortOfMemory is the detail of a waiting job while the producer has no memory for more failures, and starts few jobs.
	ShortOfMemory Detail = "shortOfMemory"
	// QueueStalled is the detail of a waiting job while the queue stores no outcomes, so that no job is dispatched.
	QueueStalled Detail = "queueStalled"
	// NoRoom is the detail of a waiting job whose tag's results have taken the room that they may have.
	NoRoom Detail = "noRoom"
	// LanePaused is the detail of a waiting job whose lane is paused.
	LanePaused Detail = "lanePaused"
	// LaneFull is the detail of a waiting job whose lane is at its limit of running jobs.
	LaneFull Detail = "laneFull"
	// SlotsKept is the detail of a waiting job whose lane leaves the free slots for the lane in Info.KeptFor.
	SlotsKept Detail = "slotsKept"
	// LaneResting is the detail of a waiting job whose lane runs few jobs, because they keep crashing or pausing
	// workers that other lanes need.
	LaneResting Detail = "laneResting"
	// NoPool is the detail of a waiting job whose lane no pool serves.
	NoPool Detail = "noPool"
	// KeyRunning is the detail of a waiting job while another job with its unique key runs, or an earlier one waits for a worker.
	KeyRunning Detail = "keyRunning"
	// AwaitsTag is the detail of a waiting job while a job with the tag of its Options.After is unfinished.
	AwaitsTag Detail = "awaitsTag"
	// Replaced is the detail of a job that was dropped for a later one with its unique key.
	Replaced Detail = "replaced"
	// CircuitOpen is the detail of a delayed job whose retry the circuit breaker holds back. It runs at Due at the latest.
	CircuitOpen Detail = "circuitOpen"
	// Confirming is the detail of a job that has ended, until the queue has stored that.
	Confirming Detail = "confirming"
	// Backoff is the detail of a delayed job whose last attempt failed.
	Backoff Detail = "backoff"
	// Snoozed is the detail of a job that its handler has delayed.
	Snoozed Detail = "snoozed"
	// Expired is the detail of a job that was dropped because its deadline had passed.
	Expired Detail = "expired"
	// Canceled is the detail of a job that was dropped because someone canceled it, or removed its periodic entry.
	Canceled Detail = "canceled"
	// Discarded is the detail of a dead job that was dropped, on request or because its periodic entry had too many.
	Discarded Detail = "discarded"
	// Failed is the detail of a job that was dropped because its handler has dealt with its failure itself.
	Failed Detail = "failed"
	// Erased is the detail of a confirmed or dropped job of which only the id and the end are kept.
	Erased Detail = "erased"
)

// MaxFailures is how many failures an Info has at most.
const MaxFailures = 5

// Info describes a job. It is the answer of GET /v1/jobs/{id}.
type Info struct {
	ID     string `json:"id"`
	State  State  `json:"state"`
	Detail Detail `json:"detail,omitempty"`
	// ReplacedBy is the id of the job for which one with the detail Replaced was dropped.
	ReplacedBy string `json:"replacedBy,omitempty"`
	// KeptFor is the lane for which a job with the detail SlotsKept leaves the free slots.
	KeptFor string `json:"keptFor,omitempty"`
	// Canceling is set for a job that was canceled or has passed its deadline, and has not ended yet.
	Canceling bool `json:"canceling,omitempty"`
	// Attempt counts from 1. It is the current attempt of a running job, the last
	// attempt of a dead job, and otherwise the next attempt. For a finished job, it is
	// one more than its failed attempts, or 0 if only its id is still known.
	Attempt int `json:"attempt,omitempty"`
	// Progress is the latest report of a running job's handler in this attempt, or nil.
	Progress *Progress `json:"progress,omitempty"`
	// Interruptions counts the runs that were cut short without using an attempt, as by an eviction.
	Interruptions int `json:"interruptions,omitempty"`
	// Reason is the error of the last failed attempt of a delayed, dead or dropped job.
	Reason string `json:"reason,omitempty"`
	// Failures are the last failed runs, the oldest first.
	Failures []Failure `json:"failures,omitempty"`
	// Worker is the identity of the worker endpoint that runs the job, or that ran a finished one last.
	Worker string `json:"worker,omitempty"`
	// Pod is the name of that worker's pod. For a delayed or dead job, it is the pod of
	// the last failed attempt. Only the HTTP interface knows pods.
	Pod string `json:"pod,omitempty"`

	// Revision names the pool's template from which the pod of a finished job was made, if it is known.
	Revision string `json:"revision,omitempty"`

	// Lane is the lane that the job is in. It is empty for the default lane.
	Lane string `json:"lane,omitempty"`
	// Options are those with which the job was submitted. The producer's defaults are not among them.
	Options

	// Received is zero for a job that was loaded from a queue. Its Accepted is right to a second, or zero without a history.
	Received time.Time `json:"received,omitzero"`
	Accepted time.Time `json:"accepted,omitzero"`
	// Started is when the producer learned that a running job had started, or about when any other job last began.
	Started time.Time `json:"started,omitzero"`
	// Due is when a scheduled or delayed job begins to wait for a worker. For a finished job, it is the end of the
	// last backoff or snooze, or the time of the last redrive or interruption.
	Due time.Time `json:"due,omitzero"`
	// Ended is when the job was confirmed or dropped, or has died.
	Ended time.Time `json:"ended,omitzero"`
	// Confirmed is Ended, except that a dead job has none.
	Confirmed time.Time `json:"confirmed,omitzero"`

	// Result is the path at which the HTTP interface serves the result of a confirmed job. It is empty
	// if the producer keeps no results, or if ResultError is set.
	Result string `json:"result,omitempty"`
	// ResultError says why a confirmed job's result was not kept: it was too large, or could not be encoded.
	ResultError string `json:"resultError,omitempty"`
	// Digest is the value that the producer actor noted with Received, or 0.
	Digest uint64 `json:"-"`
}

// LastFailure returns the time of the last failed attempt, or the zero time.
func (j *Info) LastFailure() time.Time {
	if len(j.Failures) == 0 {
		return time.Time{}
	}
	return j.Failures[len(j.Failures)-1].Time
}

// NoteLastFailure gives a delayed or dead job the reason and the times of the last of its Failures.
func (j *Info) NoteLastFailure() {
	if n := len(j.Failures); n > 0 && (j.State == Delayed || j.State == Dead) {
		last := &j.Failures[n-1]
		if j.Reason = last.Reason; j.Detail != Snoozed { // a snoozed job has run since
			j.Started = last.Started
		}
		if j.State == Dead {
			j.Ended = last.Time
		}
	}
}

// Span is the time from one moment to another.
type Span struct{ From, To time.Time }

// Activity returns the times by which a Filter selects the job. These are its acceptance, and its last run or else
// its last failure, and its end. A zero time stands for one before all others.
func (j *Info) Activity() [3]Span {
	last := cmp.Or(j.Confirmed, j.LastFailure(), j.Accepted)
	run := Span{last, last}
	switch {
	case j.Started.IsZero():
	case j.State == Running:
		run = Span{j.Started, time.Now()}
	case j.State == Confirmed:
		run.From = j.Started
	case j.State == Dropped:
		run = Span{j.Started, j.Started}
		if failed := j.LastFailure(); failed.After(j.Started) {
			run.To = failed
		}
	}
	return [...]Span{{j.Accepted, j.Accepted}, run, {last, last}}
}

// Failure is one failed run of a job. If it was not counted, as in an outage, the next run has the same Attempt.
type Failure struct {
	Attempt int `json:"attempt"`
	// Worker is the identity of the worker endpoint that had the job.
	Worker string `json:"worker,omitempty"`
	// Pod is the name of that worker's pod, if it is known.
	Pod string `json:"pod,omitempty"`
	// Revision names the pool's template from which that pod was made. Only a finished job has it.
	Revision string `json:"revision,omitempty"`
	// Started is about when the attempt began, if that is known. Time is when it failed.
	Started time.Time `json:"started,omitzero"`
	Time    time.Time `json:"time"`
	Reason  string    `json:"reason,omitempty"`
}
