package sim

import (
	"hash/fnv"
	"time"

	described "github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// In some histories, the queue refuses results at times, and has little room for sets. The other rules check that each
// job still ends, and that the jobs of a key keep their order.

const (
	keptResults = "no result is left out"
	roomPauses  = "only joins start while results wait for room"
	ownRoom     = "a set without room stops only its own jobs"

	largeResult = 2000
)

// resultOf returns what each run of a job returns.
func (a *app) resultOf(id string) *core.Result {
	body, h := []byte(id), fnv.New32()
	if _, _ = h.Write(body); a.opt.setRoom > 0 && h.Sum32()%3 > 0 {
		body = append(body, make([]byte, largeResult)...)
	}
	return &core.Result{Result: described.Result{Body: body}}
}

// room is little in two of three periods, until the faults stop.
func (a *app) room() core.Room {
	if a.calm || a.now/(5*time.Second)%3 == 2 {
		return core.Room{Size: 1 << 30, Free: 1 << 30, Results: 1 << 29}
	}
	return core.Room{Size: 1 << 16, Free: a.opt.setRoom, Results: 1 << 15}
}

// deferredResults returns how many results wait for room.
func (a *app) deferredResults() int {
	if a.opt.setRoom == 0 || !a.up() {
		return 0
	}
	return a.core.Snapshot(a.now).Room.DeferredResults
}

// judgeResults checks a commit that the queue carries out.
func (a *app) judgeResults(o *core.QueueOperation) {
	for i := range o.Ended {
		if e := &o.Ended[i]; e.State == described.Confirmed && e.Result.Size() < len(a.resultOf(e.ID).Body) {
			a.fail(keptResults, "%s is confirmed without its result", e.ID)
		}
	}
	if o.Need == core.NeedsLastRoom && a.now < a.fullUntil && a.deferredResults() > 0 {
		a.seen["a confirmation passes a deferred one"]++
	}
}

// judgeDeferral checks a job that is dispatched. A recalled one was dispatched before.
func (a *app) judgeDeferral(j *appJob, again bool) {
	switch {
	case again || a.deferredResults() == 0:
	case j.options.After == "":
		a.fail(roomPauses, "%s is dispatched", j.id)
	default:
		a.seen["a join starts beside deferred results"]++
	}
}

// judgeRoom checks the jobs that wait for room after a tick.
func (a *app) judgeRoom() {
	if a.opt.setRoom == 0 {
		return
	}
	if a.deferredResults() > 0 {
		a.seen["a result is deferred"]++
	}
	for _, j := range a.stored {
		if held := a.core.Job(j.id); held != nil && a.core.Describe(held).Detail == described.NoRoom {
			if a.seen["a job waits for the room of its set"]++; j.options.Tag == "" || j.options.After != "" || a.room().Free > a.opt.setRoom {
				a.fail(ownRoom, "%s waits for room", j.id)
			}
		}
	}
}
