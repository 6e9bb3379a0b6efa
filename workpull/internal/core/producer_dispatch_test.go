package core

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// TestArrivalsWaitAsInACentralQueue: B4. Jobs arrive at random at 60% load, one
// in a hundred takes a second and the rest a millisecond. With windows of 50 the
// slow ones would hold up whatever lies behind them; the 99th percentile of the
// time that a job waits has to stay within 1.2 times that of one central queue,
// and 5 ms. Both controllers run here, in virtual time.
func TestArrivalsWaitAsInACentralQueue(t *testing.T) {
	const jobs = 12_000
	for seed := uint64(1); seed <= 4; seed++ {
		trace := arrivals(seed, jobs)
		ideal, got := percentile99(centralQueue(trace)), percentile99(playArrivals(t, trace))
		t.Logf("seed %d: a central queue %v, ours %v", seed, ideal, got)
		if bar := ideal*12/10 + 5*time.Millisecond; got > bar {
			t.Errorf("seed %d: the 99th percentile of the waits is %v, a central queue's is %v, wanted at most %v", seed, got, ideal, bar)
		}
	}
}

const arrivalWorkers = 8

type arrival struct{ at, takes time.Duration }

func arrivals(seed uint64, n int) []arrival {
	const load = 0.6
	random := rand.New(rand.NewPCG(seed, 0))
	mean := 0.99*float64(time.Millisecond) + 0.01*float64(time.Second)
	trace, now := make([]arrival, n), 0.0
	for i := range trace {
		now += random.ExpFloat64() * mean / (load * arrivalWorkers)
		trace[i] = arrival{at: time.Duration(now), takes: time.Millisecond}
		if random.Float64() < 0.01 {
			trace[i].takes = time.Second
		}
	}
	return trace
}

// centralQueue gives each job in turn to the worker that is free first.
func centralQueue(trace []arrival) []time.Duration {
	var free [arrivalWorkers]time.Duration
	waits := make([]time.Duration, len(trace))
	for i, a := range trace {
		next := 0
		for w := range free {
			if free[w] < free[next] {
				next = w
			}
		}
		start := max(a.at, free[next])
		waits[i], free[next] = start-a.at, start+a.takes
	}
	return waits
}

func percentile99(waits []time.Duration) time.Duration {
	sorted := slices.Sorted(slices.Values(waits))
	return sorted[len(sorted)*99/100]
}

func playArrivals(t *testing.T, trace []arrival) []time.Duration {
	w := newRig(t, ProducerConfig{}, arrivalWorkers, 1)
	begin, waits, ran := w.now, make([]time.Duration, len(trace)), 0
	w.handler = func(_, job int) (time.Duration, bool) {
		waits[job] = w.now - begin - trace[job].at
		ran++
		return trace[job].takes, false
	}
	for i, a := range trace {
		w.submit(a.at, i)
	}
	w.play(trace[len(trace)-1].at + 2*time.Minute)
	if ran != len(trace) {
		t.Fatalf("%d of %d jobs ran", ran, len(trace))
	}
	return waits
}
