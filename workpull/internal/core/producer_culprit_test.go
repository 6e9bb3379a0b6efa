package core

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	table "github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/job"
)

// stockRetries has the retries of the stock producer.
var stockRetries = ProducerConfig{
	StoreAhead: 10_000, Credits: 64, Packed: true, MaxAttempts: 25, FirstBackoff: time.Second, LastBackoff: time.Hour, Breaker: Breaker{Jobs: 10},
}

func (w *rig) state(n int) job.State {
	if j := w.p.Job(strconv.Itoa(n)); j != nil {
		return w.p.Describe(j).State
	}
	return job.Confirmed
}

func TestACulpritIsDeadAfterThreeCrashesAndItsLaneNeverRests(t *testing.T) {
	for _, slots := range []int{1, 20} {
		w := newLaneRig(t, stockRetries, slots, table.Lane{}, table.Lane{})
		w.silent, w.handler = true, func(_, n int) (time.Duration, bool) {
			return 100 * time.Millisecond, n == 0
		}
		w.submitTo(1, 0, 1)
		w.submitTo(0, 0, 3)
		for n := 3; n < 100; n++ {
			w.submitTo(0, n, 1)
			w.play(time.Second)
			require.Equal(t, job.Confirmed, w.state(n), "%d slots", slots)
		}
		dead := w.p.Describe(w.p.Job("0"))
		require.Equal(t, [2]any{job.Dead, MaxCrashes}, [2]any{dead.State, len(dead.Failures)})
		require.Contains(t, dead.Reason, "crashed or broken its process 3 times")

		require.True(t, w.p.Redrive(w.now, "0"))
		w.settleProducer()
		w.play(time.Second / 2)
		require.Equal(t, job.Delayed, w.state(0), "a redrive forgets the crashes")
	}
}

func TestTheOnlyJobOfALaneDoesNotMakeItRest(t *testing.T) {
	w := newLaneRig(t, stockRetries, 4, table.Lane{}, table.Lane{})
	w.silent, w.handler = true, func(_, n int) (time.Duration, bool) { return 100 * time.Millisecond, n == 0 }
	w.submitTo(0, 0, 1)
	for n := 1; n < 20; n++ {
		w.submitTo(1, n, 1)
		w.play(time.Second)
		require.False(t, w.p.lanes.of(w.p.Job("0")).harmful(), "after %d s", n)
	}
	require.Greater(t, w.p.Job("0").Attempt, uint32(2))
}

func TestAJobIsNoCulpritIfItsLastRunBeganInAnOutage(t *testing.T) {
	w, down := newRig(t, stockRetries, 2, 1), true
	w.silent, w.handler = true, func(_, n int) (time.Duration, bool) {
		if n > 0 {
			return time.Second, false
		}
		return 10 * time.Second, down
	}
	w.submit(0, 0)
	for w.play(time.Second); w.p.Job("0").Attempt < MaxCrashes || w.state(0) != job.Running; {
		w.play(time.Second)
	}
	down = false
	w.submit(0, 1) // it succeeds before that run crashes
	w.play(5 * time.Minute)
	require.Equal(t, job.Confirmed, w.state(0))
}

func TestACulpritOfAFanOutIsDeadAlthoughNoFurtherJobComes(t *testing.T) {
	w := newLaneRig(t, stockRetries, 20, table.Lane{})
	w.silent, w.handler = true, func(_, n int) (time.Duration, bool) {
		return 100 * time.Millisecond, n%2 == 1 || w.p.Job("1").state == jobDispatched || w.p.Job("3").state == jobDispatched
	}
	w.submitTo(0, 0, 4)
	w.play(3 * time.Minute)
	require.Equal(t, []job.State{job.Confirmed, job.Dead, job.Confirmed, job.Dead}, []job.State{w.state(0), w.state(1), w.state(2), w.state(3)})
}

