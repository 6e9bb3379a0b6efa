// Command languages measures the Python and TypeScript packages beside other job queues, and prints tables in Markdown.
// Workpull runs in local mode with its default settings. ../README.md describes the method.
//
//	make bench-languages BENCH='TypeScript' BENCH_FLAGS='-runs 1'
package main

import (
	"flag"
	"fmt"
	"os"
	"strconv"

	"github.com/workpull/operator/bench/internal/series"
)

// settings are the program's flags.
type settings struct {
	root, programs, python, stores string
	seconds                        duration
}

// duration is the length of a measurement in seconds.
type duration float64

// String implements flag.Value.
func (d *duration) String() string { return fmt.Sprint(float64(*d)) }

// Set implements flag.Value. After 5 s, a backlog without workers could be full.
func (d *duration) Set(text string) error {
	seconds, err := strconv.ParseFloat(text, 64)
	if err != nil || !(seconds >= 0.1 && seconds <= 5) {
		return fmt.Errorf("got %q, wanted a number from 0.1 to 5", text)
	}
	*d = duration(seconds)
	return nil
}

func main() {
	s := settings{seconds: 0.8}
	(&series.Command{
		Name: "languages",
		Runs: 3,
		Flags: func(flags *flag.FlagSet) {
			flags.StringVar(&s.root, "root", "..", "folder of the repository")
			flags.StringVar(&s.programs, "programs", "../build/bin", "folder of kubectl-workpull")
			flags.StringVar(&s.python, "python", "python3", "Python that has the peers' packages")
			flags.StringVar(&s.stores, "dir", os.TempDir(), "folder for the embedded queues and the files of Redis")
			flags.Var(&s.seconds, "seconds", "how long each measurement takes, roughly")
		},
		Experiments: func() []series.Experiment { return experiments(s, rows()) },
		Table:       func(measured []series.Row) string { return tables(rows(), measured) },
	}).Main()
}
