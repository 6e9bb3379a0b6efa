package core

import "time"

// Register is a worker's request for a binding, and its heartbeat. A worker is verified only before it gets a binding.
func (p *Producer) Register(now time.Duration, from Peer, r Registration) {
	if p.stopped || from == "" || r.Identity == "" || r.Incarnation == "" || r.Producer != p.cfg.Name {
		return
	}
	if b := p.workers.bound(from, &r); b != nil {
		p.renew(now, b, &r)
		return
	}
	p.workers.verify(from, r)
}

// renew answers the heartbeat of a bound worker.
func (p *Producer) renew(now time.Duration, b *binding, r *Registration) {
	if !p.workers.renew(now, b, r) {
		return
	}
	if p.storage.results.refusals.withholds(b) {
		p.workers.send(ControlAck, b) // a sign of life, which acknowledges nothing
	} else {
		p.acknowledge(b)
	}
	p.pump(now)
}

// acknowledge answers a worker's latest registration.
func (p *Producer) acknowledge(b *binding) {
	adopted := b.adopted
	if b.confirmed > 0 || b.dispatched == 0 { // the worker has finished that attempt, or returned it in a drain
		adopted = nil
	}
	p.workers.send(RegisterAck, b).Grant = &Grant{
		Confirmed: b.confirmed, Nonce: b.reg.Nonce, Lease: p.cfg.Lease, Retired: b.retired, Epoch: p.lastingEpoch(),
		Adopted: adopted, Announces: p.cfg.Announces, Stalled: p.storage.outcomeWait(p.lastTick), Stored: b.storedUpTo(), Checkpoints: true,
	}
}

// inviteResults lets the workers whose results were refused repeat them, as far as there is room.
func (p *Producer) inviteResults() {
	for {
		b, withheld := p.storage.results.inviteNext(p.resultsBudget())
		if b == nil {
			return
		}
		if withheld && !b.ended && !b.reach.ignored {
			p.acknowledge(b)
		}
	}
}

// Verified answers a Verify. The id is a fresh random one for the binding, and is not zero.
//
// An identity has at most one binding. A new incarnation on the same host replaces that binding at once. An incarnation
// on another host replaces it only if a probe finds that the bound worker is gone. Two workers that claim one identity
// thus cannot replace each other forever.
func (p *Producer) Verified(now time.Duration, from Peer, r Registration, ok bool, id uint64) {
	if p.stopped {
		return
	}
	p.workers.endVerify(from)
	if ok && p.storage.loading && p.cfg.Settle > 0 { // the job that the worker runs may be in the queue
		p.workers.parked.put(pendingRegistration{peer: from, reg: r, binding: id})
		return
	}
	if !ok || id == 0 || p.workers.bindings[id] != nil {
		return
	}
	if b := p.workers.bound(from, &r); b != nil {
		p.renew(now, b, &r)
		return
	}
	if b := p.workers.byIdentity[r.Identity]; b != nil {
		if b.reg.Host != r.Host {
			p.workers.contest(b, pendingRegistration{peer: from, reg: r, binding: id})
			return
		}
		p.endBinding(now, b, ReasonReplaced)
	}
	p.bind(now, from, r, id)
	p.pump(now)
}

// bind gives a verified worker its binding, and answers it.
func (p *Producer) bind(now time.Duration, from Peer, r Registration, id uint64) {
	if old := p.workers.byPeer[from]; old != nil { // the same address under another identity or incarnation
		p.endBinding(now, old, ReasonReplaced)
	}
	b := p.workers.add(now, from, r, id)
	p.adopt(now, b)
	p.workers.index(b)
	p.acknowledge(b)
	p.workers.repeatCancels(b, p.runsCanceled(b))
}

