package core

import (
	"time"

	"github.com/workpull/operator/job"
)

// creditsWanted returns how many credits may be open. Unless Local.Limited is set, the backlog may grow to the workers'
// free demand plus the store-ahead. Delayed jobs and retries that wait for another pod count against the store-ahead,
// because they take memory too.
func (p *Producer) creditsWanted() int {
	if p.Gate != nil { // the producer actor has reserved a place for each job
		return p.cfg.Credits
	}
	counted, aside, waiting := 0, 0, 0
	for _, l := range p.lanes.all {
		bl := &l.backlog
		counted, aside, waiting = counted+bl.counted(), aside+bl.delayedJobs()+bl.retries.length(), waiting+bl.length()-bl.retries.length()
	}
	if p.Limited { // a full backlog keeps one credit open, for scheduled jobs and small groups
		return max(1, p.cfg.StoreAhead-counted)
	}
	return max(0, p.cfg.StoreAhead-aside) + p.workers.demand - waiting
}

// gatedRetry is how often a controller with a gate repeats its unanswered credits. Such a controller has all its
// credits open while no jobs are submitted.
const gatedRetry = 5 * time.Second

// repeatHandshakes repeats at a tick what the producer actor has not answered.
func (p *Producer) repeatHandshakes(now time.Duration) {
	if p.Gate == nil {
		p.handshakes.repeat(now, 0)
	} else {
		p.handshakes.repeat(now, gatedRetry)
	}
}

// Produced is the producer actor's answer to a RequestNext. The payload must not be changed any more. The receipt may be nil.
func (p *Producer) Produced(now time.Duration, from Peer, session, token uint64, id string, payload Payload, receipt *Receipt) {
	if p.stopped || from != p.cfg.Actor || session != p.session {
		return
	}
	if !p.handshakes.wasGranted(token) {
		p.fail(StageProtocol, violation("Produced %q carries token %d, which was never granted", id, token))
		return
	}
	h := p.handshakes.find(token)
	switch {
	case h == nil || h.state == done: // a late repeat
		return
	case h.state != granted && h.id != id:
		p.fail(StageProtocol, violation("token %d was answered with %q before and with %q now", token, h.id, id))
		return
	case h.state != granted: // an exact repeat
		return
	}
	h.produced(id, payload, receipt)
	if j := p.heldOrRemembered(now, id); j != nil {
		p.handshakes.markStored(h, j, true)
	} else if p.cfg.Durable {
		p.storage.store(token)
		p.writeNext(now)
	} else if p.answerIfKnownInMemory(now, h) {
		return
	} else if sequence, ok := p.storage.nextSequence(); ok {
		if p.holdNew(now, h, sequence, payload, receipt.options()) {
			p.pump(now)
		}
	} else {
		p.fail(StageProtocol, ErrExhausted)
	}
}

// heldOrRemembered returns the job that is held or remembered under an id, or nil.
func (p *Producer) heldOrRemembered(now time.Duration, id string) *Job {
	if j := p.held.get(id); j != nil {
		return j
	}
	if r, _ := p.history.Find(p.Origin.Add(now), id); r != nil {
		return p.finishedJob(id, r.Sequence, r.Digest, &r.Options, r.State == job.Dropped, r.Acknowledged)
	}
	return nil
}

// holdNew holds the job that a handshake has stored, and tells the producer actor. It reports whether it has admitted the job.
func (p *Producer) holdNew(now time.Duration, h *handshake, sequence uint64, payload Payload, options *job.Options) (admitted bool) {
	j := &Job{ID: h.id, StoreSequence: sequence, Attempt: 1, storedOrRunAt: int64(now), receipt: h.receipt}
	p.hold(now, j, payload, options)
	if admitted = j.uniqueKey() != ""; admitted {
		replaced, kept := p.admitKeyed(now, j)
		p.handshakes.noteLinks(h, replaced, kept)
	}
	p.handshakes.markStored(h, j, false)
	return admitted
}

