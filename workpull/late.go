package workpull

import (
	"slices"

	"github.com/workpull/operator/workpull/internal/codec"
	"github.com/workpull/operator/workpull/internal/core"
)

// tellLate is how often a late outcome is told: once when it comes, and again
// after the registrations that follow.
const tellLate = 3

// lates are late outcomes that may not have arrived yet. Nobody asks
// for one, and what waits in an outbox is thrown away after a failed send: a
// worker that was cut off has one on its way as likely as not. The producer
// takes each once.
type lates []lateTold

type lateTold struct {
	*late
	times int
}

// add sends a new one and remembers it. The list is bounded: when it holds twice as many
// as a worker repeats to one producer, the older half is dropped.
func (l *lates) add(c *consumerController, to core.Peer, m *late) {
	if most := 2 * core.Outcomes(c.endpoint.spec.consumer.Window); len(*l) >= most {
		*l = slices.Delete(*l, 0, most/2)
	}
	m.tell(c, to)
	*l = append(*l, lateTold{late: m, times: 1})
}

func (m *late) tell(c *consumerController, to core.Peer) {
	c.send(to, m, func() protoMessage { return codec.EncodeLate(c.node.now(), m.Outcome) })
}

// tell tells each once more, and forgets those that were told often enough.
func (l *lates) tell(c *consumerController, to core.Peer) {
	kept := (*l)[:0]
	for _, m := range *l {
		m.tell(c, to)
		if m.times++; m.times < tellLate {
			kept = append(kept, m)
		}
	}
	*l = kept
}
