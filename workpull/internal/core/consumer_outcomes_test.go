package core

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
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

// The acknowledgements of these results have overtaken a large job, which the producer had sent before it got them.
func TestAWorkerKeepsTheResultsThatItsLatestJobDoesNotCallStored(t *testing.T) {
	c := &Consumer{outcomes: outcomes{most: minOutcomes}}
	for sequence := range uint64(4) {
		c.outcomes.note(outcome{Outcome: Outcome{Result: &Result{Result: job.Result{Body: make([]byte, maxRepeatable)}}}, sequence: sequence + 1})
	}
	c.noteStored(&Delivery{Sequence: 5, Unstored: 5})
	require.Len(t, c.outcomes.results.places, 4)
	c.noteStored(&Delivery{Sequence: 6, Unstored: 2})
	require.LessOrEqual(t, len(c.outcomes.results.places), 2)
}