func TestNoJobIsACulpritWhileEveryJobCrashes(t *testing.T) {
	for _, jobs := range []int{1, 2, 30} {
		w, down := newRig(t, stockRetries, 2, 1), false
		w.silent, w.handler = true, func(int, int) (time.Duration, bool) { return 100 * time.Millisecond, down }
		w.submit(0, 1000)
		w.play(time.Second)
		down = true
		for n := range jobs {
			w.submit(0, n)
		}
		w.play(20 * time.Minute)
		require.Greater(t, int(w.p.Job("0").Attempt), MaxCrashes+1)
		down = false
		w.play(time.Hour)
		require.EqualValues(t, jobs+1, w.p.Totals().Confirmed)
	}
}

// poisonRig has pods that fail every job after job 0, until they restart.
type poisonRig struct {
	*rig
	poisoned map[int]bool
	down     bool // all jobs fail
	restarts []time.Duration
}

func newPoisonRig(t *testing.T, pods, slots int) *poisonRig {
	w := &poisonRig{rig: newRig(t, stockRetries, pods, slots), poisoned: map[int]bool{}}
	w.p.Restarts = true
	w.restarted = func(pod int) { w.restarts, w.poisoned[pod] = append(w.restarts, w.now), false }
	w.handler = func(pod, n int) (time.Duration, bool) {
		w.poisoned[pod] = w.poisoned[pod] || n == 0
		if n == 500 {
			return 10 * time.Minute, false
		}
		return 50 * time.Millisecond, w.down || w.poisoned[pod]
	}
	for n := range 3 * pods * slots {
		w.submit(0, 10_000+n)
	}
	w.play(time.Second)
	return w
}

func TestAPoisonedPodIsRestartedAndThePoisonDies(t *testing.T) {
	for _, slots := range []int{1, 4, 20} {
		for _, good := range []int{2, 30} {
			t.Run(fmt.Sprint(slots, " slots and ", good, " jobs"), func(t *testing.T) {
				w := newPoisonRig(t, 1, slots)
				began := w.now
				for n := range 1 + good {
					w.submit(0, n)
				}
				w.play(2 * time.Minute)
				require.NotEmpty(t, w.restarts)
				require.Less(t, w.restarts[0]-began, time.Minute)
				for n := 1000; n < 1600; n++ {
					w.submit(0, n)
					w.play(time.Second)
				}
				s := w.p.Snapshot(w.now)
				require.Equal(t, [3]int{1, 0, 0}, [3]int{s.Dead, s.Delayed, s.Waiting}, "restarts at %v", w.restarts)
				require.Equal(t, job.Dead, w.state(0))
				require.LessOrEqual(t, len(w.restarts), MaxCrashes+deathsBeforeIsolation)
			})
		}
	}
}

func TestARestartWaitsForALongJob(t *testing.T) {
	w := newPoisonRig(t, 1, 4)
	w.submit(0, 500)
	w.play(time.Minute)
	for n := range 6 {
		w.submit(0, n)
	}
	w.play(8 * time.Minute)
	require.Empty(t, w.restarts)
	w.play(3 * time.Minute)
	require.NotEmpty(t, w.restarts)
	for n := 1; n < 6; n++ {
		require.Equal(t, job.Confirmed, w.state(n))
	}
}

func TestAnOutageCausesFewRestartsAndNoDeadJob(t *testing.T) {
	for _, pods := range []int{1, 5} {
		w := newPoisonRig(t, pods, 4)
		w.down = true
		for n := 1000; n < 1000+2*360; n++ {
			w.submit(0, n)
			if w.play(10 * time.Second); n == 1000+55 {
				require.Len(t, w.restarts, 1)
			}
		}
		require.LessOrEqual(t, len(w.restarts), 4, "in two hours")
		w.down = false
		w.play(2 * time.Hour)
		s := w.p.Snapshot(w.now)
		require.Equal(t, [3]int{}, [3]int{s.Dead, s.Delayed, s.Waiting})
	}
}

func TestBadJobsAmongGoodOnesCauseNoRestart(t *testing.T) {
	w := newPoisonRig(t, 2, 4)
	w.handler = func(_, n int) (time.Duration, bool) { return 50 * time.Millisecond, n%3 == 0 }
	for n := 1; n < 300; n++ {
		w.submit(0, n)
		w.play(time.Second)
	}
	w.play(6 * time.Hour)
	require.Empty(t, w.restarts)
}
