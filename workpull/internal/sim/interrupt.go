package sim

import (
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// manner is how a worker treats a cancellation.
type manner uint8

const (
	obeys   manner = iota // its handler ends soon, with any outcome
	ignores               // its handler runs on
)

const toldOnce = "a handler is told once that its job is canceled"

func (w *World) mannerOf(process int32) manner {
	d := draw(w.opt.Seed, Key{placeManner, uint32(process)})
	return [...]manner{obeys, obeys, ignores, ignores}[d.below(4)]
}

// takeCancel hands a cancellation to a worker's controller. If the answer says that the worker
// keeps the job, the handler has to run it and has to know.
func (w *World) takeCancel(v *process, m *message) {
	before, told := v.spoken, v.interrupted
	v.consumer.Cancel(w.now, m.from, m.session, m.binding, m.number)
	w.settleWorker(v)
	answer := &v.spoken
	if answer.Number == before.Number { // not its present binding
		return
	}
	if m.number == 0 {
		if answer.Occupied && !v.interrupted {
			w.fail(toldOnce, "%s runs a canceled job of an earlier binding, and its handler was not told", w.identities[v.identity].name)
		}
		if v.interrupted && !told {
			w.Seen[InterruptedStale]++
		}
		return
	}
	b := w.bindings[m.binding-1]
	en := b.entry(m.number)
	if before.Announce && before.Started == m.number && !en.stopped && !b.runs(m.number) {
		w.Seen[CanceledAnnounced]++
	}
	en.stopped = true
	if keeps := answer.Confirmed < m.number && m.number <= answer.Started; keeps && (v.run == 0 || !v.interrupted) {
		w.fail(toldOnce, "%s keeps %s, which is canceled, and its handler was not told", w.identities[v.identity].name, w.jobs[en.job].id)
	}
}

// interrupt is what the worker actor does when its job is canceled.
func (w *World) interrupt(v *process, e *core.Effect) {
	name, d := w.identities[v.identity].name, &v.running
	if w.tracing {
		w.say("%s is told to stop %s", name, e.Delivery.ID)
	}
	if v.run == 0 || v.interrupted || e.Session != v.session || e.Binding != v.binding || e.Sequence != d.Sequence || e.Delivery.ID != d.ID {
		w.fail(toldOnce, "%s is told to stop %s; it is busy: %v, with %s, and was told before: %v", name, e.Delivery.ID, v.run != 0, d.ID, v.interrupted)
		return
	}
	if !w.jobs[jobNumber(d.ID)].everCanceled {
		w.fail("only a canceled job is stopped", "%s is told to stop %s", name, d.ID)
	}
	w.Seen[Interrupts]++
	if v.takenUp != nil {
		w.Seen[InterruptedAdopted]++
	}
	v.interrupted = true
	if v.manner == obeys {
		dice, _ := w.roll(placeOf(v.slot, atInterrupt))
		outcome := [...]runOutcome{finished, rejected, snoozed, hopeless}[dice.below(4)]
		w.at(dice.upTo(20*time.Millisecond), finish, v.index, v.run<<outcomeBits|uint64(outcome), nil)
		v.stuck = false
	}
}

// judgeNotStopped checks that a handler gets no job whose cancellation its controller has
// answered. A controller that left the binding and came back has forgotten that.
func (w *World) judgeNotStopped(v *process, e *core.Effect, b *binding) {
	again := v.interrupted && e.Session == v.session && e.Binding == v.binding && e.Sequence == v.running.Sequence
	if (again || b.entry(e.Sequence).stopped) && !b.left {
		w.fail(neverAgain, "%s starts %s, which is canceled", w.identities[v.identity].name, e.Delivery.ID)
	}
	v.interrupted = false
}
