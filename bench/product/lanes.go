package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/workpull/operator/bench/internal/load"
	"github.com/workpull/operator/bench/internal/series"
)

const laneCount, kindCount = 100, 500

// laneExperiments compare a Producer without lanes to one with idle lanes, and both with jobs of many kinds.
func laneExperiments(at folders) (all []series.Experiment) {
	for _, c := range []struct {
		name string
		load load.Load
	}{{"batches", batches}, {"64 clients", manyClients}, {"1 client", oneClient}} {
		name := "lanes: " + c.name
		variants := []setup{{}, {lanes: true}, {kinds: true}, {lanes: true, kinds: true}}
		all = append(all, series.Experiment{
			Name: name,
			Measures: []series.Measure{
				{Name: name + ", without lanes", Unit: "jobs/s", Better: series.Higher},
				{Name: name + ", beside 100 idle lanes", Unit: "%", Better: series.Higher},
				{Name: name + ", of 500 kinds without lanes", Unit: "%", Better: series.Higher},
				{Name: name + ", of 500 kinds in 100 lanes", Unit: "%", Better: series.Higher, Bar: 95},
			},
			Once: func(ctx context.Context, r *series.Run) ([]float64, error) {
				rates := make([]float64, len(variants))
				for _, i := range rand.Perm(len(variants)) {
					values, err := on(at, variants[i], submitToDone(c.load))(ctx, r)
					if err != nil {
						return nil, err
					}
					rates[i] = values[0]
				}
				return []float64{rates[0], 100 * rates[1] / rates[0], 100 * rates[2] / rates[0], 100 * rates[3] / rates[0]}, nil
			},
		})
	}
	return all
}

// laneList returns the value of spec.lanes. Each lane takes as many kinds.
func laneList() string {
	var lanes []string
	for lane := range laneCount {
		var kinds []string
		for kind := lane; kind < kindCount; kind += laneCount {
			kinds = append(kinds, kindName(kind))
		}
		lanes = append(lanes, fmt.Sprintf("{name: lane-%d, kinds: [%s]}", lane, strings.Join(kinds, ", ")))
	}
	return "[" + strings.Join(lanes, ", ") + "]"
}

func kindName(n int) string { return fmt.Sprint("kind-", n) }

func randomKind() string { return kindName(rand.IntN(kindCount)) }
