package core

import "time"

// Register is a worker's request for a binding and its heartbeat. A binding
// that was verified is not looked up again (rule 26).
func (p *Producer) Register(now time.Duration, from Peer, r Registration) {
	if p.stopped || from == "" || r.Identity == "" || r.Incarnation == "" || r.Producer != p.cfg.Name { // rules 22, 23
		return
	}
	if b := p.byPeer[from]; b != nil && b.reg.Incarnation == r.Incarnation && b.reg.Identity == r.Identity {
		p.renew(now, b, r)
		return
	}
	if _, underWay := p.verifying[from]; underWay {
		return
	}
	p.verifying[from] = struct{}{}
	p.emit(Effect{Kind: Verify, Peer: from, Registration: &r})
}

// renew refreshes the nonce of a known incarnation and acknowledges again; the
// sequence space and unconfirmed jobs stay (rules 28, 29).
func (p *Producer) renew(now time.Duration, b *binding, r Registration) {
	if r.Nonce < b.reg.Nonce { // overtaken by a later one
		return
	}
	if b.ignored { // an answer would renew the lease that the worker counts
		return
	}
	if r.Nonce > b.reg.Nonce { // a repeated one may have overtaken a request
		b.transit.registered()
	}
	b.reg.Nonce, b.reg.RunningID = r.Nonce, r.RunningID
	b.hear(p.leaseClock(now))
	b.draining = b.draining || r.Draining
	p.index(b)
	if p.results.refusals.withholds(b) { // a sign of life, which acknowledges nothing
		p.emit(Effect{Kind: ControlAck, Peer: b.peer, Link: &b.link, Session: p.session, Binding: b.id})
	} else {
		p.acknowledge(b)
	}
	p.pump(now)
}

func (p *Producer) acknowledge(b *binding) {
	adopted := b.adopted
	if b.confirmed > 0 || b.dispatched == 0 { // the worker has finished that attempt, or returned it in a drain
		adopted = nil
	}
	p.emit(Effect{
		Kind: RegisterAck, Peer: b.peer, Link: &b.link, Session: p.session, Binding: b.id,
		Grant: &Grant{Confirmed: b.confirmed, Nonce: b.reg.Nonce, Lease: p.cfg.Lease, Retired: b.retired, Epoch: p.storage.epoch, Adopted: adopted, Snoozes: true, Announces: p.cfg.Announces, Stalled: p.stalled()},
	})
}

// Verified answers a Verify. binding is a fresh random id, not zero.
//
// An identity has one binding (rule 27). Another incarnation at the same
// address replaces it (rule 30). One at another address is refused while the
// first lives, which a probe finds out, so that two that claim one identity
// cannot replace each other forever (B14).
func (p *Producer) Verified(now time.Duration, from Peer, r Registration, ok bool, id uint64) {
	if p.stopped {
		return
	}
	delete(p.verifying, from)
	if ok && p.storage.loading && p.cfg.Settle > 0 { // what it runs may be in the queue (B15)
		p.parked.put(pendingRegistration{peer: from, reg: r, binding: id})
		return
	}
	if !ok || id == 0 || p.bindings[id] != nil { // rule 22
		return
	}
	if b := p.byPeer[from]; b != nil && b.reg.Incarnation == r.Incarnation && b.reg.Identity == r.Identity {
		p.renew(now, b, r)
		return
	}
	if b := p.byIdentity[r.Identity]; b != nil {
		if b.reg.Host != r.Host {
			p.successors[b.id] = pendingRegistration{peer: from, reg: r, binding: id}
			p.probe(b)
			return
		}
		p.end(now, b, ReasonReplaced)
	}
	p.bind(now, from, r, id)
	p.pump(now)
}

func (p *Producer) bind(now time.Duration, from Peer, r Registration, id uint64) {
	if old := p.byPeer[from]; old != nil { // the same address under another identity or incarnation
		p.end(now, old, ReasonReplaced)
	}
	b := &binding{id: id, peer: from, reg: r, since: now, idleSince: now, heard: p.leaseClock(now), draining: r.Draining, done: r.Done, occupied: r.Occupied, depth: minDepth}
	if r.RetiredBy != 0 && r.RetiredBy != p.session {
		p.retired.workers[r.Identity] = true
	}
	b.retired = p.retired.has(r.Identity)
	p.compact()
	b.position = len(p.ordered)
	p.ordered = append(p.ordered, b)
	p.bindings[id], p.byPeer[from], p.byIdentity[r.Identity] = b, b, b
	p.joinPod(b)
	p.joinProcess(b)
	p.emit(Effect{Kind: Bound, Peer: from, Link: &b.link, Binding: id, Registration: &b.reg})
	p.adopt(now, b)
	p.index(b)
	p.acknowledge(b)
	p.repeatCancels(b)
}

