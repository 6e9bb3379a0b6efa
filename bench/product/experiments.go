package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/workpull/operator/bench/internal/series"
	"github.com/workpull/operator/bench/internal/testbed"
)

// load is how jobs are submitted. A batch of 1 is a request to /v1/jobs.
type load struct {
	name                 string
	jobs, clients, batch int
}

// Each load lasts about ten seconds, so that the error of poll is about a hundredth.
var loads = []load{
	{"batches of 1,000", 100_000, 1, 1000},
	{"64 clients", 64_000, 64, 1},
	{"1 client", 8000, 1, 1},
}

// handlers run in the folder of the examples.
var handlers = []struct{ name, command, body string }{
	{"Python on bare sockets, empty jobs", "python3 ../bench/product/empty.py", ""},
	{"Python example's server, empty jobs", `python3 -B -c 'import os; from python import worker; worker.handle = lambda job: None; ` +
		`worker.Server(("127.0.0.1", int(os.environ["PORT"])), worker.Handler).serve_forever()'`, ""},
	{"Python example, a greeting", "python3 python/worker.py", `{"name":"Ann"}`},
	{"Node.js example, a greeting", "node node/worker.mjs", `{"name":"Ann"}`},
}

func experiments(at folders) []series.Experiment {
	var all []series.Experiment
	add := func(name, unit, better string, s setup, measure func(context.Context, *system) (float64, error)) {
		all = append(all, series.Experiment{
			Name:     name,
			Measures: []series.Measure{{Name: name, Unit: unit, Better: better}},
			Once: func(ctx context.Context, _ *series.Run) ([]float64, error) {
				value, err := measureOnce(ctx, at, s, measure)
				return []float64{value}, err
			},
		})
	}
	for _, l := range loads {
		add("submit to done, "+l.name+", embedded", "jobs/s", series.Higher, setup{}, l.submitToDone)
		add("submit to done, "+l.name+", PostgreSQL", "jobs/s", series.Higher, setup{postgres: true}, l.submitToDone)
	}
	add("producer's memory, a million waiting, embedded", "B/job", series.Lower, setup{}, memoryOfAJob)
	all = append(all, listExperiment(at), closedExperiment(at, loads[0]), closedExperiment(at, loads[1]))
	for _, h := range handlers {
		add("HTTP handler: "+h.name, "jobs/s", series.Higher, setup{handler: h.command}, func(ctx context.Context, s *system) (float64, error) {
			return fromBacklog(ctx, s, h.body)
		})
	}
	return all
}

func measureOnce(ctx context.Context, at folders, s setup, measure func(context.Context, *system) (float64, error)) (float64, error) {
	system, err := start(ctx, at, s)
	if err != nil {
		return 0, err
	}
	value, err := measure(ctx, system)
	return value, errors.Join(err, system.stop())
}

// closedExperiment runs a load on an open producer, and then with mutual TLS, HTTPS and an API key.
func closedExperiment(at folders, l load) series.Experiment {
	return series.Experiment{
		Name: "TLS and authentication, " + l.name,
		Measures: []series.Measure{
			{Name: "submit to done with TLS and authentication, " + l.name + ", embedded", Unit: "jobs/s", Better: series.Higher},
			{Name: "rate with TLS and authentication, of that without, " + l.name, Unit: "%", Better: series.Higher},
		},
		Once: func(ctx context.Context, _ *series.Run) ([]float64, error) {
			plain, err := measureOnce(ctx, at, setup{}, l.submitToDone)
			if err != nil {
				return nil, err
			}
			secured, err := measureOnce(ctx, at, setup{closed: true}, l.submitToDone)
			return []float64{secured, 100 * secured / plain}, err
		},
	}
}

// payload returns random text, which no queue or connection compresses much.
func payload() string {
	var text strings.Builder
	for text.Len() < testbed.PayloadBytes {
		text.WriteString(rand.Text())
	}
	return text.String()[:testbed.PayloadBytes]
}

// submitToDone returns the rate from the first submission to the last confirmation.
func (l load) submitToDone(ctx context.Context, s *system) (float64, error) {
	if err := s.startWorker(ctx); err != nil {
		return 0, err
	}
	begun := time.Now()
	if err := s.submit(ctx, l, payload); err != nil {
		return 0, err
	}
	_, err := s.await(ctx, "all jobs are confirmed", func(now status) bool { return now.Confirmed >= l.jobs })
	return float64(l.jobs) / time.Since(begun).Seconds(), err
}

// memoryOfAJob returns the growth of the producer's peak resident memory for each waiting job.
func memoryOfAJob(ctx context.Context, s *system) (float64, error) {
	l := load{jobs: maxPending, clients: 1, batch: 1000}
	before, err := s.peakMemory()
	if err != nil {
		return 0, err
	}
	if err := s.submit(ctx, l, payload); err != nil {
		return 0, err
	}
	after, err := s.peakMemory()
	return float64(after-before) / float64(l.jobs), err
}

// fromBacklog starts the worker when all jobs are submitted, and returns the rate at which they are confirmed.
func fromBacklog(ctx context.Context, s *system, body string) (float64, error) {
	l := load{jobs: 20_000, clients: 1, batch: 1000}
	if err := s.submit(ctx, l, func() string { return body }); err != nil {
		return 0, err
	}
	if err := s.startWorker(ctx); err != nil {
		return 0, err
	}
	first, err := s.await(ctx, "a job is confirmed", func(now status) bool { return now.Confirmed > 0 })
	if err != nil {
		return 0, err
	}
	begun := time.Now()
	_, err = s.await(ctx, fmt.Sprint(l.jobs, " jobs are confirmed"), func(now status) bool { return now.Confirmed >= l.jobs })
	return float64(l.jobs-first.Confirmed) / time.Since(begun).Seconds(), err
}
