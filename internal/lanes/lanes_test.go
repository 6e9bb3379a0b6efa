package lanes

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func TestTheFirstLaneThatTakesAKindWins(t *testing.T) {
	table, err := New(Config{Lanes: []Lane{
		{Name: "a", Kinds: []string{"ocr", "shop.*.small"}}, {Name: "b", Kinds: []string{"shop.*", "ocr", "*mail*"}}, {Name: "c", Kinds: []string{"shop.pay", "x*x", "[?]"}},
	}})
	require.NoError(t, err)
	for options, want := range map[job.Options]string{
		{Kind: "ocr"}: "a", {Kind: "shop.a/b.small"}: "a", {Kind: "shop.small"}: "b", {Kind: "shop.pay"}: "b", {Kind: "mail"}: "b", {Kind: "xx"}: "c", {Kind: "[?]"}: "c",
		{Kind: "x"}: "default", {Kind: "OCR"}: "default", {}: "default", {Kind: "ocr", Lane: "c"}: "c", {Kind: "ocr", Lane: "default"}: "default", {Kind: "ocr", Lane: "removed"}: "a",
	} {
		for range 2 { // the second answer is remembered
			require.Equal(t, want, table.Names()[table.Of(&options)], options)
		}
	}
}

func TestNoPoolGetsALaneThatOnlyOtherPoolsName(t *testing.T) {
	table, err := New(Config{Lanes: []Lane{{Name: "a"}, {Name: "b"}, {Name: "c"}, {Name: "d"}}, Pools: map[string][]string{
		"ab": {"a", "b"}, "ba": {"b", "a"}, "overlaps": {"b"}, "typo": {"e"}, "rest": {},
	}})
	require.NoError(t, err)
	for pool, want := range map[string][]int{"ab": {0}, "ba": {0}, "overlaps": {1}, "typo": nil, "rest": {2, 3, 4}} {
		set, listed := table.SetOf(pool)
		require.True(t, listed)
		require.Equal(t, want, table.Sets()[set].Lanes, pool)
	}
	_, listed := table.SetOf("new")
	require.False(t, listed)
	require.Empty(t, Overlap([]string{"a", "b"}, []string{"b", "a"}))
	require.Equal(t, []string{"b"}, Overlap([]string{"a", "b"}, []string{"b"}))
}

func TestAConfigKeepsItsVersionInItsFile(t *testing.T) {
	for _, c := range []Config{{}, {Pools: map[string][]string{}}, {Lanes: []Lane{{Name: "a", JobTimeout: 1e9, RateLimit: RateLimit{1, 1e9}}}, Pools: map[string][]string{"p": {}}}} {
		table, err := Parse(c.JSON())
		require.NoError(t, err)
		require.Equal(t, c.Version(), table.Version())
		require.Equal(t, c.Pools == nil, table.Served(0) && !table.HasPools())
	}
}

func TestBadConfigsAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		`{"lanes": [{"name": "a b"}]}`:                         "must have 1 to 63",
		`{"lanes": [{"name": "a"}, {"name": "a"}]}`:            "listed twice",
		`{"lanes": [{"name": "a", "concurrency": -1}]}`:        "negative",
		`{"lanes": [{"name": "a", "rateLimit": {"jobs": 5}}]}`: "both jobs and an interval",
		`[]`: "cannot unmarshal",
	} {
		_, err := Parse([]byte(text))
		require.ErrorContains(t, err, want, text)
	}
}
