package jobs

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/log"

	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
)

type uncounted struct{}

func (uncounted) Inc() {}

// openService returns an open service with a memory queue.
func openService(t *testing.T, controller Controller, verify func(context.Context) bool) *Service {
	s := New(t.Context(), Config{
		Queue: podenv.QueueMemory, MaxPending: 3, Budget: budget.Budget{Connections: math.MaxInt},
		Controller: controller, Health: NewQueueHealth(uncounted{}), Verify: verify, Logger: slog.New(slog.DiscardHandler),
	})
	s.Availability.Open()
	return s
}

// dispatching returns an open service with a real controller, and no workers.
func dispatching(t *testing.T, verify func(context.Context) bool) *Service {
	t.Helper()
	system, err := actor.NewActorSystem("jobs", actor.WithLogger(log.DiscardLogger))
	require.NoError(t, err)
	require.NoError(t, system.Start(context.Background()))
	t.Cleanup(func() { require.NoError(t, system.Stop(context.Background())) })
	endpoint := NewEndpoint()
	s := openService(t, endpoint, verify)
	endpoint.Timeout, s.Timeouts.Accept = await.Patience, await.Patience
	dispatcher, options := s.NewDispatcher()
	options = append(options, workpull.WithReliableStoreAhead(s.config.MaxPending), workpull.WithReliableDeduplicationWindow(time.Hour))
	pid, err := workpull.Spawn(t.Context(), system, "producer", dispatcher, workpull.AsReliableWorkPullingProducer(options...))
	require.NoError(t, err)
	endpoint.Connect(pid)
	return s
}

func jobWith(body string, options job.Options) func() (Job, error) {
	return func() (Job, error) { return Job{Payload: &jobpb.Job{Body: []byte(body)}, Options: options}, nil }
}

func submit(t *testing.T, s *Service, id string, read func() (Job, error)) (Receipt, error) {
	return s.Submit(t.Context(), Request{ID: id, Arrived: time.Now()}, read)
}

// submitInBatch is submit for a batch of one job.
func submitInBatch(t *testing.T, s *Service, id string, read func() (Job, error)) (Receipt, error) {
	b, err := s.BeginBatch(t.Context(), false)
	require.NoError(t, err)
	defer b.End()
	b.Add(t.Context(), Request{ID: id, Arrived: time.Now()}, 1, read)
	outcome := b.Next(t.Context())
	return outcome.Receipt, outcome.Err
}

func TestASingleJobAndABatchPassTheSameChecks(t *testing.T) {
	verified := true
	s := dispatching(t, func(context.Context) bool { return verified })
	plain := jobWith("x", job.Options{})
	for _, id := range []string{"dropped", "a", "b", "c"} {
		receipt, err := submit(t, s, id, plain)
		require.NoError(t, err)
		require.Equal(t, Receipt{ID: id, State: job.Waiting}, receipt)
		if id == "dropped" {
			_, err = s.Cancel(t.Context(), id)
			require.NoError(t, err)
		}
	}
	unread := errors.New("the body is cut off")
	broken := func() (Job, error) { return Job{}, unread }
	late := jobWith("x", job.Options{Deadline: time.Now()})

	for _, test := range []struct {
		name, id string
		before   func()
		read     func() (Job, error)
		cause    Cause
		problem  string // empty for the receipt of a duplicate
	}{
		{name: "no room", id: "new", read: plain, cause: Full, problem: "limit of 3 jobs"},
		{name: "a duplicate needs no room", id: "a", read: plain},
		{name: "too late", id: "new", read: late, cause: Invalid, problem: "has passed"},
		{name: "a duplicate is never too late", id: "a", read: late},
		{name: "unreadable", id: "new", read: broken, problem: unread.Error()},
		{name: "finished and unreadable", id: "dropped", read: broken, problem: unread.Error()},
		{name: "a dropped job needs no room", id: "dropped", read: plain, cause: Conflict, problem: "was canceled"},
		{name: "other work", id: "a", read: jobWith("other", job.Options{}), cause: IDTaken, problem: "another body"},
		{name: "an unverified duplicate", id: "a", read: plain, cause: Undecided, problem: unverified, before: func() { verified = false }},
		{name: "closed", id: "new", cause: Unavailable, problem: "is stopping", before: func() { verified = true; s.Availability.Close(ErrStopping) }},
	} {
		if test.before != nil {
			test.before()
		}
		receipt, err := submit(t, s, test.id, test.read)
		require.Equal(t, test.cause, causeOf(err), test.name)
		if test.problem == "" {
			require.True(t, *receipt.Duplicate.SameBody, test.name)
		} else {
			require.ErrorContains(t, err, test.problem, test.name)
		}
		inBatch, batchErr := submitInBatch(t, s, test.id, test.read)
		require.Equal(t, receipt.Duplicate == nil, inBatch.Duplicate == nil, test.name)
		require.Equal(t, receipt.State, inBatch.State, test.name)
		require.Equal(t, test.cause, causeOf(batchErr), test.name)
		if test.problem != "" {
			require.ErrorContains(t, batchErr, test.problem, test.name)
		}
	}
}

func TestFullScheduleRefusesOnlyNewScheduledJobs(t *testing.T) {
	s := dispatching(t, nil)
	later := jobWith("x", job.Options{RunAt: time.Now().Add(time.Hour)})
	_, err := submit(t, s, "known", later)
	require.NoError(t, err)
	s.inbox.setFull(workpull.Full{Schedule: true})
	_, err = submit(t, s, "", later)
	require.Equal(t, Full, causeOf(err))
	require.ErrorContains(t, err, "limit of 1000000, or of 256 MiB")

	b, err := s.BeginBatch(t.Context(), false)
	require.NoError(t, err)
	defer b.End()
	b.Add(t.Context(), Request{}, 1, later)
	b.Add(t.Context(), Request{ID: "known"}, 1, later)
	b.Add(t.Context(), Request{}, 1, jobWith("x", job.Options{}))
	require.Equal(t, Full, causeOf(b.Next(t.Context()).Err))
	require.NoError(t, b.Next(t.Context()).Err)
	require.NoError(t, b.Next(t.Context()).Err)
}

// unreadable is a controller whose queue returns no body.
type unreadable struct{ Controller }

func (unreadable) Payload(context.Context, string) (*jobpb.Job, error) {
	return nil, context.DeadlineExceeded
}

func (unreadable) LookupAll(context.Context, []string) (map[string]job.Info, error) {
	return nil, context.DeadlineExceeded
}

func TestASubmissionThatCannotBeComparedInTimeMustBeRepeated(t *testing.T) {
	a := openService(t, unreadable{}, nil).acceptor
	for _, state := range []job.State{job.Waiting, job.Confirmed} {
		duplicate := &ticket{submitted: a.newSubmission("a", Job{Payload: &jobpb.Job{}}), original: &job.Info{ID: "a", State: state}}
		_, err := a.finish(t.Context(), duplicate, nil)
		require.Equal(t, Undecided, causeOf(err))
	}
}

func TestOneVerificationServesTheRequestsThatArrivedBeforeIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		calls := 0
		v := newVerifier(func(context.Context) bool { calls++; return true })
		arrived := time.Now()
		time.Sleep(time.Second)
		for range 2 {
			require.True(t, v.verified(t.Context(), arrived))
		}
		require.Equal(t, 1, calls)
		v.noteReload()
		require.False(t, v.verified(t.Context(), arrived), "the request may have read the discarded memory")
		time.Sleep(time.Second)
		require.True(t, v.verified(t.Context(), time.Now()))
		require.Equal(t, 2, calls)
	})
}
