package main

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/workpull/operator/internal/testing/traces"
)

type job = traces.Job

// invented returns a setup whose pods start in exactly that time.
func invented(start time.Duration, jobs []job) *setup {
	slices.SortStableFunc(jobs, func(a, b job) int { return cmp.Compare(a.Arrival, b.Arrival) })
	return &setup{Trace: &traces.Trace{Jobs: jobs, Until: jobs[len(jobs)-1].Arrival + 20*time.Minute}, start: start, most: 60, slots: 1, seed: 1}
}

// at returns jobs of one length that arrive at the given seconds.
func at(length time.Duration, seconds ...int) (jobs []job) {
	for _, s := range seconds {
		jobs = append(jobs, job{Arrival: time.Duration(s) * time.Second, Duration: length})
	}
	return jobs
}

func poisson(seed uint64, rate float64, span time.Duration, length func(*rand.Rand) time.Duration) []job {
	return arrivals(rand.New(rand.NewPCG(seed, 7)), span, rate, func(time.Duration) float64 { return rate }, length)
}

// small returns a setup for eight workers, whose starts vary.
func small(seed uint64, end time.Duration, jobs []job) *setup {
	s := invented(15*time.Second, jobs)
	s.Until, s.seed, s.most, s.slowness = lead+end, seed, 8, 4*time.Second
	return s
}

// mixed has a burst at zero workers, a steady load, a falling load with some long jobs, silence, and a single job.
func mixed(seed uint64) *setup {
	r := rand.New(rand.NewPCG(seed, 6))
	usual := func(r *rand.Rand) time.Duration {
		return 2*time.Second + time.Duration(r.Float64()*6*float64(time.Second))
	}
	var jobs []job
	for range 60 {
		jobs = append(jobs, job{Arrival: lead, Duration: usual(r)})
	}
	const steady, falling = 210 * time.Second, 270 * time.Second
	jobs = append(jobs, after(90*time.Second, arrivals(r, steady, 0.6, func(time.Duration) float64 { return 0.6 }, usual))...)
	jobs = append(jobs, after(90*time.Second+steady, arrivals(r, falling, 0.4, func(t time.Duration) float64 {
		return 0.4 * (1 - t.Seconds()/falling.Seconds())
	}, pareto(4*time.Second, 1.1, 110*time.Second)))...)
	return small(seed, 17*time.Minute, append(jobs, job{Arrival: lead + 15*time.Minute, Duration: usual(r)}))
}

// longAfterShort has eight jobs of 40 s after a trickle of jobs of 0.2 s. Only the waits of the long jobs count.
func longAfterShort(seed uint64) *setup {
	const trickle = 2 * time.Minute
	jobs := poisson(seed, 0.5, trickle, func(*rand.Rand) time.Duration { return 200 * time.Millisecond })
	s := small(seed, 6*time.Minute, append(jobs, after(lead+trickle, at(40*time.Second, make([]int, 8)...))...))
	s.From = lead + trickle
	return s
}

func after(d time.Duration, jobs []job) []job {
	for i := range jobs {
		jobs[i].Arrival += d
	}
	return jobs
}

// lead is when the first job may come.
const lead = time.Minute

// arrivals draws a Poisson process of a varying rate, in jobs a second, by
// thinning one of the highest rate.
func arrivals(r *rand.Rand, span time.Duration, highest float64, rate func(time.Duration) float64, length func(*rand.Rand) time.Duration) []job {
	var jobs []job
	for t := time.Duration(0); ; {
		t += time.Duration(r.ExpFloat64() / highest * float64(time.Second))
		if t >= span {
			return jobs
		}
		if r.Float64()*highest < rate(t) {
			jobs = append(jobs, job{Arrival: lead + t, Duration: length(r)})
		}
	}
}

func exponential(mean time.Duration) func(*rand.Rand) time.Duration {
	return func(r *rand.Rand) time.Duration { return time.Duration(r.ExpFloat64() * float64(mean)) }
}

func pareto(least time.Duration, shape float64, longest time.Duration) func(*rand.Rand) time.Duration {
	return func(r *rand.Rand) time.Duration {
		return time.Duration(min(float64(least)*math.Pow(1-r.Float64(), -1/shape), float64(longest)))
	}
}
