package core

import (
	"slices"
	"time"
)

// registrations indexes the bindings by id, address and identity. It also has the workers that wait for a binding, and
// the bindings that have just ended.
type registrations struct {
	bindings   map[uint64]*binding
	byPeer     map[Peer]*binding
	byIdentity map[string]*binding

	verifying  map[Peer]struct{}
	parked     parkedRegistrations
	successors map[uint64]pendingRegistration // by the id of the binding whose identity they claim
	ended      map[uint64]*endedBinding
}

func newRegistrations() registrations {
	return registrations{
		bindings: map[uint64]*binding{}, byPeer: map[Peer]*binding{}, byIdentity: map[string]*binding{},
		verifying: map[Peer]struct{}{}, successors: map[uint64]pendingRegistration{}, ended: map[uint64]*endedBinding{},
	}
}

// pendingRegistration is a verified registration that has no binding yet, and the id that its binding will have.
type pendingRegistration struct {
	peer    Peer
	reg     Registration
	binding uint64
}

// bound returns the binding of the same incarnation of a worker, or nil.
func (w *workers) bound(from Peer, r *Registration) *binding {
	if b := w.byPeer[from]; b != nil && b.reg.Incarnation == r.Incarnation && b.reg.Identity == r.Identity {
		return b
	}
	return nil
}

// verify asks the caller whether a registration is genuine, unless a Verify for the same address is still unanswered.
func (w *workers) verify(from Peer, r Registration) {
	if _, underWay := w.verifying[from]; !underWay {
		w.verifying[from] = struct{}{}
		w.out.add(Effect{Kind: Verify, Peer: from, Registration: &r})
	}
}

func (w *workers) endVerify(from Peer) { delete(w.verifying, from) }

// contest probes the binding whose identity a worker at another address claims. That worker waits for the result.
func (w *workers) contest(b *binding, successor pendingRegistration) {
	w.successors[b.id] = successor
	w.probe(b)
}

// takeSuccessor removes and returns the registration that waited for the probe of a binding.
func (w *workers) takeSuccessor(b *binding) (successor pendingRegistration, ok bool) {
	successor, ok = w.successors[b.id]
	delete(w.successors, b.id)
	return successor, ok
}

// add creates a binding for a worker. No other binding may have the same address or identity. The caller must then call
// index.
func (w *workers) add(now time.Duration, from Peer, r Registration, id uint64) *binding {
	b := &binding{
		id: id, peer: from, reg: r, since: now, idleSince: now, reach: reachability{heardAt: w.leaseClock(now)},
		draining: r.Draining, done: r.Done, occupied: r.Occupied, depth: minDepth,
	}
	if r.RetiredBy != 0 && r.RetiredBy != w.session {
		w.retired.workers[r.Identity] = true
	}
	b.retired = w.retired.has(r.Identity)
	w.compact()
	b.position = len(w.ordered)
	w.ordered = append(w.ordered, b)
	w.bindings[id], w.byPeer[from], w.byIdentity[r.Identity] = b, b, b
	w.joinPod(b)
	w.joinProcess(b)
	w.out.add(Effect{Kind: Bound, Peer: from, Link: &b.link, Binding: id, Registration: &b.reg})
	return b
}

// renew handles a repeated registration of a bound worker, which is its heartbeat. The binding keeps its sequences and
// its jobs. renew reports whether the registration should be answered.
func (w *workers) renew(now time.Duration, b *binding, r *Registration) bool {
	if r.Nonce < b.reg.Nonce { // overtaken by a later one
		return false
	}
	if b.reach.ignored { // an answer would make the worker believe that its lease was renewed
		return false
	}
	if r.Nonce > b.reg.Nonce { // a duplicate registration may have overtaken the worker's request
		b.transit.registered()
	}
	b.reg.Nonce, b.reg.RunningID, b.reg.Unavailable = r.Nonce, r.RunningID, r.Unavailable
	if r.Pool != "" {
		w.setPool(b.process, r.Pool)
	}
	w.hear(now, b)
	b.draining = b.draining || r.Draining
	w.index(b)
	return true
}

