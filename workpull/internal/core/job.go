package core

import (
	"math"
	"strings"

	"github.com/workpull/operator/job"
)

// Job is one accepted job. The caller may read it and must not change it. It is kept small,
// because a million jobs may wait. What few jobs need is behind pointers.
type Job struct {
	// ID is the MessageID, unique among the jobs that the producer holds.
	ID string
	// StoreSequence is the job's position in the order in which jobs were stored.
	StoreSequence uint64
	payload       *resident // nil while only the queue has it, and when the job is finished
	// Attempt is the number of the current or next attempt. It is one more than the charged attempts.
	Attempt uint32

	state         jobState // only heldJobs.setState changes it
	accepted      bool     // the queue has stored that the producer actor acknowledged it
	accepting     bool     // the write of that acknowledgement is pending or under way
	dropped       bool     // it ends without DeliveryConfirmed
	canceled      bool     // it is never dispatched again
	isolated      bool     // it goes to a process that holds no other job
	loaded        bool     // it came from the queue when this session began
	fetching      bool     // its payload is being fetched
	unsaved       bool     // the queue has yet to store its progress
	sizeBits      uint8    // its payload has fewer than 1<<sizeBits bytes, and counts as so many at a worker; 0 until it is read
	cohort        uint16   // number of its cohort from 1, while it is waiting or buffered; else 0
	binding       *binding // while dispatched
	sequence      uint64   // while dispatched; a dead job without runs has its interruptions and deaths here
	token         uint64   // the token of its latest dispatch in this session, or 0
	storedOrRunAt int64    // when it was stored; for a loaded job, which shares its receipt, the run-at time
	receipt       *Receipt
	runs          *runHistory
	prev, next    *Job // while scheduled, waiting or dead, or blocked by a tag
}

// Key implements idindex.Keyed.
func (j *Job) Key() string { return j.ID }

type jobState uint8

const (
	// jobStored is the first state. The producer actor was told Stored and has not answered, or
	// the job is being loaded.
	jobStored jobState = iota
	// jobScheduled means that the job waits for its run-at time.
	jobScheduled
	// jobBlocked means that the job waits for the jobs of a tag, or for the turn of its unique key.
	jobBlocked
	// jobWaiting means that the job waits for a worker, in the list that backlog.listOf returns.
	jobWaiting
	// jobDispatched means that the job is buffered or running at a worker.
	jobDispatched
	// jobDelayed means that the job waits for the end of its backoff or snooze.
	jobDelayed
	// jobDead is a dead letter.
	jobDead
	// jobEnding means that the job was dropped, or was confirmed after a cancellation. The job waits until the queue
	// has stored which of the two happened.
	jobEnding
	// jobConfirming means that the job has ended, and waits until the queue has removed it.
	jobConfirming
	// jobFinished means that the controller no longer holds the job.
	jobFinished
)

func (s jobState) String() string {
	return [len(transitions)]string{"stored", "scheduled", "blocked", "waiting", "dispatched", "delayed", "dead", "ending", "confirming", "finished"}[s]
}

// ends has a bit for each state through which a job passes as it ends. A job skips the states that its queue does not
// need.
const ends = 1<<jobEnding | 1<<jobConfirming | 1<<jobFinished

// transitions has a bit for each state that can follow a state. A late confirmation or a
// cancellation can end a job wherever it is. Other late outcomes apply to a waiting or delayed job.
var transitions = [...]uint16{
	jobStored:     1<<jobScheduled | 1<<jobBlocked | 1<<jobWaiting | 1<<jobDelayed | 1<<jobDead | ends,
	jobScheduled:  1<<jobBlocked | 1<<jobWaiting | 1<<jobDelayed | ends,
	jobBlocked:    1<<jobWaiting | 1<<jobDispatched | 1<<jobDelayed | 1<<jobDead | ends,
	jobWaiting:    1<<jobBlocked | 1<<jobDispatched | 1<<jobDelayed | 1<<jobDead | ends,
	jobDispatched: 1<<jobDispatched | 1<<jobWaiting | 1<<jobDelayed | 1<<jobDead | ends,
	jobDelayed:    1<<jobBlocked | 1<<jobWaiting | 1<<jobDelayed | 1<<jobDead | ends,
	jobDead:       1<<jobBlocked | 1<<jobWaiting | ends,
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

// Alone reports whether the job is isolated: it is dispatched only to a process that holds no other job.
func (j *Job) Alone() bool { return j.isolated }

// Worker returns the identity of the worker that has the job, or "".
func (j *Job) Worker() string {
	if j.binding == nil {
		return ""
	}
	return j.binding.reg.Identity
}

// order returns a sort key that is lower for an older job. The key is usually the store sequence. But a scheduled job
// joins the backlog long after it was stored, so it counts as the youngest job until its first dispatch.
func (j *Job) order() uint64 {
	if j.token == 0 && j.runAt() != 0 {
		return math.MaxUint64
	}
	return j.StoreSequence
}

// matches reports whether the job has the prefix, group, tag, kind and lane of a filter.
func (j *Job) matches(f *job.Filter) bool {
	return strings.HasPrefix(j.ID, f.Prefix) && (f.Group == "" || j.Group() == f.Group) &&
		(f.Tag == "" || j.tag() == f.Tag) && (f.Kind == "" || j.kindName() == f.Kind) && (f.Lane == "" || j.laneName() == f.Lane)
}

// mayBeAdopted reports whether a worker may still run the job from before the load.
func (j *Job) mayBeAdopted() bool {
	return j.loaded && (j.state == jobWaiting || j.state == jobBlocked)
}
