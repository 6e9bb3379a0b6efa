package jobs

import (
	"sync"
	"sync/atomic"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// maxWaiters bounds the requests that wait for a job's end. Each holds a connection and two goroutines.
const maxWaiters = 10_000

// waiters holds the requests that wait for a job's end. Their number never exceeds limit. The end of a job wakes only
// the requests that wait for that job.
type waiters struct {
	limit int
	count atomic.Int64 // changed under mu, but read without it, so that a job's end takes no lock if no request waits

	mu   sync.Mutex
	byID map[string]map[*waiter]struct{}
}

// newWaiters takes the limit of connections, and leaves a quarter of them to requests that do not wait.
func newWaiters(connections int) *waiters {
	return &waiters{limit: min(maxWaiters, connections/4*3), byID: map[string]map[*waiter]struct{}{}}
}

// waiter is one request that waits.
type waiter struct {
	id    string
	woken chan struct{} // has a token if the job may have changed
	// finished is the job, once it is confirmed or dropped. The waiter keeps this copy, because the history
	// may be off, and a new job may have the id before the request runs again.
	finished atomic.Pointer[job.Info]
}

// join returns a new waiter for a job, or nil if there are too many. The limit is divided by squeeze, as that of
// the connections is.
func (ws *waiters) join(id string, squeeze int) *waiter {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if ws.count.Load() >= int64(ws.limit/squeeze) {
		return nil
	}
	if ws.byID[id] == nil {
		ws.byID[id] = map[*waiter]struct{}{}
	}
	w := &waiter{id: id, woken: make(chan struct{}, 1)}
	ws.byID[id][w] = struct{}{}
	ws.count.Add(1)
	return w
}

func (ws *waiters) leave(w *waiter) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if delete(ws.byID[w.id], w); len(ws.byID[w.id]) == 0 {
		delete(ws.byID, w.id)
	}
	ws.count.Add(-1)
}

// finish gives a finished job to its waiters.
func (ws *waiters) finish(j workpull.FinishedJob) {
	if ws.count.Load() > 0 {
		ws.wake(j.ID(), j.Describe)
	}
}

// wake wakes the waiters of a job. If describe is not nil, each waiter gets its result as the finished job.
func (ws *waiters) wake(id string, describe func() job.Info) {
	if ws.count.Load() == 0 {
		return
	}
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if len(ws.byID[id]) == 0 {
		return
	}
	var finished *job.Info
	if describe != nil {
		finished = new(describe())
	}
	for w := range ws.byID[id] {
		w.finished.CompareAndSwap(nil, finished)
		w.wake()
	}
}

func (ws *waiters) wakeAll() {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for _, same := range ws.byID {
		for w := range same {
			w.wake()
		}
	}
}

func (w *waiter) wake() {
	select {
	case w.woken <- struct{}{}:
	default:
	}
}

// finishedJob returns the job if it had finished when the waiter was woken, or nil. The waiter may be nil.
func (w *waiter) finishedJob() *job.Info {
	if w == nil {
		return nil
	}
	return w.finished.Load()
}
