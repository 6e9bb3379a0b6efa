package jobs

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// looking is a controller that only looks jobs up.
type looking struct {
	Controller
	look func(id string) (job.Info, error)
}

func (l looking) Lookup(_ context.Context, id string) (job.Info, error) { return l.look(id) }

func (looking) RecordsOf() workpull.RecordUsage { return workpull.RecordUsage{} }

// backlogged returns a service whose jobs wait for ever, and its count of lookups.
func backlogged(t *testing.T) (*Service, *atomic.Int64) {
	lookups := new(atomic.Int64)
	return openService(t, looking{look: func(id string) (job.Info, error) {
		lookups.Add(1)
		return job.Info{ID: id, State: job.Waiting}, nil
	}}, nil), lookups
}

func TestWaitsCostNoPollingAndAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const sent = 1000 // the race detector allows few goroutines
		s, lookups := backlogged(t)
		wait := func(id string) Cause {
			_, err := s.Await(t.Context(), id, time.Hour)
			return causeOf(err)
		}
		causes := make(chan Cause, sent)
		for n := range sent {
			go func() { causes <- wait(fmt.Sprint(n)) }()
		}
		for range maxWaiters - sent {
			require.NotNil(t, s.waiters.join("other", s.Brake.Squeeze()))
		}
		time.Sleep(time.Hour - time.Second)
		require.EqualValues(t, sent, lookups.Load())

		s.noteEnd("7")
		synctest.Wait()
		require.EqualValues(t, sent+1, lookups.Load(), "only that job is looked up again")
		require.Empty(t, causes, "a job that was redriven at once is waited for again")

		require.Equal(t, Full, wait("surplus"))

		s.Availability.Close(ErrStopping)
		for range sent {
			require.Equal(t, Unavailable, <-causes)
		}
		require.Len(t, s.waiters.byID, 1, "each has freed its place")
	})
}

func TestAWaiterGetsAJobThatTheHistoryHasForgottenSince(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := backlogged(t)
		go func() {
			synctest.Wait()
			s.waiters.wake("a", func() job.Info { return job.Info{ID: "a", State: job.Confirmed} })
		}()
		j, err := s.Await(t.Context(), "a", time.Hour)
		require.NoError(t, err)
		require.Equal(t, job.Confirmed, j.State)
	})
}

func TestAWaitGoesOnAfterALookupThatFailed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		loaded := time.Now().Add(time.Minute)
		s := openService(t, looking{look: func(id string) (job.Info, error) {
			if time.Now().Before(loaded) {
				return job.Info{}, context.DeadlineExceeded
			}
			return job.Info{ID: id, State: job.Confirmed}, nil
		}}, nil)
		_, err := s.Await(t.Context(), "a", 30*time.Second)
		require.Equal(t, Unavailable, causeOf(err))
		j, err := s.Await(t.Context(), "a", time.Hour)
		require.NoError(t, err)
		require.Equal(t, job.Confirmed, j.State)
		require.WithinDuration(t, loaded, time.Now(), lookupRetry)
	})
}

func TestASubmissionThatCannotWaitStaysAccepted(t *testing.T) {
	for _, test := range []struct {
		found   job.Info
		err     error
		state   job.State
		warning string
	}{
		{job.Info{ID: "a", State: job.Running}, nil, job.Running, ErrStopping.Error()},
		{job.Info{}, ErrNoDispatcher, job.Waiting, ErrStopping.Error()},
		{job.Info{}, workpull.ErrUnknownJob, job.Waiting, "may have lost it"},
	} {
		s := openService(t, looking{look: func(string) (job.Info, error) { return test.found, test.err }}, nil)
		s.Availability.Close(ErrStopping)
		j, warning, err := s.AwaitAccepted(t.Context(), Receipt{ID: "a", State: job.Waiting}, time.Hour)
		require.NoError(t, err)
		require.Equal(t, job.Info{ID: "a", State: test.state}, j)
		require.Contains(t, warning, test.warning)
	}
}
