// Package queuetest is the conformance suite for durable work queues. It has at
// least one subtest for each rule of the queue contract (docs/library/queues.md).
// It tests a workpull.CompleteWorkQueue, or the rules that hold for a plain
// workpull.DurableWorkQueue. A queue with only some parts of a complete one fails:
//
//	func TestQueue(t *testing.T) {
//		queuetest.Run(t, func(t *testing.T) queuetest.Open {
//			dir := t.TempDir() // a fresh, empty store
//			return func(t *testing.T) workpull.DurableWorkQueue {
//				queue, err := myqueue.Open(dir) // a writer of it
//				if err != nil {
//					t.Fatal(err)
//				}
//				return queue
//			}
//		})
//	}
//
// The suite also requires an operation to return an error at once if its context
// is already done.
//
// Random tests use fixed seeds, except for the property tests. A failing property
// test prints its seed and a minimized history. The flags -rapid.checks and
// -rapid.seed control the property tests.
package queuetest

import (
	"context"
	"io"
	"testing"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/workpull"
)

// Open returns one more writer of a store: a new queue, as another process or
// another node would have it. Writers opened before may still be in use. A
// queue that is an io.Closer is closed by the suite, once.
type Open func(t *testing.T) workpull.DurableWorkQueue

// Factory makes a fresh, empty store and returns how to open it. What belongs
// to the store is released with t.Cleanup; the suite makes some 250.
type Factory func(t *testing.T) Open

// Run holds the queues of the factory to every rule, each in a subtest of its
// own.
func Run(t *testing.T, factory Factory) {
	for _, check := range []struct {
		name string
		test func(*store)
	}{
		{"rule 64 concurrent operations are linearizable", linearizable},
		{"rule 65 epochs ascend and fence", epochsFence},
		{"rule 65 only the latest of racing writers writes", racingWriters},
		{"rule 66 a failed load changes no ownership", failedLoad},
		{"rule 67 the state is in order", stateInOrder},
		{"rule 67 reload after every prefix", everyPrefix},
		{"rule 68 a new job proposes the next sequence", nextSequence},
		{"rule 69 a known job returns its first write", firstWrites},
		{"rule 70 marks are idempotent", idempotentMarks},
		{"rule 71 nothing is compacted too early", compaction},
		{"rule 72 the serialized queue holds no jobs", serialized},
		{"B1 jobs that are not accepted come back", unaccepted},
		{"B8 a batch is all or nothing", batchAtomic},
		{"B8 a batch goes in the order of its parts", batchOrder},
		{"B8 rule 68 a batch is given its sequences", batchSequences},
		{"B8 a batch is fenced", batchFenced},
		{"B3 progress is kept", progressKept},
		{"B3 progress is saved of all or none", progressAtomic},
		{"B3 progress of what is compacted changes nothing", progressOfCompacted},
		{"stored progress is returned", progressReturned},
		{"B3 progress is fenced", progressFenced},
		{"B3 a job that was dropped is known as that", droppedKnown},
		{"B9 a completed job is known over loads", completedKept},
		{"B9 a completed job that was dropped is known as that", completedDropped},
		{"B9 without a window the next load forgets", noWindow},
		{"B9 a short window forgets", shortWindow},
		{"an id is free after its window without a load", freeAfterWindow},
		{"B9 completion is told", completedTold},
		{"B9 the window is fenced", windowFenced},
		{"B11 payloads come in the order asked", payloadsAsked},
		{"B11 payloads of unknown jobs are a conflict", payloadsUnknown},
		{"B11 payloads are fenced", payloadsFenced},
		{"payloads end only at the limit", payloadsLimited},
		{"B11 a long backlog can be paged", longBacklog},
		{"B16 the owner loads again", ownerReloads},
		{"B16 nobody else loads again", othersDoNotReload},
		{"B16 only the latest of racing reloads writes", racingReloads},
		{"options of the first write are loaded", optionsKept},
		{"options are loaded with paged jobs", optionsPaged},
		{"metadata is written with its batch or not at all", metadataAtomic},
		{"metadata of a former job is not inherited", metadataOfReusedID},
		{"metadata of any bytes", metadataBytes},
		{"digests stay with their finished jobs", digestsKept},
		{"starts are kept over loads", startsKept},
		{"starts are fenced", startsFenced},
		{"records are kept over loads", recordsKept},
		{"records are written with their batch or not at all", recordsAtomic},
		{"records are fenced", recordsFenced},
		{"records come in order and in pages", recordsPaged},
		{"records are swept before others are written", recordsSwept},
		{"identifiers of any bytes", identifiers},
		{"large values", largeValues},
		{"contexts that are over", contextsOver},
		{"operations that are cut off can be tried again", cutOff},
		{"histories follow the model", histories},
	} {
		t.Run(check.name, func(t *testing.T) { check.test(newStore(t, factory)) })
	}
}

// store is one of the factory's, with the writers that are open.
type store struct {
	*testing.T
	factory  Factory
	enter    Open
	complete bool // known once a writer is open
	closers  map[workpull.DurableWorkQueue]io.Closer
}

func newStore(t *testing.T, factory Factory) *store {
	t.Helper()
	s := &store{T: t, factory: factory, enter: factory(t), closers: map[workpull.DurableWorkQueue]io.Closer{}}
	t.Cleanup(s.closeAll)
	return s
}

// another is a fresh store for the same subtest.
func (s *store) another() *store {
	s.Helper()
	return newStore(s.T, s.factory)
}

// open returns one more writer.
func (s *store) open() workpull.DurableWorkQueue {
	s.Helper()
	q := s.enter(s.T)
	s.keep(q)
	if _, err := workpull.AsCompleteWorkQueue(q); err != nil {
		s.Fatal(err)
	}
	s.complete = isComplete(q)
	return q
}

// keep closes the queue in the end, if it can be closed.
func (s *store) keep(q workpull.DurableWorkQueue) {
	if c, ok := q.(io.Closer); ok {
		s.closers[q] = c
	}
}

// closeAll ends the writers, as the end of their processes would.
func (s *store) closeAll() {
	s.Helper()
	for q, c := range s.closers {
		delete(s.closers, q)
		if err := c.Close(); err != nil {
			s.Errorf("close: %v", err)
		}
	}
}

// begin opens the store and loads it.
func (s *store) begin() *history {
	s.Helper()
	h := &history{tb: s.T, queue: s.open()}
	h.load()
	return h
}

// needsComplete skips the subtest for a plain queue. A writer must be open.
func (s *store) needsComplete() {
	s.Helper()
	if !s.complete {
		s.Skip("the queue is plain")
	}
}

func isComplete(q workpull.DurableWorkQueue) bool {
	_, ok := q.(workpull.CompleteWorkQueue)
	return ok
}

// bounded is a context that ends what would never end.
func bounded() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), await.Patience)
}
