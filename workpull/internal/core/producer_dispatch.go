package core

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// dispatch assigns jobs until none is left, or no worker is free for the next.
func (p *Producer) dispatch(now time.Duration) {
	w := &p.workers
	if w.buffers() && p.choosesEachStart() {
		w.stopBuffering(now)
	}
	if p.backlog.isolated.length+w.isolation.emptying > 0 {
		p.dispatchIsolated(now)
	}
	for p.rate.wait(now, p.cfg.RateLimit) == 0 {
		turns := p.backlog.turns
		due, b := p.next(now)
		j, b := p.childOr(now, due, b)
		if b == nil {
			return
		}
		if !p.sendable(now, j) || p.lacksMemoryFor(now, j) {
			p.backlog.restoreTurns(turns)
			return
		}
		if len(w.canaries.byName) > 0 {
			b = w.forComparison(j, b, p.cfg.lastAttempt(j))
		}
		if b.dispatched == math.MaxUint64 {
			p.fail(StageProtocol, fmt.Errorf("worker %s: %w", b.reg.Identity, ErrExhausted))
			return
		}
		w.endTurn(b)
		order := j.order()
		if p.backlog.takeTurn(j, w.lastToken+1); due != nil && due != j {
			p.backlog.listOf(due).endTurn()
		}
		if !w.buffers() {
			w.countUnbuffered(p.choosesEachStart())
		}
		p.assign(now, b, j)
		if !w.stuck.empty() && !p.isolatedJobIsNext(now) {
			w.recallOlder(now, order)
		}
	}
}

// choosesEachStart reports whether the producer must choose each job at the moment when a worker can start it. Workers
// then buffer no jobs.
func (p *Producer) choosesEachStart() bool {
	return p.cfg.rateLimited() || p.backlog.reorders()
}

// next returns the next job to dispatch and its worker, and counts the turn of the job's priority. The worker is nil if
// no job can be dispatched. A priority is skipped only if all its jobs wait for another pod.
func (p *Producer) next(now time.Duration) (*Job, *binding) {
	due, lower := p.backlog.duePriorities()
	switch {
	case due == noLine:
		return nil, nil
	case lower == noLine:
		return p.match(now, due)
	}
	for _, priority := range [...]int{due, highLine, normalLine, lowLine} {
		j, b := p.match(now, priority)
		if b != nil {
			p.backlog.countTurn(priority, lower)
		} else if p.backlog.waiting[priority].open == 0 {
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
func (p *Producer) match(now time.Duration, priority int) (*Job, *binding) {
	for {
		retry, j := p.backlog.candidates(now, p.clock, priority)
		if retry != nil {
			if b := p.idleFor(now, retry); b != nil {
				return retry, b
			}
		}
		if j == nil {
			return nil, nil
		}
		b := p.workers.nextWorker()
		switch {
		case b == nil:
			return nil, nil
		case retry != nil && !p.avoids(now, retry, b):
			return retry, b
		case !slices.Contains(p.workers.podsThatFailed(j), b.pod):
			return j, b
		}
		if idle := p.idleFor(now, j); idle != nil {
			return j, idle
		}
		if !p.avoids(now, j, b) {
			return j, b
		}
		p.backlog.setAside(now, j)
	}
}

// childOr returns a child job from the overflow and its worker, if it is the children's turn. Otherwise it returns j
// and b, which may be nil. A child job is dispatched in place of every parent, and in place of one in ten other jobs.
func (p *Producer) childOr(now time.Duration, j *Job, b *binding) (*Job, *binding) {
	o := &p.backlog.overflow
	if o.children.open == 0 || j != nil && !o.isParent(j, p.shortOfMemory()) && p.workers.lastToken%(lowerTurn+1) != 0 {
		return j, b
	}
	p.backlog.passOver(now, p.clock, &o.children)
	return o.children.head(), p.workers.nextWorker()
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
	if p.held.payloads.lacks(j) {
		p.backlog.listOf(j).line.lookNow()
		return false
	}
	return p.workers.admitsSend(j) && p.rate.reserved(now, p.cfg.RateLimit)
}

// assign records a job at a binding, and then sends it.
func (p *Producer) assign(now time.Duration, b *binding, j *Job) {
	p.setState(j, jobDispatched)
	p.workers.place(now, b, j)
	if p.cfg.rateLimited() {
		p.workers.expectStart(b)
		p.rate.countDispatch()
	}
	p.workers.index(b)
	p.send(b, j)
}

func (p *Producer) send(b *binding, j *Job) {
	e := p.workers.send(Dispatch, b)
	e.Sequence, e.Delivery = j.sequence, &Delivery{
		Sequence: j.sequence, ID: j.ID, Attempt: j.Attempt, Token: j.token, Epoch: p.storage.epoch, StoreSequence: j.StoreSequence,
		Revision: j.Revision(), Payload: j.Body(), Announce: j.isolated, Timeout: p.cfg.timeout(j), ResultLimit: p.cfg.Results.MaxBytes,
		Last: p.cfg.lastAttempt(j),
	}
	p.workers.beginSend(b, j)
}

// dispatchIsolated gives each isolated job to a process that holds no job.
func (p *Producer) dispatchIsolated(now time.Duration) {
	if p.backlog.holdsBack() {
		return
	}
	for j := p.backlog.isolated.head(); j != nil && p.rate.wait(now, p.cfg.RateLimit) == 0; j = p.backlog.isolated.head() {
		b := p.workers.emptyProcessFor(p.avoided(now, j))
		if b == nil || !p.sendable(now, j) {
			break
		}
		p.workers.endTurn(b)
		p.workers.isolate(now, b)
		p.backlog.takeTurn(j, p.workers.lastToken+1)
		p.assign(now, b, j)
	}
	p.workers.limitEmptying(p.backlog.isolated.open)
}

// isolatedJobIsNext reports whether an empty process is free for the next isolated job, whose payload
// is still being fetched. No job is recalled meanwhile, because it could go to that process.
func (p *Producer) isolatedJobIsNext(now time.Duration) bool {
	l := &p.backlog.isolated
	return l.open > 0 && p.workers.emptyProcessFor(p.avoided(now, l.head())) != nil
}

// makeRoom stops dispatch to some processes while isolated jobs wait, so that these processes become empty.
func (p *Producer) makeRoom(now time.Duration) {
	if l := &p.backlog.isolated; l.open == 0 || p.backlog.holdsBack() {
		p.workers.resetEmptyTimeout(now)
	} else {
		p.workers.makeRoom(now, l.open, p.avoided(now, l.head()))
	}
}

func (p *Producer) considerRecall(now time.Duration) {
	if !p.isolatedJobIsNext(now) {
		p.workers.recallForIdle(now, p.backlog.waiting.open() > 0)
	}
}

// RecallDue answers SetRecall. It looks once more for workers that are stuck.
func (p *Producer) RecallDue(now time.Duration) {
	p.workers.recallTimerFired()
	if !p.stopped {
		p.considerRecall(now)
	}
}
