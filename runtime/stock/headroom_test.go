package stock

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
)

func gogc() int {
	sample := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(sample)
	return int(sample[0].Value.Uint64())
}

func TestAHeapNeverGetsMoreGarbageThanByDefault(t *testing.T) {
	for live, want := range map[uint64]int{0: 100, 10 << 20: 100, 40 << 20: 100, 80 << 20: 50, 400 << 20: 12, 1 << 40: 12} {
		require.Equal(t, want, percent(live), "%d live bytes", live)
	}
}

func TestTheEnvironmentsSettingStays(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(300))
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(7 << 30))
	limitGarbage(t.Context(), map[string]string{"GOGC": "300", "GOMEMLIMIT": "7GiB"}, 5<<30)
	require.Equal(t, 300, gogc())
	require.EqualValues(t, 7<<30, debug.SetMemoryLimit(-1))
	limitGarbage(t.Context(), map[string]string{"GOGC": "300"}, 5<<30)
	require.EqualValues(t, 4<<30, debug.SetMemoryLimit(-1))
}

func TestTheSettingFollowsTheHeap(t *testing.T) {
	becomes := func(want int) {
		await.True(t, fmt.Sprint("GOGC=", want), func() bool { runtime.GC(); return gogc() == want })
	}
	limitGarbage(t.Context(), nil, 0)
	backlog := make([]byte, 400<<20)
	becomes(leastPercent)
	runtime.KeepAlive(backlog)
	becomes(defaultPercent)
}
