// Command elastic reads the output of the Go benchmarks of `make bench-elastic`, and prints their figures beside the goals.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"regexp"
	"strconv"
	"strings"

	"github.com/workpull/operator/bench/internal/series"
)

func main() {
	out := flag.String("out", "", "file for the rows, as JSON lines")
	flag.Parse()
	if err := run(*out); err != nil {
		fmt.Fprintln(os.Stderr, "elastic:", err)
		os.Exit(1)
	}
}

func run(out string) error {
	text, err := io.ReadAll(os.Stdin)
	if err != nil {
		return fmt.Errorf("read the results: %w", err)
	}
	rows := rowsOf(string(text))
	if len(rows) == 0 {
		return errors.New("the input has no known result: want the output of the benchmarks of make bench-elastic")
	}
	return series.Publish(rows, nil, out)
}

// result matches a line with the name of a benchmark, its processors, its iterations, and pairs of value and metric.
var result = regexp.MustCompile(`(?m)^Benchmark(\S+?)(?:-\d+)?[ \t]+\d+[ \t]+(.+)$`)

// rowsOf returns a row for each figure that the text has.
func rowsOf(text string) []series.Row {
	values := map[string]float64{}
	for _, line := range result.FindAllStringSubmatch(text, -1) {
		for pairs := strings.Fields(line[2]); len(pairs) >= 2; pairs = pairs[2:] {
			if value, err := strconv.ParseFloat(pairs[0], 64); err == nil {
				values[line[1]+" "+pairs[1]] = value
			}
		}
	}
	var rows []series.Row
	for _, f := range figures() {
		if value, ran := values[f.source]; ran {
			rows = append(rows, series.Row{Measure: f.name, Value: value, Unit: f.unit, Better: f.better, Bar: f.goal, Runs: 1})
		}
	}
	return rows
}