// adopt keeps a restart of the producer from running a job twice. A worker names its running attempt when it
// registers. If that attempt is of an earlier epoch and its job is waiting, it continues under the new binding.
func (p *Producer) adopt(now time.Duration, b *binding) {
	h := b.reg.Held
	if h == nil || p.cfg.Settle == 0 || !p.storage.continues(h.Epoch) {
		return
	}
	j := p.held.get(h.ID)
	if j == nil || j.state != jobWaiting && j.state != jobBlocked || !h.of(j) {
		return
	}
	if p.cfg.Complete && h.current(j) {
		p.catchUp(j, h)
	}
	p.backlogOf(j).remove(j)
	p.setState(j, jobDispatched)
	p.workers.adopt(now, b, j)
	p.noteStarted(now, b, b.dispatched)
	p.totalsOf(j).count(jobsAdopted)
	p.lanes.deadlines.watch(j) // its deadline may have been postponed while it was held back
}

// endBinding removes a binding, and requeues its unconfirmed jobs in order. Their outcomes still count if they
// arrive later, unless the worker has broken the protocol.
func (p *Producer) endBinding(now time.Duration, b *binding, why Reason) {
	// A worker that reports its own end has a process that lives on, so the other jobs there are not the cause.
	alone := b.held == 1 && (why == ReasonStopped || !b.sharedProcess(b.first()))
	e := p.workers.beginEnd(now, b)
	for b.jobs.length > 0 {
		j := p.takeLast(now, b)
		if j == nil {
			continue
		}
		if why != ReasonIllegal {
			e.remember(j, p.runOf(b, j))
		}
		p.requeueLost(now, b, j, why, alone)
	}
	p.workers.remove(e, why)
}

// SendFailed reports that a message to a binding may be lost. The worker gets no more jobs until it
// asks for some. A probe finds out whether it is gone.
func (p *Producer) SendFailed(now time.Duration, id uint64) {
	if b := p.workers.bindings[id]; b != nil && !p.stopped {
		p.workers.sendFailed(now, b)
		p.useKeptSlots(now)
	}
}

// Reached reports that a message has arrived at a binding after SendFailed.
func (p *Producer) Reached(id uint64) {
	if b := p.workers.bindings[id]; b != nil {
		b.reach.arrive()
	}
}

// PeerLost reports that the connection of the process at a host has closed. Its workers are probed.
func (p *Producer) PeerLost(_ time.Duration, host string) {
	h := p.workers.processes[host]
	if p.stopped || h == nil {
		return
	}
	for _, b := range h.bindings {
		p.workers.doubt(b)
	}
}

// PodEnded reports that a pod has ended or was deleted, and returns the number of its workers. These workers are
// probed, and those that do not answer lose their bindings. Silence is enough, because the address of an ended pod
// often neither answers nor refuses connections.
func (p *Producer) PodEnded(pod string) (workers int) {
	if p.stopped {
		return 0
	}
	return p.workers.doubtPod(pod)
}

// Probed answers a Probe. A worker that is gone loses its binding at once, and the other workers of its process are
// probed. A worker that did not answer loses its binding if its pod has ended. Otherwise the next probe or the lease
// decides.
func (p *Producer) Probed(now time.Duration, id uint64, result ProbeResult) {
	b := p.workers.bindings[id]
	if p.stopped || b == nil {
		return
	}
	next, contested := p.workers.takeSuccessor(b)
	why := p.workers.probed(b, result)
	if why == "" {
		return
	}
	p.endBinding(now, b, why)
	if contested && p.workers.bindings[next.binding] == nil {
		p.bind(now, next.peer, next.reg, next.binding)
	}
	p.workers.doubtProcess(b.process)
	p.pump(now)
}

// Terminated reports that a watched controller on this node has ended.
func (p *Producer) Terminated(now time.Duration, peer Peer) {
	b := p.workers.byPeer[peer]
	if p.stopped || b == nil {
		return
	}
	p.endBinding(now, b, ReasonStopped)
	p.pump(now)
}

// SetUnready names all pods that fail their readiness probe. Packed dispatch chooses their
// workers last, and no retry waits for them.
func (p *Producer) SetUnready(now time.Duration, pods []string) {
	p.workers.setUnready(pods)
	p.pump(now)
}

// lastingEpoch returns the epoch that workers are told. It is 0 if the queue ends with the process, so that no worker
// keeps an outcome for the next producer.
func (p *Producer) lastingEpoch() uint64 {
	if p.QueueInMemory {
		return 0
	}
	return p.storage.epoch
}
