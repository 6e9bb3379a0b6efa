package core

import (
	"math"
	"slices"
	"time"
)

// A buffered job can be stuck behind a slow job. If the backlog is empty and a worker is idle, the oldest such job is
// recalled for that worker. Otherwise such a job is recalled to the head of the backlog when a younger job is
// dispatched. The job moves only after the busy worker's controller has answered the recall.

// recallsPerTurn bounds how many workers one search for a recall visits, and how many jobs one call of recallBuffered
// recalls.
const recallsPerTurn = 64

// recallTimeout is the time after which an unanswered recall is forgotten and may be repeated.
const recallTimeout = time.Second

// unbufferedRounds sets how long a lane's buffering stays off once it has stopped. At least this many jobs are dispatched for
// each worker, and for each job that the workers held. The recalls that rare urgent jobs cause thus stay a bounded
// share of all dispatches.
const unbufferedRounds = 4

// recall is a request to return a buffered job.
type recall struct {
	sequence uint64
	target   uint64 // the id of the idle binding that the job is meant for, or 0
	at       time.Duration
}

// recallForIdle recalls stuck jobs for the idle workers, unless jobs wait in the backlog.
//
// If a worker is idle or jobs wait, it also looks for workers that have become stuck. If other workers still buffer
// jobs, it emits SetRecall to look again later. It does neither if the timer was set before this event.
func (w *workers) recallForIdle(now time.Duration, c *crew, jobsWait, timerSet bool) {
	if !jobsWait && c.recallTargets.empty() {
		return
	}
	if !timerSet && !c.buffering.empty() && len(w.bindings) > 1 {
		w.findStuck(now, c)
		if !c.buffering.empty() && !w.recallTimerSet {
			w.recallTimerSet = true
			w.out.add(Effect{Kind: SetRecall})
		}
	}
	if jobsWait {
		return
	}
	for looked, position := 0, 0; looked < recallsPerTurn && !c.stuck.empty(); looked++ {
		next, ok := c.recallTargets.seek(position)
		if !ok || !w.recallOldest(now, c, w.ordered[next], math.MaxUint64, 0) {
			return
		}
		position = next + 1
	}
}

// recallTimerFired notes that RecallDue has come.
func (w *workers) recallTimerFired() { w.recallTimerSet = false }

// stuckAfter returns how long a worker may show no progress until it counts as stuck. A worker with short jobs confirms
// many in one message, so it is silent for FlushDelay, and for longer on a busy machine.
func (b *binding) stuckAfter() time.Duration {
	if b.serviceTime > 0 && b.serviceTime < FlushDelay {
		return 4 * FlushDelay
	}
	return RecallDelay
}

// findStuck finds the workers that have shown no progress for too long.
func (w *workers) findStuck(now time.Duration, c *crew) {
	for range recallsPerTurn {
		position, ok := c.buffering.next(c.nextStuck)
		if !ok {
			break
		}
		c.nextStuck = position + 1
		if b := w.ordered[position]; now-b.progressedAt >= b.stuckAfter() {
			b.stuck = true
			w.index(b)
		}
	}
}

// recallOlder recalls one buffered job that is older than the job just dispatched, whose order is than. The buffered
// job must be behind a job that has run for twice its worker's usual time. The recalled job goes to the head of the
// backlog.
func (w *workers) recallOlder(now time.Duration, c *crew, than uint64) {
	if c.shared { // the jobs of different lanes have no order
		than = math.MaxUint64
	}
	w.recallOldest(now, c, nil, than, 2)
}

