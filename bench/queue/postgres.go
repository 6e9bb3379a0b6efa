package main

import (
	"context"
	"errors"

	"github.com/workpull/operator/bench/internal/series"
	"github.com/workpull/operator/bench/internal/testbed"
	"github.com/workpull/operator/queue/postgres"
)

// postgresFlow measures queue/postgres on a server of the run's own.
func postgresFlow(e extent) series.Experiment {
	f := flow{name: "PostgreSQL, 256 credits", bar: 20_000, credits: credits}
	return series.Experiment{
		Name:     f.name,
		Measures: f.measures(false),
		Once: func(ctx context.Context, r *series.Run) ([]float64, error) {
			url, stop, err := testbed.Postgres()
			if err != nil {
				return nil, err
			}
			queue := postgres.New(url, "bench")
			rate, _, err := f.run(ctx, r, e.Span, queue)
			return []float64{rate}, errors.Join(err, queue.Close(), stop())
		},
	}
}
