package main

import (
	"context"
	"slices"
	"strings"

	"github.com/workpull/operator/bench/internal/series"
)

const (
	withoutOption = "Workpull without the option" // has a row's workload, but not its option
	bound         = "the bound"
)

// These name the measures of a queue in a row. The names have no backticks, so that a shell's command can select them.
func (r row) rateOf(queue string) string  { return strings.ReplaceAll(r.name, "`", "") + ": " + queue }
func (r row) costOf(queue string) string  { return r.rateOf(queue) + ", processor time" }
func (r row) ratioTo(queue string) string { return r.rateOf("Workpull ÷ " + queue) }

// experiments returns the runs of each row's peers, and then that of Workpull. Rows with the same workload share a run.
func experiments(s settings, rows []row) (all []series.Experiment) {
	type key struct {
		queue
		workload
	}
	var keys []key
	var users []int // rows of each experiment
	add := func(r row, q queue, w workload) *series.Experiment {
		i := slices.Index(keys, key{q, w})
		if i < 0 {
			i, keys, users = len(keys), append(keys, key{q, w}), append(users, 0)
			all = append(all, series.Experiment{Name: r.rateOf(q.name), Once: func(ctx context.Context, _ *series.Run) ([]float64, error) {
				f, err := measure(ctx, s, q, w)
				return slices.Repeat([]float64{float64(f.jobs) / f.seconds, 1e6 * f.processor / float64(f.jobs)}, users[i]), err
			}})
		}
		users[i]++
		all[i].Measures = append(all[i].Measures,
			series.Measure{Name: r.rateOf(q.name), Unit: "1/s", Better: series.Higher},
			series.Measure{Name: r.costOf(q.name), Unit: "µs", Better: series.Lower})
		return &all[i]
	}
	for _, r := range rows {
		var ratios []series.Measure
		compare := func(q queue, w workload) {
			add(r, q, w)
			ratios = append(ratios, series.Measure{Name: r.ratioTo(q.name), Unit: series.Ratio, Better: series.Higher, Of: r.rateOf(q.name)})
		}
		for _, peer := range r.peers {
			compare(peer, r.forPeers())
		}
		if q, w := r.ours, r.load; w.option != "" {
			q.name, w.option = withoutOption, ""
			compare(q, w)
		}
		if q, ok := r.bound(); ok {
			compare(q, r.load)
		}
		ours := add(r, r.ours, r.load)
		ours.Measures = append(ours.Measures, ratios...)
	}
	return all
}
