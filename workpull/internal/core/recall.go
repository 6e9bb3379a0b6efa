package core

import (
	"math"
	"slices"
	"time"
)

// If the backlog is empty and a worker is idle, the oldest job that is buffered behind a slow one is
// recalled for that worker (B4). Otherwise such a job returns to the head of the backlog when a
// younger one is dispatched. The busy worker's controller answers before the job moves.

// recallsPerTurn bounds the work of one turn, in workers looked at.
const recallsPerTurn = 64

// recallTimeout is when an unanswered recall is forgotten and may be repeated.
const recallTimeout = time.Second

// considerRecall recalls jobs for idle workers. While a worker is idle or jobs wait, it asks for
// RecallDue if a worker with buffered jobs may become stuck.
func (p *Producer) considerRecall(now time.Duration) {
	if p.isolatedJobIsNext(now) || p.waiting.open() == 0 && p.recallTargets.empty() {
		return
	}
	if !p.recallTimerSet && !p.buffering.empty() && len(p.bindings) > 1 {
		p.findStuck(now)
		if !p.buffering.empty() {
			p.recallTimerSet = true
			p.emit(Effect{Kind: SetRecall})
		}
	}
	if p.waiting.open() > 0 {
		return
	}
	for looked, slot := 0, 0; looked < recallsPerTurn && !p.stuck.empty(); looked++ {
		next, ok := p.recallTargets.seek(slot)
		if !ok || !p.recallOldest(now, p.ordered[next], math.MaxUint64, 0) {
			return
		}
		slot = next + 1
	}
}

// RecallDue looks once more for workers that are stuck.
func (p *Producer) RecallDue(now time.Duration) {
	p.recallTimerSet = false
	if !p.stopped {
		p.considerRecall(now)
	}
}

// stuckAfter is how long a worker may show no progress until it counts as stuck. A worker with short jobs confirms
// many in one message, so it is silent for FlushDelay, and for longer on a busy machine.
func (b *binding) stuckAfter() time.Duration {
	if b.serviceTime > 0 && b.serviceTime < FlushDelay {
		return 4 * FlushDelay
	}
	return RecallDelay
}

// findStuck finds the workers that have shown no progress for too long.
func (p *Producer) findStuck(now time.Duration) {
	for range recallsPerTurn {
		slot, ok := p.buffering.next(p.nextStuckCheck)
		if !ok {
			break
		}
		p.nextStuckCheck = slot + 1
		if b := p.ordered[slot]; now-b.progressedAt >= b.stuckAfter() {
			b.stuck = true
			p.index(b)
		}
	}
}

// recallOlder recalls a job that is older than the one just dispatched, if it is buffered behind a job
// that is unusually slow for its worker. It goes to the head of the backlog.
func (p *Producer) recallOlder(now time.Duration, than uint64) {
	if !p.stuck.empty() && !p.isolatedJobIsNext(now) {
		p.recallOldest(now, nil, than, 2)
	}
}

// recallOldest recalls the oldest buffered job of a stuck worker, for target unless that is nil. The
// job's store sequence must be less than below. The running job must have taken times as long as usual
// at that worker. A job that is still on its way stays, because it would cross the link twice.
func (p *Producer) recallOldest(now time.Duration, target *binding, below uint64, times time.Duration) bool {
	var from *binding
	var sequence uint64
	looked := 0
	for slot, ok := p.stuck.seek(0); ok && looked < recallsPerTurn; slot, ok = p.stuck.seek(slot + 1) {
		looked++
		b := p.ordered[slot]
		if s := b.recallable(); s == 0 {
			p.index(b)
		} else if j := b.job(s); j.StoreSequence < below && now-b.progressedAt >= times*b.serviceTime && !b.transit.underWay(s) {
			from, sequence, below = b, s, j.StoreSequence
		}
	}
	if from == nil {
		return false
	}
	from.recallNext = sequence + 1
	p.index(from)
	r := recall{sequence: sequence, at: now}
	if target != nil {
		r.target = target.id
		p.awaitRecalled(target, true)
	}
	from.recalls = append(from.recalls, r)
	p.sendRecall(from, sequence)
	return true
}

func (p *Producer) sendRecall(b *binding, sequence uint64) {
	p.emit(Effect{Kind: Recall, Peer: b.peer, Link: &b.link, Session: p.session, Binding: b.id, Sequence: sequence})
}

// isolatedJobIsNext reports whether an empty process is free for the next suspect, whose payload
// is still being fetched. Nothing is recalled for workers meanwhile, since it could go there.
func (p *Producer) isolatedJobIsNext(now time.Duration) bool {
	return p.isolated.open > 0 && p.emptyProcessFor(now, p.isolated.head()) != nil
}

// recallBuffered recalls the jobs that a worker has not started, because it is retired or paused,
// its process runs empty, or workers must not buffer. The last one is recalled first, so that the worker starts
// no job out of order.
func (p *Producer) recallBuffered(now time.Duration, b *binding) {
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
		p.sendRecall(b, r.sequence)
	}
	p.index(b)
}

// recallable returns the next sequence that may be recalled, or 0. The first unconfirmed job runs.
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

func (p *Producer) awaitRecalled(target *binding, expecting bool) {
	target.awaitsRecalled = expecting
	p.index(target)
}

// endStartedRecalls ends the recalls of jobs that have started.
func (p *Producer) endStartedRecalls(b *binding, started uint64) {
	p.endRecalls(b, func(r recall) bool { return r.sequence <= started })
}

// expireRecalls forgets unanswered recalls, so that they can be repeated.
func (p *Producer) expireRecalls(now time.Duration, b *binding) {
	if p.endRecalls(b, func(r recall) bool { return now-r.at > recallTimeout }) {
		b.recallNext = 0
		p.index(b)
	}
}

func (p *Producer) dropRecalls(b *binding) {
	p.endRecalls(b, func(recall) bool { return true })
}

func (p *Producer) endRecalls(b *binding, over func(recall) bool) bool {
	kept := b.recalls[:0]
	for _, r := range b.recalls {
		if !over(r) {
			kept = append(kept, r)
			continue
		}
		if target := p.bindings[r.target]; target != nil {
			p.awaitRecalled(target, false)
		}
	}
	ended := len(kept) < len(b.recalls)
	b.recalls = kept
	return ended
}
