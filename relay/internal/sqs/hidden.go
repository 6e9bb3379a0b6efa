package sqs

import (
	"hash/maphash"
	"maps"
	"sync"
	"time"

	"github.com/workpull/operator/internal/relaystatus"
)

// hideTime is how long a message that is set aside in its own queue stays invisible. Then it is submitted again.
const hideTime = time.Hour

// hidden counts the messages that this relay has set aside in their own queue. It forgets one when its time is over,
// because it may have been deleted since. It is safe for concurrent use.
type hidden struct {
	seed maphash.Seed

	mu    sync.Mutex
	until map[uint64]int64 // in Unix seconds, by the hash of the message's id
}

func newHidden() *hidden { return &hidden{seed: maphash.MakeSeed(), until: map[uint64]int64{}} }

func (h *hidden) add(id string, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.until) < relaystatus.MaxCount {
		h.until[maphash.String(h.seed, id)] = now.Add(hideTime).Unix()
	}
}

// forget is called for each message that is received.
func (h *hidden) forget(id string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.until, maphash.String(h.seed, id))
}

func (h *hidden) count(now time.Time) int64 {
	const slack = time.Minute // for a message to come again, so that the count does not drop each hour
	h.mu.Lock()
	defer h.mu.Unlock()
	over := now.Add(-slack).Unix()
	maps.DeleteFunc(h.until, func(_ uint64, until int64) bool { return until < over })
	return int64(len(h.until))
}
