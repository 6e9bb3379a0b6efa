package elastic

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/runtime/control"
)

func TestDecisionsGetEveryNumberOfTheProducer(t *testing.T) {
	heard := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	s := &control.Snapshot{}
	n := knowledge{snapshot: s, heard: heard}
	require.Equal(t, &scaling.Snapshot{At: heard}, n.jobs(), "an absent number is not zero")

	theirs := heard.Add(-time.Hour) // the producer's clock is late
	s.At = control.Some(theirs)
	s.Waiting, s.Buffered, s.Running, s.Delayed = control.Some(1), control.Some(2), control.Some(3), control.Some(4)
	s.ArrivalRate, s.ServiceRate, s.JobTime = control.Some(5.0), control.Some(6.0), control.Some(7*time.Second)
	s.Workers = []control.Worker{{}, {RunningSince: control.Some(theirs.Add(-8 * time.Second))}}
	s.NextDue, s.DeadlineSlots, s.AvoidedSlots = control.Some(time.Minute), control.Some(7), control.Some(4)
	s.RateLimit, s.RateWait, s.DeclinedInARow = control.Some(2.5), control.Some(time.Hour), control.Some(12)
	s.Blocked, s.FullGroups[0].Slots, s.BlockedRate = control.Some(1), 5, control.Some(0.5)
	s.Urgent, s.UrgentLifetime, s.Alone = control.Some(2), control.Some(time.Second), control.Some(3)
	s.Confirmed, s.Rejected = control.Some[uint64](20), control.Some[uint64](1)
	s.BreakerTripped, s.FailingFor, s.Session = control.Some(true), control.Some(time.Minute), control.Some[uint64](3)
	s.OldestAge, s.UnstartedAge = control.Some(time.Second), control.Some(time.Minute)
	n.rejections, n.arrival = ptr.To(9.0), heard.Add(-time.Minute)
	require.Equal(t, &scaling.Snapshot{
		At: heard, Waiting: ptr.To[int64](1), Buffered: ptr.To[int64](2), Running: ptr.To[int64](3), Delayed: ptr.To[int64](4),
		ArrivalRate: ptr.To(5.0), ServiceRate: ptr.To(6.0), JobTime: ptr.To(7 * time.Second),
		RunningFor: []time.Duration{8 * time.Second}, RejectionRate: ptr.To(9.0), LastArrival: ptr.To(heard.Add(-time.Minute)),
		NextDue:   new(heard.Add(time.Minute)),
		RateLimit: 2.5, NextStart: new(heard.Add(time.Hour)), Blocked: 1, FullGroups: s.FullGroups, BlockedRate: 0.5, DeclinedInARow: 12, DeadlineSlots: 7, AvoidedSlots: 4,
		Urgent: 2, UrgentLifetime: time.Second, Alone: 3, Ended: new(uint64(21)), Waited: time.Second,
		BreakerTripped: true, FailingFor: time.Minute,
	}, n.jobs())

	s.Blocked = control.Some(0)
	require.Equal(t, time.Minute, n.jobs().Waited, "without blocked jobs, buffered ones count too")
}

// An absent number of waiting jobs is not an empty backlog (S26).
func TestIdleWorkerStaysWhileTheBacklogIsUnknown(t *testing.T) {
	d := newDeciding(t, "a")
	s := d.snapshot(t)
	s.Waiting = control.Known[int]{}
	require.Empty(t, d.decideBy(t, s))
	require.Empty(t, d.producer.Retired())
	s.Waiting = control.Some(0)
	require.Equal(t, []types.UID{"a"}, d.decideBy(t, s))
}

// A short job may arrive and end between two answers. Only the count of accepted jobs shows it (S10).
func TestRisingCountOfAcceptedJobsIsAnArrival(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	l := newListening(now)
	var want time.Time
	for _, step := range []struct {
		name              string
		session, accepted uint64
		arrival           bool
	}{
		{"the first answer", 1, 5, false},
		{"the count rises", 1, 6, true},
		{"the count stays", 1, 6, false},
		{"a restart with a job", 2, 1, true},
		{"a restart without jobs", 3, 0, false},
	} {
		if now = now.Add(time.Second); step.arrival {
			want = now
		}
		s := &control.Snapshot{}
		s.Session, s.Accepted = control.Some(step.session), control.Some(step.accepted)
		l.hear(nil, control.View{Snapshot: s, Heard: now})
		require.Equal(t, want, l.knowledge().arrival, step.name)
	}
}
