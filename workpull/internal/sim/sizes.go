package sim

import (
	"time"

	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/workpull/internal/core"
)

// This file gives jobs sizes, and holds the controller to its budget.

const (
	boundsMemory = "memory is bounded"
	// largestPayload is in bytes. The budgets below hold a few of them.
	largestPayload = 32 << 10
)

// budget returns the controller's budget. Without large payloads, the page sets how many are in memory.
func (w *World) budget() budget.Budget {
	b := budget.Of(0)
	if b.Payloads = 8 * w.opt.Page; w.opt.Sizes {
		b.Payloads, b.Sending, b.Slot = min(b.Payloads, 6*largestPayload), 3*largestPayload, largestPayload
	}
	if w.opt.Tight {
		b.Limit, b.Jobs, b.Loan = 32<<10, 4<<10, 12<<10
	}
	return b
}

// payloadOf returns a payload that begins with the job's id. Large and tiny ones come in runs, and mixed.
func (w *World) payloadOf(number int, id string) []byte {
	size := len(id)
	if w.opt.Sizes {
		run, own := draw(w.opt.Seed, Key{placeConfig, uint32(1<<16 + number/30)}), draw(w.opt.Seed, Key{placeConfig, uint32(1<<17 + number)})
		if own.below(8) < []uint64{0, 1, 8}[run.below(3)] {
			size = largestPayload >> own.below(5)
		}
	}
	return append(make([]byte, 0, size), id...)[:size]
}

// within ends a page with the payload at which the sizes reach a limit.
func (w *World) within(payloads []core.Payload, limit int) []core.Payload {
	for i, p := range payloads {
		if limit -= len(p.Value); limit <= 0 && i+1 < len(payloads) {
			w.Seen[ShortPages]++
			return payloads[:i+1]
		}
	}
	return payloads
}

// sends are the large payloads on their way to workers.
type sends struct {
	bytes  int
	byHost map[int32]int
	freeAt map[int32]time.Duration // when a host's link has carried all that it has
}

// beginSend counts a payload, and checks that there was room for it.
func (w *World) beginSend(e *core.Effect) {
	b, bytes, s := w.bindings[e.Binding-1], e.Delivery.Payload.SendingBytes(), &w.sends
	if b.process.local || bytes == 0 {
		return
	}
	if s.byHost == nil {
		s.byHost, s.freeAt = map[int32]int{}, map[int32]time.Duration{}
	}
	host, limit := w.hosts[b.address], w.core.Budget.Sending
	if s.bytes >= limit || s.byHost[host] >= limit/12 {
		w.fail(boundsMemory, "%s is sent while %d bytes are on their way, %d of them to its host", e.Delivery.ID, s.bytes, s.byHost[host])
	}
	s.bytes, s.byHost[host] = s.bytes+bytes, s.byHost[host]+bytes
	if s.bytes >= limit {
		w.Seen[SendingFull]++
	}
}

// endSend takes the binding and the bytes that carry has packed.
func (w *World) endSend(packed uint64) {
	b, bytes := w.bindings[packed>>32-1], int(uint32(packed))
	host := w.hosts[b.address]
	w.sends.bytes, w.sends.byHost[host] = w.sends.bytes-bytes, w.sends.byHost[host]-bytes
	w.core.Sent(w.now, hostName(host), b.id, bytes)
}

// judgeSlot: when a worker gets a third job or a later one, the earlier ones were within the budget of a slot.
func (w *World) judgeSlot(b *binding) {
	if !w.opt.Sizes {
		return
	}
	held, bytes := 0, 0
	for seq := b.last - 1; seq > 0 && b.last-seq < uint64(w.opt.Window); seq-- {
		j := &w.jobs[b.entry(seq).job]
		if s, _ := w.core.Explain(j.id); s.Binding == b.id && s.Sequence == seq && (seq > 1 || b.adopted == nil) {
			held, bytes = held+1, bytes+len(j.payload)
		}
	}
	if held >= 2 && bytes >= w.core.Budget.Slot {
		w.fail(boundsMemory, "binding %d gets another job while it holds %d of %d bytes", b.id, held, bytes)
	}
}

// judgePayloads: the payloads in memory are within the budget, whatever the jobs' sizes and states are.
func (w *World) judgePayloads() {
	if w.core.Overdrawn() {
		w.Seen[Overdrawn]++
	}
	if held := w.core.PayloadBytes(); w.opt.complete() && held > w.core.Budget.Payloads {
		w.fail(boundsMemory, "%d bytes of payloads are in memory, wanted at most %d", held, w.core.Budget.Payloads)
	}
}
