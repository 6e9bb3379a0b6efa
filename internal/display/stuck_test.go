package display

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func TestTroublesNameTheKindTheCountTheAgeAndTheUsualTime(t *testing.T) {
	require.Empty(t, Troubles(nil))
	require.Equal(t, []string{
		"The handler is unavailable in 1 pod, so no job starts there. The workers' log has the cause.",
		"4 jobs of the kind mail in the lane slow have run for up to 95s without progress while others wait, and such jobs usually take at most 1s.",
		"1 job without a kind has run for 70s without progress while others wait, and the producer has seen too few such jobs finish to know whether that is usual.",
		"2 jobs of the kind invoice failed in the last 60s, and no such job succeeded. The last error was: no such table",
	}, Troubles(&job.Status{
		Workers: []job.WorkerStatus{{Identity: "a/1", Unavailable: true}, {Identity: "a/2", Unavailable: true}, {Identity: "b/1", Draining: true}},
		Stuck: []job.Stuck{
			{Cause: job.OnlyFailing, Lane: job.DefaultLane, Kind: "invoice", Jobs: 2, Seconds: 60, Reason: "no such table"},
			{Cause: job.Unjudged, Lane: job.DefaultLane, Jobs: 1, Seconds: 70},
			{Cause: job.Overdue, Lane: "slow", Kind: "mail", Jobs: 4, Seconds: 95, UsualSeconds: 0.02},
		},
	}))
}

func TestAnAgeThatIsALowerBoundIsMarked(t *testing.T) {
	require.Equal(t, []string{"", "2s", ">1s"}, []string{Oldest(0, false), Oldest(1.9, false), Oldest(1.9, true)})
}
