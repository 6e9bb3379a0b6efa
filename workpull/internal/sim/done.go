package sim

import (
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// What a worker did for one controller it tells the next one, and a job that was
// told to be done is not given out again (B15).

// onItsWay is longer than a message takes that no fault strikes.
const onItsWay = 10 * time.Millisecond

// noteTold notes that a worker tells of an attempt that it finished.
func (w *World) noteTold(v *process, d *core.Delivery) {
	if g := w.givenTo(v.address, &w.jobs[jobNumber(d.ID)], d.Epoch, d.Token); g != nil {
		g.toldIn = w.session
	}
}

// noteHeard notes that a controller which has the worker's binding heard of it.
func (w *World) noteHeard(m *message) {
	if w.bindingAt(m.to) == nil || m.epoch == 0 || m.epoch >= w.epoch || w.away() {
		return
	}
	if g := w.givenTo(m.to, &w.jobs[jobNumber(m.id)], m.epoch, m.number); g != nil {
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
		case g.outcome != finished || g.storeSequence != d.StoreSequence || g.epoch >= w.epoch:
		case g.heardIn == w.session:
			w.fail("what was done is not given out again", "%s is given out and %s told that it did it", j.id, name)
		case v.takenAt-g.endedAt > core.CommitTime: // the worker may have taken it for stored
		case mayForget(v, j, g):
		case v.alive && v.takenIn == w.session && v.misledAt < g.endedAt && v.takenAt > g.endedAt && v.takenAt+onItsWay < w.now && g.toldIn != w.session:
			w.fail("a worker tells what it did", "%s is given out, %s did it and was bound %s ago", j.id, name, w.now-v.takenAt)
		}
	}
}
