package core

import (
	"slices"
	"time"
)

// crew is the workers that serve one set of lanes. All workers of a process are in the same crew.
type crew struct {
	shared bool // it serves several lanes
	positionSets
	idle         idleRanking
	usable       int // the number of its bindings for which binding.usable is true
	free         int // the number of its idle workers
	nextPosition int // where round-robin dispatch continues in workers.ordered
	nextStuck    int // where the search for stuck workers continues
	isolation    isolation
	restarts     restarts
	succeededAt  time.Duration
	// provenToken is the highest token of a job that has succeeded. doubtedToken is that of the latest dispatch when a job
	// last crashed although no later one had succeeded.
	provenToken, doubtedToken uint64
}

// countSuccess notes a confirmed job.
func (c *crew) countSuccess(now time.Duration, j *Job) {
	if c.succeededAt, c.provenToken = now, max(c.provenToken, j.token); j.runs != nil && len(j.runs.podFailures) > 0 {
		c.restarts.countCured()
	}
}

// noteCrash records the crash of a job that was alone. If no job has succeeded since its first, there may be an outage.
func (c *crew) noteCrash(m *crashMark) {
	if c.provenToken <= m.first {
		c.doubtedToken = m.last
	}
}

// hasProved reports whether another job has succeeded since a job's first crash, and since the last sign of an outage.
func (c *crew) hasProved(m *crashMark) bool { return c.provenToken > max(m.first, c.doubtedToken) }

func newCrew(shared bool) *crew {
	return &crew{shared: shared, isolation: isolation{timeout: firstEmptyTimeout}}
}

func (b *binding) crew() *crew { return b.process.crew }

// setCrews replaces the crews, and moves each process to the one that crewOf returns for its pool. That is nil for
// a pool that serves no lane.
func (w *workers) setCrews(now time.Duration, crews []*crew, crewOf func(pool string) *crew) {
	for _, c := range crews {
		if !slices.Contains(w.crews, c) {
			c.resetEmptyTimeout(now)
		}
	}
	w.crews, w.crewOf = slices.Concat(crews, []*crew{w.unassigned}), crewOf
	for b := range w.all {
		w.setPool(b.process, b.process.pool)
	}
}

// crewFor returns the crew of a pool.
func (w *workers) crewFor(pool string) *crew {
	if c := w.crewOf(pool); c != nil {
		return c
	}
	return w.unassigned
}

// setPool says which pool a process belongs to, and moves it to that pool's crew.
func (w *workers) setPool(h *process, pool string) {
	h.pool = pool
	from, to := h.crew, w.crewFor(pool)
	if from == to {
		return
	}
	from.markEmptying(h, false)
	for _, b := range h.bindings {
		from.remove(b.position)
		if b.counted.idle {
			from.free, to.free = from.free-1, to.free+1
		}
		if b.counted.usable {
			from.usable, to.usable = from.usable-1, to.usable+1
		}
	}
	from.idle.leave(h.rank)
	h.crew, h.rank = to, to.idle.join(h.rank.weight)
	if h.relist(); len(h.bindings) > 0 {
		w.indexAll(h)
	}
}
