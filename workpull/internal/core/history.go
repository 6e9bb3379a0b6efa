package core

import (
	"sync"
	"time"

	"github.com/workpull/operator/job"
)

// History remembers the latest finished jobs. One controller at a time writes to it, in the turn
// that finishes a job. Any goroutine may read it.
type History struct {
	size int           // 0 is no limit
	age  time.Duration // 0 is no limit

	mu    sync.Mutex
	byID  map[string]*finished
	order []*finished // the oldest first
	total uint64
}

// finished is a job in a History.
type finished struct {
	job    *Job
	origin time.Time // of the controller that finished it
	at     time.Duration
}

// NewHistory returns a history that keeps at most size jobs, each for the time age. Zero is no limit.
func NewHistory(size int, age time.Duration) *History {
	return &History{size: size, age: age, byID: map[string]*finished{}}
}

func (h *History) add(j *Job, origin time.Time, now time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	f := &finished{job: j, origin: origin, at: now}
	h.byID[j.ID], h.order = f, append(h.order, f)
	h.total++
	h.trim(origin.Add(now))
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
	for len(h.order) > 0 {
		f := h.order[0]
		if (h.size == 0 || len(h.order) <= h.size) && (h.age == 0 || now.Sub(f.origin)-f.at < h.age) {
			return
		}
		if h.byID[f.job.ID] == f {
			delete(h.byID, f.job.ID)
		}
		h.order[0], h.order = nil, h.order[1:]
	}
}

// Lookup describes a job that the history remembers.
func (h *History) Lookup(now time.Time, id string) (job.Info, bool) {
	f := h.find(now, id)
	if f == nil {
		return job.Info{}, false
	}
	info := f.job.describe(f.origin)
	info.Confirmed = f.origin.Add(f.at).UTC()
	return info, true
}

// Total counts all jobs that were ever added.
func (h *History) Total() uint64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.total
}

// sessionHistory returns the history of a new session, or nil if it needs none. Without one from the
// caller, the controller keeps the deduplication window itself, unless its queue does.
func (p *Producer) sessionHistory() *History {
	if p.History == nil && p.cfg.Window > 0 && !p.cfg.Remembers {
		return NewHistory(0, p.cfg.Window)
	}
	return p.History
}

// known returns the job that is held or remembered under an id, or nil.
func (p *Producer) known(now time.Duration, id string) *Job {
	if j := p.jobs[id]; j != nil || p.history == nil {
		return j
	}
	if f := p.history.find(p.Origin.Add(now), id); f != nil {
		return f.job
	}
	return nil
}
