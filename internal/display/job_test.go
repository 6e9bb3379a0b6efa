package display

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/podenv"
)

func TestJobNamesItsTimeout(t *testing.T) {
	settings := map[string]string{podenv.JobTimeout: "1m0s"}
	j := &job.Info{State: job.Running, Attempt: 1, Started: time.Now().Add(-time.Hour)}
	require.NotContains(t, Job(j, nil), "time")
	require.Contains(t, Job(j, settings), "It is past its time-out of 1m.")
	j.Timeout = job.Duration(24 * time.Hour)
	require.Contains(t, Job(j, settings), "An attempt times out after 24h.")
	j.State = job.Confirmed
	require.Equal(t, "was done.", Job(j, settings))
}
