package core

import (
	"time"

	"github.com/workpull/operator/internal/canary"
)

// maxHistory bounds the failures that a job remembers, and its attempts without an outcome.
const maxHistory = 32

// runHistory records the runs of a job that did not succeed.
type runHistory struct {
	failures       []Failure
	openAttempts   []openAttempt // the last maxHistory
	deaths         uint32        // workers that died while they held the job
	countedFailed  int32         // the part of countedBytes that its failures take
	longestRun     time.Duration // the longest time for which it ran in a process that died
	due            time.Duration // the end of its backoff or snooze, or the time of its redrive or requeue
	revision       Revision
	snoozed        bool // due is the end of a snooze, not of a backoff
	withheld       bool // its backoff is over, and due is when the circuit breaker must let it run
	longDelay      bool // its latest delay is above LongDelay, or was extended by the circuit breaker
	uncounted      bool // it is delayed, and does not count against the limit of the backlog
	overflow       bool // it is a child job beyond the limit, and waits in the overflow
	canceledSpared bool // it was canceled while it could not expire, because it was dead or had started
	paged          bool // the queue has failures that are not in memory
	pagedAtEnd     bool // it was paged when it ended; only its save and its record read those failures
	heapIndex      int
	podFailures    []podFailure  // the last maxHistory
	waitsSince     time.Duration // when it began to wait for another pod, 0 before that
	setAside       bool          // it is in a line of retries, if it is waiting
	awaitsResend   bool          // it is dispatched, and waits to be sent again
	erased         bool          // its record keeps only its id and its end
	handled        bool          // it is dropped, because its handler has dealt with its failure
	freeRuns       uint8         // its kept runs that have used no attempt
	spared         bool          // its latest failure was not charged
	failedIn       uint32        // the latest series of its kind that has counted it, or 0
	interruptions  uint32
	outage         outageMark
	crash          crashMark
	checkpoint     string
	savedBy        RunID // the run that has saved it, if that is known
	canary         canary.Mark
	countedBytes   int // its share of the memoryEstimate
}

// Failure is one failed attempt of a job. Only the last one may be uncharged, and the next failure then replaces it.
type Failure struct {
	Attempt uint32
	// Worker is the identity of the worker that had it.
	Worker string
	// At is when the producer learned of it, or when the worker answered if the outcome was late.
	At time.Duration
	// Ran is about how long before At it began, or 0 if that is unknown.
	Ran    time.Duration
	Reason string
}

// openAttempt is a run whose binding ended before the run had an outcome. The worker may still be running the job.
type openAttempt struct {
	token uint64
	peer  Peer
}

// podFailure is a run that failed or got no answer, whether it was charged or not.
type podFailure struct {
	pod string
	at  time.Duration
}

// Interruptions counts the runs that ended early and were not charged, for example because a node was lost.
func (j *Job) Interruptions() uint32 { return j.readRuns().interruptions }

// Failures are the failed attempts, the last maxHistory of them. Paged ones are missing.
func (j *Job) Failures() []Failure { return j.readRuns().failures }

// charged returns the number of charged attempts.
func (j *Job) charged() int { return int(j.Attempt - 1) }

// readRuns returns a copy of the job's history, which is empty for most jobs.
func (j *Job) readRuns() runHistory {
	if j.runs == nil {
		return j.impliedRuns()
	}
	return *j.runs
}

// editRuns returns the job's history, and creates it if there is none.
func (j *Job) editRuns() *runHistory {
	if j.runs == nil {
		j.runs = new(j.impliedRuns())
	}
	return j.runs
}

// keepLast bounds the memory of a job that is retried without limit.
func keepLast[T any](list []T) []T {
	if len(list) > maxHistory {
		return append(list[:0], list[len(list)-maxHistory:]...)
	}
	return list
}

// notePodFailure records that the job has failed or got no answer at a pod. Its wait for another pod starts again.
func (t *runHistory) notePodFailure(pod string, at time.Duration) {
	t.podFailures, t.waitsSince = keepLast(append(t.podFailures, podFailure{pod: pod, at: at})), 0
}

// noteDeath counts the death of a process that held the job.
func (j *Job) noteDeath(now time.Duration, b *binding) {
	t := j.editRuns()
	t.deaths++
	if j.sequence <= b.started {
		t.longestRun = max(t.longestRun, now-b.startedAt)
	}
}

// awaitOtherPod starts the wait of a job that avoids a pod, unless it has begun.
func (t *runHistory) awaitOtherPod(now time.Duration) {
	if t.waitsSince == 0 {
		t.waitsSince = max(1, now)
	}
}

// progress returns what the queue stores of the job's attempts.
func (j *Job) progress() *Progress {
	t := j.readRuns()
	if t.withheld { // a new producer knows no streak, so it must not wait
		t.due = t.outage.last
	}
	if j.state >= jobEnding || j.canceled {
		t.checkpoint = ""
	}
	return &Progress{
		Attempt: j.Attempt, Interruptions: t.interruptions, Deaths: t.deaths,
		Failures: append([]Failure(nil), t.failures...), Due: t.due, Revision: t.revision,
		Delayed: j.state == jobDelayed, Dead: j.state == jobDead, Dropped: j.dropped || j.canceled,
		Snoozed: j.state == jobDelayed && t.snoozed, Canceled: j.canceled, Done: j.state == jobEnding && !j.dropped,
		RunAt: j.runAt().time(), Scheduled: j.state == jobScheduled, Paged: t.paged || t.pagedAtEnd, ReplacedBy: j.successor(),
		Erased: t.erased, Failed: t.handled, Checkpoint: t.checkpoint, SavedBy: t.savedBy,
	}
}

// mark returns a copy of what the job remembers of a comparison.
func (j *Job) mark() canary.Mark {
	if j.runs == nil {
		return canary.Mark{}
	}
	return j.runs.canary
}

// IsWitness reports whether the job's next runs decide about a template.
func (j *Job) IsWitness() bool { return j.runs != nil && j.runs.canary.IsWitness() }
