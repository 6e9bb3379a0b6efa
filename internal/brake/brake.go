// Package brake slows down a producer's large transfers while its jobs have borrowed the memory of the buffers.
//
// Smaller buffers are not enough then. Each large job or result leaves several copies as garbage, and a collection takes
// long with a million jobs. Go lets the heap pass GOMEMLIMIT rather than stop the program, so the transfers have to wait.
package brake

import (
	"context"
	"runtime/debug"
	"runtime/metrics"
)

// collections is how many one transfer waits for at most. Memory that stays in use must not stop all work.
const collections = 2

// Brake is safe for concurrent use.
type Brake struct {
	squeeze func() int
	ceiling int
	turn    chan struct{} // holds a value while a caller collects
}

// New returns a brake that acts while Go's runtime holds more bytes than the ceiling, and squeeze returns more than 1.
func New(ceiling int, squeeze func() int) *Brake {
	return &Brake{squeeze: squeeze, ceiling: ceiling, turn: make(chan struct{}, 1)}
}

// Squeeze returns the number by which the shares of the buffers are divided at the moment.
func (b *Brake) Squeeze() int { return b.squeeze() }

// Engaged reports whether a transfer would wait now.
func (b *Brake) Engaged() bool { return b.squeeze() > 1 && heldBytes() > b.ceiling }

// Await returns when a transfer may begin. Its only error is that of ctx. Callers take turns, so that they begin one by
// one if collections do not help.
func (b *Brake) Await(ctx context.Context) error {
	if !b.Engaged() {
		return nil
	}
	select {
	case b.turn <- struct{}{}:
		defer func() { <-b.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	for n := 0; n < collections && b.Engaged(); n++ {
		debug.FreeOSMemory()
	}
	return nil
}

// heldBytes returns the memory that GOMEMLIMIT counts.
func heldBytes() int {
	samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(samples)
	return int(samples[0].Value.Uint64() - samples[1].Value.Uint64())
}
