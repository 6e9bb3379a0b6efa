package admission

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMessagesHaveRoomBeyondTheDefaultLimit(t *testing.T) {
	for name, c := range map[string]struct {
		limit, bytes, groups, want int
		memory                     Memory
	}{
		"small ones":                  {DefaultLimit, 100, 1, 90_000, MemoryAmple},
		"large ones":                  {DefaultLimit, 1 << 20, 1, 64, MemoryAmple},
		"not beyond another limit":    {1000, 100, 1, 0, MemoryAmple},
		"not with little memory":      {DefaultLimit, 100, 1, 0, MemoryHalf},
		"not if all shares are taken": {DefaultLimit, 100, 10, 0, MemoryAmple},
	} {
		t.Run(name, func(t *testing.T) {
			g, n := New(c.limit), 0
			g.SetState(State{Memory: c.memory})
			for i := range c.groups {
				g.Count(Kind{Group: strconv.Itoa(i)}, c.limit/c.groups)
			}
			for g.ReserveAhead(strconv.Itoa(n), Kind{Group: "0"}, c.bytes) == nil {
				n++
			}
			require.Equal(t, c.want, n)
			if n > 0 {
				require.Equal(t, 1000, fill(g, Kind{}, false), "other senders keep their tenth")
				require.NoError(t, g.Reserve("child", Kind{Group: "0"}, true))
			}
		})
	}
}
