package core

import (
	"slices"
	"sync"
	"time"

	"github.com/workpull/operator/job"
)

const (
	// MaxHistoryBytes bounds the results of a History. Beyond it, the oldest are forgotten.
	MaxHistoryBytes = 64 << 20
	// finishedBytes is about what a finished job takes beside its id and its result.
	finishedBytes = 384
)

// History remembers the latest finished jobs. One controller at a time writes to it, in the turn that finishes a job.
// Any goroutine may read it. A job whose result is still kept is remembered even beyond the limits of size and age.
type History struct {
	size int           // 0 is no limit
	age  time.Duration // 0 is no limit

	mu    sync.Mutex
	byID  map[string]*finished
	order []*finished // the oldest first
	total uint64
	runs  uint64

	withResults []*finished // the oldest first
	bytes       int         // of these jobs
}

// finished is a job in a History.
type finished struct {
	job    *Job
	origin time.Time // of the controller that finished it
	at     time.Duration

	result    *Result       // nil once it is forgotten
	discarded *Result       // says why the result was never kept, or is nil
	retention time.Duration // of the result; 0 if the job had none
	listed    bool          // it is in the history's order
	expired   bool
}

func (f *finished) olderThan(now time.Time, age time.Duration) bool {
	return now.Sub(f.origin)-f.at >= age
}

func (f *finished) size() int { return finishedBytes + len(f.job.ID) + f.result.size() }

func (f *finished) describe() job.Info {
	info := f.job.describe(f.origin)
	info.Confirmed, info.ResultError = f.origin.Add(f.at).UTC(), f.discarded.Discarded()
	if f.expired {
		info.Detail = job.Expired
	}
	return info
}

// NewHistory returns a history that keeps at most size jobs, each for the time age. Zero is no limit.
func NewHistory(size int, age time.Duration) *History {
	return &History{size: size, age: age, byID: map[string]*finished{}}
}

func (h *History) add(entry finished) {
	h.mu.Lock()
	defer h.mu.Unlock()
	f := &entry
	h.byID[f.job.ID], h.order, f.listed = f, append(h.order, f), true
	if f.result != nil {
		h.withResults, h.bytes = append(h.withResults, f), h.bytes+f.size()
	}
	h.total++
	h.trim(f.origin.Add(f.at))
}

// find returns the latest job with an id, or nil. It forgets the jobs that are too old.
func (h *History) find(now time.Time, id string) *finished {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.trim(now)
	return h.byID[id]
}

// expire forgets the jobs that are too old.
func (h *History) expire(now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.trim(now)
}

func (h *History) trim(now time.Time) {
	for len(h.withResults) > 0 {
		f := h.withResults[0]
		if h.bytes <= MaxHistoryBytes && !f.olderThan(now, f.retention) {
			break
		}
		h.bytes -= f.size()
		f.result, h.withResults[0], h.withResults = nil, nil, h.withResults[1:]
		h.forget(f)
	}
	for len(h.order) > 0 {
		f := h.order[0]
		if (h.size == 0 || len(h.order) <= h.size) && (h.age == 0 || !f.olderThan(now, h.age)) {
			return
		}
		f.listed, h.order[0], h.order = false, nil, h.order[1:]
		h.forget(f)
	}
}

// forget removes a job that is in neither list.
func (h *History) forget(f *finished) {
	if !f.listed && f.result == nil && h.byID[f.job.ID] == f {
		delete(h.byID, f.job.ID)
	}
}

func (h *History) findResult(now time.Time, id string) (found Finding) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.trim(now)
	if f := h.byID[id]; f != nil {
		found.State, _ = f.job.State()
		found.Result, found.Had = f.result, f.retention > 0
	}
	return found
}

// Lookup describes a job that the history remembers.
func (h *History) Lookup(now time.Time, id string) (job.Info, bool) {
	f := h.find(now, id)
	if f == nil {
		return job.Info{}, false
	}
	return f.describe(), true
}

// List describes at most limit jobs of a span that have the state, prefix, group, kind and lane of a filter, the latest first. It examines at most
// MaxExamined jobs, and also returns the part of the span that it has not examined. The jobs are numbered from 1 to
// Total.
func (h *History) List(now time.Time, in Span, filter *job.Filter, limit int) (found []job.Info, rest Span) {
	part, rest := h.latest(now, in)
	for _, f := range slices.Backward(part) {
		if is, _ := f.job.State(); is == filter.State && f.job.matches(filter) {
			if len(found) == limit {
				break
			}
			found = append(found, f.describe())
		}
		rest.Last--
	}
	return found, rest
}

// latest returns the last MaxExamined jobs of a span, and the span without the forgotten jobs.
func (h *History) latest(now time.Time, in Span) ([]*finished, Span) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.trim(now)
	forgotten := h.total - uint64(len(h.order))
	if in.After = max(in.After, forgotten); in.After >= in.Last {
		return nil, Span{}
	}
	part := h.order[in.After-forgotten : in.Last-forgotten]
	return slices.Clone(part[max(0, len(part)-MaxExamined):]), in
}

// Forget removes all jobs and their results. The total stays.
func (h *History) Forget() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.byID, h.order, h.withResults, h.bytes = map[string]*finished{}, nil, nil, 0
}

// Total counts all jobs that were ever added.
func (h *History) Total() uint64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.total
}

func (h *History) countRun() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.runs++
}

// Runs counts the jobs that periodic entries have made, whether they have finished or not.
func (h *History) Runs() uint64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.runs
}