// compact removes the empty slots once they are the majority, which is constant work on average.
func (p *Producer) compact() {
	if len(p.ordered) < 64 || len(p.ordered) < 2*len(p.bindings) {
		return
	}
	turn := 0
	p.positionSets = positionSets{}
	kept := p.ordered[:0]
	for slot, b := range p.ordered {
		if b == nil {
			continue
		}
		if slot < p.nextPosition {
			turn = len(kept) + 1
		}
		b.position = len(kept)
		kept = append(kept, b)
		p.index(b)
	}
	clear(p.ordered[len(kept):])
	p.ordered, p.nextPosition, p.nextStuckCheck = kept, turn, 0
}

// end removes a binding, and requeues its unconfirmed jobs in order (rules 46, 47). The next worker
// gets them under sequences of its own (rule 48).
func (p *Producer) end(now time.Duration, b *binding, why Reason) {
	held := b.held
	p.requeueAll(now, b, why)
	p.dropRecalls(b)
	b.ended, b.occupied = true, false
	p.index(b)
	delete(p.bindings, b.id)
	delete(p.byPeer, b.peer)
	delete(p.successors, b.id)
	if p.byIdentity[b.reg.Identity] == b {
		delete(p.byIdentity, b.reg.Identity)
	}
	p.ordered[b.position] = nil
	p.leaveProcess(b)
	p.leavePod(b)
	p.emit(Effect{Kind: Unbound, Peer: b.peer, Link: &b.link, Binding: b.id, Registration: &b.reg, Reason: why, Sequence: uint64(held)})
}

// SendFailed reports that a message to a binding may be lost. The worker gets nothing more until it
// asks for jobs (rule 45, S39). A probe finds out whether it is gone.
func (p *Producer) SendFailed(now time.Duration, id uint64) {
	b := p.bindings[id]
	if p.stopped || b == nil {
		return
	}
	if !b.unreached || b.reached {
		b.unreached, b.reached, b.failedAt = true, false, p.leaseClock(now)
	}
	b.suspended = true
	p.index(b)
	p.doubt(b)
}

// Reached reports that a message has arrived at a binding after SendFailed.
func (p *Producer) Reached(id uint64) {
	if b := p.bindings[id]; b != nil {
		b.reached = true
	}
}

// PeerLost tells that the connection of the process at host closed; its workers
// are probed.
func (p *Producer) PeerLost(_ time.Duration, host string) {
	h := p.processes[host]
	if p.stopped || h == nil {
		return
	}
	for _, b := range h.bindings {
		p.doubt(b)
	}
}

// PodEnded tells that a pod has ended or was deleted, and returns the number of its workers. They are probed, and
// those that do not answer lose their bindings. The address of such a pod often refuses nothing and stays silent.
func (p *Producer) PodEnded(pod string) (workers int) {
	for _, b := range p.ordered {
		if b != nil && !p.stopped && podOf(b.reg.Identity) == pod {
			workers++
			b.podEnded = true
			p.doubt(b)
		}
	}
	return workers
}

// doubt probes a worker that may have ended, and repeats that at each tick until the worker sends a
// message. A node that is about to end may still answer a probe as alive, or not at all.
func (p *Producer) doubt(b *binding) {
	b.doubted, b.news = true, b.probing
	p.probe(b)
}

func (p *Producer) probe(b *binding) {
	if b.probing {
		return
	}
	b.probing = true
	p.emit(Effect{Kind: Probe, Peer: b.peer, Binding: b.id, Registration: &b.reg})
}

// Probed answers a Probe. A worker that is gone loses its binding at once, and
// the others in its process are probed. If it did not answer, the next probe or
// the lease decides, unless its pod has ended.
func (p *Producer) Probed(now time.Duration, id uint64, result ProbeResult) {
	b := p.bindings[id]
	if p.stopped || b == nil {
		return
	}
	b.probing = false
	next, contested := p.successors[id]
	delete(p.successors, id)
	why := ReasonGone
	if result == Unknown && b.podEnded && b.doubted {
		result, why = Gone, ReasonPodEnded
	}
	if result != Gone {
		if b.news {
			b.news = false
			p.probe(b)
		}
		return
	}
	p.end(now, b, why)
	if contested && p.bindings[next.binding] == nil {
		p.bind(now, next.peer, next.reg, next.binding)
	}
	p.doubtProcess(b.process)
	p.pump(now)
}

// Terminated tells that a watched controller on this node ended.
func (p *Producer) Terminated(now time.Duration, peer Peer) {
	b := p.byPeer[peer]
	if p.stopped || b == nil {
		return
	}
	p.end(now, b, ReasonStopped)
	p.pump(now)
}
