package core

import (
	"cmp"
	"slices"
)

// Bounds of the results that a worker repeats, in bytes.
const (
	// maxUnacknowledged is how much a worker may have to repeat before it starts no more jobs. So a control
	// message has at most this much and one more result.
	maxUnacknowledged = 64 << 10
	// maxRepeated is how much a worker repeats while it may still be on its way.
	maxRepeated = 1 << 10
)

// unacknowledged are the results that a worker repeats, in ascending order.
type unacknowledged struct {
	list      []sentResult
	bytes     int
	sentBytes int    // of those that were sent
	nonce     uint64 // of the last message that carried them
	lost      bool   // the answer to a later registration has come, and no acknowledgement

	postponed postponed
}

// postponed is the message that a worker has to send when its results are no longer in transit. Each includes those before it.
type postponed uint8

const (
	postponedAck postponed = iota + 1
	postponedRequest
	postponedResend
)

type sentResult struct {
	SequenceResult
	control uint64 // the first control message that carried it, 0 before
}

func (u *unacknowledged) add(sequence uint64, r *Result) {
	if r != nil {
		u.list = append(u.list, sentResult{SequenceResult: SequenceResult{sequence, r}})
		u.bytes += r.size()
	}
}

func (u *unacknowledged) full() bool { return u.bytes > maxUnacknowledged }

// inTransit reports whether large results may be on their way. Each control message would repeat them, and
// slow a slow network further. So the worker only registers, and the answer shows whether they have arrived.
func (u *unacknowledged) inTransit() bool { return u.sentBytes > maxRepeated && !u.lost }

// postpones reports whether a message has to wait, and notes it then.
func (u *unacknowledged) postpones(m postponed) bool {
	if u.inTransit() {
		u.postponed = max(u.postponed, m)
	}
	return u.inTransit()
}

// registered takes the answer to a registration. A producer that is older than results acknowledges them only so.
func (u *unacknowledged) registered(g Grant) {
	u.release(0, g.Confirmed)
	u.lost = g.Nonce > u.nonce
}

// addTo adds all results to a control message.
func (u *unacknowledged) addTo(m *Control) {
	u.sentBytes, u.nonce, u.lost = u.bytes, m.Nonce, false
	if m.Kind != Ack || u.postponed == postponedAck {
		u.postponed = 0
	}
	for i := range u.list {
		r := &u.list[i]
		r.control = cmp.Or(r.control, m.Number)
		m.Results = append(m.Results, r.SequenceResult)
	}
}

// release removes the results that a control message up to that number has carried, and those up to
// a sequence that the producer has confirmed.
func (u *unacknowledged) release(control, confirmed uint64) {
	u.list = slices.DeleteFunc(u.list, func(r sentResult) bool {
		arrived := r.control != 0 && r.control <= control || r.Sequence <= confirmed
		if arrived {
			u.bytes -= r.size()
		}
		if arrived && r.control != 0 {
			u.sentBytes -= r.size()
		}
		return arrived
	})
}
