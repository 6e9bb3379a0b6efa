package sim

import (
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// In some histories, the queue stores a long backlog, and then stays full. It has room again when the producer restarts.
// judgeDone checks that the workers still remember what the queue has missed.

// Fullness says when the queue refuses commits. The zero value is never.
type Fullness struct {
	FullAt, RoomAt time.Duration
	// RefusesSaves is set if the queue stores no progress either.
	RefusesSaves bool
}

// quietUntil is when other faults begin. Earlier ones would keep the workers from reaching their limits.
func (f Fullness) quietUntil() time.Duration {
	if f.FullAt == 0 {
		return 0
	}
	return f.FullAt + core.StalledAfter
}

// mayFill gives some runs a queue that stays full. Their workers wait until all jobs are there.
func (o *Options) mayFill() {
	d := draw(o.Seed, Key{Place: placeConfig, Number: 10})
	if o.Queue == inMemory || o.Settle == 0 || o.Tight || o.Work > time.Second || d.below(6) != 0 {
		return
	}
	o.Fullness = Fullness{FullAt: 5 * time.Second, RoomAt: time.Duration(6+d.below(45)) * time.Second, RefusesSaves: d.below(2) == 0}
	if d.below(2) == 0 { // one worker finishes more jobs than it remembers before the queue counts as stalled
		o.Workers, o.Work, o.Results, o.Sizes = 1, 2*time.Millisecond, false, false
	}
	o.Burst, o.StoreAhead = o.Jobs, o.Jobs
}

// staysFull reports whether the queue refuses an operation now.
func (w *World) staysFull(o *operation) bool {
	return w.now >= w.opt.FullAt && w.now < w.opt.RoomAt && !o.fetch && (w.opt.RefusesSaves || len(o.Saves) == 0)
}

// awaitFullness keeps the workers from starting before the queue is almost full, and plans the restart.
func (w *World) awaitFullness() {
	if w.opt.RoomAt == 0 {
		return
	}
	for _, v := range w.processes {
		v.pausedUntil = w.opt.FullAt - 20*time.Millisecond
	}
	w.at(w.opt.RoomAt, makeRoom, nobody, 0, nil)
}

// judgeStalled checks a new dispatch against the confirmations that wait for the queue.
func (w *World) judgeStalled(b *binding, id string) {
	unstored := 0
	for i := 0; w.opt.RoomAt > 0 && i < len(w.jobs); i++ {
		j := &w.jobs[i]
		if j.heardAt > 0 && j.binding == b {
			unstored++
		}
		if j.heardAt > 0 && w.lastTick-j.heardAt >= core.StalledAfter {
			w.fail("no job starts while the queue is stalled", "%s is dispatched, and the confirmation of %s has waited since %s", id, j.id, j.heardAt)
		}
	}
	if unstored >= core.Outcomes(w.opt.Window) {
		w.fail("no outcome can be forgotten", "%s is dispatched to a worker that has %d unstored confirmations", id, unstored)
	}
}
