package sim

import (
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// The rules of a worker's contact with its producer: heartbeats need no DNS, and a worker
// that is cut off runs few jobs a second time.

// lookUp answers a Resolve. It fails while DNS is down or the worker is cut off.
func (w *World) lookUp(v *process) {
	w.Seen[LookUps]++
	m := w.mail(core.Resolve)
	after := w.latency()
	if w.now < max(v.noDNSUntil, v.cutUntil) {
		w.Seen[FailedLookUps]++
		after = lookUpDeadline
	} else {
		m.from = w.address
	}
	w.at(after, resolved, v.index, 0, m)
}

// lookUpDeadline is when a worker gives up on a look-up.
const lookUpDeadline = 500 * time.Millisecond

// judgeHeartbeat: a worker with a binding sends something at every second tick at least.
func (w *World) judgeHeartbeat(v *process) {
	if v.muteTicks++; v.muteTicks > 3 && v.consumer.Status().Session != 0 {
		w.fail("a live worker sends heartbeats", "%s has sent nothing for %d ticks", w.identities[v.identity].name, v.muteTicks-1)
	}
}

// judgeLease: a worker starts no job once the producer can have ended its lease.
func (w *World) judgeLease(v *process, d *core.Delivery, b *binding) {
	if w.now-b.heard > lease {
		w.fail("no job starts after the lease", "%s starts %s, and the producer heard it %s ago", w.identities[v.identity].name, d.ID, w.now-b.heard)
	}
}

// unreachable reports whether nothing from the producer arrives.
func (v *process) unreachable(now time.Duration) bool { return now < max(v.cutUntil, v.deafUntil) }

// judgeReached: a worker that cannot be reached loses its binding, whatever it sends.
// A late tick of the producer can extend each of the two leases.
func (w *World) judgeReached() {
	for i := range w.identities {
		b := w.identities[i].binding
		if b == nil || !b.unreached {
			continue
		}
		b.ignored = w.now-b.failedAt > lease+w.late-b.failedLate
		if !w.away() && w.now-b.failedAt > 2*(lease+retryInterval+w.late-b.failedLate) {
			w.fail("an unreachable worker loses its jobs", "%s is still bound %s after a send failed", w.identities[i].name, w.now-b.failedAt)
		}
	}
}

// judgeFirstWindow: a worker holds two jobs at most until it has finished one.
func (w *World) judgeFirstWindow(b *binding, name string) {
	if b.process.finished {
		return
	}
	held := 0
	for i, en := range b.entries {
		if s, _ := w.core.Explain(w.jobs[en.job].id); s.Binding == b.id && s.Sequence == uint64(i+1) {
			held++
		}
	}
	if held > 2 {
		w.fail("a new worker gets few jobs", "%s holds %d jobs and has finished none", name, held)
	}
}

// judgeOrder: without faults, the backlog is dispatched in the order of acceptance, although
// jobs are recalled.
func (w *World) judgeOrder(d *core.Delivery) {
	if w.opt.Faulty > 0 || w.opt.Times || w.opt.Priorities || w.opt.Groups > 0 || !w.opt.Packed { // otherwise a recalled job can go straight to its worker
		return
	}
	for i := range w.jobs {
		j := &w.jobs[i]
		if s, held := w.core.Explain(j.id); held && s.State == core.StateWaiting && int32(i) < jobNumber(d.ID) && w.laneOf(j) == w.laneOf(&w.jobs[jobNumber(d.ID)]) {
			w.fail("jobs keep their order", "%s is dispatched while %s waits", d.ID, j.id)
		}
	}
}
