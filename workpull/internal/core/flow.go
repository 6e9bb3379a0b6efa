package core

import "time"

// Control handles a worker's demand, confirmation or farewell. It drops a message of another session,
// binding or sender, of an earlier registration, or with a number that is not above the last (rules
// 31, 33, 49). A later nonce is accepted, because its registration is on its way or was lost.
func (p *Producer) Control(now time.Duration, from Peer, m *Control) {
	if p.stopped || m.Session != p.session {
		return
	}
	b := p.bindings[m.Binding]
	if b == nil {
		p.lateControl(now, from, m)
		return
	}
	if b.peer != from || m.Nonce < b.reg.Nonce || m.Number <= b.control {
		return
	}
	if !legal(b, m) { // rule 36: only this binding ends
		p.end(now, b, ReasonIllegal)
		p.pump(now)
		return
	}
	if p.refuses(b, m) { // the worker repeats the message
		b.hear(p.leaseClock(now))
		return
	}
	b.control = m.Number
	if m.Kind != Ack {
		b.unreached, b.ignored = false, false
	}
	b.hear(p.leaseClock(now))
	held := b.holds()
	b.occupied = m.Occupied
	p.takeExceptions(now, b, m)
	p.confirm(now, b, m.Confirmed, m.Results)
	p.noteStarted(now, b, min(m.Started, b.dispatched))
	p.endStartedRecalls(b, max(m.Started, m.Confirmed))
	switch m.Kind {
	case Request:
		b.requested = m.RequestedUpTo // rule 39
	case Drain:
		b.draining = true
		p.requeueUnstarted(now, b, max(m.KeepUpTo, b.confirmed))
		p.dropRecalls(b)
	case Stop: // jobs that it has not started become no suspects
		p.requeueUnstarted(now, b, max(b.started, b.confirmed))
		p.end(now, b, ReasonStopped)
		p.pump(now)
		return
	}
	b.occupied = b.occupied || b.runsConfirmedJob()
	if held > 0 && b.holds() == 0 {
		b.idleSince = now
	}
	p.index(b)
	if m.ViaTimeout {
		p.resend(now, b, m.Received)
	}
	if m.Kind == Drain || m.Announce || len(m.Exceptions) > 0 || len(m.Results) > 0 {
		p.emit(Effect{Kind: ControlAck, Peer: b.peer, Link: &b.link, Session: p.session, Binding: b.id, Control: m.Number})
	}
	p.pump(now)
}

// noteStarted notes that the worker has started the jobs up to a sequence.
func (p *Producer) noteStarted(now time.Duration, b *binding, upTo uint64) {
	for s := upTo; s > max(b.started, b.confirmed); s-- {
		if j := b.job(s); j != nil {
			p.ages.remove(j)
		}
	}
	if upTo > b.started {
		b.started, b.startedAt = upTo, now
	}
}

// legal checks a control message against the dispatched sequences (rules 34, 35).
func legal(b *binding, m *Control) bool {
	if m.Confirmed > b.dispatched {
		return false
	}
	if m.Kind != Request {
		return true
	}
	return m.RequestedUpTo >= m.Confirmed && m.RequestedUpTo-m.Confirmed <= MaxWindow
}

// takeExceptions handles the jobs that the worker did not complete. The worker repeats the list until
// it is acknowledged, so a job may have left the binding already.
func (p *Producer) takeExceptions(now time.Duration, b *binding, m *Control) {
	for _, x := range m.Exceptions {
		j := b.take(x.Sequence)
		if j == nil {
			continue
		}
		if j.canceled {
			p.dropReturned(now, b, x, j)
			continue
		}
		switch x.Kind {
		case Recalled:
			p.recalled++
			p.requeueRecalled(now, b, x.Sequence, j)
		case Snoozed:
			p.snoozed++
			p.declinedInARow++
			b.process.demote()
			b.done++
			p.snooze(now, j, x.After)
		case Dead:
			p.rejected++
			b.done++
			p.charge(now, b, j, x.Reason)
			p.markDead(j)
		default:
			b.done++
			p.declinedInARow++
			p.reject(now, b, j, x)
		}
	}
}

