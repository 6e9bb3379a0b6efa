package core

import "slices"

// transit has the payloads of a binding that its worker may still receive. The worker asks for what it
// lacks after each registration, and on a slow link that includes jobs which are on their way. So a payload
// is sent again only if its send had ended before the registration. The sends end in their order.
// A payload that is not large counts no bytes: it shares its outbox with the answer, and arrives before that.
type transit struct {
	list         []transfer
	begun, ended uint64 // bytes of all sends
}

type transfer struct {
	sequence uint64
	end      uint64 // the value of ended after this send
}

// begin adds a send, and forgets the first ones if they are confirmed.
func (t *transit) begin(sequence uint64, bytes int, confirmed uint64) {
	for len(t.list) > 0 && t.list[0].sequence <= confirmed {
		t.list = t.list[1:]
	}
	t.begun += uint64(bytes)
	t.list = append(t.list, transfer{sequence, t.begun})
}

// registered forgets the sends that have ended. The answer to the registration arrives after them.
func (t *transit) registered() {
	t.list = slices.DeleteFunc(t.list, func(x transfer) bool { return x.end <= t.ended })
}

// mayArrive reports whether the worker's request for a sequence can be older than its arrival.
func (t *transit) mayArrive(sequence uint64) bool {
	return slices.ContainsFunc(t.list, func(x transfer) bool { return x.sequence == sequence })
}

func (t *transit) underWay(sequence uint64) bool {
	return slices.ContainsFunc(t.list, func(x transfer) bool { return x.sequence == sequence && x.end > t.ended })
}
