package core

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// dispatch assigns the jobs of a set until none is left, or no worker is free for the next.
func (p *Producer) dispatch(now time.Duration, s *laneSet) {
	if l := s.order.head; l != nil {
		p.considerBuffering(now, l)
	}
	if s.sums.isolated+s.crew.isolation.emptying > 0 {
		p.dispatchIsolated(now, s)
	}
	var passed []*lane
	for l := s.next(); l != nil && !p.stopped; l = s.next() {
		leaves := l.keepsFor(now) != nil
		if p.parkIfLimited(now, l) || !leaves && p.dispatchNext(now, l) {
			continue
		}
		if bl := &l.backlog; !leaves && bl.waiting.open()+bl.overflow.children.open > 0 { // it keeps its turn until it has a worker
			break
		}
		p.lanes.pass(l)
		passed = append(passed, l)
	}
	p.lanes.restore(passed)
}

// useKeptSlots is called when workers have become unusable. Fewer of the others may then be kept.
func (p *Producer) useKeptSlots(now time.Duration) {
	if len(p.lanes.all) > 1 {
		p.pump(now)
	}
}

// dispatchNext assigns the next job of a lane or blocks it, and reports whether it could.
func (p *Producer) dispatchNext(now time.Duration, l *lane) bool {
	w, bl := &p.workers, &l.backlog
	turns := bl.turns
	due, b := p.next(now, l)
	j, b := p.childOr(now, l, due, b)
	if b == nil {
		return false
	}
	if p.holdForRoom(j) {
		bl.restoreTurns(turns)
		return true
	}
	if !p.sendable(now, j) || p.lacksMemoryFor(now, j) {
		bl.restoreTurns(turns)
		return false
	}
	if w.canaries.steers {
		if other := w.forComparison(now, j, b, p.kindName(j), p.onlyAttempt(j)); other.held == 0 || j.buffers() {
			b = other
		}
	}
	if b.dispatched == math.MaxUint64 {
		p.fail(StageProtocol, fmt.Errorf("worker %s: %w", b.reg.Identity, ErrExhausted))
		return false
	}
	w.endTurn(b)
	order := j.order()
	if bl.takeTurn(j, w.lastToken+1); due != nil && due != j {
		bl.listOf(due).endTurn()
	}
	l.countUnbuffered()
	p.assign(now, b, j)
	p.lanes.endTurn(l, w.lastToken)
	p.parkIfLimited(now, l)
	if c := l.set.crew; !c.stuck.empty() && !p.isolatedJobIsNext(now, l.set) {
		w.recallOlder(now, c, order)
	}
	return true
}

// next returns a lane's next job to dispatch and its worker, and counts the turn of the job's priority. The worker is nil if
// no job can be dispatched. A priority is skipped only if all its jobs wait for another pod.
func (p *Producer) next(now time.Duration, l *lane) (*Job, *binding) {
	due, lower := l.backlog.duePriorities()
	switch {
	case due == noLine:
		return nil, nil
	case lower == noLine:
		return p.match(now, l, due)
	}
	for _, priority := range [...]int{due, highLine, normalLine, lowLine} {
		j, b := p.match(now, l, priority)
		if b != nil {
			l.backlog.countTurn(priority, lower)
		} else if l.backlog.waiting[priority].open == 0 {
			continue
		}
		return j, b
	}
	return nil, nil
}

// match returns the next job of a priority and its worker. The worker is nil if no job can be dispatched.
//
// A retry that was set aside goes to an idle worker, or to the worker that the head of the backlog would get. It goes
// to no other busy worker, because it would then be recalled for the idle worker that it avoids.
func (p *Producer) match(now time.Duration, l *lane, priority int) (*Job, *binding) {
	for {
		retry, j := l.backlog.candidates(now, p.clock, priority)
		if retry != nil {
			if b := p.idleFor(now, retry); b != nil {
				return retry, b
			}
		}
		if j == nil {
			return nil, nil
		}
		b := p.workers.nextWorker(l.set.crew, l.set.buffersLike(j))
		switch {
		case b == nil:
			return nil, nil
		case retry != nil && (b.held == 0 || retry.buffers()) && !p.avoids(now, retry, b):
			return retry, b
		case !slices.Contains(p.workers.podsThatFailed(j), b.pod) && !awaitsRole(now, j):
			return j, b
		}
		if idle := p.idleFor(now, j); idle != nil {
			return j, idle
		}
		if !p.avoids(now, j, b) {
			return j, b
		}
		p.lanes.touch(l)
		l.backlog.setAside(now, j)
	}
}

// childOr returns a child job from the overflow and its worker, if it is the children's turn. Otherwise it returns j
// and b, which may be nil. A child job is dispatched in place of every parent, and in place of one in ten other jobs.
func (p *Producer) childOr(now time.Duration, l *lane, j *Job, b *binding) (*Job, *binding) {
	o := &l.backlog.overflow
	if o.children.open == 0 || j != nil && !o.isParent(j, p.shortOfMemory()) && p.workers.lastToken%(lowerTurn+1) != 0 {
		return j, b
	}
	l.backlog.passOver(now, p.clock, &o.children)
	j = o.children.head()
	return j, p.workers.nextWorker(l.set.crew, l.set.buffersLike(j))
}

