package manifest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// FuzzManifest checks that the objects of an accepted file are valid. It also reaches the operator's decoder and its schedules.
func FuzzManifest(f *testing.F) {
	f.Add(producer + `{"apiVersion": "v1", "kind": "List", "items": [{"apiVersion": "v1", "kind": "Secret", "data": {"a": "Yg=="}}]}`)
	f.Add(withPool("drain: {timeout: 30s}", "resources: {limits: &a {cpu: 500m}, requests: *a}"))
	f.Add(withPool(`autoscaling: {maxReplicas: 2, schedules: [{name: a, minReplicas: 1, start: "0 8 * * 1-5", end: "*/5 18 * * *"}]}`, ""))
	f.Add("a: &a [*a]")
	f.Fuzz(func(t *testing.T, text string) {
		set, err := read(text)
		if err != nil {
			return
		}
		require.NotEmpty(t, set.Producers)
		for _, p := range set.Producers {
			require.Empty(t, p.Validate())
		}
		for _, pool := range set.Pools {
			require.Empty(t, pool.Validate())
			require.Equal(t, set.Producers[0].Namespace, pool.Namespace)
		}
	})
}

// FuzzExpand checks that an expansion is bounded, and that $$ escapes any text.
func FuzzExpand(f *testing.F) {
	f.Add("$(A) $$(A) $(B) $(")
	env := map[string]string{"A": strings.Repeat("a", maxValueBytes/2)}
	f.Fuzz(func(t *testing.T, text string) {
		expanded, _ := Expand(text, env)
		require.LessOrEqual(t, len(expanded), maxValueBytes)
		if same, err := Expand(strings.ReplaceAll(text, "$", "$$"), env); err == nil {
			require.Equal(t, text, same)
		}
	})
}

func TestAliasesCountTowardsTheSizeOfAFile(t *testing.T) {
	document := func(aliases int) string {
		return "\n---\n{apiVersion: v1, kind: Other, a: &a " + strings.Repeat("a", 64<<10) + ", b: &b [*a, *a], c: [" + strings.Repeat("*b, ", aliases) + "]}"
	}
	for _, text := range []string{document(200), document(40) + document(40)} {
		_, err := read(producer + text)
		require.ErrorContains(t, err, "aliases")
	}
}
