package site

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func TestAFullBacklogIsNamed(t *testing.T) {
	s := &job.Status{Lanes: []job.LaneStatus{{Name: job.DefaultLane, Full: true}}}
	require.Equal(t, []string{"The backlog is full, so new jobs are refused (spec.intake.maxPending)."}, Holds(s))
	s.Lanes = []job.LaneStatus{{Name: job.DefaultLane}, {Name: "pages", Full: true}}
	require.Equal(t, []string{"The backlog of the lane pages is full, so new jobs are refused (spec.intake.maxPending)."}, Holds(s))
	require.Equal(t, []string{"full"}, LaneStates(&s.Lanes[1]))
}
