package children

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/job"
)

func TestAPoolFollowsAnAlias(t *testing.T) {
	p := &v1alpha1.Producer{Spec: v1alpha1.ProducerSpec{Lanes: &[]v1alpha1.Lane{
		{Name: "scans", Aliases: []string{"pages", "mails"}, Kinds: []string{"ocr"}}, {Name: "mails"}, {Name: "default", Aliases: []string{"removed"}},
	}}}
	for name, test := range map[string]struct {
		pools PoolLanes
		ocr   []string
		fault string
	}{
		"an alias":                {PoolLanes{"heavy": {"pages"}}, []string{"heavy"}, ""},
		"both names":              {PoolLanes{"heavy": {"pages", "scans"}, "spot": {"scans"}}, []string{"heavy", "spot"}, ""},
		"an overlap":              {PoolLanes{"heavy": {"pages", "mails"}, "spot": {"scans"}}, []string{"spot"}, v1alpha1.ReasonLanesOverlap},
		"another lane's own name": {PoolLanes{"heavy": {"mails"}}, []string{"light"}, ""},
		"an alias of default":     {PoolLanes{"heavy": {"removed"}}, []string{"light"}, v1alpha1.ReasonUnknownLane},
	} {
		test.pools["light"] = nil
		table, err := lanes.Parse(Lanes(p, test.pools).JSON())
		require.NoError(t, err, name)
		poolsOf := map[int][]string{}
		for _, set := range table.Sets() {
			for _, lane := range set.Lanes {
				poolsOf[lane] = set.Pools
			}
		}
		require.Equal(t, test.ocr, poolsOf[table.Of(&job.Options{Kind: "ocr"})], name)
		require.Equal(t, []string{"light"}, poolsOf[table.Of(&job.Options{})], name)
		reason, _ := test.pools.Fault("heavy", p.Spec.LaneList())
		require.Equal(t, test.fault, reason, name)
	}
}
