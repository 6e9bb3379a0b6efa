package main

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"time"
)

// job is one arrival of a trace: when it comes and how long it takes.
type job struct{ arrival, length time.Duration }

// trace is what comes, whoever scales. The same seed makes the same trace.
type trace struct {
	name string
	what string // in words, for the table's legend
	jobs []job
	end  time.Duration // until when pods are counted
	// warmUp is the number of first jobs whose waits do not count.
	warmUp int
	seed   uint64
	most   int // maxReplicas, for all scalers
	// slowness is the mean of an exponentially distributed time that is added to each pod's start.
	slowness time.Duration
}

// seed is pinned, so that every figure can be had again.
const seed = 20260302

// most is maxReplicas in the large traces.
const most = 60

// traces are the large ones.
func traces(seed uint64) []trace {
	return []trace{
		newTrace("steady", "2 jobs/s of 10 s, Poisson and exponential, for two hours", seed, 1, func(r *rand.Rand) []job {
			return arrivals(r, 2*time.Hour, 2, func(time.Duration) float64 { return 2 }, exponential(10*time.Second))
		}),
		newTrace("daily", "0 to 2 jobs/s of 15 s, a sine over a day that lasts four hours", seed, 2, func(r *rand.Rand) []job {
			return arrivals(r, 4*time.Hour, 2, func(t time.Duration) float64 {
				return 1 - math.Cos(2*math.Pi*t.Hours()/4)
			}, exponential(15*time.Second))
		}),
		newTrace("bursts", "200 jobs of 10 s within 5 s, from zero, some ten minutes apart, twelve times", seed, 3, bursts),
		newTrace("ramp", "0.1 to 4 jobs/s of 8 s within an hour, then 0.1 again", seed, 4, func(r *rand.Rand) []job {
			return arrivals(r, 90*time.Minute, 4, func(t time.Duration) float64 {
				if t > time.Hour {
					return 0.1
				}
				return 0.1 + 3.9*t.Hours()
			}, exponential(8*time.Second))
		}),
		newTrace("heavy", "0.5 jobs/s, Pareto lengths from 5 s (shape 1.3, up to 30 min), for three hours", seed, 5, func(r *rand.Rand) []job {
			return arrivals(r, 3*time.Hour, 0.5, func(time.Duration) float64 { return 0.5 }, pareto(5*time.Second, 1.3, 30*time.Minute))
		}),
	}
}

// slowStart is the least time that a pod of the small traces takes to start.
const slowStart = 11 * time.Second

// small returns a trace for eight workers, whose starts vary.
func small(name string, seed uint64, end time.Duration, jobs []job) trace {
	slices.SortStableFunc(jobs, func(a, b job) int { return cmp.Compare(a.arrival, b.arrival) })
	return trace{name: name, jobs: jobs, end: lead + end, seed: seed, most: 8, slowness: 4 * time.Second}
}

// mixed has a burst at zero workers, a steady load, a falling load with some long jobs, silence, and a single job.
func mixed(seed uint64) trace {
	r := rand.New(rand.NewPCG(seed, 6))
	usual := func(r *rand.Rand) time.Duration {
		return 2*time.Second + time.Duration(r.Float64()*6*float64(time.Second))
	}
	var jobs []job
	for range 60 {
		jobs = append(jobs, job{lead, usual(r)})
	}
	const steady, falling = 210 * time.Second, 270 * time.Second
	jobs = append(jobs, after(90*time.Second, arrivals(r, steady, 0.6, func(time.Duration) float64 { return 0.6 }, usual))...)
	jobs = append(jobs, after(90*time.Second+steady, arrivals(r, falling, 0.4, func(t time.Duration) float64 {
		return 0.4 * (1 - t.Seconds()/falling.Seconds())
	}, pareto(4*time.Second, 1.1, 110*time.Second)))...)
	return small("mixed", seed, 17*time.Minute, append(jobs, job{lead + 15*time.Minute, usual(r)}))
}

// longAfterShort has eight jobs of 40 s after a trickle of jobs of 0.2 s. Only the waits of the long jobs count.
func longAfterShort(seed uint64) trace {
	const trickle = 2 * time.Minute
	jobs := arrivals(rand.New(rand.NewPCG(seed, 7)), trickle, 0.5, func(time.Duration) float64 { return 0.5 },
		func(*rand.Rand) time.Duration { return 200 * time.Millisecond })
	t := small("long after short", seed, 6*time.Minute, append(jobs, slices.Repeat([]job{{lead + trickle, 40 * time.Second}}, 8)...))
	t.warmUp = len(jobs)
	return t
}

func after(d time.Duration, jobs []job) []job {
	for i := range jobs {
		jobs[i].arrival += d
	}
	return jobs
}

func newTrace(name, what string, seed, stream uint64, draw func(*rand.Rand) []job) trace {
	t := trace{name: name, what: what, seed: seed, most: most, jobs: draw(rand.New(rand.NewPCG(seed, stream)))}
	t.end = t.jobs[len(t.jobs)-1].arrival + 20*time.Minute
	return t
}

// lead is when the first job may come: an oracle needs to know it as long before
// as the slowest pod takes.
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
			jobs = append(jobs, job{lead + t, length(r)})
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

func bursts(r *rand.Rand) []job {
	var jobs []job
	at := lead
	for range 12 {
		for range 200 {
			jobs = append(jobs, job{at + time.Duration(r.Float64()*5*float64(time.Second)), exponential(10 * time.Second)(r)})
		}
		at += 5*time.Minute + time.Duration(r.ExpFloat64()*5*float64(time.Minute))
	}
	slices.SortFunc(jobs, func(a, b job) int { return int(a.arrival - b.arrival) })
	return jobs
}
