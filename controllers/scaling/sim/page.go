package main

import (
	"fmt"
	"math"
	"os"
	"strings"

	"github.com/workpull/operator/internal/testing/traces"
)

// generatedBelow separates the written part of the page from its figures.
const generatedBelow = "<!-- `make sim-scaling` writes the rest of this page. -->\n"

// writeEvidence plays the public windows. It draws the plot, and replaces the figures at the end of a Markdown page.
func writeEvidence(page, plot string) error {
	text, err := os.ReadFile(page)
	if err != nil {
		return fmt.Errorf("read the page: %w", err)
	}
	written, _, found := strings.Cut(string(text), generatedBelow)
	if !found {
		return fmt.Errorf("%s lacks the line %q", page, generatedBelow)
	}
	setups, err := publicSetups()
	if err != nil {
		return err
	}
	var all []contest
	for _, s := range setups {
		all = append(all, hold(s))
	}
	figures := defaultsTable(all) + settingsTable(all)
	if err := os.WriteFile(page, []byte(written+generatedBelow+figures), 0o644); err != nil {
		return err
	}
	return draw(plot, all, len(starts))
}

func cell(f traces.Figures) string { return fmt.Sprintf("%.2f, %s", f.Cost, wait(f.Mean)) }

// bestWithin describes the setting of a kind with the shortest mean wait at no more than a cost.
func (c *contest) bestWithin(kind string, cost float64) string {
	best := traces.Figures{Mean: math.Inf(1)}
	for _, r := range c.results {
		if r.kind == kind && r.Cost <= cost && r.Mean < best.Mean {
			best = r.Figures
		}
	}
	switch {
	case best.Cost == 0:
		return "none"
	case best.Mean+1 < 0.95*(c.results[0].Mean+1):
		return "**" + cell(best) + "**"
	}
	return cell(best)
}

func defaultsTable(all []contest) string {
	text := "\n### The default and its rivals\n\n" +
		"Each cell has the cost and the mean wait. The last three columns have the setting with the shortest wait that costs no more than Workpull's default.\n" +
		"It is chosen for each row afterwards, and is bold if its wait is more than 5% shorter. \"none\" means that all settings cost more.\n\n" +
		"| Window | Pod start | Workpull, default | HPA+KEDA, default | HPA+KEDA, tuned | ScaledJob, tuned | Fixed pool |\n|---|---|---|---|---|---|---|\n"
	for _, c := range all {
		own := c.results[0]
		text += fmt.Sprintf("| %s | %s | %s | %s | %s | %s | %s |\n", c.Name, short(c.start), cell(own.Figures), cell(c.result(byHPA, byDefault).Figures),
			c.bestWithin(byHPA, own.Cost), c.bestWithin(byScaledJob, own.Cost), c.bestWithin(byHand, own.Cost))
	}
	return text
}

func settingsTable(all []contest) string {
	text := "\n### What each setting does\n\nEach cell has the cost and the mean wait as multiples of the default's, over the three start times.\n\n" +
		"| Setting | " + strings.Join(traces.Windows, " | ") + " |\n|---|" + strings.Repeat("---|", len(traces.Windows)) + "\n"
	for i, r := range all[0].results {
		if r.kind != byWorkpull || r.setting == byDefault {
			continue
		}
		text += "| `" + r.setting + "` |"
		for first := 0; first < len(all); first += len(starts) {
			window := all[first:]
			times := compare(len(starts), func(j int) (_, _ traces.Figures) { return window[j].results[i].Figures, window[j].results[0].Figures })
			text += fmt.Sprintf(" %.2f, %.2f |", times.cost, times.mean)
		}
		text += "\n"
	}
	return text
}
