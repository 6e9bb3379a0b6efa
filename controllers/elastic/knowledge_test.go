package elastic

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/runtime/control"
)

func TestDecisionsGetEveryNumberOfTheProducer(t *testing.T) {
	heard := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	theirs := heard.Add(-time.Hour) // the producer's clock is late
	want := report.Producer{At: heard, Waiting: 1, Blocked: 1, Confirmed: 20, Rejected: 1, OldestAge: time.Second, UnstartedAge: time.Minute}
	s := &control.Snapshot{Producer: want, InSources: 4, Rates: control.Rates{ArrivalRate: new(5.0), ServiceRate: new(6.0), BlockedRate: new(0.5), JobTime: new(7 * time.Second)}}
	s.At, s.Workers = theirs, []control.Worker{{}, {Running: true, RunningSince: theirs.Add(-8 * time.Second)}}
	n := demand{snapshot: s, arrival: heard.Add(-time.Minute)}
	n.rejections.Observe(0, 1, 0)
	n.rejections.Observe(time.Minute, 1, 9*60)
	rejections, _ := n.rejections.PerSecond()
	require.InDelta(t, 9, rejections, 0.01)
	require.Equal(t, &scaling.Snapshot{
		Producer: want, InSources: 4, ArrivalRate: new(5.0), ServiceRate: new(6.0), BlockedRate: 0.5, JobTime: new(7 * time.Second), RejectionRate: &rejections,
		RunningFor: []time.Duration{8 * time.Second}, LastArrival: new(heard.Add(-time.Minute)), Ended: new(uint64(21)), Waited: time.Second,
	}, n.jobs(heard))

	s.Rates = control.Rates{}
	require.Nil(t, n.jobs(heard).ArrivalRate, "a rate that was not measured is not zero")
	require.Nil(t, n.jobs(heard).JobTime)

	s.Blocked = 0
	require.Equal(t, time.Minute, n.jobs(heard).Waited, "without blocked jobs, buffered ones count too")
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
		s.Session, s.Arrived = step.session, step.accepted
		l.hear(nil, control.View{Snapshot: s, Heard: now})
		require.Equal(t, want, l.knowledge().demands.of("").arrival, step.name)
	}
}
