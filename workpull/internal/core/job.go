package core

import (
	"fmt"
	"time"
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

	state         jobState // only setState changes it
	accepted      bool     // durably
	accepting     bool     // its accept waits or is under way
	dropped       bool     // ends without DeliveryConfirmed
	canceled      bool     // is never dispatched again
	isolated      bool     // goes to a worker that holds nothing else
	loaded        bool     // came from the queue when this session began
	fetching      bool     // its payload is being fetched
	unsaved       bool     // its progress waits to be kept
	sizeBits      uint8    // its payload has less than 1<<sizeBits bytes, while it is dispatched
	cohort        uint16   // number of its cohort from 1, while it is waiting or buffered; else 0
	binding       *binding // while dispatched
	sequence      uint64   // while dispatched
	token         uint64   // of the last attempt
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
	// jobWaiting is in the backlog, in the list that line returns.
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

// illegalChanges records the changes of state that are not in transitions. Each is a bug.
type illegalChanges struct {
	count    uint64
	reported [len(transitions)]uint16 // has the layout of transitions
	last     error                    // describes the latest reported change
}

// setState changes a job's state. A change that is not in the table is made all the same, because
// a panic would lose the jobs of a producer without a queue. It is counted, and the first one between
// any two states is reported, so that a bug that affects every job does not flood the log.
func (p *Producer) setState(j *Job, to jobState) {
	if transitions[j.state]&(1<<to) == 0 {
		if p.illegal.count++; p.illegal.reported[j.state]&(1<<to) == 0 {
			p.illegal.reported[j.state] |= 1 << to
			p.illegal.last = fmt.Errorf("job %.200q went from the state %s to %s", j.ID, j.state, to)
			p.emit(Effect{Kind: IllegalChange, Reason: Reason(p.illegal.last.Error())})
		}
	}
	p.countInGroup(j, to)
	p.admissions.follow(j, to)
	if (j.state == jobWaiting || to == jobWaiting) && j.deadline() != 0 {
		p.overload.count(p.lifetime(j), sign(to == jobWaiting))
	}
	p.payloads.move(j, to)
	if t := j.runs; t != nil {
		t.awaitsResend = false
		p.memory.recount(t, to)
	}
	j.state = to
	if to != jobWaiting && to != jobDispatched {
		p.ages.remove(j)
	}
}

// runHistory records the runs of a job that did not succeed.
type runHistory struct {
	interruptions uint32
	failures      []Failure
	openAttempts  []openAttempt // attempts that may still have an outcome, the last maxHistory
	deaths        uint32        // workers that died while they held it
	longestRun    time.Duration // the longest time for which it ran in a process that died
	due           time.Duration
	revision      Revision
	snoozed       bool // due is the end of a snooze, not of a backoff
	longDelay     bool // its latest delay is above LongDelay
	uncounted     bool // is delayed, and does not count against the limit
	overflow      bool // is a child in the line of that name
	canceledDead  bool // it was dead when it was canceled
	heapIndex     int
	podFailures   []podFailure  // the last maxHistory
	waitsSince    time.Duration // when it began to wait for another pod, 0 before that
	setAside      bool          // is in the list of retries, if it is waiting
	awaitsResend  bool          // is dispatched, and waits to be sent again
	countedBytes  int           // its bytes in the records
}

// Failure is one charged attempt of a job.
type Failure struct {
	Attempt uint32
	// Worker is the identity of the worker that had it.
	Worker string
	// At is when the producer learned of it, or when the worker answered if the outcome was late.
	At     time.Duration
	Reason string
}

// openAttempt is a run that ended without an outcome. It may continue at its worker.
type openAttempt struct {
	token uint64
	peer  Peer
}

// Interruptions counts the runs that were cut short without a charge, as by a lost node.
func (j *Job) Interruptions() uint32 { return j.readRuns().interruptions }

// Failures are the charged attempts, the last maxHistory of them.
func (j *Job) Failures() []Failure { return j.readRuns().failures }

// Body returns the payload, or the zero value while only the queue has it.
func (j *Job) Body() Payload {
	if j.payload == nil {
		return Payload{}
	}
	return j.payload.Payload
}

// readRuns returns a copy of the job's history, which is empty for most jobs.
func (j *Job) readRuns() runHistory {
	if j.runs == nil {
		return runHistory{}
	}
	return *j.runs
}

// editRuns returns the job's history, and creates it if there is none.
func (j *Job) editRuns() *runHistory {
	if j.runs == nil {
		j.runs = &runHistory{}
	}
	return j.runs
}