// beginEnd returns the record of a binding that is about to end. The caller then takes its jobs, and calls remove.
func (w *workers) beginEnd(now time.Duration, b *binding) *endedBinding {
	if b.holds() > 0 {
		w.noteDeath(b.process)
	}
	return &endedBinding{binding: b, at: now, dispatched: b.dispatched, held: b.held}
}

// remove ends a binding whose jobs have been taken.
func (w *workers) remove(e *endedBinding, why Reason) {
	b := e.binding
	if len(e.attempts) > 0 {
		w.ended[b.id] = e
	}
	w.dropRecalls(b)
	b.ended, b.occupied = true, false
	w.index(b)
	delete(w.bindings, b.id)
	delete(w.byPeer, b.peer)
	delete(w.successors, b.id)
	if w.byIdentity[b.reg.Identity] == b {
		delete(w.byIdentity, b.reg.Identity)
	}
	w.ordered[b.position] = nil
	w.leaveProcess(b)
	w.leavePod(b)
	w.reportEnd(b, why, e.held)
}

// reportEnd emits Unbound for a binding. The argument held is the number of jobs that the binding held at its end.
func (w *workers) reportEnd(b *binding, why Reason, held int) {
	w.out.add(Effect{Kind: Unbound, Peer: b.peer, Link: &b.link, Binding: b.id, Registration: &b.reg, Reason: why, Sequence: uint64(held)})
}

// endedBinding is kept for a lease after a binding has ended, so that an outcome that was on its way still counts.
type endedBinding struct {
	binding    *binding
	at         time.Duration
	dispatched uint64
	held       int           // jobs that it held at its end
	attempts   []lostAttempt // those of them that may still get an outcome
}

// lostAttempt is an attempt that a binding held at its end.
type lostAttempt struct {
	sequence uint64
	run      RunID
	HeldAttempt
}

// remember records the job's latest attempt, so that a late outcome of it still counts. The worker may still be running
// that attempt.
func (e *endedBinding) remember(j *Job, run RunID) {
	t := j.editRuns()
	t.openAttempts = keepLast(append(t.openAttempts, openAttempt{token: j.token, peer: e.binding.peer}))
	e.attempts = append(e.attempts, lostAttempt{j.sequence, run, HeldAttempt{ID: j.ID, Token: j.token, Attempt: j.Attempt, Revision: j.Revision()}})
}

// takeOutcomes returns the outcomes in a control message that came after the binding's end, and forgets their attempts.
func (e *endedBinding) takeOutcomes(now time.Duration, m *Control) (outcomes []Outcome) {
	kept := e.attempts[:0]
	for _, h := range e.attempts {
		o := Outcome{HeldAttempt: h.HeldAttempt, Session: m.Session, Result: resultOf(m.Results, h.sequence), Ended: now, run: h.run}
		if i := slices.IndexFunc(m.Exceptions, func(x Exception) bool { return x.Sequence == h.sequence }); i >= 0 {
			o.Declined = &m.Exceptions[i]
		} else if h.sequence > m.Confirmed {
			kept = append(kept, h)
			continue
		}
		outcomes = append(outcomes, o)
	}
	e.attempts = kept
	return outcomes
}

// forgetEnded forgets the bindings that ended more than a lease ago.
func (w *workers) forgetEnded(now time.Duration) {
	for id, e := range w.ended {
		if now-e.at > w.limits.lease {
			delete(w.ended, id)
		}
	}
}

// parkedRegistrations wait until the queue is loaded, because the jobs that their workers run may be in it.
type parkedRegistrations struct {
	list []pendingRegistration
	at   map[Peer]int
}

// put adds a registration. It replaces an earlier registration from the same address, because the controller that sent
// that one may be gone.
func (r *parkedRegistrations) put(s pendingRegistration) {
	if i, again := r.at[s.peer]; again {
		r.list[i] = s
		return
	}
	if r.at == nil {
		r.at = map[Peer]int{}
	}
	r.at[s.peer] = len(r.list)
	r.list = append(r.list, s)
}

// take removes and returns all registrations, in the order of their first arrival.
func (r *parkedRegistrations) take() []pendingRegistration {
	list := r.list
	*r = parkedRegistrations{}
	return list
}
