// Package brake slows down a producer's large transfers near its memory limit, and also its fast submissions while its jobs
// have borrowed the memory of the buffers.
//
// Smaller buffers are not enough then. Each large job or result leaves several copies as garbage, and a collection takes
// long with a million jobs. Go lets the heap pass GOMEMLIMIT rather than stop the program, so the transfers have to wait.
package brake

import (
	"context"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

const (
	// collections is how many one transfer waits for at most. Memory that stays in use must not stop all work.
	collections = 3
	// A transfer above largeBytes has memory set aside for the copies that it will make. Otherwise several could begin just
	// below the ceiling.
	largeBytes, copies = 1 << 20, 6
)

// Brake is safe for concurrent use.
type Brake struct {
	squeeze func() int
	ceiling int
	turn    chan struct{} // holds a value while a caller collects

	mu       sync.Mutex
	expected int // the bytes that were set aside since the collection with the number cycle
	cycle    uint64
}

// New returns a brake that acts while Go's runtime would hold more bytes than the ceiling. It slows down small transfers
// only while squeeze returns more than 1.
func New(ceiling int, squeeze func() int) *Brake {
	return &Brake{squeeze: squeeze, ceiling: ceiling, turn: make(chan struct{}, 1)}
}

// Squeeze returns the number by which the shares of the buffers are divided at the moment.
func (b *Brake) Squeeze() int { return b.squeeze() }

// MayDelay reports whether Await may have to wait for a transfer of a size in bytes.
func (b *Brake) MayDelay(bytes int) bool { return need(bytes) > 0 || b.squeeze() > 1 }

// Await returns when a transfer of a size in bytes may begin. Its only error is that of ctx. Callers take turns, so that
// they begin one by one if collections do not help.
func (b *Brake) Await(ctx context.Context, bytes int) error {
	if !b.MayDelay(bytes) || need(bytes) == 0 && b.fits(0) {
		return nil
	}
	select {
	case b.turn <- struct{}{}:
		defer func() { <-b.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	// A later collection frees only what others have finished with, so each one halves the demand. A small transfer has none.
	for n := 0; n < collections && (n == 0 || need(bytes) > 0) && !b.fits(need(bytes)>>n); n++ {
		debug.FreeOSMemory()
	}
	b.expect(need(bytes))
	return nil
}

// need returns the memory that is set aside for a transfer.
func need(bytes int) int {
	if bytes <= largeBytes {
		return 0
	}
	return copies * bytes
}

func (b *Brake) fits(bytes int) bool { return b.expect(0)+bytes <= b.ceiling }

// expect sets bytes aside until the next collection ends. It returns all such bytes, plus the memory that GOMEMLIMIT counts.
func (b *Brake) expect(bytes int) int {
	samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}, {Name: "/gc/cycles/total:gc-cycles"}}
	b.mu.Lock()
	defer b.mu.Unlock()
	metrics.Read(samples)
	if cycle := samples[2].Value.Uint64(); cycle != b.cycle {
		b.cycle, b.expected = cycle, 0
	}
	b.expected += bytes
	return int(samples[0].Value.Uint64()-samples[1].Value.Uint64()) + b.expected
}
