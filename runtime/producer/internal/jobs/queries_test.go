package jobs

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
)

// historic is a controller that has the record and the body of every job.
type historic struct {
	Controller
	known error
}

func (historic) Lookup(_ context.Context, id string) (job.Info, error) {
	return job.Info{ID: id, State: job.Confirmed}, nil
}

func (historic) Payload(context.Context, string) (*jobpb.Job, error) { return &jobpb.Job{}, nil }

func (h historic) LookupKnown(context.Context, string) (job.Info, error) { return job.Info{}, h.known }

func TestAJobInTheInboxHidesTheRecordOfAFreeID(t *testing.T) {
	for known, want := range map[error]job.State{nil: job.Confirmed, workpull.ErrUnknownJob: job.Waiting} {
		s := openService(t, historic{known: known}, nil)
		s.inbox.submit(&submission{id: "a", lane: job.DefaultLane}, nil)
		j, err := s.Await(t.Context(), "a", 0)
		require.NoError(t, err)
		require.Equal(t, want, j.State)
		_, err = s.Payload(t.Context(), "a")
		require.Equal(t, known == nil, err == nil, err)
	}
}