// hold holds a job that was just stored.
func (p *Producer) hold(now time.Duration, j *Job, payload Payload, options *job.Options) {
	if !p.cfg.Complete {
		options = p.placeInMemory(now, j, options)
	}
	p.held.payloads.set(j, payload)
	p.lanes.setOptions(j, options)
	if p.held.add(j); j.linked() {
		p.tags.add(j)
	}
}

// storeCommitted continues a handshake after the queue has stored its job. It uses the store sequence and any payload
// that the queue returned, in place of those that the controller proposed.
func (p *Producer) storeCommitted(now time.Duration, h *handshake, s *StoreOutcome, options *job.Options) {
	switch j := p.held.get(h.id); {
	case j != nil:
		p.handshakes.markStored(h, j, true)
	case s.Already: // it is not held, so it has finished and does not run again
		_, dropped := p.storage.dropped[h.id]
		p.handshakes.markStored(h, p.finishedJob(h.id, s.Sequence, s.Digest, s.FirstOptions, dropped || s.Dropped, false), true)
	case s.Payload.TypeURL != "":
		p.holdNew(now, h, s.Sequence, s.Payload, options)
	default:
		p.holdNew(now, h, s.Sequence, h.payload, options)
	}
	if p.storage.queue.oneCommit { // the job still needs its StoredAck
		h.job.accepted = true
	}
}

// StoredAck completes a handshake. The job is accepted, and a new one joins the backlog.
func (p *Producer) StoredAck(now time.Duration, from Peer, session, token uint64) {
	if p.stopped || from != p.cfg.Actor || session != p.session {
		return
	}
	if !p.handshakes.wasGranted(token) {
		p.fail(StageProtocol, violation("StoredAck carries token %d, which was never granted", token))
		return
	}
	h := p.handshakes.find(token)
	if h == nil || h.state == done { // a duplicate
		return
	}
	switch {
	case h.state == granted || h.state == storing:
		p.fail(StageProtocol, violation("StoredAck for token %d came before Stored", token))
		return
	case h.state == accepting: // a duplicate
		return
	case p.cfg.Durable:
		p.accept(now, h)
	default:
		a := h.acceptance()
		p.handshakes.complete(h)
		p.admit(now, a.job)
		p.repeatConfirmation(a)
	}
	p.pump(now)
}

// accept asks the queue to record that the producer actor has acknowledged the job. If the queue is complete, the
// handshake completes at once. The record can be part of any later commit, because a stored job is not lost.
func (p *Producer) accept(now time.Duration, h *handshake) {
	j, a := h.job, h.acceptance()
	if j.accepted || j.accepting { // the commit that stored the job, or an earlier submission, covers this
		p.handshakes.complete(h)
		if j.accepted {
			p.admit(now, j)
		}
		p.repeatConfirmation(a)
		return
	}
	p.storage.accept(a)
	if p.cfg.Complete {
		p.handshakes.complete(h)
		p.admit(now, j)
		return
	}
	h.awaitAccept()
}

// acceptCommitted notes that the queue has stored an acceptance.
func (p *Producer) acceptCommitted(now time.Duration, a acceptance) {
	j := a.job
	j.accepted, j.accepting = true, false
	if h := p.handshakes.find(a.token); h != nil && h.state == accepting {
		p.handshakes.complete(h)
	}
	p.admit(now, j)
	p.repeatConfirmation(a)
}

// repeatConfirmation repeats the confirmation of a job that was done before it was submitted again.
func (p *Producer) repeatConfirmation(a acceptance) {
	if a.repeats {
		p.tellConfirmed(a.job)
	}
}

// admit adds an accepted job to the backlog, or to the timetable if it is not due yet. A second call has no effect.
func (p *Producer) admit(now time.Duration, j *Job) {
	if j.state == jobStored && p.held.has(j) {
		p.totalsOf(j).count(jobsAccepted)
		p.lanes.deadlines.watch(j)
		if p.schedule(now, j) {
			p.backlogOf(j).scheduled.add(j)
		} else {
			p.arrive(now, j)
		}
	}
}
