// Command sim plays traces of jobs in virtual time under three scalers: this
// operator's Decide, KEDA with a HorizontalPodAutoscaler or a ScaledJob, and an
// oracle that knows the future. It prints what each made of them.
package main

import (
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"time"
)

func main() {
	rows := flag.String("out", "", "write the rows of the table to this `file`, one JSON object a line")
	plot := flag.String("plot", "", "draw the figures into this SVG `file`")
	page := flag.String("page", "", "update the figures in this Markdown `file`")
	flag.Parse()
	debug.SetGCPercent(800) // the heap is small, and each decision leaves garbage
	if err := run(*rows, *plot, *page); err != nil {
		fmt.Fprintln(os.Stderr, "sim-scaling:", err)
		os.Exit(1)
	}
}

// duelSeeds is the number of seeds of each small trace.
const duelSeeds = 200

func run(rowsFile, plotFile, pageFile string) error {
	fought := duels(duelSeeds)
	fmt.Println(duelTable(fought))
	var all []comparison
	for _, t := range traces(seed) {
		for _, start := range []time.Duration{time.Second, 10 * time.Second, time.Minute} {
			all = append(all, compare(&t, start))
		}
	}
	c := churnOf(100_000)
	rows := rowsOf(all, c)
	report(os.Stdout, all, c, rows)
	if rowsFile != "" {
		if err := write(rowsFile, rows); err != nil {
			return err
		}
	}
	if pageFile != "" {
		if err := updatePage(pageFile, figures(fought, all, c)); err != nil {
			return err
		}
	}
	if plotFile != "" {
		return draw(plotFile, all)
	}
	return nil
}
