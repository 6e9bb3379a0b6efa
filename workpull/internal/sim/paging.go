package sim

import "github.com/workpull/operator/workpull/internal/core"

// fetch asks the queue for payloads (B11).
func (w *World) fetch(e *core.Effect) {
	o := e.Operation
	w.judgeEpoch(o)
	if len(o.Fetches) == 0 || !w.opt.complete() {
		w.fail("the queue is asked what there is to ask", "operation %d fetches %d", o.Number, len(o.Fetches))
	}
	for _, id := range o.Fetches {
		// One that was adopted may have died since its payload was wanted.
		if j := &w.jobs[jobNumber(id)]; j.state != jobHeld && j.state != jobDead && !j.completing {
			w.fail("the queue is asked what there is to ask", "the payload of %s is fetched in state %d", id, j.state)
		}
	}
	w.launch(operation{session: e.Session, QueueOperation: o, fetch: true},
		OperationNotDone, OperationAnswerLost, Fence, FenceUnseen, OperationConflict, SlowQueue, RepeatedOutcome, AncientOutcome)
}