// confirm removes the confirmed prefix in order (rules 37, 38).
func (p *Producer) confirm(now time.Duration, b *binding, upTo uint64, results []SequenceResult) {
	since, held := b.progressedAt, b.held
	takenUp := b.adopted != nil && b.confirmed == 0 // it began before this controller did
	var took time.Duration                          // by each job
	if upTo > b.confirmed {
		took = (now - since) / time.Duration(upTo-b.confirmed)
		b.progressedAt, b.stuck = now, false
	}
	for b.confirmed < upTo {
		b.confirmed++
		j := b.jobs.popFront()
		if j == nil {
			continue
		}
		b.release(j)
		b.done++
		b.process.demoted, p.declinedInARow = false, 0
		p.overload.completed(now, p.lifetime(j), took)
		p.excusePodFailures(b, j)
		p.confirmedAt(now, b.pod, j)
		p.succeed(now, j, resultOf(results, b.confirmed))
	}
	if b.held < held && !takenUp { // else the worker rejected what it did
		b.measure((now - since) / time.Duration(held-b.held))
		p.timed += uint64(held - b.held)
		p.worked += now - since
	}
}

// complete finishes a job. With a queue, it first has the queue store the confirmation (rule 38, B10).
func (p *Producer) complete(now time.Duration, j *Job) {
	if p.storage.durable {
		p.setState(j, jobConfirming)
		if !j.fetching { // else Fetched does this
			p.storage.confirms = append(p.storage.confirms, j)
		}
		return
	}
	p.finish(now, j)
}

// finish finishes a job.
func (p *Producer) finish(now time.Duration, j *Job) {
	f := finished{job: j, origin: p.Origin, at: now, expired: p.hasExpired(now, j)}
	p.book(j, -1)
	p.memory.count(j, !p.cfg.Pages, -1)
	p.setState(j, jobFinished)
	j.runs = nil
	p.release(j)
	if r := p.results.of[j]; r != nil {
		p.results.set(j, nil)
		f.retention = p.cfg.Results.Retention
		if !p.storage.durable {
			f.result = r
		}
	}
	if p.history != nil {
		p.history.add(f)
	}
	if p.ReportsFinished {
		p.emit(Effect{Kind: Finished, Session: p.session, Job: j})
	}
	if j.canceled {
		if f.expired {
			p.expired++
		} else {
			p.canceled++
		}
		p.lastCanceled.add(f)
		if p.cfg.Confirmations {
			p.emit(Effect{Kind: DeliveryCanceled, Session: p.session, Job: j})
		}
	}
	if j.dropped {
		return
	}
	p.confirmed++
	p.tellConfirmed(j)
}

func (p *Producer) tellConfirmed(j *Job) {
	if p.cfg.Confirmations {
		p.emit(Effect{Kind: DeliveryConfirmed, Session: p.session, Job: j})
	}
}

// resend sends the jobs that the worker lacks, in order and within its demand (rules 40, 41). It sends
// a skip for a sequence without a job. received is in ascending order.
func (p *Producer) resend(now time.Duration, b *binding, received []Range) {
	last := min(b.dispatched, b.requested)
	for s := b.confirmed + 1; s <= last; s++ {
		for len(received) > 0 && received[0].Last < s {
			received = received[1:]
		}
		if len(received) > 0 && received[0].First <= s {
			continue
		}
		switch j := b.job(s); {
		case j == nil:
			p.emit(Effect{
				Kind: Dispatch, Peer: b.peer, Link: &b.link, Session: p.session, Binding: b.id, Sequence: s,
				Delivery: &Delivery{Sequence: s, Skip: true},
			})
		case j.canceled: // the worker would start it
			p.sendCancel(b, s)
		case p.pastDeadline(now, j): // it is about to be canceled
		default:
			p.sendAgain(j)
		}
	}
}
