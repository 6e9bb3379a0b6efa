package core

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
)

func TestAWorkerShortensOldReasonsAndKeepsTheirOutcomes(t *testing.T) {
	for _, most := range []int{10, 2 * MaxWindow} {
		o := outcomes{most: most}
		shared := &Exception{Kind: Dead, Reason: "x" + strings.Repeat("é", 500)}
		for range 2*most + 1 {
			o.note(outcome{Outcome: Outcome{Declined: shared}})
		}
		long := 0
		for i := range o.list {
			require.True(t, utf8.ValidString(o.list[i].Declined.Reason))
			long += o.list[i].longReason()
		}
		require.Len(t, o.list, most)
		require.Equal(t, long, o.reasons.bytes)
		require.LessOrEqual(t, long, maxReasons+len(shared.Reason))
		require.Len(t, o.list[0].Declined.Reason, 1001, "the latest is whole")
	}
}
