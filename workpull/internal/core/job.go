package core

import (
	"math"
	"strings"
)

// Job is one accepted job. The caller may read it and must not change it. It is kept small,
// because a million jobs may wait. What few jobs need is behind pointers.
type Job struct {
	// ID is the MessageID, unique among the jobs that the producer holds.
	ID string
	// StoreSequence is the number that Stored carried.
	StoreSequence uint64
	payload       *resident // nil while only the queue has it, and when the job is finished
	// Attempt is the number of the current or next attempt. It is one more than the charged attempts.
	Attempt uint32

	state         jobState // only heldJobs.setState changes it
	accepted      bool     // the queue has stored that the producer actor acknowledged it
	accepting     bool     // that write waits or is under way
	dropped       bool     // it ends without DeliveryConfirmed
	canceled      bool     // it is never dispatched again
	isolated      bool     // it goes to a process that holds no other job
	loaded        bool     // it came from the queue when this session began
	fetching      bool     // its payload is being fetched
	unsaved       bool     // the queue has yet to store its progress
	sizeBits      uint8    // its payload has less than 1<<sizeBits bytes, while it is dispatched
	cohort        uint16   // number of its cohort from 1, while it is waiting or buffered; else 0
	binding       *binding // while dispatched
	sequence      uint64   // while dispatched
	token         uint64   // the number of its last dispatch, among all of the session
	storedOrRunAt int64    // storedAt, or runAt for a loaded job, which has no receipt of its own
	receipt       *Receipt
	runs          *runHistory
	prev, next    *Job // while scheduled, waiting or dead
}

// Key implements idindex.Keyed.
func (j *Job) Key() string { return j.ID }

type jobState uint8

const (
	// jobStored is the first state. The producer actor was told Stored and has not answered, or
	// the job is being loaded.
	jobStored jobState = iota
	// jobScheduled waits for its run-at time.
	jobScheduled
	// jobWaiting is in the backlog, in the list that listOf returns.
	jobWaiting
	// jobDispatched is at a worker, buffered or running.
	jobDispatched
	// jobDelayed waits for the end of its backoff or snooze.
	jobDelayed
	// jobDead is a dead letter.
	jobDead
	// jobEnding was dropped, or confirmed after a cancellation. It waits until the queue has stored which.
	jobEnding
	// jobConfirming has ended, and waits until the queue has removed it.
	jobConfirming
	// jobFinished is not held any more.
	jobFinished
)

func (s jobState) String() string {
	return [len(transitions)]string{"stored", "scheduled", "waiting", "dispatched", "delayed", "dead", "ending", "confirming", "finished"}[s]
}

// ends are the steps by which a job ends. It skips those that its queue does not need.
const ends = 1<<jobEnding | 1<<jobConfirming | 1<<jobFinished

// transitions has a bit for each state that can follow a state. A late confirmation or a
// cancellation can end a job wherever it is. Other late outcomes apply to a waiting or delayed job.
var transitions = [...]uint16{
	jobStored:     1<<jobScheduled | 1<<jobWaiting | 1<<jobDelayed | 1<<jobDead | ends,
	jobScheduled:  1<<jobWaiting | ends,
	jobWaiting:    1<<jobDispatched | 1<<jobDelayed | 1<<jobDead | ends,
	jobDispatched: 1<<jobDispatched | 1<<jobWaiting | 1<<jobDelayed | 1<<jobDead | ends,
	jobDelayed:    1<<jobWaiting | 1<<jobDelayed | 1<<jobDead | ends,
	jobDead:       1<<jobWaiting | ends,
	jobEnding:     1 << jobConfirming,
	jobConfirming: 1 << jobFinished,
	jobFinished:   0,
}

// Body returns the payload, or the zero value while only the queue has it.
func (j *Job) Body() Payload {
	if j.payload == nil {
		return Payload{}
	}
	return j.payload.Payload
}

// Dropped reports whether the job was dropped. It is final once the controller no longer holds the
// job.
func (j *Job) Dropped() bool { return j.dropped }

// Alone reports whether the job goes to a process that holds nothing else.
func (j *Job) Alone() bool { return j.isolated }

// Worker returns the identity of the worker that has the job, or "".
func (j *Job) Worker() string {
	if j.binding == nil {
		return ""
	}
	return j.binding.reg.Identity
}

// order is lower for an older job. A scheduled job joins the backlog
// long after it was stored. So until its first dispatch, it is younger than any job that a worker has had.
func (j *Job) order() uint64 {
	if j.token == 0 && j.runAt() != 0 {
		return math.MaxUint64
	}
	return j.StoreSequence
}

// has reports whether a job has a prefix and a group. An empty one matches all.
func (j *Job) has(prefix, group string) bool {
	return strings.HasPrefix(j.ID, prefix) && (group == "" || j.Group() == group)
}
