package report

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestADemandHasOnlyTheJobsThatItsPoolsCouldRun(t *testing.T) {
	cpu, gpu := []string{"cpu"}, []string{"gpu"}
	p := Producer{Lanes: []Lane{
		{Name: "pages", Pools: gpu, OwnRate: true, Producer: Producer{Waiting: 7, StartsPerSecond: 1, BreakerTripped: true, FailingJobs: 10}},
		{Name: "mails", Pools: cpu, Producer: Producer{Waiting: 10}},
		{Name: "paused", Pools: cpu, Paused: true, Producer: Producer{Waiting: 1000, Scheduled: 1, NextDue: time.Second, UnstartedAge: time.Hour}},
		{Name: "calls", Pools: cpu, OwnRate: true, JobTime: time.Second, Producer: Producer{Waiting: 500, StartsPerSecond: 5, RateWait: time.Millisecond, BreakerTripped: true}},
		{Name: "quota", Pools: cpu, OwnRate: true, Producer: Producer{Waiting: 90, StartsPerSecond: 0.001, RateWait: time.Hour}},
		{Name: "lost", NoPool: true, Producer: Producer{Waiting: 3}},
	}}
	all := p.Demands()
	require.Len(t, all, 3)
	require.Equal(t, Demand{Pools: gpu, Lanes: []string{"pages"}, Failing: []string{"pages"}, Producer: Producer{Waiting: 7, StartsPerSecond: 1, BreakerTripped: true}}, all[0])

	shared := all[1]
	require.Equal(t, 10+5, shared.Waiting-shared.Blocked, "the rate keeps five slots busy")
	require.Equal(t, [3]any{90, time.Hour, time.Duration(0)}, [3]any{shared.Scheduled, shared.NextDue, shared.UnstartedAge})
	require.False(t, shared.BreakerTripped, "the mails need workers")
	require.Equal(t, []string{}, all[2].Pools)

	require.Nil(t, (&Producer{Lanes: []Lane{{Name: "default"}}}).Demands())
}
