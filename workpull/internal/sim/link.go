package sim

import (
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// Large payloads and results take time by their size. Small messages overtake a payload. They wait behind a
// result, and the worker's outbox repeats a registration meanwhile.

const (
	sentOnce = "bytes are not sent over and over"
	// slowLink takes longer than a lease for a few payloads, or for one large result.
	slowLink = 16 << 10
	// A link carries results so many times as fast as payloads, which are smaller here.
	resultSpeed = 4
	// largeSend is the size from which an outbox watches a send's progress.
	largeSend = 4 << 10
)

// copies has the time at which the last copy of each payload or result arrives, by its sequence.
type copies map[uint64]time.Duration

// note checks that no copy is on its way. Without faults, there was none at all.
func (c *copies) note(w *World, what string, sequence uint64, arrival time.Duration) {
	if last, sent := (*c)[sequence]; sent && (w.now < last || w.opt.Faulty == 0) {
		w.fail(sentOnce, "%s of sequence %d is sent again, and its last copy arrives at %s", what, sequence, last)
	}
	if *c == nil {
		*c = copies{}
	}
	(*c)[sequence] = arrival
}

// carry returns how long the link takes for the payloads of a message, and has the controller told of the send's end.
// All hosts share a slow link.
func (w *World) carry(b *binding, m *message) time.Duration {
	bytes, link := 0, w.hosts[b.address]
	for _, d := range m.jobs {
		bytes += d.Payload.SendingBytes()
	}
	if bytes == 0 {
		return 0
	}
	if w.opt.Link == slowLink {
		link = 0
	}
	end := max(w.now, w.sends.freeAt[link]) + time.Duration(bytes)*time.Second/time.Duration(w.opt.Link)
	w.sends.freeAt[link] = end
	if b.process.unreachable(w.now) { // it makes no progress
		end = w.now + sendDeadline
	}
	b.carried = max(b.carried, end)
	for _, d := range m.jobs {
		b.payloads.note(w, "the payload", d.Sequence, b.carried)
	}
	w.at(b.carried-w.now, sendEnded, producerParty, b.id<<32|uint64(bytes), nil)
	return b.carried - w.now
}

// uplink is the outbox of a worker.
type uplink struct {
	heldUntil     time.Duration // when its last large send ends
	registrations []sentRegistration
}

type sentRegistration struct {
	core.Registration
	at time.Duration
}

// upload returns how long a worker's message takes for its bytes, once those before it have arrived.
func (w *World) upload(v *process, m *message) (took time.Duration) {
	if w.opt.Link != slowLink {
		return 0
	}
	u, bytes := &v.uplink, 0
	if w.now < u.heldUntil && (m.kind == core.SendRegister || m.control != nil && m.control.Kind == core.Ack) {
		w.beat(v)
	}
	begin := max(w.now, v.lastOut)
	switch {
	case m.kind == core.SendRegister:
		u.registrations = append(u.registrations, sentRegistration{m.reg, begin})
	case m.kind == core.SendControl:
		for _, r := range m.control.Results {
			bytes += len(r.Body)
		}
	case m.outcome != nil && m.outcome.Result != nil:
		bytes = len(m.outcome.Result.Body)
	}
	if bytes >= largeSend {
		took = time.Duration(bytes) * time.Second / (resultSpeed * slowLink)
		u.heldUntil = begin + took
	}
	// An announcement cannot wait. A fault can let a registration overtake results, which then seem lost.
	if c := m.control; c != nil && !c.Announce && w.opt.Faulty == 0 {
		for _, r := range c.Results {
			if len(r.Body) >= largeSend {
				w.bindings[c.Binding-1].results.note(w, "the result", r.Sequence, u.heldUntil)
			}
		}
	}
	return took
}

// beat repeats the last registration that has left the outbox.
func (w *World) beat(v *process) {
	u := &v.uplink
	for len(u.registrations) > 1 && u.registrations[1].at <= w.now {
		u.registrations = u.registrations[1:]
	}
	if len(u.registrations) > 0 && u.registrations[0].at <= w.now {
		m := w.mail(core.SendRegister)
		m.reg, m.nonce = u.registrations[0].Registration, u.registrations[0].Nonce
		m.from, m.to, m.place = peerOf(v.address), v.address, w.place
		w.at(time.Millisecond, arriveAtProducer, producerParty, 0, m)
	}
}

// linkTime bounds how long a link takes for the payloads and results of some jobs.
func (w *World) linkTime(jobs int) time.Duration {
	if w.opt.Link != slowLink {
		return 0
	}
	return time.Duration(jobs) * time.Second * (largestPayload + resultLimit/8/resultSpeed) / slowLink
}
