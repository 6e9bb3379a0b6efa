package core

import (
	"fmt"

	"github.com/workpull/operator/internal/idindex"
)

// heldJobs has every job from its store until it is finished, whether it waits, runs or is dead.
//
// A held job is found by its id and by its store sequence. Its state changes only by setState. The
// payloads in memory and the estimate of the memory follow each change.
type heldJobs struct {
	out *effects

	jobs       idindex.Index[*Job] // by MessageID
	bySequence sequenceIndex
	payloads   payloads
	memory     memoryEstimate
	trials     trials
	withRunAt  runAtUsage
	unswept    Span // the loaded jobs that may lack their kinds
	illegal    illegalChanges
}

// get returns the job with an id, or nil.
func (held *heldJobs) get(id string) *Job { return held.jobs.Get(id) }

// has reports whether this very job is held, and not a later one with its id.
func (held *heldJobs) has(j *Job) bool { return held.get(j.ID) == j }

// reserve makes room for the jobs of a load. No job may be held.
func (held *heldJobs) reserve(jobs int) {
	held.jobs, held.bySequence.jobs = idindex.WithRoom[*Job](jobs), make([]*Job, 0, jobs)
}

// add holds a job that has its payload and its options. Its store sequence is above all others.
func (held *heldJobs) add(j *Job) {
	held.jobs.Put(j)
	held.count(j, 1)
	held.bySequence.jobs = append(held.bySequence.jobs, j)
}

// finish gives a job its last state, and stops holding it.
func (held *heldJobs) finish(j *Job) {
	held.count(j, -1)
	held.setState(j, jobFinished)
	j.runs = nil
	held.jobs.Delete(j.ID)
	held.bySequence.countFinished()
}

// count adds a job to the sums if n is 1, and removes it if n is -1.
func (held *heldJobs) count(j *Job, n int) {
	held.withRunAt.count(j, !held.payloads.cached, n)
	held.memory.count(j, !held.payloads.cached, n)
}

// illegalChanges records the changes of state that are not in transitions. Each is a bug.
type illegalChanges struct {
	count    uint64
	reported [len(transitions)]uint16 // has the layout of transitions
	last     error                    // describes the latest reported change
}

// setState changes a job's state. A change that is not in the table is made anyway, because a panic would lose the jobs
// of a producer without a queue. Every such change is counted. Only the first one between any two states is reported,
// so that a bug that affects every job does not flood the log.
func (held *heldJobs) setState(j *Job, to jobState) {
	if transitions[j.state]&(1<<to) == 0 {
		if held.illegal.count++; held.illegal.reported[j.state]&(1<<to) == 0 {
			held.illegal.reported[j.state] |= 1 << to
			held.illegal.last = fmt.Errorf("job %.200q went from the state %s to %s", j.ID, j.state, to)
			held.out.add(Effect{Kind: IllegalChange, Reason: Reason(held.illegal.last.Error())})
		}
	}
	held.payloads.move(j, to)
	if j.state == jobDead && ends&(1<<to) != 0 {
		j.editRuns() // only the state implies them
	}
	if t := j.runs; t != nil {
		if t.countedBytes == 0 { // its first run without success
			held.trials.fail()
		}
		if t.paged && ends&(1<<to) != 0 { // the queue is about to remove the failures
			t.paged, t.pagedAtEnd = false, true
		}
		t.awaitsResend = false
		held.memory.recount(t, to)
	}
	held.withRunAt.count(j, !held.payloads.cached, -1)
	j.state = to
	held.withRunAt.count(j, !held.payloads.cached, 1)
}
