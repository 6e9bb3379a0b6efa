package main

import (
	"math"
	"time"

	"github.com/workpull/operator/internal/testing/traces"
)

// starts are the pods' start times with which each public window is played.
var starts = []time.Duration{5 * time.Second, 30 * time.Second, 2 * time.Minute}

// publicSetups returns each window with each start time.
func publicSetups() (all []*setup, err error) {
	for _, name := range traces.Windows {
		t, err := traces.Open(name)
		if err != nil {
			return nil, err
		}
		for _, start := range starts {
			all = append(all, newSetup(t, start, 1))
		}
	}
	return all, nil
}

// ratios compare the figures of several setups with others, as geometric means.
type ratios struct {
	cost, mean, p95, created, unused float64
	// worst is the greatest ratio of the mean or the p95 wait in one setup.
	worst float64
}

// compare adds 1 to waits and counts, so that tenths of a second and single pods decide nothing.
func compare(setups int, pair func(i int) (have, base traces.Figures)) ratios {
	r := ratios{cost: 1, mean: 1, p95: 1, created: 1, unused: 1}
	root := func(ratio float64) float64 { return math.Pow(ratio, 1/float64(setups)) }
	for i := range setups {
		have, base := pair(i)
		mean, p95 := (have.Mean+1)/(base.Mean+1), (have.P95+1)/(base.P95+1)
		r.cost *= root(have.Cost / base.Cost)
		r.mean *= root(mean)
		r.p95 *= root(p95)
		r.created *= root(float64(have.Created+1) / float64(base.Created+1))
		r.unused *= root(float64(have.Unused+1) / float64(base.Unused+1))
		r.worst = max(r.worst, mean, p95)
	}
	return r
}
