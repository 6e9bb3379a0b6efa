// Command product measures what users get: jobs that are submitted over HTTP and done by a worker process.
// It runs `kubectl workpull dev`, so the clients, the producer, the worker and the database share this machine.
//
//	go run ./product -programs ../build/bin -run embedded
//
// Producers and workers have their default settings, except for concurrency and maxPending.
package main

import (
	"context"
	"flag"
	"os"

	"github.com/workpull/operator/bench/internal/series"
	"github.com/workpull/operator/runtime/worker"
)

// workerRole is the argument with which this program is a worker of the Go SDK, with an empty handler.
const workerRole = "worker"

func main() {
	var at folders
	(&series.Command{
		Name: "product",
		Runs: 3,
		Flags: func(flags *flag.FlagSet) {
			flags.StringVar(&at.programs, "programs", "../build/bin", "folder of workpull and kubectl-workpull")
			flags.StringVar(&at.examples, "examples", "../examples", "folder of the examples")
			flags.StringVar(&at.stores, "dir", os.TempDir(), "folder for the embedded queues")
		},
		Experiments: func() []series.Experiment { return experiments(at) },
		Roles: map[string]func(context.Context, []string) error{
			workerRole: func(context.Context, []string) error {
				worker.Main(func(context.Context, *worker.Job) error { return nil })
				return nil
			},
		},
	}).Main()
}
