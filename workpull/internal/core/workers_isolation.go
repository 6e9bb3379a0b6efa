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
// A long job that only happened to run beside the cause of the deaths is isolated as well. An isolated job therefore
// has its process to itself for a limited time: twice its longest run in a process that died, plus MinIsolation. After
// that it is unlikely to be the cause, so the other workers of the process take jobs again. If the process then dies
// beside other jobs, no job is charged, and the job runs alone for longer the next time.

// MinIsolation is the shortest time for which an isolated job runs alone.
const MinIsolation = time.Second

// firstEmptyTimeout is the initial time that a process gets to become empty. It applies even if the isolated jobs have
// only just begun to wait.
const firstEmptyTimeout = 10 * time.Second

// isolation is the state of the search for empty processes.
type isolation struct {
	since    time.Duration // when the isolated jobs began to wait for an empty process
	timeout  time.Duration // how long a process may take to become empty
	emptying int           // processes that are being emptied
}

// emptyProcessFor returns a worker in a process that holds no job, or nil. It skips the avoided pods, and chooses a
// worker in an unready pod only if there is no other.
func (w *workers) emptyProcessFor(c *crew, avoided []*pod) (found *binding) {
	first, ok := c.emptyProcesses.next(c.nextPosition)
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
		if position, _ = c.emptyProcesses.next(position + 1); position == first {
			return found
		}
	}
}

// isolate reserves a worker's process for the job that it is about to get.
func (w *workers) isolate(now time.Duration, b *binding) {
	b.crew().resetEmptyTimeout(now)
	b.runsIsolated = true
}

// resetEmptyTimeout restarts the wait for an empty process, with the initial time-out.
func (c *crew) resetEmptyTimeout(now time.Duration) {
	c.isolation.since, c.isolation.timeout = now, firstEmptyTimeout
}

// endIsolation lets a process take other jobs again, once its isolated job has run far longer than it did in any
// process that died. Otherwise a few long jobs could block a pool of one process.
func (w *workers) endIsolation(now time.Duration, b *binding) {
	if !b.runsIsolated || b.held == 0 {
		return
	}
	// The isolated job may not have started yet. Its worker may still be running an earlier job, which was withdrawn
	// after a late confirmation.
	if j := b.first(); j.sequence <= b.started && now-b.startedAt > MinIsolation+2*j.readRuns().longestRun {
		b.runsIsolated = false
		w.index(b)
	}
}

// makeRoom starts to empty processes for the isolated jobs that wait, unless a process is empty already. The argument
// waiting is the number of these jobs, and avoided lists the pods that the first of them avoids. makeRoom visits every
// binding, so it is called once a tick and not for each job.
//
// The process that is expected to be empty soonest is chosen first. A job is expected to take its worker's usual run
// time. A job that has exceeded that time is expected to continue for as long as the excess. A process is emptied only
// if it is expected to need no longer than the isolated jobs have waited, or than firstEmptyTimeout at first. The
// workers beside a very long job thus keep working.
//
// A process gets jobs again if it is still not empty after both the time-out and twice the expected time. The wait of
// the isolated jobs then counts from zero. The job that kept the process busy has exceeded its usual time by more than
// that wait, so the process is not chosen again before that job ends. The next process gets twice the time-out. An
// isolated job therefore finds a process, unless no job ever ends.
func (w *workers) makeRoom(now time.Duration, c *crew, waiting int, avoided []*pod) {
	type candidate struct {
		process *process
		rest    time.Duration
	}
	var open []candidate
	processes, closed, longer := 0, 0, time.Duration(0)
	for b := range w.all {
		if b.process.bindings[0] != b || b.crew() != c {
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
		c.isolation.since, c.isolation.timeout = now, max(c.isolation.timeout, longer)
	}
	allowed := now - c.isolation.since
	if c.isolation.timeout == firstEmptyTimeout { // no process has timed out since an isolated job last found one
		allowed = max(allowed, firstEmptyTimeout)
	}
	slices.SortStableFunc(open, func(a, b candidate) int { return cmp.Compare(a.rest, b.rest) })
	for _, next := range open {
		if w.emptyProcessFor(c, avoided) != nil || c.isolation.emptying >= waiting || closed >= max(1, processes/2) || next.rest > allowed {
			break
		}
		w.setEmptying(next.process, true)
		next.process.emptyTimeout, next.process.emptyBy = c.isolation.timeout, now+max(c.isolation.timeout, 2*next.rest)
		closed++
	}
	for position, ok := c.emptying.seek(0); ok; position, ok = c.emptying.seek(position + 1) {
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

// limitEmptying lets processes take jobs again, until the processes being emptied do not outnumber the isolated jobs
// that wait.
func (w *workers) limitEmptying(c *crew, waiting int) {
	for c.isolation.emptying > waiting {
		position, ok := c.emptying.seek(0)
		if !ok {
			return
		}
		w.setEmptying(w.ordered[position].process, false)
	}
}

// setEmptying stops dispatch to a process so that it becomes empty, or lets it take jobs again.
func (w *workers) setEmptying(h *process, on bool) {
	h.crew.markEmptying(h, on)
	w.indexAll(h)
}

// markEmptying is setEmptying without the update of the sets.
func (c *crew) markEmptying(h *process, on bool) {
	if h.emptying != on {
		h.emptying = on
		c.isolation.emptying += sign(on)
	}
}
