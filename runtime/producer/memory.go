package producer

import (
	"math"
	"strconv"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/node"
)

// leastMemoryLimit is the lowest limit that can be set, in bytes. It catches a limit that was given in mebibytes by
// mistake.
const leastMemoryLimit = 32 << 20

// completeMemoryLimit sets a missing memory limit to that of the container or the machine, whichever is lower. The
// limit stays 0 if neither reports one.
func (s *Settings) completeMemoryLimit() error {
	if s.MemoryLimit != 0 && s.MemoryLimit < leastMemoryLimit {
		return &node.SettingError{Setting: podenv.MemoryLimit, Value: strconv.Itoa(s.MemoryLimit), Want: "a number of bytes of at least 32 MiB, such as 536870912, or 0"}
	}
	if s.MemoryLimit != 0 {
		return nil
	}
	for _, find := range []memlimit.Provider{memlimit.FromCgroup, memlimit.FromSystem} {
		if bytes, err := find(); err == nil && bytes < math.MaxInt && (s.MemoryLimit == 0 || int(bytes) < s.MemoryLimit) {
			s.MemoryLimit = max(int(bytes), leastMemoryLimit)
		}
	}
	return nil
}

func (s *Settings) budget() budget.Budget {
	if s.Queue == podenv.QueueMemory {
		return budget.Of(s.MemoryLimit).WithoutQueue()
	}
	return budget.Of(s.MemoryLimit)
}
