package core

import (
	"cmp"
	"slices"
	"time"

	"github.com/workpull/operator/job"
)

// A confirmation never travels without its result. A worker repeats a result in each control message
// until the producer acknowledges it, and adds it to a late confirmation. The producer gives it to the
// queue in the commit that confirms the job. Without a queue, the History has it.

// Bounds of the memory that results take, in bytes.
const (
	// maxUnacknowledged is how much a worker may have to repeat before it starts no more jobs. So a control
	// message has at most this much and one more result.
	maxUnacknowledged = 64 << 10
	// maxRepeated is how much a worker repeats while it may still be on its way.
	maxRepeated = 1 << 10
	// maxCommitted is the size after which a commit takes no more results.
	maxCommitted = 4 << 20
	// resultOverhead is what a result counts beside its bytes.
	resultOverhead = 64
)

// The producer dispatches no job while the results that wait for the queue exceed their budget. Workers still
// finish the jobs that they have. Beyond these multiples of the budget, it leaves further results with their
// workers, and then ignores late confirmations, which workers do not repeat.
const refusedResults, refusedLateResults = 2, 4

// Results says which results a producer keeps. The zero value keeps none.
type Results struct {
	// Retention is how long a result is kept after its confirmation.
	Retention time.Duration
	// MaxBytes bounds a result's body.
	MaxBytes int
}

// Result is a job's result, or the reason why its body is missing. It must not be changed.
type Result struct {
	job.Result
	// Exceeded is the limit in bytes that the body was above, or 0.
	Exceeded int
}

// Within returns what is kept of a result under a limit. That is nil for a limit of 0.
func (r *Result) Within(limit int) *Result {
	switch {
	case r == nil || limit == 0:
		return nil
	case len(r.Body) > limit:
		return &Result{Exceeded: limit}
	}
	return r
}

func (r *Result) size() int {
	if r == nil {
		return 0
	}
	return len(r.Body) + len(r.ContentType) + resultOverhead
}

// SequenceResult is the result of a sequence that a Control confirms.
type SequenceResult struct {
	Sequence uint64
	*Result
}

// resultOf returns the result of a sequence, or nil. The list is in ascending order.
func resultOf(list []SequenceResult, sequence uint64) *Result {
	if i, ok := slices.BinarySearchFunc(list, sequence, func(r SequenceResult, s uint64) int { return cmp.Compare(r.Sequence, s) }); ok {
		return list[i].Result
	}
	return nil
}

// unacknowledged are the results that a worker repeats, in ascending order.
type unacknowledged struct {
	list      []sentResult
	bytes     int
	sentBytes int    // of those that were sent
	nonce     uint64 // of the last message that carried them
	lost      bool   // the answer to a later registration has come, and no acknowledgement

	postponed postponed
}

// postponed is what a worker has to say when its results are no longer in transit. Each includes those before it.
type postponed uint8

const (
	postponedAck postponed = iota + 1
	postponedRequest
	postponedResend
)

type sentResult struct {
	SequenceResult
	control uint64 // the first control message that carried it, 0 before
}

func (u *unacknowledged) add(sequence uint64, r *Result) {
	if r != nil {
		u.list = append(u.list, sentResult{SequenceResult: SequenceResult{sequence, r}})
		u.bytes += r.size()
	}
}

func (u *unacknowledged) full() bool { return u.bytes > maxUnacknowledged }

// inTransit reports whether large results may be on their way. Each control message would repeat them, and
// slow a slow network further. So the worker only registers, and the answer shows whether they have arrived.
func (u *unacknowledged) inTransit() bool { return u.sentBytes > maxRepeated && !u.lost }

// postpones reports whether a message has to wait, and notes it then.
func (u *unacknowledged) postpones(m postponed) bool {
	if u.inTransit() {
		u.postponed = max(u.postponed, m)
	}
	return u.inTransit()
}

// registered takes the answer to a registration. A producer that is older than results acknowledges them only so.
func (u *unacknowledged) registered(g Grant) {
	u.release(0, g.Confirmed)
	u.lost = g.Nonce > u.nonce
}

// addTo adds all results to a control message.
func (u *unacknowledged) addTo(m *Control) {
	u.sentBytes, u.nonce, u.lost = u.bytes, m.Nonce, false
	if m.Kind != Ack || u.postponed == postponedAck {
		u.postponed = 0
	}
	for i := range u.list {
		r := &u.list[i]
		r.control = cmp.Or(r.control, m.Number)
		m.Results = append(m.Results, r.SequenceResult)
	}
}

// release removes the results that a control message up to that number has carried, and those up to
// a sequence that the producer has confirmed.
func (u *unacknowledged) release(control, confirmed uint64) {
	u.list = slices.DeleteFunc(u.list, func(r sentResult) bool {
		arrived := r.control != 0 && r.control <= control || r.Sequence <= confirmed
		if arrived {
			u.bytes -= r.size()
		}
		if arrived && r.control != 0 {
			u.sentBytes -= r.size()
		}
		return arrived
	})
}

// pendingResults are the results of the jobs that are confirmed and not finished. They are not in the Job,
// which stays small that way.
type pendingResults struct {
	of       map[*Job]*Result
	bytes    int
	refusals refusals
}

// set replaces a job's result. Nil removes it.
func (u *pendingResults) set(j *Job, r *Result) {
	u.bytes += r.size() - u.of[j].size()
	if r == nil {
		delete(u.of, j)
		return
	}
	u.of[j] = r
}

func (p *Producer) resultsFull() bool {
	return p.results.bytes+p.results.refusals.invited > p.Budget.Results
}

// fitting returns how many of the first jobs go into one commit, at most n.
func (u *pendingResults) fitting(jobs []*Job, n int) int {
	bytes := 0
	for i := 0; u.bytes > maxCommitted && i < min(n, len(jobs)); i++ {
		if bytes += u.of[jobs[i]].size(); bytes > maxCommitted {
			return i + 1
		}
	}
	return n
}

// byID returns the results of some jobs, or nil if they have none.
func (u *pendingResults) byID(jobs []*Job) (results map[string]*Result) {
	for _, j := range jobs {
		if r := u.of[j]; r != nil {
			if results == nil {
				results = make(map[string]*Result, len(jobs))
			}
			results[j.ID] = r
		}
	}
	return results
}

// Remembered returns how long the MessageID of a finished job stays known.
func (c *ProducerConfig) Remembered() time.Duration { return max(c.Window, c.Results.Retention) }

// Finding is what a controller knows of a job's result.
type Finding struct {
	// State is empty if the controller neither holds nor remembers the job.
	State job.State
	// Result is nil unless the History has it.
	Result *Result
	// Had reports whether the job was confirmed with a result.
	Had bool
}

// FindResult looks for a job's result without the queue.
func (p *Producer) FindResult(now time.Duration, id string) (found Finding) {
	if j := p.jobs.Get(id); j != nil {
		found.State, _ = j.State()
	} else if p.history != nil {
		found = p.history.findResult(p.Origin.Add(now), id)
	}
	return found
}
