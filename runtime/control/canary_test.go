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
		tally := canary.Tally{
			Confirmed: 1, Failed: 2, LongestFailure: time.Second, Reason: "wrong password", Unexplained: true,
			Finding: canary.Finding{Stage: canary.Bad, Kind: "mail", Jobs: 3, Excused: true, Hangs: true, Kills: true},
		}
		p := &canaryPool{sets: make(chan []canary.Set, 1), answer: Comparison{Session: 7, Tallies: []canary.Tally{tally}}}
		n.serve(t, p)
		sets := []canary.Set{{
			Name: "release", Canaries: []string{"a", "b"}, LastGood: []string{"c"}, Against: "old", Successor: "next",
			Returned: true, Provisional: true, Final: true, Patience: time.Minute,
		}}
		got, err := n.dial(t).Compare(t.Context(), sets)
		require.NoError(t, err)
		require.Equal(t, p.answer, got)
		require.Equal(t, sets, <-p.sets)
	})
}
