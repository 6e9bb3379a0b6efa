package main

import (
	"fmt"
	"os"
	"strings"
)

// generatedBelow separates the written part of the page from its figures.
const generatedBelow = "<!-- `make sim-scaling` writes the rest of this page. -->\n"

// updatePage replaces the figures at the end of a Markdown page.
func updatePage(path, figures string) error {
	page, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("read the page: %w", err)
	}
	written, _, found := strings.Cut(string(page), generatedBelow)
	if !found {
		return fmt.Errorf("%s lacks the line %q", path, generatedBelow)
	}
	return os.WriteFile(path, []byte(written+generatedBelow+figures), 0o644)
}

// figures returns the tables, and a summary.
func figures(fought []duel, all []comparison, removals churn) string {
	var b strings.Builder
	b.WriteString("\n### With the same idle time\n\n" + duelTable(fought) + "\n### With the best settings\n")
	b.WriteString("\n| trace | pod start | Workpull, default | HPA+KEDA, default | Workpull, tuned | KEDA, tuned |\n|---|---|---|---|---|---|\n")
	var byDefault, tuned, oursInterrupted, kedaInterrupted int
	for i := range all {
		c := &all[i]
		fmt.Fprintf(&b, "| %s | %s |", c.trace.name, short(c.start))
		for _, o := range []outcome{c.ours[0], c.keda[0], c.within, c.best} {
			fmt.Fprintf(&b, " %s, %.1f |", hundredth(c.excess(o)), o.podTime.Hours())
		}
		b.WriteString("\n")
		noWorse := func(ours, keda outcome) bool { return c.excess(ours) <= c.excess(keda) && ours.podTime <= keda.podTime }
		if noWorse(c.ours[0], c.keda[0]) {
			byDefault++
		}
		if noWorse(c.within, c.best) {
			tuned++
		}
		oursInterrupted += c.ours[0].interrupted + c.within.interrupted
		kedaInterrupted += c.keda[0].interrupted + c.best.interrupted
	}
	fmt.Fprintf(&b, "\n- With default settings, Workpull is at least as good in both wait and pod-hours in %d of %d rows. With both tuned, that holds in %d.\n",
		byDefault, len(all), tuned)
	fmt.Fprintf(&b, "- Workpull interrupted %d jobs, and KEDA %d.\n", oursInterrupted, kedaInterrupted)
	fmt.Fprintf(&b, "- In another run, the state of the producer was always %s old. Workpull removed %d workers during %d jobs, and interrupted %d jobs.\n",
		short(removals.age), removals.victims, removals.jobs, removals.interrupted)
	return b.String()
}
