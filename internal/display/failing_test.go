package display

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func TestFailuresAreSaidOfTheirLane(t *testing.T) {
	s := &job.Status{FailingJobs: 12, FailingSeconds: 40, Lanes: []job.LaneStatus{{Name: job.DefaultLane}}}
	require.Equal(t, []string{"12 jobs failed in the last 40s, and none succeeded."}, Failing(s))
	s.Lanes = append(s.Lanes, job.LaneStatus{Name: "webhooks", FailingJobs: 12, FailingSeconds: 40})
	require.Equal(t, []string{"12 jobs of the lane webhooks failed in the last 40s, and none succeeded."}, Failing(s))
}
