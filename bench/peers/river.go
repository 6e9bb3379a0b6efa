package main

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"

	"github.com/workpull/operator/bench/internal/load"
)

type riverJob struct {
	Text string `json:"text"`
}

func (riverJob) Kind() string { return "job" }

// river runs the load with the settings of River's own benchmark. Its defaults fetch jobs only ten times a second.
func (r *run) river(ctx context.Context) (_ time.Duration, err error) {
	pool, err := pgxpool.New(ctx, r.postgres+"&pool_max_conns=50") // the server allows 60
	if err != nil {
		return 0, err
	}
	defer pool.Close()
	driver, logger := riverpgxv5.New(pool), slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))
	migrator, err := rivermigrate.New(driver, &rivermigrate.Config{Logger: logger})
	if err != nil {
		return 0, err
	}
	if _, err := migrator.Migrate(ctx, rivermigrate.DirectionUp, nil); err != nil {
		return 0, err
	}
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(_ context.Context, job *river.Job[riverJob]) error { return r.handle([]byte(job.Args.Text)) }))
	client, err := river.NewClient(driver, &river.Config{
		FetchCooldown: 2 * time.Millisecond, FetchPollInterval: 20 * time.Millisecond,
		Queues: map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 2000}}, Workers: workers, Logger: logger,
	})
	if err != nil {
		return 0, err
	}
	// An event follows the commit of a job's completion. The channel holds them all.
	completed, cancel := client.SubscribeConfig(&river.SubscribeConfig{ChanSize: r.Jobs, Kinds: []river.EventKind{river.EventKindJobCompleted}})
	defer cancel()
	if err := client.Start(ctx); err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, client.Stop(ctx)) }()
	begun, err := load.Submit(r.Load, r.Payloads(), func(payloads []string) (jobs []river.InsertManyParams) {
		for _, payload := range payloads {
			jobs = append(jobs, river.InsertManyParams{Args: riverJob{payload}})
		}
		return jobs
	}, func(_ int, jobs []river.InsertManyParams) (err error) {
		if len(jobs) == 1 {
			_, err = client.Insert(ctx, jobs[0].Args, nil)
		} else {
			_, err = client.InsertManyFast(ctx, jobs)
		}
		return err
	})
	if err != nil {
		return 0, err
	}
	return r.finish(ctx, begun, func() (int, error) { return len(completed), nil })
}
