package main

import (
	"math"
	"os"
	"runtime/debug"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// memoryPerByte is how much memory the relay allows for each byte of its largest message. It holds several encodings of
// that message at once, and the rest of its batch.
const memoryPerByte = 16

// fitContainer keeps the garbage within the container's memory limit, which Go ignores. It returns the size of the
// largest message that fits, or 0 without a limit. A larger one would end the relay again after each restart.
func fitContainer() (largestMessage int64) {
	limit, err := memlimit.FromCgroup()
	if err != nil || limit > math.MaxInt64 {
		return 0
	}
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(int64(limit) / 5 * 4) // the rest is for the program's code and the kernel's buffers
	}
	return int64(limit) / memoryPerByte
}
