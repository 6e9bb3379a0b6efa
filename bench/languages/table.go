package main

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/workpull/operator/bench/internal/series"
)

const (
	columns = "| Load | Workpull | Best peer | Ratio | Best synced peer | Ratio | %s |\n|---|---|---|---|---|---|---|---|\n"
	legend  = "Rates are jobs a second. Brackets have the processor time of a job in all processes, in µs. A goal or bound with a star is for the ratio to the best synced peer.\n"
)

// medians are the measured values, by the names of their measures.
type medians map[string]float64

// tables returns the rows that were measured, in Markdown. The rows with an option have a table of their own.
func tables(rows []row, measured []series.Row) string {
	m := medians{}
	for _, r := range measured {
		m[r.Measure] = r.Value
	}
	var plain, options string
	for _, r := range rows {
		if m[r.rateOf(r.ours.name)] == 0 {
			continue
		}
		best, synced := m.best(r, false), m.best(r, true)
		line := fmt.Sprintf("| %s | %s | %s | %s | ", r.name, m.figure(r, r.ours.name), m.peer(r, best), m.peer(r, synced))
		if r.load.option != "" {
			options += line + m.compared(r, withoutOption) + " |\n"
			continue
		}
		star, rival := "", best
		if r.goal.synced {
			star, rival = `\*`, synced
		}
		verdict := "missed"
		if ratio := m[r.ratioTo(rival)]; ratio == 0 {
			verdict = "unknown"
		} else if ratio >= r.goal.ratio {
			verdict = "met"
		}
		limit := "none"
		if share := m[r.ratioTo(bound)]; share > 0 && m[r.ratioTo(rival)] > 0 {
			limit = rounded(m[r.ratioTo(rival)]/share, 2) + star
		}
		plain += fmt.Sprintf("%s%g%s, %s | %s |\n", line, r.goal.ratio, star, verdict, limit)
	}
	text := legend
	if plain != "" {
		text += "\n" + fmt.Sprintf(columns, "Goal | Bound") + plain
	}
	if options != "" {
		text += "\n" + fmt.Sprintf(columns, withoutOption+" | Ratio") + options
	}
	return text
}

// best returns the name of the peer with the highest rate, or nothing if none was measured.
func (m medians) best(r row, onlySynced bool) (name string) {
	for _, peer := range r.peers {
		if (!onlySynced || peer.store != redisEverySecond) && m[r.rateOf(peer.name)] > m[r.rateOf(name)] {
			name = peer.name
		}
	}
	return name
}

// peer returns two cells: a peer's name and figures, and our ratio to it.
func (m medians) peer(r row, name string) string {
	return strings.TrimSpace(strings.TrimSuffix(name, " synced") + " " + m.compared(r, name))
}

// compared returns two cells: a queue's figures, and our ratio to it.
func (m medians) compared(r row, name string) string {
	if m[r.ratioTo(name)] == 0 {
		return "not measured | none"
	}
	return m.figure(r, name) + " | " + rounded(m[r.ratioTo(name)], 2)
}

// figure shows a rate with its processor time, or the time of a start.
func (m medians) figure(r row, name string) string {
	text := rounded(m[r.rateOf(name)], 3)
	if r.load.timesStart() {
		text = rounded(1000/m[r.rateOf(name)], 3) + " ms"
	}
	if cost := m[r.costOf(name)]; cost > 0 {
		text += " (" + rounded(cost, 3) + ")"
	}
	return text
}

// rounded shows that many significant digits of a positive number, with commas between the thousands.
func rounded(v float64, digits int) string {
	decimals := digits - 1 - int(math.Floor(math.Log10(v)))
	scale := math.Pow10(decimals)
	text := strconv.FormatFloat(math.Round(v*scale)/scale, 'f', max(decimals, 0), 64)
	for i := len(text) - 3; decimals <= 0 && i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}
