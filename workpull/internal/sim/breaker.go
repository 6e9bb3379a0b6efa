package sim

import (
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// A circuit breaker only makes the retries of jobs that keep failing wait longer. Other rules check that it does nothing
// else: judgeFailure that each failure is charged, judgeDispatch that jobs keep their order and their backoff, and the
// controller's Check that no job waits beside a free worker.

// breakerBooks has the failures that the producer of this session may have heard of since it took a confirmation.
type breakerBooks struct {
	failed   map[jobStart]failedRuns
	judgedAt time.Duration // the tick
	redriven int
}

// jobStart identifies a job. One that is submitted again counts as another.
type jobStart struct {
	id   string
	life uint32
}

type failedRuns struct {
	count       int
	first, last time.Duration
}

// noteFailure notes that the producer may hear of a failed run.
func (w *World) noteFailure(j *job) {
	if w.opt.Breaker.Jobs == 0 {
		return
	}
	o, key := &w.outage, jobStart{j.id, j.life}
	if o.failed == nil {
		o.failed = map[jobStart]failedRuns{}
	}
	runs, known := o.failed[key]
	if !known {
		runs.first = w.now
	}
	runs.count, runs.last = runs.count+1, w.now
	o.failed[key] = runs
}

// noteBackoff has judgeDispatch check that a probe waits for its backoff. A pod that has returned may end that early.
func (w *World) noteBackoff(j *job, s *core.Explanation, late bool) {
	if w.opt.Breaker.Jobs > 0 && !w.opt.Returned && !late && s.State == core.StateDelayed {
		j.backoff = backoff{session: w.session, life: j.life, from: w.now, until: s.Due}
	}
}

// backoff is a wait that a session has given to a job.
type backoff struct {
	session     uint64
	life        uint32
	from, until time.Duration
}

// judgeBackoff checks a dispatch against that wait, unless the job was redriven since.
func (w *World) judgeBackoff(j *job) {
	if b := j.backoff; b.session == w.session && b.life == j.life && j.verdicts.redrivenAt < b.from && w.now < b.until {
		w.fail("a probe waits for its backoff", "%s is dispatched before %s", j.id, b.until)
	}
}

// judgeBreaker checks the withheld jobs after each tick.
func (w *World) judgeBreaker() {
	o := &w.outage
	if w.opt.Breaker.Jobs == 0 || w.away() || o.judgedAt == w.lastTick || w.now != w.lastTick {
		return
	}
	o.judgedAt = w.lastTick
	for i := range w.jobs {
		j := &w.jobs[i]
		s, _ := w.core.Explain(j.id)
		if !s.Withheld {
			continue
		}
		w.Seen[Withheld]++
		switch runs := o.failed[jobStart{j.id, j.life}]; {
		case runs.count < core.WithholdsAfter || o.jobs() < w.opt.Breaker.Jobs:
			w.fail("a breaker withholds only jobs that keep failing", "%s has failed %+v among %d jobs, and is %+v", j.id, runs, len(o.failed), s)
		case s.Due <= w.now || s.Due > runs.last+min(max(time.Minute, runs.last-runs.first), w.opt.lastBackoff()):
			w.fail("a job is withheld for a minute, or as long as it has failed", "%s has failed %+v, and is %+v", j.id, runs, s)
		}
	}
}

// jobs counts the different jobs that have failed. One that was redriven may count again.
func (o *breakerBooks) jobs() int { return len(o.failed) + o.redriven }

// confirms returns a job that a control message confirms while its binding has it, or nil.
func (w *World) confirms(c *core.Control) *job {
	b := w.bindingOf(c.Binding)
	if w.opt.Breaker.Jobs == 0 || b == nil {
		return nil
	}
	for seq := min(c.Confirmed, b.last); seq > b.counted && (seq > 1 || b.adopted == nil); seq-- {
		en := b.entry(seq)
		if s, _ := w.core.Explain(w.jobs[en.job].id); en.outcome == finished && s.Binding == b.id && s.Sequence == seq {
			return &w.jobs[en.job]
		}
	}
	return nil
}

// noteSuccess forgets the failures if the producer has taken the confirmation of a job, which may be nil.
func (w *World) noteSuccess(j *job) {
	if j == nil {
		return
	}
	if s, held := w.core.Explain(j.id); !held || s.State == core.StateConfirming {
		w.outage.failed, w.outage.redriven = nil, 0
	}
}
