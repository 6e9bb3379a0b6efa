package scaling

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A caller that decides only at the times in Due removes each worker in the moment in which its last timeout ends.
func TestDueLeadsToEachRemoval(t *testing.T) {
	at := func(seconds time.Duration) *time.Time { return some(noon.Add(seconds * time.Second)) }
	pool := Pool{Name: "pool", Slots: 1, Autoscaling: &Autoscaling{MaxReplicas: 5, TargetDrain: time.Minute, IdleTimeout: time.Minute}}
	for _, since := range []*time.Time{at(-100), at(10), at(15)} {
		pool.Workers = append(pool.Workers, Worker{Name: since.String(), Phase: Ready, Held: some(0), IdleSince: since})
	}
	producer := ProducerState{
		Snapshot: &Snapshot{LastArrival: at(20)},
		History:  History{Pools: map[string]PoolHistory{"pool": {Desired: 3, Peaks: []Wanted{{3, *at(5)}, {0, *at(20)}}}}},
	}
	desired := map[float64]int{} // by seconds after noon
	for now := *at(30); !now.IsZero() && len(desired) < 10; {
		producer.Snapshot.At = now
		var decisions []Decision
		decisions, producer.History = Decide(producer, []Pool{pool}, now)
		desired[now.Sub(noon).Seconds()] = decisions[0].Desired
		pool.Workers, now = pool.Workers[len(decisions[0].Victims):], decisions[0].Due
	}
	require.Equal(t, map[float64]int{30: 3, 65: 1, 80: 0}, desired)
}
