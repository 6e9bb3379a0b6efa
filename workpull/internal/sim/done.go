package sim

import (
	"slices"
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// What a worker did for one controller it tells the next one, and a job that was
// told to be done is not given out again (B15). late.go checks the other outcomes that are told.

// onItsWay is longer than a message takes that no fault strikes.
const onItsWay = 10 * time.Millisecond

// bindingPlace is a sequence of a binding.
type bindingPlace struct{ binding, sequence uint64 }

// noteTold notes that a worker tells the outcome of an attempt.
func (w *World) noteTold(v *process, o *core.Outcome) {
	g := w.givenTo(v.address, &w.jobs[jobNumber(o.ID)], o.Epoch, o.Token)
	if g == nil || slices.Contains(g.earlierEnds, o.Ended) {
		return
	}
	if g.place.binding == v.stored.binding && g.place.sequence <= v.stored.sequence {
		w.fail("a stored outcome is not repeated", "%s is told again, and would end the job if the queue were restored", o.ID)
	}
	g.toldIn, g.unreceived = w.session, true
	x, want := o.Declined, g.outcome.exception(jobNumber(o.ID), 0)
	if g.void || o.Ended != g.endedAt || (x != nil) != g.outcome.declined() || x != nil && (x.Kind != want.Kind || x.After != want.After) {
		w.fail("a worker tells its handler's answer", "%s: %s at %s, and its worker tells %+v at %s", o.ID, g.outcome, g.endedAt, x, o.Ended)
	}
}

// noteHeard notes that a controller which has the worker's binding heard a confirmation.
func (w *World) noteHeard(m *message) {
	o := m.outcome
	if w.bindingAt(m.to) == nil || o.Epoch == 0 || o.Epoch >= w.epoch || w.away() {
		return
	}
	if g := w.givenTo(m.to, &w.jobs[jobNumber(o.ID)], o.Epoch, o.Token); g != nil {
		g.heardIn = w.session
	}
}

// judgeDone holds what is given out to what living workers have done.
func (w *World) judgeDone(j *job, d *core.Delivery) {
	if w.opt.Settle == 0 {
		return
	}
	for i := range j.given {
		g := &j.given[i]
		v := w.processes[g.process]
		name := w.identities[v.identity].name
		switch {
		case g.outcome != finished && !g.outcome.declined() || g.void || g.storeSequence != d.StoreSequence || g.epoch >= w.epoch:
		case g.heardIn == w.session:
			w.fail("what was done is not given out again", "%s is given out and %s told that it did it", j.id, name)
		case v.takenAt-g.endedAt > core.CommitTime: // the worker may have taken it for stored
		case g.outcome.declined() && j.verdicts.changed > j.dispatches[j.dispatchOf(0, g.epoch, g.token)].changed: // it is stored, or a later change is
		case g.outcome.declined() && !w.opt.complete(): // such a queue stores no failure, and a new controller counts none of an earlier one
		case g.unreceived && w.displaced(j, g): // a controller cannot withhold jobs for an outcome that it does not know of
		case v.alive && v.takenIn == w.session && v.misledAt < g.endedAt && v.takenAt > g.endedAt && v.takenAt+onItsWay < w.now && g.toldIn != w.session:
			w.fail("a worker tells what it did", "%s is given out, it is %s at %s, which was bound %s ago", j.id, g.outcome, name, w.now-v.takenAt)
		}
	}
}

// displaced reports whether a process has ended so many runs since one of them, or returned so large results, that it
// need not remember that one.
func (w *World) displaced(j *job, g *given) bool {
	ends, bytes := 0, 0
	for i := range w.jobs {
		for _, other := range w.jobs[i].given {
			for _, at := range append([]time.Duration{other.endedAt}, other.earlierEnds...) {
				if other.process == g.process && at > g.endedAt {
					if ends++; other.done {
						bytes += w.resultMemory(w.jobs[i].id)
					}
				}
			}
		}
	}
	return ends >= core.Outcomes(w.opt.Window) || g.outcome == finished && w.resultMemory(j.id) > 0 && bytes > rememberedResults
}
