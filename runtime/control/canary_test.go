package control

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/canary"
)

// canaryPool is a pool that notes its sets, and answers with a fixed comparison.
type canaryPool struct {
	pool
	sets   chan []canary.Set
	answer Comparison
}

func (p *canaryPool) Compare(_ context.Context, sets []canary.Set) (Comparison, error) {
	p.sets <- sets
	return p.answer, nil
}

func (p *canaryPool) RetryFailed(context.Context) error { return nil }

func TestSetsAndTalliesArriveWhole(t *testing.T) {
	inNetwork(t, func(t *testing.T, n *network) {
		tally := canary.Tally{LongestFailure: time.Second, Reason: "wrong password"}
		for i, count := range tally.Counts() {
			*count = uint64(i + 1)
		}
		p := &canaryPool{sets: make(chan []canary.Set, 1), answer: Comparison{Session: 7, Tallies: []canary.Tally{tally}}}
		n.serve(t, p)
		sets := []canary.Set{{Name: "release", Canaries: []string{"a", "b"}, LastGood: []string{"c"}, Returned: true}}
		got, err := n.dial(t).Compare(t.Context(), sets)
		require.NoError(t, err)
		require.Equal(t, p.answer, got)
		require.Equal(t, sets, <-p.sets)
	})
}
