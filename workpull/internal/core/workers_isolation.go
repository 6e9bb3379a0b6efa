package core

import (
	"cmp"
	"slices"
	"time"
)

// A job that was in two processes when they died is isolated: it runs in a process that holds no other job. If that
// process dies too, the cause is known. docs/decisions/003-attempts-and-suspects.md has the reasons.
//
// A process that is empty anyway comes first. Otherwise the producer empties one. It recalls the jobs that have
// not started there, and dispatches none to it until the running ones are done. If another process becomes empty
// first, this one gets jobs again. A process is closed while it is emptied or runs an isolated job. At most half of
// the processes are closed, but one always may be.
//
// A long job that ran beside the cause of the deaths is isolated as well. It has its process for itself until it has run
// there for twice as long as in any process that died, and a second more. It is then unlikely to be the cause, so the other
// workers take jobs again. If the process dies after all, no job is charged, and the job runs alone for longer the next time.

// MinIsolation is the shortest time for which an isolated job runs alone.
const MinIsolation = time.Second

// firstEmptyTimeout is how long a process may take to become empty, even if the isolated jobs have just begun to wait.
const firstEmptyTimeout = 10 * time.Second

// isolation is the state of the search for empty processes.
type isolation struct {
	since    time.Duration // since when isolated jobs wait for an empty process
	timeout  time.Duration // how long a process may take to become empty
	emptying int           // processes that are being emptied
}

// emptyProcessFor returns a worker in a process that holds no job, outside of some pods, or nil. One in an unready pod comes last.
func (w *workers) emptyProcessFor(avoided []*pod) (found *binding) {
	first, ok := w.emptyProcesses.next(w.nextPosition)
	if !ok {
		return nil
	}
	for position := first; ; {
		bindings := w.ordered[position].process.bindings
		if i := slices.IndexFunc(bindings, func(b *binding) bool { return b.freeDemand() > 0 && !slices.Contains(avoided, b.pod) }); i >= 0 {
			if found = bindings[i]; !found.unready {
				return found
			}
		}
		if position, _ = w.emptyProcesses.next(position + 1); position == first {
			return found
		}
	}
}

// isolate reserves a worker's process for the job that it is about to get.
func (w *workers) isolate(now time.Duration, b *binding) {
	w.resetEmptyTimeout(now)
	b.runsIsolated = true
}

// resetEmptyTimeout begins the wait for an empty process anew.
func (w *workers) resetEmptyTimeout(now time.Duration) {
	w.isolation.since, w.isolation.timeout = now, firstEmptyTimeout
}

// endIsolation lets a process take jobs again once its isolated job has run far longer than in any process
// that died. Otherwise a few long jobs could block a pool of one process.
func (w *workers) endIsolation(now time.Duration, b *binding) {
	if !b.runsIsolated || b.held == 0 {
		return
	}
	// The job may not have started yet: its worker can still run a job that another
	// worker has confirmed.
	if j := b.first(); j.sequence <= b.started && now-b.startedAt > MinIsolation+2*j.readRuns().longestRun {
		b.runsIsolated = false
		w.index(b)
	}
}

// makeRoom empties processes for some isolated jobs that wait, unless one is empty already. The first of these jobs avoids
// some pods. It looks at every binding, so it is called at a tick and not for each job.
//
// It begins with the process that is expected to be empty first. A job is expected to end when the usual time of its
// worker is over. One that is late is expected to take as long again as it is late. A process is emptied only if it is
// expected to need no longer than the isolated jobs have waited. So the workers beside a very long job keep working.
//
// A process that takes twice the expected time, and longer than the time-out, gets jobs again. The wait then counts
// from zero. The job that kept the process busy is late by more than that wait, so its process is not emptied again
// before that job ends. The next process gets twice the time-out. So an isolated job finds a process, unless no job ever ends.
func (w *workers) makeRoom(now time.Duration, waiting int, avoided []*pod) {
	type candidate struct {
		process *process
		rest    time.Duration
	}
	var open []candidate
	processes, closed, longer := 0, 0, time.Duration(0)
	for b := range w.all {
		if b.process.bindings[0] != b {
			continue
		}
		h := b.process
		if h.emptying && now >= h.emptyBy {
			w.setEmptying(h, false)
			longer = max(longer, 2*h.emptyTimeout)
		}
		processes++
		if h.closed() {
			closed++
		} else if h.held > 0 && slices.ContainsFunc(h.bindings, (*binding).takesJobs) && !slices.Contains(avoided, b.pod) {
			open = append(open, candidate{h, h.timeToEmpty(now)})
		}
	}
	if longer > 0 { // a process did not become empty in time
		w.isolation.since, w.isolation.timeout = now, max(w.isolation.timeout, longer)
	}
	allowed := now - w.isolation.since
	if w.isolation.timeout == firstEmptyTimeout { // none has failed since an isolated job found a process
		allowed = max(allowed, firstEmptyTimeout)
	}
	slices.SortStableFunc(open, func(a, b candidate) int { return cmp.Compare(a.rest, b.rest) })
	for _, c := range open {
		if w.emptyProcessFor(avoided) != nil || w.isolation.emptying >= waiting || closed >= max(1, processes/2) || c.rest > allowed {
			break
		}
		w.setEmptying(c.process, true)
		c.process.emptyTimeout, c.process.emptyBy = w.isolation.timeout, now+max(w.isolation.timeout, 2*c.rest)
		closed++
	}
	for position, ok := w.emptying.seek(0); ok; position, ok = w.emptying.seek(position + 1) {
		for _, b := range w.ordered[position].process.bindings {
			w.recallBuffered(now, b)
		}
	}
}

// timeToEmpty returns how long a process is expected to need until it is empty, if it returns its buffered jobs.
func (h *process) timeToEmpty(now time.Duration) time.Duration {
	longest := time.Duration(0)
	for _, b := range h.bindings {
		if b.held > 0 {
			longest = max(longest, (b.serviceTime - (now - b.progressedAt)).Abs())
		}
	}
	return longest
}

// limitEmptying lets processes take jobs again, until no more are emptied than isolated jobs wait.
func (w *workers) limitEmptying(waiting int) {
	for w.isolation.emptying > waiting {
		position, ok := w.emptying.seek(0)
		if !ok {
			return
		}
		w.setEmptying(w.ordered[position].process, false)
	}
}

// setEmptying stops dispatch to a process so that it becomes empty, or lets it take jobs again.
func (w *workers) setEmptying(h *process, on bool) {
	w.markEmptying(h, on)
	w.indexAll(h)
}

// markEmptying is setEmptying without the update of the sets.
func (w *workers) markEmptying(h *process, on bool) {
	if h.emptying != on {
		h.emptying = on
		w.isolation.emptying += sign(on)
	}
}
