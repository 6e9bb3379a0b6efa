package sim

import (
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// A job can harm more than its worker's process. It can crash the server to which the workers
// pass their jobs, and it can get its pod evicted.

// evictionGrace is how long the workers of an evicted pod drain before they are killed.
const evictionGrace = time.Second

// harm is the end of a run that does harm, while there are faults.
func (w *World) harm(v *process, run uint64) {
	if v.run != run { // the handler panicked meanwhile
		return
	}
	if !w.faults {
		w.finish(v, run, finished)
		return
	}
	kind := w.jobs[jobNumber(v.running.ID)].harm
	if w.tracing {
		w.say("%s at %s: %s", v.running.ID, w.identities[v.identity].name, kind)
	}
	switch {
	case kind == ServerPoison:
		w.crashServer(v)
	case kind == Eviction && !v.evicted:
		for _, o := range w.systemOf(v) {
			w.leave(o)
			w.settleWorker(o)
		}
		v.evicted = true
		w.at(evictionGrace, harm, v.index, run, nil)
	default:
		w.crash(v, true)
	}
}

// crashServer leaves all running jobs of a process without an answer.
func (w *World) crashServer(v *process) {
	all := w.systemOf(v)
	for _, o := range all {
		if o.run == 0 || o.takenUp != nil || !w.known(o) {
			continue
		}
		en := w.bindings[o.binding-1].entry(o.running.Sequence)
		for _, other := range w.besides(o, all) {
			if other.takenUp == nil {
				en.company = append(en.company, jobNumber(other.running.ID))
			}
		}
	}
	for _, o := range all {
		if o.run != 0 {
			o.stuck = false
			w.finish(o, o.run, unanswered)
			w.settleWorker(o)
		}
	}
}

// judgeUnanswered checks that a job without an answer is not charged if others ran beside it.
// Those that were canceled or done since are no company.
func (w *World) judgeUnanswered(en *entry, s *core.Explanation) {
	w.Seen[Unanswered]++
	for _, n := range en.company {
		if j := &w.jobs[n]; s.Attempt > en.attempt && !j.everFinished && !j.everCanceled {
			w.fail("only a job that ran alone is charged", "%s got no answer beside %s, and is %+v", w.jobs[en.job].id, j.id, *s)
		}
	}
}

// judgeEvicted checks the job of a worker that was killed while it drained. After two such ends
// in a row, the job runs alone or is charged.
func (w *World) judgeEvicted(b *binding) {
	v := b.process
	if !b.drained || v.alive || v.run == 0 || v.takenUp != nil || v.binding != b.id || b.started < v.running.Sequence {
		return
	}
	en := b.entry(v.running.Sequence)
	j := &w.jobs[en.job]
	s, held := w.core.Explain(j.id)
	if !held || s.Canceled || j.completing || j.binding != b || j.life != en.life || s.Attempt > en.attempt {
		return
	}
	w.Seen[KilledWhileDraining]++
	if j.evictedIn = w.session; en.afterEviction && !s.Alone {
		w.fail("an evicted job becomes a suspect", "%s was killed with its pod twice, and is %+v", j.id, s)
	}
}

// judgeCulprit checks a job that is dead for its crashes. Evictions and lost leases are none.
func (w *World) judgeCulprit(j *job, c *core.Job) {
	w.Seen[Culprit]++
	others := 0
	for _, f := range w.failuresOf(c) {
		if slices.ContainsFunc([]string{"evicted", "interrupted", "timed out", string(core.ReasonStopped)}, func(s string) bool { return strings.Contains(f.Reason, s) }) {
			others++
		}
	}
	if crashes := int(c.Attempt) - 1 - others; crashes < core.MaxCrashes || w.core.Totals().Confirmed == 0 {
		w.fail("only a known culprit is dead early", "%s is dead after %d crashes, and %d jobs have succeeded", j.id, crashes, w.core.Totals().Confirmed)
	}
}
