package core

import (
	"slices"
	"time"
)

// endedBinding is kept for a lease after a binding has ended, so that an outcome that was on its
// way still counts (B6).
type endedBinding struct {
	binding    *binding
	at         time.Duration
	dispatched uint64
	held       []lostAttempt
}

// lostAttempt is a job that an ended binding held.
type lostAttempt struct {
	sequence uint64
	HeldAttempt
}

// lateControl handles a control message of a binding that has ended. Only its outcomes count
// (rule 49).
func (p *Producer) lateControl(now time.Duration, from Peer, m *Control) {
	e := p.ended[m.Binding]
	if e == nil || e.binding.peer != from || m.Confirmed > e.dispatched {
		return
	}
	kept := e.held[:0]
	for _, h := range e.held {
		o := Outcome{HeldAttempt: h.HeldAttempt, Session: m.Session, Result: resultOf(m.Results, h.sequence), Ended: now}
		if i := slices.IndexFunc(m.Exceptions, func(x Exception) bool { return x.Sequence == h.sequence }); i >= 0 {
			o.Declined = &m.Exceptions[i]
		} else if h.sequence > m.Confirmed {
			kept = append(kept, h)
			continue
		}
		p.applyLate(now, from, e.binding, &o)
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

// Late takes the outcome of an attempt whose binding has ended. Only the worker that had the attempt can
// report it, and not if its binding ended for a violation (rule 49). An attempt under an earlier controller
// of the same queue counts too (B15).
func (p *Producer) Late(now time.Duration, from Peer, o *Outcome) {
	p.applyLate(now, from, p.byPeer[from], o)
}

// applyLate is Late. The binding is the worker's present or ended one, or nil.
func (p *Producer) applyLate(now time.Duration, from Peer, b *binding, o *Outcome) {
	j := p.jobs.Get(o.ID)
	if p.stopped || j == nil || !o.of(j) || j.state == jobConfirming || j.state == jobStored || j.state == jobEnding {
		return
	}
	if !p.fromEarlierEpoch(from, o.Epoch) && (o.Session != p.session || !slices.Contains(j.readRuns().openAttempts, openAttempt{token: o.Token, peer: from})) {
		return
	}
	switch {
	case o.Declined == nil:
		p.confirmLate(now, j, o.Result)
	case b == nil: // the worker repeats it when it is bound
	case o.Session != p.session && !p.cfg.Keeps: // the job has all its attempts again, and a redrive has left no trace
	default:
		p.declineLate(now, b, j, o)
	}
}

// declineLate applies a late failure, snooze or "dead", unless the job's progress is later than the attempt.
// If the job is dispatched again, that attempt decides. A failure does not add to its pod's streak,
// because its order among the pod's confirmations is not known.
func (p *Producer) declineLate(now time.Duration, b *binding, j *Job, o *Outcome) {
	x := o.Declined
	if j.state != jobWaiting && j.state != jobDelayed || !o.current(j) || x.Kind == Recalled || x.Unanswered {
		return
	}
	p.unlist(j)
	p.catchUp(j, &o.HeldAttempt)
	switch x.Kind {
	case Snoozed:
		p.snoozed++
		p.snooze(o.Ended, j, x.After)
	case Dead:
		p.rejected++
		p.charge(o.Ended, b, j, x.Reason)
		p.markDead(j)
	default:
		p.rejected++
		t := j.editRuns()
		t.podFailures, t.waitsSince = keepLast(append(t.podFailures, podFailure{pod: b.pod.name, at: o.Ended})), 0
		p.charge(o.Ended, b, j, x.Reason)
		p.retry(o.Ended, j)
	}
	if j.state == jobDelayed && j.runs.due <= now {
		// The job may have run again since. The least new revision lets that outcome count too.
		p.unlist(j)
		j.runs.revision = o.Revision + 1
		p.endDelay(now, j)
	}
	p.pump(now)
}

// confirmLate applies a late confirmation. The first confirmation wins, in any state of the job (B6).
func (p *Producer) confirmLate(now time.Duration, j *Job, result *Result) {
	if result != nil && p.results.bytes > refusedLateResults*p.Budget.Results { // the job runs again
		return
	}
	p.unlist(j)
	if b := j.binding; b != nil {
		b.take(j.sequence)
		if b.occupied = b.occupied || b.runsConfirmedJob(); b.holds() == 0 {
			b.idleSince = now
		}
		p.index(b)
		p.emit(Effect{Kind: Recall, Peer: b.peer, Link: &b.link, Session: p.session, Binding: b.id, Sequence: j.sequence})
	}
	p.succeed(now, j, result)
	p.pump(now)
}
