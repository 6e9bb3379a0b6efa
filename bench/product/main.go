// Command product measures what users get: jobs that are submitted over HTTP and done by a worker process.
// It runs `kubectl workpull dev`, so the clients, the producer, the worker and the database share the processors.
// Other job queues take turns with it, by the program in ../peers.
//
//	go run ./product -programs ../build/bin -peers ../build/bench/peers -run headline
//
// Producers and workers have their default settings, except for concurrency.
package main

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/caarlos0/env/v11"

	"github.com/workpull/operator/bench/internal/load"
	"github.com/workpull/operator/bench/internal/series"
	"github.com/workpull/operator/runtime/stock"
	"github.com/workpull/operator/runtime/worker"
)

// workerRole is the argument with which this program is a worker of the Go SDK, with an empty handler.
// With a folder as the next argument, the handler records the jobs' waits there.
const workerRole = "worker"

// producerRole is the argument with which this program is the stock producer. Only runs with -profile use it.
const producerRole = "producer"

// profileVariable has the beginning of the names of a run's profiles, or nothing.
const profileVariable = "BENCH_PROFILE"

func main() {
	var at folders
	var plot string
	var backlog int
	(&series.Command{
		Name: "product",
		Runs: 3,
		Flags: func(flags *flag.FlagSet) {
			flags.StringVar(&at.programs, "programs", "../build/bin", "folder of workpull, kubectl-workpull and workpull-relay")
			flags.StringVar(&at.examples, "examples", "../examples", "folder of the examples")
			flags.StringVar(&at.stores, "dir", os.TempDir(), "folder for the embedded queues, and for the files of NATS and Redis")
			flags.StringVar(&at.peers, "peers", "../build/bench/peers", "program that runs the peers")
			flags.IntVar(&backlog, "backlog", 20_000, "jobs for each example of an HTTP handler")
			flags.StringVar(&plot, "plot", "", "file for an SVG of the ratios")
		},
		Experiments: func() []series.Experiment { return experiments(at, backlog) },
		Report: func(rows []series.Row) error {
			if plot == "" {
				return nil
			}
			return writePlot(plot, rows)
		},
		Roles: map[string]func(context.Context, []string) error{workerRole: work, producerRole: produce, syncRole: serveSyncs, insertRole: serveInserts},
	}).Main()
}

func work(ctx context.Context, args []string) (err error) {
	handle := func([]byte) error { return nil }
	if len(args) > 0 {
		if handle, err = load.RecordWaits(args[0]); err != nil {
			return err
		}
	}
	start := []byte(bodyStart)
	return profiled(workerRole, func() error {
		return worker.Run(ctx, func(_ context.Context, job *worker.Job) error { return handle(bytes.TrimPrefix(job.Body, start)) })
	})
}

func produce(ctx context.Context, _ []string) error {
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGTERM)
	defer stop()
	return profiled(producerRole, func() error {
		if status := stock.Run(ctx, []string{producerRole}, env.ToMap(os.Environ()), os.Stdin, os.Stdout, os.Stderr); status != 0 {
			return fmt.Errorf("the producer ended with status %d", status)
		}
		return nil
	})
}

func profiled(role string, run func() error) error {
	if beginning := os.Getenv(profileVariable); beginning != "" {
		return series.Profiled(beginning+"."+role, run)
	}
	return run()
}
