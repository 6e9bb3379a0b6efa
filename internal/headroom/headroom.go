// Package headroom keeps the garbage of a large heap small. By default, Go lets a heap grow to twice its live size.
package headroom

import (
	"context"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

const (
	// garbageBytes is how much garbage a heap may have. The two percentages of its live size bound that from below and above.
	garbageBytes                 = 40 << 20
	leastPercent, defaultPercent = 12, 100
)

// Limit sets the process's GOGC after each collection, unless the environment has it. When ctx ends the last value stays,
// so that the heap does not double during a shutdown.
func Limit(ctx context.Context, environment map[string]string) {
	if environment["GOGC"] == "" {
		adjust(ctx)
	}
}

func adjust(ctx context.Context) {
	if ctx.Err() != nil {
		return
	}
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	debug.SetGCPercent(percent(live[0].Value.Uint64()))
	runtime.AddCleanup(new(*byte), adjust, ctx) // the next collection frees this value
}

func percent(liveBytes uint64) int {
	return int(min(defaultPercent, max(leastPercent, 100*garbageBytes/max(1, liveBytes))))
}
