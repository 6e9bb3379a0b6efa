package core

import (
	"fmt"
	"math"
	"math/bits"
	"slices"
	"time"
)

// dispatch assigns jobs until none is left, or no worker is free for the next (rules 42-44).
func (p *Producer) dispatch(now time.Duration) {
	p.stopBuffering(now)
	if p.isolated.length+p.emptyingCount > 0 {
		p.dispatchIsolated(now)
	}
	for p.rateWait(now) == 0 {
		turn := p.turns
		due, b := p.next(now)
		j, b := p.childOr(now, due, b)
		if b == nil {
			return
		}
		if !p.sendable(j) || !p.rate.reserved(now, p.cfg.RateLimit) {
			p.turns = turn // it keeps its turn
			return
		}
		if b.dispatched == math.MaxUint64 {
			p.fail(StageProtocol, fmt.Errorf("worker %s: %w", b.reg.Identity, ErrExhausted))
			return
		}
		p.nextPosition = b.position + 1
		order := j.order()
		if p.takeTurn(j); due != nil && due != j {
			p.listOf(due).endTurn()
		}
		p.countUnbuffered()
		p.assign(now, b, j)
		p.recallOlder(now, order)
	}
}

// match returns the next job of a priority and its worker, or no worker. A retry that was set aside goes to an
// idle worker, or takes the place that the head of the backlog would get. It joins no busy worker
// otherwise, because it would be recalled for the idle one that it avoids.
func (p *Producer) match(now time.Duration, priority int) (*Job, *binding) {
	for {
		if p.deadlines.Len() > 0 {
			p.passOver(now, &p.retries[priority])
			p.passOver(now, &p.waiting[priority])
		}
		retry, j := p.retries[priority].head(), p.waiting[priority].head()
		if retry != nil && j != nil && p.hasTurnBefore(j, retry) {
			retry = nil
		}
		if retry != nil {
			if b := p.idleFor(now, retry); b != nil {
				return retry, b
			}
		}
		if j == nil {
			return nil, nil
		}
		b := p.nextWorker()
		switch {
		case b == nil:
			return nil, nil
		case retry != nil && !p.avoids(now, retry, b):
			return retry, b
		case !slices.Contains(p.podsThatFailed(j), b.pod):
			return j, b
		}
		if idle := p.idleFor(now, j); idle != nil {
			return j, idle
		}
		if !p.avoids(now, j, b) {
			return j, b
		}
		p.setAside(now, j)
	}
}

// nextWorker returns the next worker with free demand, in registration order. With packed dispatch, idle
// workers come first, in the order of unused. While nothing is buffered, it returns only idle workers.
func (p *Producer) nextWorker() *binding {
	if p.unbuffered > 0 {
		return p.idle.first(nil)
	}
	if p.cfg.Packed {
		if b := p.idle.first(nil); b != nil {
			return b
		}
	}
	if slot, ok := p.eligible.next(p.nextPosition); ok {
		return p.ordered[slot]
	}
	return nil
}

// assign records a job at a binding, and then sends it (rule 44).
func (p *Producer) assign(now time.Duration, b *binding, j *Job) {
	p.place(now, b, j)
	p.expectStart(b)
	p.index(b)
	p.send(b, j)
}

// place gives a job the next sequence of a binding.
func (p *Producer) place(now time.Duration, b *binding, j *Job) {
	b.dispatched++
	p.lastToken++
	b.used, b.process.used, b.pod.trial = true, true, false
	p.setState(j, jobDispatched)
	j.binding, j.sequence, j.token = b, b.dispatched, p.lastToken
	b.jobs.push(j)
	b.held++
	j.sizeBits = uint8(bits.Len(uint(len(j.Body().Value))))
	b.bytes += 1 << j.sizeBits
	if b.held == 1 {
		b.progressedAt = now
	}
}

func (p *Producer) send(b *binding, j *Job) {
	p.emit(Effect{
		Kind: Dispatch, Peer: b.peer, Link: &b.link, Session: p.session, Binding: b.id, Sequence: j.sequence,
		Delivery: &Delivery{
			Sequence: j.sequence, ID: j.ID, Attempt: j.Attempt, Token: j.token, Epoch: p.storage.epoch, StoreSequence: j.StoreSequence,
			Revision: j.Revision(), Payload: j.Body(), Announce: j.isolated, Timeout: p.timeout(j), ResultLimit: p.cfg.Results.MaxBytes,
		},
	})
	p.beginSend(b, j)
}
