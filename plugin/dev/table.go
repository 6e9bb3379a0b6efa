package dev

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/workpull/operator/plugin/dev/console"
)

// sentenceWidth fits a terminal of the usual size.
const sentenceWidth = 80

// table returns the status as rows. The workers come last, because a small terminal cuts off the end.
func (s *Status) table() []string {
	var producers, pools, workers [][]any
	var scheduled, decisions []string
	for _, p := range s.Producers {
		row := []any{p.Name, p.State, "-", "-", "-", "-", "-", p.URL}
		if j := p.Jobs; j != nil {
			row = []any{p.Name, p.State, j.Waiting, j.Running, j.Delayed, j.Dead, j.Done, p.URL}
			if j.Scheduled > 0 { // another column would push the URL out of the terminal
				scheduled = append(scheduled, fmt.Sprintf("%s: %d scheduled", p.Name, j.Scheduled))
			}
		}
		producers = append(producers, row)
	}
	for _, p := range s.Pools {
		count := map[string]int{}
		for _, w := range p.Workers {
			count[w.State]++
			pid := ""
			if w.PID != 0 {
				pid = strconv.Itoa(w.PID)
			}
			workers = append(workers, []any{w.Name, w.State, pid, w.Restarts, strings.Join(w.Running, ", ")})
		}
		pools = append(pools, []any{p.Name, p.Desired, count[Busy], count[Idle]})
		if p.Message != "" {
			decisions = append(decisions, console.Wrap(p.Name+": "+p.Message, sentenceWidth)...)
		}
	}
	rows := section("PRODUCER\tSTATE\tWAITING\tRUNNING\tDELAYED\tDEAD\tDONE\tURL", producers)
	rows = append(rows, scheduled...)
	rows = append(rows, s.budgetRows()...)
	rows = append(rows, section("POOL\tDESIRED\tBUSY\tIDLE", pools)...)
	rows = append(rows, decisions...)
	return append(rows, section("WORKER\tSTATE\tPID\tRESTARTS\tJOBS", workers)...)
}

// budgetRows returns the section of the budgets, with a sentence for each that has a problem.
func (s *Status) budgetRows() []string {
	var budgets [][]any
	var problems []string
	for i := range s.Budgets {
		b := s.Budgets[i].DeepCopy() // printing a quantity changes it
		budgets = append(budgets, []any{b.Name, b.Spec.Resource, &b.Spec.Limit, b.Status.Used, b.Status.Need})
		if problem := problemOf(&b.Status); problem != "" {
			problems = append(problems, console.Wrap(b.Name+": "+problem+".", sentenceWidth)...)
		}
	}
	return append(section("BUDGET\tRESOURCE\tLIMIT\tUSED\tNEED", budgets), problems...)
}

// section returns an empty line, the header and the aligned rows. Without rows it returns nothing.
func section(header string, rows [][]any) []string {
	if len(rows) == 0 {
		return nil
	}
	var text strings.Builder
	columns := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprint(columns, "\n", header)
	for _, row := range rows {
		separator := "\n"
		for _, cell := range row {
			fmt.Fprint(columns, separator, cmp.Or(console.Printable(fmt.Sprint(cell)), "-"))
			separator = "\t"
		}
	}
	_ = columns.Flush() // a strings.Builder never fails
	return strings.Split(text.String(), "\n")
}
