package core

import (
	"math"
	"time"
)

// handshake is the state of one credit, from RequestNext to StoredAck (rule 3).
type handshake struct {
	token uint64
	state handshakeState
	id    string // once answered
	job   *Job   // once stored
	known bool   // the job existed before
	// repeats is set if the job was confirmed before Stored. The producer actor is then told so again.
	repeats bool
	// payload and receipt are kept here until the queue has stored the job.
	payload Payload
	receipt *Receipt
}

// answer completes the store, and tells the producer actor.
func (p *Producer) answer(h *handshake, job *Job, known bool) {
	h.state, h.job, h.known, h.payload, h.receipt = stored, job, known, Payload{}, nil
	h.repeats = job.state == jobFinished && !job.dropped
	p.retell(h)
}

// newJob returns the job that a handshake has stored.
func (p *Producer) newJob(now time.Duration, h *handshake, sequence uint64) *Job {
	j := &Job{ID: h.id, StoreSequence: sequence, Attempt: 1, storedOrRunAt: int64(now), receipt: h.receipt}
	p.payloads.set(j, h.payload)
	p.setOptions(j, h.receipt.options())
	return j
}

func (h *handshake) acceptance() acceptance {
	return acceptance{job: h.job, token: h.token, repeats: h.repeats}
}

type handshakeState uint8

const (
	granted   handshakeState = iota
	storing                  // the queue has not answered
	stored                   // told Stored
	accepting                // acknowledged, the queue has not answered
	done
)

// handshakes holds the open credits in token order. Tokens are contiguous, so a credit is found by its
// distance from the first. A completed credit is forgotten once all before it are complete.
type handshakes struct {
	first uint64 // token of list[0]
	list  []handshake
	open  int
	// forgotten counts the completed credits at the front of the list.
	forgotten int
	repeated  time.Duration // when the unanswered credits were last repeated
}

// last is the highest token ever granted.
func (h *handshakes) last() uint64 { return h.first + uint64(len(h.list)) - 1 }

func (h *handshakes) grant() *handshake {
	if h.first == 0 {
		h.first = 1
	}
	h.list = append(h.list, handshake{token: h.last() + 1})
	h.open++
	return &h.list[len(h.list)-1]
}

// find returns the handshake of a token that was granted, and nil when it is
// completed and forgotten.
func (h *handshakes) find(token uint64) *handshake {
	if token < h.first+uint64(h.forgotten) {
		return nil
	}
	return &h.list[token-h.first]
}

func (h *handshakes) wasGranted(token uint64) bool {
	return token > 0 && h.first > 0 && token <= h.last()
}

func (h *handshakes) complete(at *handshake) {
	at.state, at.id, at.job = done, "", nil
	h.open--
	for h.forgotten < len(h.list) && h.list[h.forgotten].state == done {
		h.forgotten++
	}
	// Compacting only when half of the list is forgotten keeps the cost per job constant.
	if n := h.forgotten; 2*n >= len(h.list) {
		h.first, h.forgotten, h.list = h.first+uint64(n), 0, h.list[:copy(h.list, h.list[n:])]
	}
}

func (h *handshakes) each(f func(*handshake)) {
	for i := range h.list {
		if h.list[i].state != done {
			f(&h.list[i])
		}
	}
}

// openCredits asks the producer actor for as many jobs as are wanted (rule 4, B7, B8).
func (p *Producer) openCredits() {
	for p.handshakes.open < min(p.cfg.Credits, p.creditsWanted()) {
		p.retell(p.handshakes.grant())
	}
}

// creditsWanted returns how many credits may be open. Without a limit, the backlog may cover the demand and the store-ahead.
// Delayed jobs and those that wait for another pod use up store-ahead, because they take memory too.
func (p *Producer) creditsWanted() int {
	switch {
	case p.Gate != nil: // the producer actor has reserved a place for each job
		return p.cfg.Credits
	case p.Limited: // one is for scheduled jobs and small groups
		return max(1, p.cfg.StoreAhead-p.counted())
	}
	return max(0, p.cfg.StoreAhead-len(p.delayed)-p.retries.length()) + p.demand - (p.length() - p.retries.length())
}

// gatedRetry is how often the credits of a controller with a gate are repeated. All of them are open at rest.
const gatedRetry = 5 * time.Second

// retellAll repeats at a tick what the producer actor has not answered.
func (p *Producer) retellAll(now time.Duration) {
	credits := p.Gate == nil || now-p.handshakes.repeated >= gatedRetry
	if credits {
		p.handshakes.repeated = now
	}
	p.handshakes.each(func(h *handshake) {
		if credits || h.state != granted {
			p.retell(h)
		}
	})
}

// retell sends the message of a handshake that the producer actor has not answered (rules 5, 14, 17).
func (p *Producer) retell(h *handshake) {
	switch h.state {
	case granted:
		p.emit(Effect{Kind: RequestNext, Session: p.session, Token: h.token})
	case stored:
		p.emit(Effect{Kind: Stored, Session: p.session, Token: h.token, Job: h.job, Known: h.known})
	}
}

// Produced is the producer actor's answer to a RequestNext. Payload is a
// snapshot that nobody changes any more (rule 10). The receipt may be nil.
func (p *Producer) Produced(now time.Duration, from Peer, session, token uint64, id string, payload Payload, receipt *Receipt) {
	if p.stopped || from != p.cfg.Actor || session != p.session { // rule 6
		return
	}
	if !p.handshakes.wasGranted(token) { // rule 9
		p.fail(StageProtocol, violation("Produced %q carries token %d, which was never granted", id, token))
		return
	}
	h := p.handshakes.find(token)
	switch {
	case h == nil || h.state == done: // rule 8
		return
	case h.state != granted && h.id != id: // rule 9
		p.fail(StageProtocol, violation("token %d was answered with %q before and with %q now", token, h.id, id))
		return
	case h.state != granted: // rule 7
		return
	}
	h.id, h.payload, h.receipt = id, payload, receipt
	switch job := p.heldOrRemembered(now, id); {
	case job != nil:
		p.answer(h, job, true)
	case p.storage.durable:
		h.state = storing
		p.storage.stores = append(p.storage.stores, token)
		p.writeNext(now)
	case p.cursor == math.MaxUint64: // rule 19
		p.fail(StageProtocol, ErrExhausted)
	default:
		p.cursor++
		job = p.newJob(now, h, p.cursor)
		p.hold(job)
		p.answer(h, job, false)
	}
}

// StoredAck completes a handshake. The job is accepted, and a new one joins the backlog (rule 16).
func (p *Producer) StoredAck(now time.Duration, from Peer, session, token uint64) {
	if p.stopped || from != p.cfg.Actor || session != p.session { // rule 15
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
	case p.storage.durable:
		p.accept(now, h)
	default:
		a := h.acceptance()
		p.handshakes.complete(h)
		p.admit(now, a.job)
		p.repeatConfirmation(a)
	}
	p.pump(now)
}
