package core

import (
	"cmp"
	"slices"
)

// These constants bound the results that a worker repeats until the producer acknowledges them, in bytes.
const (
	// maxUnacknowledged is the size of the unacknowledged results above which a worker starts no more jobs. A control
	// message thus carries at most this many bytes, plus one more result.
	maxUnacknowledged = 64 << 10
	// maxRepeated is the size up to which a worker repeats results even though they may still be on their way.
	maxRepeated = 1 << 10
)

// unacknowledged has the results that the producer has not acknowledged, in ascending order of their sequences.
type unacknowledged struct {
	list      []sentResult
	bytes     int
	sentBytes int    // of those that were sent
	nonce     uint64 // of the last message that carried them
	lost      bool   // a later registration was answered, so any result that is still here was lost

	postponed postponed
}

// postponed is the kind of message that a worker must send once its results are no longer in transit. Each kind also
// does the work of the lower ones.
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
		u.bytes += r.Size()
	}
}

func (u *unacknowledged) full() bool { return u.bytes > maxUnacknowledged }

// inTransit reports whether large results may still be on their way. Each control message would repeat them, which
// would burden a slow network further. So the worker sends registrations instead, and the answer shows whether the
// results have arrived.
func (u *unacknowledged) inTransit() bool { return u.sentBytes > maxRepeated && !u.lost }

// postpones reports whether a message must wait because results are in transit. If so, it records that the message is
// owed.
func (u *unacknowledged) postpones(m postponed) bool {
	if u.inTransit() {
		u.postponed = max(u.postponed, m)
	}
	return u.inTransit()
}

// registered releases the results whose sequences the answer to a registration confirms.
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
			u.bytes -= r.Size()
		}
		if arrived && r.control != 0 {
			u.sentBytes -= r.Size()
		}
		return arrived
	})
}
