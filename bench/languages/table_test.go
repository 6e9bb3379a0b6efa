package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/workpull/operator/bench/internal/series"
)

func TestATableComparesWithTheBestPeerAndTheBestSyncedPeer(t *testing.T) {
	peers := slices.Concat(celery, huey)
	rates := map[string]float64{"Celery": 4000, "Celery synced": 3000, "Huey": 16_249, "Huey synced": 2000, "Workpull": 2400, withoutOption: 3200, bound: 4800}
	for _, c := range []struct {
		row  row
		want string
	}{
		{row{"`a`", python, workload{call: submit}, peers, ofSynced(0.7)}, "| `a` | 2,400 (55.0) | Huey 16,200 (55.0) | 0.15 | Celery 3,000 (55.0) | 0.80 | 0.7\\*, met | 1.6\\* |"},
		{row{"b", python, workload{call: submit}, peers, ofBest(0.7)}, "| 0.80 | 0.7, missed | 0.30 |"},
		{row{"c", python, workload{call: clientStart}, peers, ofBest(1)}, "| c | 0.417 ms (55.0) | Huey 0.0615 ms (55.0) | 0.15 |"},
		{row{"d", python, workload{call: submit, option: keys}, peers, goal{}}, "| 0.80 | 3,200 (55.0) | 0.75 |"},
	} {
		var measured []series.Row
		for name, rate := range rates {
			measured = append(measured, series.Row{Measure: c.row.rateOf(name), Value: rate}, series.Row{Measure: c.row.costOf(name), Value: 55},
				series.Row{Measure: c.row.ratioTo(name), Value: rates["Workpull"] / rate})
		}
		if got := tables([]row{c.row}, measured); !strings.Contains(got, c.want) {
			t.Errorf("the table is\n%s\nwant a line with %s", got, c.want)
		}
	}
}

// A ratio is taken within a round, so the other run must have ended by then.
func TestEachRatioRefersToAnEarlierRun(t *testing.T) {
	earlier := map[string]bool{"": true}
	for _, e := range experiments(settings{}, rows()) {
		for _, m := range e.Measures {
			if earlier[m.Name] || !earlier[m.Of] {
				t.Errorf("%q is measured twice, or before %q", m.Name, m.Of)
			}
		}
		for _, m := range e.Measures {
			earlier[m.Name] = true
		}
	}
}
