package intake

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

func TestABusySlotIsNotUnavailableOnceItsProcessTakesJobs(t *testing.T) {
	var s job.Status
	fillStatus(&s, workpull.Snapshot{Workers: []report.Worker{
		{Identity: "resumed/0", InFlight: 1, Draining: true, Unavailable: true}, {Identity: "resumed/1"},
		{Identity: "paused/0", InFlight: 1, Draining: true, Unavailable: true}, {Identity: "paused/1", Draining: true, Unavailable: true},
	}}, nil)
	unavailable := map[string]bool{}
	for _, w := range s.Workers {
		unavailable[w.Identity] = w.Unavailable
	}
	require.Equal(t, map[string]bool{"resumed/0": false, "resumed/1": false, "paused/0": true, "paused/1": true}, unavailable)
}
