package sim

import (
	"cmp"
	"slices"
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// A failure, a snooze or a "dead" counts once, also if its binding has ended. The books follow the
// job's progress into the queue and back, so they know what a new controller has counted.

const (
	countsOnce = "an outcome counts once"
	countsLate = "a late outcome counts"
)

// dispatch is an attempt as the producer gave it out.
type dispatch struct {
	session, epoch, token uint64
	attempt               uint32
	revision              core.Revision
	at                    time.Duration
	changed               int // of the job's verdicts by then
}

// verdicts are what a job's progress includes.
type verdicts struct {
	counted    []int // places in the job's dispatches
	redrivenAt time.Duration
	changed    int // the step of the last change
}

// dispatchOf returns the place of an attempt in the job's dispatches, or -1.
func (j *job) dispatchOf(session, epoch, token uint64) int {
	return slices.IndexFunc(j.dispatches, func(d dispatch) bool {
		return d.token == token && (d.session == session || epoch != 0 && d.epoch == epoch)
	})
}

// noteDispatch adds a new attempt to the job's dispatches. Its outcome can count late only with the job's revision.
func (w *World) noteDispatch(j *job, d *core.Delivery) {
	j.dispatches = append(j.dispatches, dispatch{session: w.session, epoch: d.Epoch, token: d.Token, attempt: d.Attempt, revision: d.Revision, at: w.now, changed: j.verdicts.changed})
	if held := w.core.Job(j.id); held != nil && held.Revision() != d.Revision {
		w.fail(countsLate, "%s has the revision %d, and is dispatched with %d", j.id, held.Revision(), d.Revision)
	}
}

func (w *World) noteCounted(j *job, dispatch int) {
	j.verdicts.counted, j.verdicts.changed = append(slices.Clip(j.verdicts.counted), dispatch), w.Steps
}

func (w *World) noteRedriven(j *job) {
	j.verdicts.redrivenAt, j.verdicts.changed = w.now, w.Steps
	w.outage.redriven++
}

// lateDecline is a late outcome other than a confirmation, and its job before the controller hears of it.
type lateDecline struct {
	core.Exception
	job      *job
	dispatch int
	ended    time.Duration
	binds    bool // the controller knows the worker, and holds the job of that attempt
	bound    bool // it comes through a binding of this session, which may have adopted the attempt
	before   core.Explanation
	revision core.Revision
}

func (w *World) expectDecline(j *job, dispatch int, x core.Exception, ended time.Duration, binds bool) lateDecline {
	l := lateDecline{Exception: x, job: j, dispatch: dispatch, ended: ended, binds: binds}
	if held := w.core.Job(j.id); held != nil {
		l.before, _ = w.explain(j.id)
		l.revision = held.Revision()
	}
	return l
}

// receiveLate gives the controller a late outcome. As on the wire, the time in transit does not add to its age.
func (w *World) receiveLate(m *message) {
	o := *m.outcome
	o.Ended += w.now - m.sentAt
	if g := w.givenTo(m.to, &w.jobs[jobNumber(o.ID)], o.Epoch, o.Token); g != nil {
		g.unreceived = false
	}
	if o.Declined == nil {
		w.core.Late(w.now, m.from, &o)
		w.noteCanceledEnds()
		w.noteHeard(m)
		w.noteLate(m)
		return
	}
	j := &w.jobs[jobNumber(o.ID)]
	binds := w.bindingAt(m.to) != nil && o.Epoch != 0 && o.Epoch < w.epoch && !w.away() && w.waits(o.ID, o.StoreSequence)
	l := w.expectDecline(j, j.dispatchOf(o.Session, o.Epoch, o.Token), *o.Declined, o.Ended, binds)
	w.core.Late(w.now, m.from, &o)
	w.noteCanceledEnds()
	w.judgeLateDecline(&l)
}

// lateDeclines returns the exceptions in a control message of a binding that has ended.
func (w *World) lateDeclines(c *core.Control) (list []lateDecline) {
	if c.Session != w.session {
		return nil
	}
	b := w.bindings[c.Binding-1]
	for _, x := range c.Exceptions {
		if x.Kind != core.Recalled && x.Sequence <= b.last {
			en := b.entry(x.Sequence)
			l := w.expectDecline(&w.jobs[en.job], en.dispatch, x, w.now, false)
			l.bound = true
			list = append(list, l)
		}
	}
	return list
}

// judgeLateDecline checks whether an outcome had to count, and what it has changed.
func (w *World) judgeLateDecline(l *lateDecline) {
	j, held := l.job, w.core.Job(l.job.id)
	s, _ := w.explain(j.id)
	if held == nil || held.Revision() != l.revision || s.Attempt != l.before.Attempt {
		w.noteFailure(j)
	}
	if l.Drop != "" && l.before.Attempt != 0 && l.before.State != core.StateConfirming && (held == nil || s.State == core.StateConfirming) {
		w.judgeHandled(jobNumber(j.id), held != nil, &s)
	}
	if held == nil || s.State == core.StateConfirming || l.before.Attempt == 0 {
		return
	}
	d := j.dispatches[l.dispatch]
	counted := held.Revision() != l.revision || s.Attempt != l.before.Attempt
	if !counted {
		// If the queue has missed that a wait was ended early, it has a later revision than the dispatch (decision 7).
		if l.binds && w.undecided(j, d, &s) && l.revision <= d.revision {
			w.fail(countsLate, "%s is told %+v of attempt %d, and is %+v", j.id, l.Exception, d.attempt, s)
		}
		if slices.Contains(j.verdicts.counted, l.dispatch) {
			w.Seen[RepeatedDeclines]++
		} else if l.binds && d.at < j.verdicts.redrivenAt {
			w.Seen[DeclinesBeforeRedrive]++
		}
		return
	}
	switch {
	case slices.Contains(j.verdicts.counted, l.dispatch):
		w.fail(countsOnce, "%s is told %+v of attempt %d again, and is %+v", j.id, l.Exception, d.attempt, s)
	case d.at < j.verdicts.redrivenAt, d.session != w.session && !w.opt.complete() && !l.bound:
		w.fail("a redrive stays", "%s is told %+v of a dispatch at %s, and is %+v", j.id, l.Exception, d.at, s)
	case l.Unanswered:
		w.fail("only a job that ran alone is charged", "%s got no answer outside a binding, and is %+v", j.id, s)
	}
	w.noteCounted(j, l.dispatch)
	j.skipped = j.skipped || d.attempt > l.before.Attempt
	if j.notBefore, j.backoff = 0, (backoff{}); d.session != w.session {
		w.Seen[DeclinesOfEarlier]++
	}
	w.judgeLateEffect(l, d, &s)
}

// undecided reports whether a job's progress is still that of a dispatch.
func (w *World) undecided(j *job, d dispatch, s *core.Explanation) bool {
	return w.opt.complete() && j.verdicts.changed == d.changed && s.Attempt == d.attempt
}

// judgeLateEffect checks the charge, and that a delay counts from the worker's answer.
func (w *World) judgeLateEffect(l *lateDecline, d dispatch, s *core.Explanation) {
	w.Seen[LateDeclines]++
	j, attempt, ok := l.job, d.attempt+1, false
	if l.Kind == core.Rejected {
		w.judgeFailure(j, d.attempt, s, true)
	}
	switch limit := w.attemptsOf(j.id); {
	case l.Kind == core.Snoozed:
		due := l.ended + cmp.Or(l.After, w.opt.lastBackoff())
		attempt, ok = d.attempt, s.Due == due || due <= w.now && s.State != core.StateDelayed
		j.notBefore = due
	case l.Kind == core.Rejected && w.spared(d.attempt, s):
		attempt, ok = d.attempt, s.State != core.StateDead && s.Due <= l.ended+longestSpare
	case l.Kind == core.Dead, limit > 0 && int(d.attempt) >= limit:
		j.deadAfter, ok = int(d.attempt), s.State == core.StateDead
	case s.State == core.StateDelayed:
		ok = s.Due > w.now && s.Due >= l.ended+firstBackoff && s.Due <= l.ended+w.opt.lastBackoff()
	default:
		ok = s.State != core.StateDead && l.ended+firstBackoff <= w.now
	}
	if !ok || s.Attempt != attempt {
		w.fail(countsLate, "%s is told %+v of attempt %d, which ended at %s, and is %+v", j.id, l.Exception, d.attempt, l.ended, *s)
	}
}

// judgeCaughtUp checks that an adopted attempt goes on under its number, if the queue has lost only charges.
func (w *World) judgeCaughtUp(j *job, en *entry, s *core.Explanation) {
	if en.dispatch < 0 {
		return
	}
	d := j.dispatches[en.dispatch]
	if w.opt.complete() && j.verdicts.changed == 0 && s.Attempt < d.attempt {
		w.fail(countsLate, "%s goes on in attempt %d, and is %+v", j.id, d.attempt, *s)
	}
	if d.changed != j.verdicts.changed || int(s.Attempt) > len(s.Failures)+1 {
		j.verdicts.changed, j.skipped = w.Steps, j.skipped || int(s.Attempt) > len(s.Failures)+1
	}
}
