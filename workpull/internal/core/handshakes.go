package core

import (
	"fmt"
	"slices"
	"time"
)

// handshakes has the submissions that are under way. A handshake has four messages: the controller grants a credit
// with RequestNext, the producer actor answers with Produced, the controller reports Stored, and the actor sends StoredAck.
//
// Each credit has a token. The tokens are contiguous, so a handshake is found by its distance from the first.
// A completed handshake is forgotten once all before it are complete.
type handshakes struct {
	out     *effects
	session uint64

	first     uint64 // token of list[0]
	list      []handshake
	open      int // handshakes that are not complete
	forgotten int // completed handshakes at the front of the list
	withheld  []withheldReceipt
	repeated  time.Duration // when the unanswered credits were last repeated
}

// handshake is the state of one credit, from RequestNext to StoredAck.
type handshake struct {
	token    uint64
	state    handshakeState
	id       string // once the producer actor has answered
	job      *Job   // once stored
	known    bool   // the job existed before
	withheld bool   // see withheldReceipt
	links    *KeyLinks
	isNew    bool // the job repeats no member of its set
	// repeats is set if the job was already done when Stored was sent. The producer actor then gets DeliveryConfirmed
	// again.
	repeats bool
	// payload and receipt are kept here until the queue has stored the job.
	payload Payload
	receipt *Receipt
}

type handshakeState uint8

const (
	granted   handshakeState = iota // the producer actor was sent RequestNext
	storing                         // the queue has not stored the job yet
	stored                          // the producer actor was sent Stored
	accepting                       // it has acknowledged, and the queue has not stored that yet
	done
)

// produced records the job with which the producer actor has used a credit.
func (h *handshake) produced(id string, payload Payload, receipt *Receipt) {
	h.state, h.id, h.payload, h.receipt = storing, id, payload, receipt
}

// withheldReceipt is a handshake whose Stored is not sent before the queue has the drop of the job that it reports as replaced.
type withheldReceipt struct {
	token    uint64
	replaced *Job
}

// noteLinks records the earlier jobs of its unique key that a new job has replaced and kept. Either can be nil.
func (h *handshakes) noteLinks(at *handshake, replaced, kept *Job) {
	if replaced == nil && kept == nil {
		return
	}
	if at.links = new(KeyLinks); kept != nil {
		at.links.Kept = kept.ID
	}
	if replaced != nil {
		if at.links.Replaced, at.withheld = replaced.ID, replaced.state != jobFinished; at.withheld {
			h.withheld = append(h.withheld, withheldReceipt{at.token, replaced})
		}
	}
}

// sendWithheld sends the receipts whose replaced jobs are dropped for good.
func (h *handshakes) sendWithheld(dropped func(*Job) bool) {
	h.withheld = slices.DeleteFunc(h.withheld, func(w withheldReceipt) bool {
		at := h.find(w.token)
		if at != nil && dropped(w.replaced) {
			at.withheld = false
			h.send(at)
		}
		return at == nil || !at.withheld
	})
}

func (h *handshake) markNew() { h.isNew = true }

// awaitAccept keeps the handshake open until the queue has stored its acknowledgement.
func (h *handshake) awaitAccept() { h.state = accepting }

func (h *handshake) acceptance() acceptance {
	return acceptance{job: h.job, token: h.token, repeats: h.repeats}
}

// last returns the highest token ever granted.
func (h *handshakes) last() uint64 { return h.first + uint64(len(h.list)) - 1 }

// grantUpTo grants credits until n are open.
func (h *handshakes) grantUpTo(n int) {
	for h.open < n {
		h.first = max(h.first, 1)
		h.list = append(h.list, handshake{token: h.last() + 1})
		h.open++
		h.send(&h.list[len(h.list)-1])
	}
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

// markStored completes the store of a job, and tells the producer actor. Known is set if the job existed before.
func (h *handshakes) markStored(at *handshake, j *Job, known bool) {
	at.state, at.job, at.known, at.payload, at.receipt = stored, j, known, Payload{}, nil
	at.repeats = j.state == jobFinished && !j.dropped
	h.send(at)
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

// repeat sends again what the producer actor has not answered. Credits are repeated at most once in an interval.
func (h *handshakes) repeat(now, interval time.Duration) {
	credits := interval == 0 || now-h.repeated >= interval
	if credits {
		h.repeated = now
	}
	for i := range h.list {
		if at := &h.list[i]; credits || at.state != granted {
			h.send(at)
		}
	}
}

// send sends the message to which the producer actor owes an answer, if there is one.
func (h *handshakes) send(at *handshake) {
	switch {
	case at.state == granted:
		h.out.add(Effect{Kind: RequestNext, Session: h.session, Token: at.token})
	case at.state == stored && !at.withheld:
		h.out.add(Effect{Kind: Stored, Session: h.session, Token: at.token, Job: at.job, Known: at.known, KeyLinks: at.links})
	}
}

// check recounts the open credits, and compares them with their limit.
func (h *handshakes) check(limit int) error {
	open := 0
	for i := range h.list {
		if h.list[i].state != done {
			open++
		}
	}
	if open != h.open || open > limit {
		return fmt.Errorf("%d credits are open, counted %d, at most %d may be", h.open, open, limit)
	}
	return nil
}