// recallOldest recalls the oldest job that is buffered at a stuck worker, and reports whether it found one. The job is
// meant for the worker target, or for the backlog if target is nil. The job's store sequence must be less than the
// argument below. The job ahead of it must have run for at least times*serviceTime. A job whose payload is still being
// sent is not recalled, because the payload would cross the network twice.
func (w *workers) recallOldest(now time.Duration, c *crew, target *binding, below uint64, times time.Duration) bool {
	var from *binding
	var sequence uint64
	looked := 0
	for position, ok := c.stuck.seek(0); ok && looked < recallsPerTurn; position, ok = c.stuck.seek(position + 1) {
		looked++
		b := w.ordered[position]
		if s := b.recallable(); s == 0 {
			w.index(b)
		} else if j := b.job(s); j.StoreSequence < below && now-b.progressedAt >= times*b.serviceTime && !b.transit.underWay(s) {
			from, sequence, below = b, s, j.StoreSequence
		}
	}
	if from == nil {
		return false
	}
	from.recallNext = sequence + 1
	w.index(from)
	r := recall{sequence: sequence, at: now}
	if target != nil {
		r.target = target.id
		w.awaitRecalled(target, true)
	}
	from.recalls = append(from.recalls, r)
	w.sendRecall(from, sequence)
	return true
}

func (w *workers) sendRecall(b *binding, sequence uint64) { w.send(Recall, b).Sequence = sequence }

// recallBuffered recalls the jobs that a worker has not started. The last one is recalled first, so that the worker starts
// no job out of order.
func (w *workers) recallBuffered(now time.Duration, b *binding) {
	first := len(b.recalls)
	for len(b.recalls)-first < recallsPerTurn && b.hasRecallable() {
		s := b.recallable()
		if s == 0 {
			break
		}
		b.recallNext = s + 1
		b.recalls = append(b.recalls, recall{sequence: s, at: now})
	}
	for _, r := range slices.Backward(b.recalls[first:]) {
		w.sendRecall(b, r.sequence)
	}
	w.index(b)
}

// hasRecallable reports whether the worker may have a buffered job that could be recalled. The first unconfirmed
// sequence is assumed to be running, and is never recalled.
func (b *binding) hasRecallable() bool {
	return b.holds() > 1 && !b.ended && !b.reach.suspended && !b.draining && max(b.recallNext, b.confirmed+2) <= b.dispatched
}

// recallable returns the next sequence that may be recalled, or 0. It never returns the first unconfirmed sequence,
// which is assumed to be running.
func (b *binding) recallable() uint64 {
	s := max(b.recallNext, b.confirmed+2)
	for s <= b.dispatched && b.job(s) == nil {
		s++
	}
	b.recallNext = s
	if s > b.dispatched {
		return 0
	}
	return s
}

func (w *workers) awaitRecalled(target *binding, awaits bool) {
	target.awaitsRecalled = awaits
	w.index(target)
}

// answerRecall ends the recall of a job that the worker has returned. It returns the worker that the job was meant for, or nil.
func (w *workers) answerRecall(b *binding, sequence uint64) (target *binding) {
	if i := slices.IndexFunc(b.recalls, func(r recall) bool { return r.sequence == sequence }); i >= 0 {
		target = w.bindings[b.recalls[i].target]
		b.recalls = slices.Delete(b.recalls, i, i+1)
	}
	if target != nil {
		w.awaitRecalled(target, false)
	}
	return target
}

// endStartedRecalls ends the recalls of jobs that have started.
func (w *workers) endStartedRecalls(b *binding, started uint64) {
	w.endRecalls(b, func(r recall) bool { return r.sequence <= started })
}

// expireRecalls forgets unanswered recalls, so that they can be repeated.
func (w *workers) expireRecalls(now time.Duration, b *binding) {
	if w.endRecalls(b, func(r recall) bool { return now-r.at > recallTimeout }) {
		b.recallNext = 0
		w.index(b)
	}
}

func (w *workers) dropRecalls(b *binding) {
	w.endRecalls(b, func(recall) bool { return true })
}

func (w *workers) endRecalls(b *binding, over func(recall) bool) bool {
	kept := b.recalls[:0]
	for _, r := range b.recalls {
		if !over(r) {
			kept = append(kept, r)
			continue
		}
		if target := w.bindings[r.target]; target != nil {
			w.awaitRecalled(target, false)
		}
	}
	ended := len(kept) < len(b.recalls)
	b.recalls = kept
	return ended
}
