package core

import (
	"time"

	"github.com/workpull/operator/job"
)

// State returns the state that users see, and its detail.
func (j *Job) State() (job.State, job.Detail) {
	switch j.state {
	case jobScheduled:
		return job.Scheduled, ""
	case jobStored:
		return job.Waiting, job.Stored
	case jobBlocked, jobWaiting:
		return job.Waiting, ""
	case jobDispatched:
		if j.sequence > j.binding.started {
			return job.Waiting, job.Buffered
		}
		return job.Running, ""
	case jobDelayed:
		if j.runs.snoozed {
			return job.Delayed, job.Snoozed
		}
		if j.runs.withheld {
			return job.Delayed, job.CircuitOpen
		}
		return job.Delayed, job.Backoff
	case jobDead:
		return job.Dead, ""
	case jobEnding, jobConfirming: // a restart can still undo the end
		if j.dropped {
			return job.Waiting, job.Confirming
		}
		return job.Running, job.Confirming
	}
	if j.replaced() {
		return job.Dropped, job.Replaced
	}
	if j.dropped {
		return job.Dropped, ""
	}
	return job.Confirmed, ""
}

// describeSubmission fills in what the description of a held job shares with the record of an ended one.
func (j *Job) describeSubmission(origin time.Time, info *job.Info) {
	info.ID, info.Attempt, info.Digest = j.ID, int(j.Attempt), j.receipt.digest()
	if stored := j.storedAt(); stored != 0 {
		info.Accepted = origin.Add(stored).UTC()
	}
	if r := j.receipt; r != nil && r.Received != 0 {
		info.Received = origin.Add(r.Received).UTC()
	}
	info.Options, info.Lane, info.ReplacedBy = j.options(), j.shownLane(), j.replacedBy()
}

// describe returns the public description of the job.
func (j *Job) describe(origin time.Time) (info job.Info) {
	at := func(d time.Duration) time.Time { return origin.Add(d).UTC() }
	j.describeSubmission(origin, &info)
	if info.State, info.Detail = j.State(); info.State.Finished() {
		return info
	}
	info.Interruptions, info.Canceling = int(j.Interruptions()), j.canceled
	failures := j.Failures()
	if j.readRuns().pagedAtEnd {
		failures = nil
	}
	info.Failures = DescribeFailures(origin, failures[max(0, len(failures)-job.MaxFailures):])
	switch j.state {
	case jobScheduled:
		info.Due = info.RunAt
	case jobDelayed:
		info.Due = at(j.runs.due)
	case jobDead:
		info.Attempt-- // there is no next one
	case jobDispatched:
		if info.State == job.Running {
			info.Worker, info.Started = j.Worker(), at(j.binding.startedAt)
			info.Progress = j.binding.reported.of(j)
		}
	}
	info.NoteLastFailure()
	return info
}

// DescribeFailures returns failures in their public form.
func DescribeFailures(origin time.Time, failures []Failure) []job.Failure {
	list := make([]job.Failure, len(failures))
	for i, f := range failures {
		list[i] = job.Failure{Attempt: int(f.Attempt), Worker: f.Worker, Time: origin.Add(f.At).UTC(), Reason: f.Reason}
		if f.Ran != 0 {
			list[i].Started = list[i].Time.Add(-f.Ran)
		}
	}
	return list
}

// Explanation has a job's internal fields, for transcripts and the simulation.
type Explanation struct {
	// State is one of the constants below.
	State string
	// Worker is the identity of the worker that holds the job. Binding and Sequence identify the job at that worker.
	Worker            string
	Binding, Sequence uint64
	// Attempt is the attempt under way, or the next one.
	Attempt       uint32
	Interruptions uint32
	Failures      []Failure
	// Due is when a delayed job is due.
	Due             time.Duration
	Alone, Canceled bool
	// Blocked is set if the job waits for a tag or for its unique key.
	Blocked bool
	// Releasing is set for a join that waits for its tag, but for none of its members.
	Releasing bool
	// Spared is set if the latest failure was not charged, and Withheld if the circuit breaker delays the job.
	Spared, Withheld bool
	// LongDelay is set if the job is delayed, and does not count against the limit of the backlog.
	LongDelay bool
}

// The results of Phase.
const (
	StateStored     = string(job.Stored)
	StateScheduled  = string(job.Scheduled)
	StateWaiting    = string(job.Waiting)
	StateBuffered   = string(job.Buffered)
	StateRunning    = string(job.Running)
	StateDelayed    = string(job.Delayed)
	StateDead       = string(job.Dead)
	StateConfirming = string(job.Confirming)
)

// Phase returns the detail of the job's state, or the state if it is delayed or has no detail.
func (j *Job) Phase() string {
	state, detail := j.State()
	if detail == "" || state == job.Delayed {
		return string(state)
	}
	return string(detail)
}
