package producer

import (
	"crypto/rand"
	"time"

	"github.com/workpull/operator/queue/memory"
	"github.com/workpull/operator/workpull"
)

const (
	// memoryWindow is how long the memory queue knows a finished job, unless results are kept for longer.
	memoryWindow = time.Hour
	// memoryResults is the room of its results, in bytes.
	memoryResults = 64 << 20
)

// memoryStore names the store of a process's memory queue.
type memoryStore string

func newMemoryStore() memoryStore { return memoryStore(rand.Text()) }

func (s memoryStore) open() durable { return &memoryQueue{memory.NewBounded(string(s))} }

// drop frees the jobs for good.
func (s memoryStore) drop() { memory.Drop(string(s)) }

type memoryQueue struct{ *memory.Queue }

// Close keeps the jobs for the next dispatcher.
func (*memoryQueue) Close() error { return nil }

// memoryOptions returns the options that bound the memory queue.
func memoryOptions(s *Settings) []workpull.ProducerOption {
	history := int64(s.budget().History)
	return []workpull.ProducerOption{
		workpull.WithReliableQueueInMemory(),
		workpull.WithReliableDeduplicationWindow(memoryWindow),
		workpull.WithReliableRecords(workpull.RecordLimits{Age: s.History, Room: func(int64) int64 { return history }, ResultRoom: memoryResults}),
	}
}
