package main

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A backlog lasts for 20 minutes at the limit. The second ten minutes are measured.
func TestAPoolReachesItsLimitAndGrowsNoFurther(t *testing.T) {
	const s, half = time.Second, 10 * time.Minute
	r := rand.New(rand.NewPCG(20260302, 0))
	fixed := func(length time.Duration) func(int) time.Duration { return func(int) time.Duration { return length } }
	first := func(n int, length, others time.Duration) func(int) time.Duration {
		return func(i int) time.Duration {
			if i < n {
				return length
			}
			return others
		}
	}
	inTurns := func(lengths ...time.Duration) func(int) time.Duration {
		return func(i int) time.Duration { return lengths[i%len(lengths)] }
	}
	five := limits{jobs: 5, interval: s} // all cases allow 5 jobs a second
	for _, c := range []struct {
		name   string
		limits limits
		length func(job int) time.Duration
		fails  time.Duration // attempts of this length are rejected
		pods   int           // at most
	}{
		{"short jobs", five, fixed(s / 10), 0, 1},
		{"jobs of 4s", five, fixed(4 * s), 0, 20},
		{"long jobs", five, fixed(40 * s), 0, 200},
		{"random lengths", five, func(int) time.Duration { return exponential(4 * s)(r) }, 0, 26},
		{"a long interval", limits{jobs: 1500, interval: 5 * time.Minute}, fixed(4 * s), 0, 20},
		{"jobs become longer", five, first(500, s/10, 10*s), 0, 50},
		{"a job hangs", five, first(1, 2*half, s), 0, 16},
		{"all attempts fail", five, fixed(4 * s), 4 * s, 20},
		{"half fail a little later", five, inTurns(2*s, 6*s), 6 * s, 20},
		{"half fail much later", five, inTurns(s/10, 10*s), 10 * s, 50},
		{"a full group", limits{group: 5}, fixed(s), 0, 5},
	} {
		t.Run(c.name, func(t *testing.T) {
			var backlog []job
			for i := range 6500 {
				backlog = append(backlog, job{Arrival: s, Duration: c.length(i)})
			}
			w, o := newWorld(invented(10*s, backlog)), defaults()
			w.limits, w.most = c.limits, 1000
			o.begin(w)
			confirm := w.done
			w.done = func(length time.Duration) {
				if length == c.fails {
					o.meter.rejected++
				} else {
					confirm(length)
				}
			}
			var started, created, peak int
			w.at(half, func() { started, created = len(w.limits.starts), w.created })
			w.at(2*half, func() {
				started, created = len(w.limits.starts)-started, w.created-created
				peak = w.peak
			})
			w.run(2 * half)
			t.Logf("%.2f jobs a second, at most %d pods, %d created late", float64(started)/half.Seconds(), peak, created)
			require.InEpsilon(t, 5, float64(started)/half.Seconds(), 0.05)
			require.LessOrEqual(t, peak, c.pods)
			require.LessOrEqual(t, created, c.pods/2, "the pool does not flap")
		})
	}
}

func TestAPoolSleepsWhileTheRateLimitIsSpent(t *testing.T) {
	w := newWorld(invented(20*time.Second, at(time.Second, 1, 1, 1, 900, 1800, 2700)))
	w.limits = limits{jobs: 3, interval: time.Hour}
	defaults().begin(w)
	w.run(time.Hour)
	require.Equal(t, w.begun[0]+time.Hour, w.begun[3], "a worker is ready in time")
	require.Equal(t, 2, w.created)
	require.Less(t, w.podTime(), 10*time.Minute)
}
