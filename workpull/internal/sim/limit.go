package sim

const keepsLimit = "a limited backlog keeps its limit"

// judgeCredit checks that the backlog has room for a new credit and for all that are open.
func (w *World) judgeCredit() {
	if !w.opt.Limited {
		return
	}
	if s := w.core.Snapshot(w.now); s.Waiting+s.Delayed+w.unacked > w.opt.StoreAhead {
		w.fail(keepsLimit, "%d credits are open while %d jobs wait and %d are delayed", w.unacked, s.Waiting, s.Delayed)
	}
}

// judgeRoom checks that a backlog with room has a credit open.
func (w *World) judgeRoom() {
	if !w.opt.Limited || w.away() {
		return
	}
	accepts := w.opt.Queue == inQueue && len(w.toAccept)+len(w.accepting) > 0 // such a credit is still open
	if w.core.Full() {
		w.Seen[AtLimit]++
	} else if w.unacked == 0 && !accepts {
		w.fail("a backlog with room asks for a job", "%s", w.backlog())
	}
}
