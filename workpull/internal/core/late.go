package core

import (
	"slices"
	"time"
)

// endedBinding is kept for a lease after a binding has ended, so that a confirmation that was on its
// way still counts (B6).
type endedBinding struct {
	peer       Peer
	at         time.Duration
	dispatched uint64
	held       []heldJob
}

// heldJob is a job that an ended binding held.
type heldJob struct {
	sequence, token uint64
	id              string
}

// lateControl handles a control message of a binding that has ended. Only its confirmations count
// (rule 49).
func (p *Producer) lateControl(now time.Duration, from Peer, m *Control) {
	e := p.ended[m.Binding]
	if e == nil || e.peer != from || m.Confirmed > e.dispatched {
		return
	}
	kept := e.held[:0]
	for _, h := range e.held {
		isIt := func(x Exception) bool { return x.Sequence == h.sequence }
		switch {
		case slices.ContainsFunc(m.Exceptions, isIt): // not done, and already requeued
		case h.sequence > m.Confirmed:
			kept = append(kept, h)
		default:
			p.Late(now, from, m.Session, HeldAttempt{ID: h.id, Token: h.token}, resultOf(m.Results, h.sequence))
		}
	}
	e.held = kept
}

// forgetEnded forgets bindings that ended long ago.
func (p *Producer) forgetEnded(now time.Duration) {
	for id, e := range p.ended {
		if now-e.at > p.cfg.Lease {
			delete(p.ended, id)
		}
	}
}

// Late confirms an attempt whose binding has ended. The first confirmation wins, in any state of the
// job (B6). Only the worker that had the attempt can confirm it, and not if its binding ended for a
// violation (rule 49). An attempt under an earlier controller of the same queue counts too (B15).
func (p *Producer) Late(now time.Duration, from Peer, session uint64, h HeldAttempt, result *Result) {
	j := p.jobs.Get(h.ID)
	if p.stopped || j == nil || !h.of(j) || j.state == jobConfirming || j.state == jobStored || j.state == jobEnding {
		return
	}
	if !p.outdated(from, h.Epoch) && (session != p.session || !slices.Contains(j.readRuns().past, attempt{token: h.Token, peer: from})) {
		return
	}
	if result != nil && p.results.bytes > refusedLateResults*p.Budget.Results { // the job runs again
		return
	}
	p.unlist(j)
	if b := j.binding; b != nil {
		b.take(j.sequence)
		if b.occupied = b.occupied || b.runsEnded(); b.holds() == 0 {
			b.emptied = now
		}
		p.index(b)
		p.emit(Effect{Kind: Recall, Peer: b.peer, Link: &b.link, Session: p.session, Binding: b.id, Sequence: j.sequence})
	}
	p.succeed(now, j, result)
	p.pump(now)
}
