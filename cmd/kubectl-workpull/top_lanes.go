package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

// shownKinds bounds the rows of the table of kinds.
const shownKinds = 10

func countCells(c job.Counts) []string {
	return []string{strconv.Itoa(c.Waiting), strconv.Itoa(c.Running), strconv.Itoa(c.Delayed), strconv.Itoa(c.Dead), strconv.Itoa(c.Scheduled)}
}

// laneTable writes nothing for a producer without lanes. The status may be nil.
func laneTable(to *strings.Builder, s *job.Status) {
	lanes := site.Lanes(s)
	if len(lanes) == 0 {
		return
	}
	to.WriteString("\n")
	display.Table(to, []string{"LANE", "WAITING", "RUNNING", "DELAYED", "DEAD", "SCHEDULED", "OLDEST", "LIMIT", "POOLS", "STATE"}, func(row func(...string)) {
		for i := range lanes {
			l := &lanes[i]
			cells := append([]string{display.Cell(l.Name, idWidth)}, countCells(l.Counts)...)
			row(append(cells, oldest(l.OldestSeconds, l.OlderThanStart), display.Cell(site.LaneLimit(l), idWidth),
				display.Cell(strings.Join(l.Pools, ","), idWidth), display.Cell(strings.Join(site.LaneStates(l), ", "), idWidth))...)
		}
	})
}

// kindTable has the kind last, because its width and direction then move no other column. It writes nothing unless a job
// had a kind. The status may be nil.
func kindTable(to *strings.Builder, s *job.Status) {
	kinds, others := site.BusiestKinds(s, shownKinds)
	if len(kinds) == 0 {
		return
	}
	ifLanes := func(cell string) []string {
		if len(site.Lanes(s)) == 0 {
			return nil
		}
		return []string{cell}
	}
	to.WriteString("\n")
	display.Table(to, slices.Concat([]string{"WAITING", "RUNNING", "DELAYED", "DEAD", "SCHEDULED", "DONE"}, ifLanes("LANE"), []string{"KIND"}), func(row func(...string)) {
		for _, k := range kinds {
			row(slices.Concat(countCells(k.Counts), []string{strconv.FormatUint(k.Confirmed, 10)}, ifLanes(display.Cell(k.Lane, idWidth)), []string{display.Cell(k.Kind, idWidth)})...)
		}
	})
	if others > 0 {
		fmt.Fprintf(to, "These are the busiest of %d kinds. jobs --by kind counts the jobs of all.\n", len(kinds)+others)
	}
}
