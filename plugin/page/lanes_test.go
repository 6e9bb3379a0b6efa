package page

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func TestShortTablesKeepTheLanesInTroubleAndTheBusiestKinds(t *testing.T) {
	s := new(job.Status)
	for n := range 40 {
		counts := job.Counts{Waiting: n}
		s.Lanes = append(s.Lanes, job.LaneStatus{Name: fmt.Sprint("lane-", n), Counts: counts, Paused: n == 1, Kinds: []job.KindStatus{{Kind: fmt.Sprint("kind-", n), Counts: counts}}})
	}
	lanes, kinds := lanesOf("jobs", s, false), kindsOf("jobs", s, false)
	require.Equal(t, []any{"lane-1", "lane-33", 32}, []any{lanes.Rows[0].Name, lanes.Rows[1].Name, lanes.Hidden})
	require.Equal(t, []any{"kind-32", 32}, []any{kinds.Rows[0].Name, kinds.Hidden})
	require.Len(t, lanesOf("jobs", s, true).Rows, 40)
	require.Len(t, kindsOf("jobs", s, true).Rows, 40)
}
