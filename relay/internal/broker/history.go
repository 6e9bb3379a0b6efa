package broker

import (
	"hash/maphash"
	"time"

	"github.com/workpull/operator/relay/internal/relay"
)

const (
	// A history keeps a message until historySize more have passed, or the relay has worked for historyTime, and at most
	// twice as long. That is still less than the shortest deduplication window that a source may have.
	historySize = 8 * MaxWindow
	historyTime = 2 * time.Minute
)

// history has the latest messages that became jobs. A broker that crashes can forget their removal, and deliver them again
// after the producer has forgotten their ids. The history outlasts such an outage, because it ages only while the relay works.
type history struct {
	seed         maphash.Seed
	newer, older map[trace]struct{}
	newerAge     time.Duration
}

// trace has hashes of the message, so that another message with the same id still reaches the producer.
type trace struct {
	id             string
	body, metadata uint64
}

func newHistory() *history { return &history{seed: maphash.MakeSeed(), newer: map[trace]struct{}{}} }

func (h *history) traceOf(m *relay.Message, brokerID string) trace {
	return trace{m.ID, maphash.Bytes(h.seed, m.Body), maphash.Comparable(h.seed, [...]string{m.Header, m.Options["group"], brokerID})}
}

func (h *history) add(m *relay.Message, brokerID string) {
	if h.newer[h.traceOf(m, brokerID)] = struct{}{}; len(h.newer) >= historySize {
		h.rotate()
	}
}

func (h *history) has(m *relay.Message, brokerID string) bool {
	t := h.traceOf(m, brokerID)
	_, newer := h.newer[t]
	_, older := h.older[t]
	return newer || older
}

func (h *history) age(worked time.Duration) {
	if h.newerAge += worked; h.newerAge >= historyTime {
		h.rotate()
	}
}

func (h *history) rotate() { h.newer, h.older, h.newerAge = map[trace]struct{}{}, h.newer, 0 }
