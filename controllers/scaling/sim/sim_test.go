package main

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func (w *world) podTime() (sum time.Duration) {
	for _, p := range w.ended {
		sum += p.Ended - p.Created
	}
	return sum
}

func (w *world) waitOf(job int) time.Duration { return w.begun[job] - w.Jobs[job].Arrival }

func TestAStoppedPodFinishesWithinItsGraceOrIsInterrupted(t *testing.T) {
	for _, c := range []struct {
		name        string
		length      time.Duration
		interrupted int
		wait        time.Duration
	}{
		{"finishes", 20 * time.Second, 0, 0},
		{"is interrupted and begins again", 50 * time.Second, 1, 40 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(invented(0, at(c.length, 60)))
			w.create(1)
			w.at(70*time.Second, func() {
				w.stop(w.pods[0], 30*time.Second)
				w.create(1)
			})
			w.run(10 * time.Minute)
			require.Equal(t, c.interrupted, w.interrupted)
			require.Equal(t, c.wait, w.waitOf(0))
			require.Zero(t, w.left)
		})
	}
}

// Three jobs create exactly three pods, although these take a minute to start.
func TestSlowStartsDoNotMultiplyPods(t *testing.T) {
	w := newWorld(invented(time.Minute, at(10*time.Second, 60, 60, 60)))
	defaults().begin(w)
	w.at(19*time.Minute, func() { require.Empty(t, w.pods) })
	w.run(20 * time.Minute)
	require.Equal(t, 3, w.created)
}

// The first job that is accepted brings a worker, long before the next poll.
func TestFromZeroInABlink(t *testing.T) {
	w := newWorld(invented(time.Second, at(10*time.Second, 60)))
	defaults().begin(w)
	w.run(10 * time.Minute)
	require.Equal(t, time.Second+50*time.Millisecond, w.waitOf(0))
}

func TestFiftyWorkersAtTwoPercentLoadShrink(t *testing.T) {
	load := poisson(1, 1, time.Hour, exponential(time.Second)) // one slot of 50
	w := newWorld(invented(time.Second, append(at(time.Second, slices.Repeat([]int{60}, 50)...), load...)))
	defaults().begin(w)
	left := 0
	w.at(30*time.Minute, func() { left = len(w.pods) })
	w.run(w.Until)
	require.Less(t, left, 5)
}

// A trickle leaves a model's batches half empty, so its jobs are far shorter than those of the burst that follows.
func TestABurstAfterHalfEmptyBatchesGrowsThePool(t *testing.T) {
	const burst = 40_000
	trickle := poisson(1, 5, 5*time.Minute, func(*rand.Rand) time.Duration { return 40 * time.Millisecond })
	full := after(lead+5*time.Minute, at(2*time.Second, make([]int, burst)...))
	lastWait := func(jobs []job) time.Duration {
		s := invented(15*time.Second, jobs)
		s.slots, s.most = 64, 8
		w := newWorld(s)
		defaults().begin(w)
		w.run(w.Until)
		require.Equal(t, s.most, w.peak)
		return w.waitOf(len(jobs) - 1)
	}
	require.LessOrEqual(t, lastWait(slices.Concat(trickle, full)), lastWait(full)+5*time.Second, "it is no slower than a pool that knows no job")
}

// KEDA sets one replica at its poll, the HPA goes on at its sync by 4 or the
// double, and zero comes only after the cooldown.
func TestKEDAAndTheHPADoAsTheyDocument(t *testing.T) {
	load := at(200*time.Second, slices.Repeat([]int{60}, 40)...)
	k := defaultKEDA()
	w := newWorld(invented(0, load))
	k.begin(w)
	var replicas []int
	last := 0
	w.every(0, time.Second, func() {
		if k.replicas != last {
			last = k.replicas
			replicas = append(replicas, last)
		}
	})
	zero := time.Duration(0)
	w.every(2*time.Minute, time.Second, func() {
		if k.replicas == 0 && zero == 0 {
			zero = w.now
		}
	})
	w.run(w.Until)
	require.Equal(t, []int{1, 5, 10, 20, 40}, replicas[:5])
	require.Equal(t, 0, replicas[len(replicas)-1])
	done := w.waitOf(39) + 260*time.Second
	require.GreaterOrEqual(t, zero-done, 5*time.Minute-30*time.Second)
	require.LessOrEqual(t, zero-done, 5*time.Minute+30*time.Second)
}

func TestATerminatingPodCountsUntilItsJobHasEnded(t *testing.T) {
	w := newWorld(invented(0, at(20*time.Minute, 60)))
	w.create(1)
	w.at(70*time.Second, func() { w.stop(w.pods[0], grace) })
	w.run(time.Hour)
	require.Zero(t, w.interrupted)
	require.Equal(t, 21*time.Minute+termination, w.podTime())
}

// The third job goes to the pod that has been idle for longest. Each pod ends after its own idle time.
func TestAScaledJobHasAPodForEachJobUntilItIsIdle(t *testing.T) {
	o := play(invented(10*time.Second, at(5*time.Second, 60, 60, 80)), &scaledJob{poll: time.Second, idle: 10 * time.Second})
	require.Equal(t, 2, o.created)
	require.InDelta(t, (25+35+2*termination.Seconds())-0.5, o.podTime().Seconds(), 0.5)
}
