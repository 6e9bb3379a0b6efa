package jobs

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/workpull"
)

// While the queue has no room new jobs are refused, though what makes room succeeds;
// the producer is no less ready for that, as it is when the queue fails.
func TestAFullQueueRefusesNewJobsOnly(t *testing.T) {
	w := NewQueueHealth(uncounted{})
	w.SetRetryInterval(time.Second)
	a := newAvailability(t.Context(), w)
	a.Open()
	require.NoError(t, a.Reason())
	w.Note(fmt.Errorf("no space left: %w", workpull.ErrQueueFull))
	w.Note(nil)
	require.Equal(t, ErrQueueFull, a.Reason())
	require.NoError(t, w.Err())
	w.Note(errors.New("the connection was lost"))
	w.Note(fmt.Errorf("no space left: %w", workpull.ErrQueueFull))
	require.NoError(t, w.Err(), "the second attempt had an answer")

	w = NewQueueHealth(uncounted{})
	a.health = w
	w.Note(errors.New("the disk is gone"))
	require.Equal(t, ErrQueueUnavailable, a.Reason())
	require.Error(t, w.Err())
}
