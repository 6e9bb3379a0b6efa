// Command peers runs one load on another job queue, and prints the seconds from the first submission to the last job done.
// ../product starts it. It has its own module, so that the peers raise none of the product's dependencies.
//
// Clients and workers share this process, and a NATS server runs in it too.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"sync/atomic"
	"time"

	"github.com/workpull/operator/bench/internal/load"
)

// run is one load on one peer.
type run struct {
	load.Load
	dir, postgres string
	record        func(payload []byte) error // nil without a pause
	handled       atomic.Int64
}

func main() {
	var r run
	flag.IntVar(&r.Jobs, "jobs", 10_000, "number of jobs")
	flag.IntVar(&r.Clients, "clients", 1, "number of clients")
	flag.IntVar(&r.Batch, "batch", 1, "jobs in a request")
	flag.IntVar(&r.Sizes.Least, "least", 0, "bytes of the smallest job; 0 means 200")
	flag.IntVar(&r.Sizes.Most, "most", 0, "bytes of the largest job; 0 means 200")
	flag.DurationVar(&r.Pause, "pause", 0, "pause before each job; with one, the waits are written to the folder")
	flag.StringVar(&r.dir, "dir", "", "empty folder for the peer's files")
	flag.StringVar(&r.postgres, "postgres", "", "URL of an empty database, for River")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	took, err := r.on(ctx, flag.Arg(0))
	if err != nil {
		fmt.Fprintln(os.Stderr, "peers:", err)
		os.Exit(1)
	}
	fmt.Println(took.Seconds())
}

func (r *run) on(ctx context.Context, peer string) (_ time.Duration, err error) {
	if r.dir == "" {
		return 0, errors.New("-dir is not set: want an empty folder")
	}
	if r.Pause > 0 {
		if r.record, err = load.RecordWaits(r.dir); err != nil {
			return 0, err
		}
	}
	switch peer {
	case "nats", "nats-synced":
		return r.nats(ctx, peer == "nats-synced")
	case "river":
		return r.river(ctx)
	case "asynq":
		return r.withRedis(ctx, r.asynq)
	case "bullmq":
		return r.withRedis(ctx, r.bullMQ)
	}
	return 0, fmt.Errorf("the peer is %q: want nats, nats-synced, river, asynq or bullmq", peer)
}

// handle is the handler of each peer in Go.
func (r *run) handle(payload []byte) error {
	defer r.handled.Add(1)
	if r.record == nil {
		return nil
	}
	return r.record(payload)
}

// finish returns the time since begun, when the handler has run all jobs and the peer counts them as done.
func (r *run) finish(ctx context.Context, begun time.Time, done func() (int, error)) (time.Duration, error) {
	for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
		if r.handled.Load() < int64(r.Jobs) {
			continue
		}
		if jobs, err := done(); err != nil || jobs == r.Jobs {
			return time.Since(begun), err
		}
	}
	return 0, fmt.Errorf("wait for %d jobs, of which %d have run: %w", r.Jobs, r.handled.Load(), ctx.Err())
}
