package producer

import "time"

// What is remembered of finished jobs, so that a client can ask for them and
// a job that is posted twice runs once: the last maxFinished, for finishedAge.
const (
	maxFinished = 10_000
	finishedAge = time.Hour
)

// confirm notes that a job is done. A repeat changes nothing (rule 53).
func (l *ledger) confirm(id string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.finish(id, confirmed) {
		l.inFlight = max(0, l.inFlight-1)
	}
}

// giveUp notes that a dead job was dropped. A repeat changes nothing.
func (l *ledger) giveUp(id string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.finish(id, dropped) {
		l.dead = max(0, l.dead-1)
	}
}

// cancel notes that a canceled job was dropped. It may have been dead or at a worker, so both
// counts are lowered: pending may be too high until the next observe, but never too low.
func (l *ledger) cancel(id string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.finish(id, dropped) {
		l.inFlight, l.dead = max(0, l.inFlight-1), max(0, l.dead-1)
	}
}

// finish remembers how an accepted job ended, and reports whether that is news.
func (l *ledger) finish(id string, end phase) bool {
	r, ok := l.records[id]
	switch {
	case !ok && l.durable: // from before this process, or this session
		r = &record{id: id, settled: make(chan struct{})}
		close(r.settled)
		l.records[id] = r
		l.foreign = max(0, l.foreign-1)
	case !ok || r.phase != accepted:
		return false
	default:
		l.open--
	}
	r.phase, r.finished = end, l.clock.Now()
	r.place = l.done.PushBack(r)
	l.forget()
	return true
}

// release forgets an accepted job that the queue does not hold any more.
func (l *ledger) release(id string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if r, ok := l.records[id]; ok && r.phase == accepted {
		delete(l.records, id)
		l.open--
	}
}

// forget drops finished jobs beyond what is remembered.
func (l *ledger) forget() {
	before := l.clock.Now().Add(-finishedAge)
	for first := l.done.Front(); first != nil; first = l.done.Front() {
		r := first.Value.(*record)
		if l.done.Len() <= maxFinished && r.finished.After(before) {
			return
		}
		l.done.Remove(first)
		delete(l.records, r.id)
	}
}
