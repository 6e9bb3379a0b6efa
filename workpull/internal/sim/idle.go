package sim

import (
	"slices"
	"time"

	described "github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

const noSlotIdles = "no slot idles beside a job that it could run"

// awaited is the wait of a retry for another pod, as the world first saw it.
type awaited struct {
	since time.Duration
	runs  int // dispatches of the job by then; a redrive does not reset them
}

// judgeWait checks a waiting job. Beside an idle worker, a new job has a reason to wait. A retry waits only
// briefly for another pod if its own has failed nothing else, unless it is a last attempt.
func (w *World) judgeWait(j *job, s *core.Explanation) {
	if s.State != core.StateWaiting {
		return
	}
	detail := w.core.Describe(w.core.Job(j.id)).Detail
	if detail == described.SlotsKept {
		w.judgeFreeSlots(j)
	}
	transient := w.opt.complete() || w.opt.Sizes || w.opt.Times // a fetch, a send or an expiry may come first
	if detail == "" && !transient && w.waitsNew(j) && w.idleFor(j) {
		w.fail(noSlotIdles, "%s waits without a reason: %s", j.id, w.backlog())
	}
	if detail == "" && w.waitsNew(j) && w.core.Overdrawn() {
		w.fail(noSlotIdles, "%s does not say that it waits for memory", j.id)
	}
	if runs := len(j.dispatches); detail != described.OtherPod || j.awaited.since == 0 || j.awaited.runs != runs {
		j.awaited = awaited{runs: runs}
		if detail == described.OtherPod {
			j.awaited.since = w.now
		}
		return
	}
	if int(s.Attempt) == w.attemptsOf(j.id) || len(s.Failures) != 1 || s.Interruptions > 0 || w.lastTick-j.awaited.since <= core.OtherPodWait {
		return
	}
	failed := 0
	for _, runs := range w.pods[podName(s.Failures[0].Worker)].failed {
		failed += runs
	}
	if failed == 1 {
		w.fail(noSlotIdles, "%s has waited for another pod since %s, and its own has failed no other run", j.id, j.awaited.since)
	}
}

// idleFor reports whether a worker that may get a job is idle.
func (w *World) idleFor(j *job) bool {
	if idle := w.core.Pulse().Idle; !idle || !w.hasPools() {
		return idle
	}
	return slices.ContainsFunc(w.core.Snapshot(w.now).Workers, func(o core.WorkerSnapshot) bool {
		return o.Demand > 0 && o.InFlight == 0 && w.serves(o.Identity, w.heldIn(j))
	})
}

// judgeFreeSlots checks that at most a tenth of the slots stay free for other lanes.
func (w *World) judgeFreeSlots(j *job) {
	w.Seen[SlotsKept]++
	slots, free := 0, 0
	for _, o := range w.core.Snapshot(w.now).Workers {
		if w.serves(o.Identity, w.heldIn(j)) {
			if slots++; o.Demand > 0 && o.InFlight == 0 && !o.Suspended && !o.Retired && !o.Draining && !o.Unready {
				free++
			}
		}
	}
	if free > slots/10 {
		w.fail(noSlotIdles, "%s leaves %d of %d slots free: %s", j.id, free, slots, w.backlog())
	}
}
