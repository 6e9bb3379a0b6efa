package sim

import (
	"fmt"
	"strconv"
	"testing"
	"time"
)

const loadSlots = 4

// spread returns a time between 0 and limit that depends only on the job's number.
func spread(n int32, limit time.Duration) time.Duration {
	d := draw(uint64(n), Key{Place: placeConfig})
	return d.upTo(limit)
}

// overloaded plays a load without faults, at a multiple of the workers' capacity. It returns the share of that capacity
// which went to jobs that were confirmed in time. The first third of the run fills the backlog, and does not count.
func overloaded(t *testing.T, load Load, times float64, duration time.Duration) float64 {
	var work time.Duration
	jobs := 0
	for ; work < time.Duration(times*loadSlots*float64(duration)); jobs++ {
		work += load(int32(jobs)).Length
	}
	var before time.Duration
	useful := func(w *World) (sum time.Duration) {
		for n := range w.jobs {
			if j := &w.jobs[n]; j.everFinished && !j.everCanceled {
				sum += load(int32(n)).Length
			}
		}
		return sum
	}
	w, err := Run(Options{
		Seed: 1, Workers: loadSlots, Window: 2, Credits: 8, StoreAhead: jobs, Packed: true, Queue: inBatches, Jobs: jobs, Burst: 1,
		Abilities: Abilities{Times: true, OneCommit: true, Page: 8 << 10},
		Faulty:    duration, Only: map[Key]bool{}, Load: load, stopAt: duration,
		sabotage: func(w *World) {
			if before == 0 && w.now >= duration/3 {
				before = useful(w)
			}
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	return float64(useful(w)-before) / float64(loadSlots*(duration-duration/3))
}

func TestOverloadCostsOnlyTheExcess(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		name     string
		duration time.Duration
		load     Load
	}{
		{"no deadlines", 15 * s, func(int32) Shape { return Shape{Length: s} }},
		{"equal jobs", 45 * s, func(int32) Shape { return Shape{Length: s, Lifetime: 5 * s} }},
		{"tight deadlines", 30 * s, func(int32) Shape { return Shape{Length: s, Lifetime: 1500 * time.Millisecond} }},
		{"short jobs", 3 * s, func(int32) Shape { return Shape{Length: s / 20, Lifetime: s / 4} }},
		{"mixed lengths", 45 * s, func(n int32) Shape { return Shape{Length: spread(n, 2*s), Lifetime: 5 * s} }},
		{"mixed deadlines", 45 * s, func(n int32) Shape { return Shape{Length: s, Lifetime: 2*s + spread(n, 6*s)} }},
		{"a group for each job", 45 * s, func(n int32) Shape { return Shape{Length: s, Lifetime: 5 * s, Group: strconv.Itoa(int(n))} }},
		{"a few long jobs", 90 * s, func(n int32) Shape {
			if spread(n, 20*s) < s {
				return Shape{Length: 4 * s, Lifetime: 5 * s}
			}
			return Shape{Length: s / 2, Lifetime: 5 * s}
		}},
		{"two kinds", 90 * s, func(n int32) Shape {
			if n%5 == 0 {
				return Shape{Length: 5 * s, Lifetime: 15 * s}
			}
			return Shape{Length: s, Lifetime: 4 * s}
		}},
	} {
		for _, times := range []float64{1.25, 10} {
			t.Run(fmt.Sprintf("%s at %v times the capacity", c.name, times), func(t *testing.T) {
				share := overloaded(t, c.load, times, c.duration)
				if t.Logf("%.0f%% of the capacity is confirmed", 100*share); share < 0.8 {
					t.Error("wanted at least 80%")
				}
			})
		}
	}
}
