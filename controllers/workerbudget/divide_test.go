package workerbudget

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

var epoch = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

func at(seconds int) time.Time { return epoch.Add(time.Duration(seconds) * time.Second) }

// filled gives claims the size and weight 1, and makes them consistent as member.ask does.
func filled(claims []claim) []claim {
	claims = slices.Clone(claims)
	for i := range claims {
		c := &claims[i]
		c.size, c.weight, c.need = max(c.size, 1), max(c.weight, 1), max(c.need, c.min)
		c.want, c.had, c.kept = max(c.want, c.need), c.has, max(c.kept, min(c.min, c.has))
		if c.has == 0 {
			c.turn = waiting
		}
	}
	return claims
}

func TestDivide(t *testing.T) {
	for name, test := range map[string]struct {
		limit  int64
		claims []claim
		want   []int
	}{
		"one pool gets everything":          {4, []claim{{need: 9}, {}}, []int{4, 0}},
		"a pool gets no more than it needs": {8, []claim{{need: 9}, {need: 2}}, []int{6, 2}},
		"the rest goes by weight":           {9, []claim{{need: 9, weight: 2}, {need: 9}}, []int{6, 3}},
		"weights count the resource":        {8, []claim{{need: 9, size: 2}, {need: 9}}, []int{2, 4}},
		"minimums come first":               {4, []claim{{need: 9, weight: 100}, {min: 3}}, []int{1, 3}},
		"a light pool still gets a place":   {4, []claim{{need: 9, weight: 100}, {need: 9}}, []int{3, 1}},
		"a tie goes to the pod that exists": {4, []claim{{need: 9, has: 1}, {need: 9, has: 2}, {need: 9, has: 1}}, []int{1, 2, 1}},
		"idle workers give way":             {4, []claim{{want: 4, has: 4}, {need: 3}}, []int{1, 3}},
		"idle workers outlast new spares":   {4, []claim{{want: 3, has: 3}, {need: 1, want: 4, has: 1}}, []int{3, 1}},
		"young workers stay":                {4, []claim{{need: 9, has: 4, young: 3}, {need: 9}}, []int{3, 1}},
		"young workers yield to a minimum":  {4, []claim{{need: 9, has: 4, young: 4}, {min: 1}}, []int{3, 1}},
		"kept pods stay above the limit":    {1, []claim{{kept: 2, has: 2, want: 2}, {need: 1}}, []int{2, 0}},
		"young workers cost no other pool its only one": {
			5, []claim{{need: 9, has: 4, young: 4}, {need: 9, has: 1, turn: turnOver}, {need: 1}}, []int{4, 1, 0},
		},
		"the longest wait ends first": {1, []claim{{need: 1, since: at(2)}, {need: 1, since: at(1)}}, []int{0, 1}},
		"the oldest turn ends first": {
			2, []claim{{need: 1, has: 1, turn: turnOver, since: at(1)}, {need: 1, has: 1, turn: turnOver, since: at(2)}, {need: 1}}, []int{0, 1, 1},
		},
		"small pods do not pass a large one": {
			4, []claim{{need: 1, has: 1, young: 1}, {need: 1, size: 4, since: at(1)}, {need: 1, since: at(2)}}, []int{1, 0, 0},
		},
		"a large pod takes the places of finished turns": {
			4, []claim{{need: 9, has: 2, turn: turnOver}, {need: 1, size: 4}, {need: 9, has: 2, turn: turnOver}}, []int{0, 1, 0},
		},
		"a pod that cannot fit beside the minimums blocks no other": {
			4, []claim{{min: 1}, {need: 1, size: 4, since: at(1)}, {need: 9, since: at(2)}}, []int{1, 0, 3},
		},
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, test.want, divide(test.limit, filled(test.claims))) })
	}
}

func drawClaims(t *rapid.T, largest int64) []claim {
	count := rapid.IntRange(0, 6)
	return filled(rapid.SliceOfN(rapid.Custom(func(t *rapid.T) claim {
		c := claim{
			size: rapid.Int64Range(1, largest).Draw(t, "size"), weight: rapid.Int64Range(1, 4).Draw(t, "weight"),
			min: rapid.SampledFrom([]int{0, 0, 0, 1, 2}).Draw(t, "min"), need: count.Draw(t, "need"), want: count.Draw(t, "want"), has: count.Draw(t, "has"),
			turn: rapid.SampledFrom([]turn{inTurn, turnOver}).Draw(t, "turn"), since: at(count.Draw(t, "since")),
		}
		c.young = min(count.Draw(t, "young"), c.need, c.has)
		return c
	}), 1, 6).Draw(t, "claims"))
}

func TestSharesStayWithinTheLimitAndComeToRest(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		limit, claims := rapid.Int64Range(0, 16).Draw(t, "limit"), drawClaims(t, 4)
		shares := divide(limit, claims)
		var given, kept int64
		for i, c := range claims {
			require.GreaterOrEqual(t, shares[i], c.kept)
			require.LessOrEqual(t, shares[i], c.want)
			given, kept = given+int64(shares[i])*c.size, kept+int64(c.kept)*c.size
			claims[i].had = shares[i]
		}
		require.LessOrEqual(t, given, max(limit, kept))
		require.Equal(t, shares, divide(limit, claims), "the same claims moved a place")
	})
}

func TestPodsOfOneSizeLeaveNoNeededPlaceUnused(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		limit, claims := rapid.IntRange(0, 16).Draw(t, "limit"), drawClaims(t, 1)
		shares := divide(int64(limit), claims)
		needed, working := 0, 0
		for i, c := range claims {
			needed, working = needed+c.need, working+min(shares[i], c.need)
		}
		require.GreaterOrEqual(t, working, min(limit, needed))
	})
}

// BenchmarkDivide divides a limit among 100 pools that each need 1,000 pods, the most that a pool can have.
func BenchmarkDivide(b *testing.B) {
	claims := make([]claim, 100)
	for i := range claims {
		claims[i] = claim{size: 1 << (i % 3), weight: int64(1 + i%5), need: 1000, has: i % 4, turn: turnOver, since: at(i)}
	}
	claims = filled(claims)
	for _, limit := range []int64{64, 1000, 10_000} {
		b.Run(fmt.Sprintf("pools=100/limit=%d", limit), func(b *testing.B) {
			for b.Loop() {
				divide(limit, claims)
			}
		})
	}
}
