package sim

const keepsLimit = "a limited backlog keeps its limit"

// judgeCredit checks that the backlog has room for a new credit and for all that are open. A full one has one, for a scheduled job.
func (w *World) judgeCredit() {
	if !w.opt.Limited {
		return
	}
	if s := w.core.Snapshot(w.now); w.unacked > max(1, w.opt.StoreAhead-s.Waiting-s.Delayed+w.uncounted()) {
		w.fail(keepsLimit, "%d credits are open while %d jobs wait and %d are delayed", w.unacked, s.Waiting, s.Delayed)
	}
}

// uncounted counts the delayed jobs that take no place in a limited backlog.
func (w *World) uncounted() (n int) {
	for i := 0; w.opt.Limited && (w.opt.Compares || w.opt.Breaker.Jobs > 0) && i < len(w.jobs); i++ {
		if s, _ := w.core.Explain(w.jobs[i].id); s.LongDelay {
			n++
		}
	}
	return n
}

// judgeRoom checks that a limited backlog has a credit open.
func (w *World) judgeRoom() {
	if !w.opt.Limited || w.away() {
		return
	}
	accepts := w.opt.Queue == inQueue && len(w.toAccept)+len(w.accepting) > 0 // such a credit is still open
	if w.core.Full() {
		w.Seen[AtLimit]++
	}
	if w.unacked == 0 && !accepts {
		w.fail("a limited backlog asks for a job", "%s", w.backlog())
	}
}