// shortOfMemory reports whether the held jobs use so much of their budget that child jobs should run first.
func (p *Producer) shortOfMemory() bool { return p.JobBytes() > p.Budget.Jobs/8*5 }

// lacksMemoryFor reports whether a job must wait because its failure would take too much memory. Otherwise it may use up a trial.
func (p *Producer) lacksMemoryFor(now time.Duration, j *Job) bool {
	return j.runs == nil && p.Overdrawn() && !p.held.trials.take(now)
}

// sendable reports whether a line's first job can be dispatched now. Otherwise it asks for what the job
// lacks: its payload, or a reservation under the rate limit.
func (p *Producer) sendable(now time.Duration, j *Job) bool {
	l := p.lanes.of(j)
	if p.held.payloads.lacks(j) {
		p.lanes.touch(l)
		l.backlog.listOf(j).line.lookNow()
		return false
	}
	return p.workers.admitsSend(j) && l.rate.covers(now)
}

// assign records a job at a binding, and then sends it.
func (p *Producer) assign(now time.Duration, b *binding, j *Job) {
	p.setState(j, jobDispatched)
	l := p.lanes.of(j)
	j.noteDispatch(b.crew())
	p.workers.place(now, b, j, l.buffers() && j.buffers())
	if l.cfg.rateLimited() {
		p.workers.expectStart(b, l.rate)
	}
	p.workers.index(b)
	p.send(b, j)
}

func (p *Producer) send(b *binding, j *Job) {
	e := p.workers.send(Dispatch, b)
	e.Sequence, e.Delivery = j.sequence, &Delivery{
		Sequence: j.sequence, ID: j.ID, Attempt: j.Attempt, Token: j.token, Epoch: p.lastingEpoch(), StoreSequence: j.StoreSequence,
		Revision: j.Revision(), Payload: j.Body(), Announce: j.isolated, Timeout: p.cfgOf(j).timeout(j), ResultLimit: p.cfg.Results.MaxBytes,
		Last: p.cfgOf(j).lastAttempt(j), Unstored: j.sequence - b.storedUpTo(), Checkpoint: j.Checkpoint(),
	}
	p.workers.beginSend(b, j)
}

// nextIsolated returns the oldest isolated job of a set that its lane allows to start, or nil.
func (s *laneSet) nextIsolated() (first *Job) {
	for i := 0; s.sums.openIsolated > 0 && i < len(s.lanes); i++ {
		if l := s.lanes[i]; l.counted.openIsolated > 0 && !l.parked {
			if j := l.backlog.isolated.head(); j != nil && (first == nil || j.StoreSequence < first.StoreSequence) {
				first = j
			}
		}
	}
	return first
}

// dispatchIsolated gives each isolated job of a set to a process that holds no job.
func (p *Producer) dispatchIsolated(now time.Duration, s *laneSet) {
	if p.lanes.holdsBack() {
		return
	}
	for j := s.nextIsolated(); j != nil; j = s.nextIsolated() {
		l := p.lanes.of(j)
		if p.parkIfLimited(now, l) {
			continue
		}
		b := p.workers.emptyProcessFor(s.crew, p.avoided(now, j))
		if b == nil || !p.sendable(now, j) {
			break
		}
		p.workers.endTurn(b)
		p.workers.isolate(now, b)
		l.backlog.takeTurn(j, p.workers.lastToken+1)
		p.assign(now, b, j)
		p.lanes.endTurn(l, p.workers.lastToken)
	}
	p.workers.limitEmptying(s.crew, s.sums.openIsolated)
}

// isolatedJobIsNext reports whether an empty process is free for the next isolated job, whose payload
// is still being fetched. No job is recalled meanwhile, because it could go to that process.
func (p *Producer) isolatedJobIsNext(now time.Duration, s *laneSet) bool {
	j := s.nextIsolated()
	return j != nil && p.workers.emptyProcessFor(s.crew, p.avoided(now, j)) != nil
}

// makeRoom stops dispatch to some processes while isolated jobs wait, so that these processes become empty.
func (p *Producer) makeRoom(now time.Duration, s *laneSet) {
	if j := s.nextIsolated(); j == nil || p.lanes.holdsBack() {
		s.crew.resetEmptyTimeout(now)
	} else {
		p.workers.makeRoom(now, s.crew, s.sums.openIsolated, p.avoided(now, j))
	}
}

// considerRecall looks for stuck jobs in the active sets, and lets the others rest.
func (p *Producer) considerRecall(now time.Duration) {
	timerSet := p.workers.recallTimerSet
	for s := p.lanes.active.head; s != nil; {
		next := s.node.next
		if !p.isolatedJobIsNext(now, s) {
			p.workers.recallForIdle(now, s.crew, s.sums.open > 0, timerSet)
		}
		p.lanes.rest(s)
		s = next
	}
}

// RecallDue answers SetRecall. It looks once more for workers that are stuck.
func (p *Producer) RecallDue(now time.Duration) {
	p.workers.recallTimerFired()
	if !p.stopped {
		p.considerRecall(now)
	}
}
