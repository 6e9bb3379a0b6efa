package stock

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

// limitGarbage keeps the garbage of a large heap small. By default, Go lets a heap grow to twice its live size, and
// ignores the container's limit. It sets GOGC after each collection, and GOMEMLIMIT once, unless the environment has them.
// When ctx ends the last values stay, so that the heap does not double during a shutdown.
func limitGarbage(ctx context.Context, environment map[string]string, memoryLimit int) {
	if environment["GOMEMLIMIT"] == "" && memoryLimit > 0 {
		debug.SetMemoryLimit(int64(memoryLimit) / 5 * 4) // the rest is for the program's code and the kernel's buffers
	}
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
