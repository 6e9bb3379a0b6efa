package scaling

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/report"
)

// inOutage returns a pool of eight workers whose probes hang, beside a long backlog.
func inOutage(failingFor time.Duration) *script {
	s := newScript()
	s.pool("a").Replicas = new(int32(8))
	s.producer.Snapshot = &Snapshot{
		Producer: report.Producer{At: s.now, Waiting: 1000, Running: 1, BreakerTripped: true, FailingFor: failingFor},
		JobTime:  new(time.Second), RunningFor: []time.Duration{time.Minute}, Ended: new(uint64(5)),
	}
	return s
}

func TestAnOutageNeedsOnlyThePlacesOfItsProbes(t *testing.T) {
	for failingFor, need := range map[time.Duration]int{0: 8, time.Minute: 1, secondPodAfter: 2} {
		s := inOutage(failingFor)
		decisions, _ := Decide(s.producer, s.pools, s.now)
		require.Equal(t, need, decisions[0].Need, failingFor)
		require.Equal(t, 8, decisions[0].Desired)

		s.pools[0].Allowance = &Allowance{Pods: 1}
		decisions, _ = Decide(s.producer, s.pools, s.now)
		require.Equal(t, 1, decisions[0].Desired)
		require.Equal(t, Budget, decisions[0].LimitedBy)
	}
}

func TestAnOutageTeachesNothingAboutThroughput(t *testing.T) {
	s := inOutage(time.Minute)
	s.producer.History = History{Progress: Progress{Bound: 8}, Pace: Pace{At: s.now.Add(-time.Minute), Ended: 5, Busy: 7, Variance: 2, PerSlot: 1}}
	_, after := Decide(s.producer, s.pools, s.now)
	require.Zero(t, after.Progress)
	require.Equal(t, Pace{At: s.now, Ended: 5, Busy: 7, Variance: 2}, after.Pace)
}
