package workpull

import (
	"fmt"
	"strings"
)

// CompleteWorkQueue is a queue that stores everything that a controller knows of its jobs. A queue has all of its parts,
// or is a plain DurableWorkQueue with none of them. A wrapper embeds this interface, and overrides what it needs.
type CompleteWorkQueue interface {
	BatchWorkQueue
	PagingWorkQueue
	AttemptWorkQueue
	FailureWorkQueue
	DeduplicatingWorkQueue
	DigestWorkQueue
	MetadataWorkQueue
	RecordWorkQueue
	RateLimitWorkQueue
	ConditionalWorkQueue
}

// AsCompleteWorkQueue returns the queue as a complete one, or nil if it is plain. The error is an *OptionError for a
// queue that has only some parts of CompleteWorkQueue, and names the others.
func AsCompleteWorkQueue(queue DurableWorkQueue) (CompleteWorkQueue, error) {
	parts := []struct {
		name string
		has  bool
	}{
		{"BatchWorkQueue", is[BatchWorkQueue](queue)},
		{"PagingWorkQueue", is[PagingWorkQueue](queue)},
		{"AttemptWorkQueue", is[AttemptWorkQueue](queue)},
		{"FailureWorkQueue", is[FailureWorkQueue](queue)},
		{"DeduplicatingWorkQueue", is[DeduplicatingWorkQueue](queue)},
		{"DigestWorkQueue", is[DigestWorkQueue](queue)},
		{"MetadataWorkQueue", is[MetadataWorkQueue](queue)},
		{"RecordWorkQueue", is[RecordWorkQueue](queue)},
		{"RateLimitWorkQueue", is[RateLimitWorkQueue](queue)},
		{"ConditionalWorkQueue", is[ConditionalWorkQueue](queue)},
	}
	var lacks []string
	for _, part := range parts {
		if !part.has {
			lacks = append(lacks, part.name)
		}
	}
	complete, ok := queue.(CompleteWorkQueue)
	if !ok && len(lacks) < len(parts) {
		return nil, &OptionError{
			Option: "WithReliableDurableWorkQueue", Got: fmt.Sprintf("a %T, which lacks %s", queue, strings.Join(lacks, ", ")),
			Want: "a CompleteWorkQueue, or a plain DurableWorkQueue with none of its other parts",
		}
	}
	return complete, nil
}

func is[Part any](queue DurableWorkQueue) bool {
	_, ok := queue.(Part)
	return ok
}

// plainQueue reports whether the endpoint has a queue that stores only the ids and payloads of jobs.
func (s *spec) plainQueue() bool { return s != nil && s.queue != nil && s.store == nil }

// refusePlain returns an error that wraps unsupported if the endpoint has a plain queue.
func (s *spec) refusePlain(unsupported error) error {
	if s.plainQueue() {
		return fmt.Errorf("%w: %T is no CompleteWorkQueue", unsupported, s.queue)
	}
	return nil
}
