package children

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestAKindThatCannotReachItsLaneGetsAWarning(t *testing.T) {
	for kinds, want := range map[[2]string]string{
		{"mail.bulk", "mail.*"}: "",
		{"mail.*", "*.bulk"}:    "",
		{"mail", "mail"}:        "the lane second gets no job",
		{"*", "mail.*"}:         "the lane second gets no job",
		{"mail.*", "mail.bulk"}: "the lane first comes first",
		{"mail", "ocr, scan"}:   "write a list",
		{" mail", "ocr"}:        "write a list",
	} {
		spec := v1alpha1.ProducerSpec{Lanes: &[]v1alpha1.Lane{{Name: "first", Kinds: []string{kinds[0]}}, {Name: "second", Kinds: []string{kinds[1]}}}}
		got := strings.Join(LaneWarnings(&v1alpha1.Producer{Spec: spec}), "; ")
		require.Contains(t, got, want, kinds)
		require.Equal(t, want == "", got == "", kinds)
	}
}
