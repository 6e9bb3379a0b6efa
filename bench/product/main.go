// Command product measures what users get: jobs that are submitted over HTTP and done by a worker process.
// It runs `kubectl workpull dev`, so the clients, the producer, the worker and the database share the processors.
// Other job queues take turns with it, by the program in ../peers.
//
//	go run ./product -programs ../build/bin -peers ../build/bench/peers -run headline
//
// Producers and workers have their default settings, except for concurrency and maxPending.
package main

import (
	"context"
	"flag"
	"os"

	"github.com/workpull/operator/bench/internal/load"
	"github.com/workpull/operator/bench/internal/series"
	"github.com/workpull/operator/runtime/worker"
)

// workerRole is the argument with which this program is a worker of the Go SDK, with an empty handler.
// With a folder as the next argument, the handler records the jobs' waits there.
const workerRole = "worker"

func main() {
	var at folders
	var plot string
	(&series.Command{
		Name: "product",
		Runs: 3,
		Flags: func(flags *flag.FlagSet) {
			flags.StringVar(&at.programs, "programs", "../build/bin", "folder of workpull and kubectl-workpull")
			flags.StringVar(&at.examples, "examples", "../examples", "folder of the examples")
			flags.StringVar(&at.stores, "dir", os.TempDir(), "folder for the embedded queues, and for the files of NATS and Redis")
			flags.StringVar(&at.peers, "peers", "../build/bench/peers", "program that runs the peers")
			flags.StringVar(&plot, "plot", "", "file for an SVG of the ratios")
		},
		Experiments: func() []series.Experiment { return experiments(at) },
		Report: func(rows []series.Row) error {
			if plot == "" {
				return nil
			}
			return writePlot(plot, rows)
		},
		Roles: map[string]func(context.Context, []string) error{workerRole: work},
	}).Main()
}

func work(_ context.Context, args []string) (err error) {
	handle := func([]byte) error { return nil }
	if len(args) > 0 {
		if handle, err = load.RecordWaits(args[0]); err != nil {
			return err
		}
	}
	worker.Main(func(_ context.Context, job *worker.Job) error { return handle(job.Body) })
	return nil
}
