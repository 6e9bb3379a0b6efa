package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/workpull/operator/bench/internal/costs"
	"github.com/workpull/operator/bench/internal/load"
	"github.com/workpull/operator/bench/internal/local"
	"github.com/workpull/operator/bench/internal/series"
)

// Each load lasts several seconds, so that the error of polling is about a hundredth.
var (
	batches     = load.Load{Jobs: 200_000, Clients: 1, Batch: 1000}
	manyClients = load.Load{Jobs: 64_000, Clients: 64, Batch: 1}
	oneClient   = load.Load{Jobs: 10_000, Clients: 1, Batch: 1}
	large       = load.Load{Jobs: 6000, Clients: 8, Batch: 1, Sizes: load.Sizes{Least: 100_000, Most: 100_000}}
	mixed       = load.Load{Jobs: 6000, Clients: 8, Batch: 1, Sizes: load.Sizes{Least: 100, Most: 1_000_000}}
)

// handlers run in the folder of the examples.
var handlers = []struct{ name, command string }{
	{"Python", "env PYTHONPATH=../client/python python3 python/worker.py"},
	{"Node.js", "node node/worker.mjs"},
}

func experiments(at folders, backlog int) []series.Experiment {
	all := append(headlineExperiments(at),
		single(at, "submit to done, 1 client, PostgreSQL", setup{postgres: true}, submitToDone(oneClient)),
		listExperiment(at), closedExperiment(at, "batches of 1,000", batches), closedExperiment(at, "64 clients", manyClients))
	all = slices.Concat(all, outboxExperiments(at), laneExperiments(at))
	for _, h := range handlers {
		all = append(all, single(at, "HTTP handler: "+h.name+" example", setup{handler: h.command}, fromBacklog(backlog, `{"name":"Ann"}`)))
	}
	return all
}

// measurement gives the values of a run, on a system that accepts jobs.
type measurement func(context.Context, *system) ([]float64, error)

// on returns a run that starts a system, measures it and stops it.
func on(at folders, s setup, measure measurement) func(context.Context, *series.Run) ([]float64, error) {
	return func(ctx context.Context, run *series.Run) ([]float64, error) {
		system, err := start(ctx, at, s, run)
		if err != nil {
			return nil, err
		}
		values, err := measure(ctx, system)
		return values, errors.Join(err, system.stop())
	}
}

// single returns an experiment that measures one rate.
func single(at folders, name string, s setup, measure measurement) series.Experiment {
	return rate(name, on(at, s, measure))
}

func rate(name string, once func(context.Context, *series.Run) ([]float64, error)) series.Experiment {
	return series.Experiment{Name: name, Measures: []series.Measure{{Name: name, Unit: "jobs/s", Better: series.Higher}}, Once: once}
}

// closedExperiment runs a load on an open producer, and then with mutual TLS, HTTPS and an API key.
func closedExperiment(at folders, name string, l load.Load) series.Experiment {
	return series.Experiment{
		Name: "TLS and authentication, " + name,
		Measures: []series.Measure{
			{Name: "submit to done with TLS and authentication, " + name + ", embedded", Unit: "jobs/s", Better: series.Higher},
			{Name: "rate with TLS and authentication, of that without, " + name, Unit: "%", Better: series.Higher},
		},
		Once: func(ctx context.Context, r *series.Run) ([]float64, error) {
			plain, err := on(at, setup{}, submitToDone(l))(ctx, r)
			if err != nil {
				return nil, err
			}
			secured, err := on(at, setup{closed: true}, submitToDone(l))(ctx, r)
			if err != nil {
				return nil, err
			}
			return append(secured, 100*secured[0]/plain[0]), nil
		},
	}
}

// submitToDone measures the rate from the first submission to the last confirmation.
func submitToDone(l load.Load) measurement {
	return func(ctx context.Context, s *system) ([]float64, error) {
		if err := s.startWorker(ctx); err != nil {
			return nil, err
		}
		before, err := costs.Read()
		if err != nil {
			return nil, err
		}
		begun, err := s.submit(ctx, l, l.Payloads())
		if err != nil {
			return nil, err
		}
		_, err = s.Await(ctx, "all jobs are confirmed", func(now local.Status) bool { return now.Confirmed >= l.Jobs })
		perSecond := float64(l.Jobs) / time.Since(begun).Seconds()
		after, unread := costs.Read()
		s.run.Note("%s", after.PerJob(before, l.Jobs))
		return []float64{perSecond}, errors.Join(err, unread)
	}
}

// withPeak adds the producer's peak resident memory to a measurement, in megabytes.
func withPeak(measure measurement) measurement {
	return func(ctx context.Context, s *system) ([]float64, error) {
		values, err := measure(ctx, s)
		_, peak, unread := s.producer()
		return append(values, peak), errors.Join(err, unread)
	}
}

// fromBacklog starts the worker when all jobs are submitted, and measures the rate at which they are confirmed.
func fromBacklog(jobs int, body string) measurement {
	l := load.Load{Jobs: jobs, Clients: 1, Batch: 1000}
	return func(ctx context.Context, s *system) ([]float64, error) {
		if _, err := s.submit(ctx, l, func() string { return body }); err != nil {
			return nil, err
		}
		if err := s.startWorker(ctx); err != nil {
			return nil, err
		}
		first, err := s.Await(ctx, "a job is confirmed", func(now local.Status) bool { return now.Confirmed > 0 })
		if err != nil {
			return nil, err
		}
		before, err := costs.Read()
		if err != nil {
			return nil, err
		}
		begun := time.Now()
		_, err = s.Await(ctx, fmt.Sprint(l.Jobs, " jobs are confirmed"), func(now local.Status) bool { return now.Confirmed >= l.Jobs })
		perSecond := float64(l.Jobs-first.Confirmed) / time.Since(begun).Seconds()
		after, unread := costs.Read()
		s.run.Note("%s", after.PerJob(before, l.Jobs-first.Confirmed))
		return []float64{perSecond}, errors.Join(err, unread)
	}
}
