// Package series runs experiments and makes a table of what they measure.
//
// The experiments take turns, so that a machine whose speed drifts treats them
// alike, and each run has a process of its own, so that none inherits another's
// heap.
package series

import (
	"context"
	"fmt"
	"regexp"
)

// Directions of Better.
const (
	Higher = "higher"
	Lower  = "lower"
)

// Ratio is the unit of a measure whose value is a multiple of another, and no percentage.
const Ratio = "×"

// Measure is one line of the table, before it has a value.
type Measure struct {
	Name, Unit, Better string
	// Bar is what is to be reached; 0 is none.
	Bar float64
	// Of is set where the value is not measured but the percentage or Ratio that the
	// experiment's first value is of another measure's, in the same round.
	Of string
}

// Experiment is a run that gives the values of one or more measures.
type Experiment struct {
	// Name is also that of its profiles.
	Name     string
	Measures []Measure
	// Once gives a value for each measure that is measured, in their order.
	Once func(ctx context.Context, r *Run) ([]float64, error)
}

// check refuses the values of a run that did not measure everything.
func (e *Experiment) check(values []float64) error {
	var measured []string
	for _, m := range e.Measures {
		if m.Of == "" {
			measured = append(measured, m.Name)
		}
	}
	if len(values) != len(measured) {
		return fmt.Errorf("gave %d values, wanted %d", len(values), len(measured))
	}
	for i, v := range values {
		if v <= 0 {
			return fmt.Errorf("gave %v for %q, wanted more than 0", v, measured[i])
		}
	}
	return nil
}

// enter puts a run's values, and the percentages that follow from them, into
// those of its round.
func (e *Experiment) enter(round map[string]float64, values []float64) {
	next := 0
	for _, m := range e.Measures {
		if m.Of == "" {
			round[m.Name] = values[next]
			next++
		} else if whole, ok := round[m.Of]; ok {
			scale := 100.0
			if m.Unit == Ratio {
				scale = 1
			}
			round[m.Name] = scale * values[0] / whole
		}
	}
}

// Choose keeps the experiments that have a measure which is wanted, and those
// to which a wanted percentage refers.
func Choose(all []Experiment, wanted *regexp.Regexp) []Experiment {
	of := map[string]bool{} // measures
	keep := map[string]bool{}
	for _, e := range all {
		for _, m := range e.Measures {
			if wanted.MatchString(m.Name) {
				keep[e.Name] = true
				of[m.Of] = true
			}
		}
	}
	var chosen []Experiment
	for _, e := range all {
		for _, m := range e.Measures {
			if keep[e.Name] || of[m.Name] {
				chosen = append(chosen, e)
				break
			}
		}
	}
	return chosen
}
