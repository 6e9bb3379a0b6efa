package scaling

import (
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/workpull/operator/internal/report"
)

// tenThousand returns a producer with 10,000 workers in 100 pools of one weight. A third of the workers are idle and
// may be removed.
func tenThousand(now time.Time) (ProducerState, []Pool) {
	var pools []Pool
	busy := int64(0)
	for p := range 100 {
		pool := Pool{Name: fmt.Sprint("pool", p), Slots: 1,
			Autoscaling: &Autoscaling{MaxReplicas: 200, TargetDrain: 30 * time.Second, IdleTimeout: time.Minute}}
		for i := range 100 {
			w := Worker{Name: fmt.Sprintf("pool%d-%d", p, i), Phase: Ready, Since: now.Add(-time.Hour)}
			if i%3 == 0 {
				w.Held, w.IdleSince = some(0), some(now.Add(-time.Duration(i*7919%1000+60)*time.Second))
			} else {
				w.Held = some(1)
				busy++
			}
			pool.Workers = append(pool.Workers, w)
		}
		pools = append(pools, pool)
	}
	return ProducerState{Snapshot: &Snapshot{Producer: report.Producer{At: now, Running: int(busy)},
		JobTime: some(time.Minute), RunningFor: slices.Repeat([]time.Duration{time.Minute}, int(busy))}}, pools
}

// A decision for 10,000 workers should take at most 5 ms.
func BenchmarkDecide10000Workers(b *testing.B) {
	for _, waiting := range []int64{0, 5000} {
		b.Run(fmt.Sprintf("waiting=%d", waiting), func(b *testing.B) {
			producer, pools := tenThousand(noon)
			_, producer.History = Decide(producer, pools, noon.Add(-2*time.Minute))
			producer.Snapshot.Waiting = int(waiting)
			b.ReportAllocs()
			named, began := 0, processorTime()
			for b.Loop() {
				decisions, _ := Decide(producer, pools, noon)
				for _, d := range decisions {
					named += len(d.Victims) + d.Create
				}
			}
			b.ReportMetric(1000*(processorTime()-began).Seconds()/float64(b.N), "cpu-ms/op")
			if named == 0 {
				b.Fatal("nothing was decided")
			}
		})
	}
}

// processorTime is the CPU time of this process. On a busy machine it is more reliable than elapsed time.
func processorTime() time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		return 0
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
