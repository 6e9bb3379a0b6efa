package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/bench/internal/costs"
	"github.com/workpull/operator/bench/internal/local"
)

const (
	besideSlowWorker = 100_000 // the least number of jobs
	heavyBacklog     = 2000    // the most large jobs or commands for each second of a measurement
)

// figures are what a run has measured.
type figures struct {
	jobs               int
	seconds, processor float64
}

// measure runs a workload on a new store. It fails if a job has not arrived, or has not run exactly once.
func measure(ctx context.Context, with settings, q queue, w workload) (f figures, err error) {
	s := &stage{settings: with, queue: q, load: w}
	defer func() { err = errors.Join(err, s.close()) }()
	if err := s.open(ctx); err != nil {
		return f, err
	}
	switch w.call {
	case result:
		return s.results(ctx)
	case clientStart:
		return s.clientStarts(ctx)
	case work:
		return s.backlog(ctx)
	case workerStart:
		return s.workerStart(ctx)
	}
	return s.submissions(ctx)
}

func (s *stage) submissions(ctx context.Context) (figures, error) {
	least := 0
	if s.load.handler == slow {
		least = besideSlowWorker
		if err := s.startWorker(ctx); err != nil {
			return figures{}, err
		}
		if _, err := s.workpull.Await(ctx, "the worker is registered", func(now local.Status) bool { return len(now.Workers) == s.load.slots }); err != nil {
			return figures{}, err
		}
	}
	f, sent, err := s.timeCalls(ctx, least)
	if err != nil {
		return f, err
	}
	return f, s.checkHeld(ctx, s.load.held(sent))
}

// results relies on the driver, which compares each result with its payload.
func (s *stage) results(ctx context.Context) (figures, error) {
	if err := s.startWorker(ctx); err != nil {
		return figures{}, err
	}
	f, sent, err := s.timeCalls(ctx, 0)
	if err != nil {
		return f, err
	}
	return f, s.checkRuns(ctx, sent)
}

// clientStarts times processes from their start to their end. The first one fills the caches.
func (s *stage) clientStarts(ctx context.Context) (f figures, err error) {
	if err := s.driver(ctx, "once").Run(); err != nil {
		return f, err
	}
	f, err = timed(func() (jobs int, err error) {
		for begun := time.Now(); err == nil && time.Since(begun).Seconds() < float64(s.seconds)/2; jobs++ {
			err = s.driver(ctx, "once").Run()
		}
		return jobs, err
	})
	if err != nil {
		return f, err
	}
	return f, s.checkHeld(ctx, f.jobs+1)
}

// backlog times a worker from the end of the first tenth of its jobs to the last job.
func (s *stage) backlog(ctx context.Context) (f figures, err error) {
	rate := s.queue.rate
	if s.load.large || s.load.handler == command {
		rate = min(rate, heavyBacklog)
	}
	jobs, err := s.fill(ctx, s.scaled(rate))
	if err != nil {
		return f, err
	}
	if err := s.startWorker(ctx); err != nil {
		return f, err
	}
	if _, err := s.awaitRuns(ctx, jobs/10); err != nil {
		return f, err
	}
	f, err = timed(func() (int, error) {
		before, err1 := s.awaitRuns(ctx, 0)
		_, err2 := s.awaitRuns(ctx, jobs)
		if before == jobs {
			return 0, errors.New("all jobs ran before the measurement began: raise -seconds")
		}
		return jobs - before, errors.Join(err1, err2)
	})
	if err != nil {
		return f, err
	}
	return f, s.checkRuns(ctx, jobs)
}

// workerStart times a worker from the start of its process to its first job.
func (s *stage) workerStart(ctx context.Context) (f figures, err error) {
	if _, err := s.fill(ctx, 1); err != nil {
		return f, err
	}
	f, err = timed(func() (int, error) {
		if err := s.startWorker(ctx); err != nil {
			return 0, err
		}
		return s.awaitRuns(ctx, 1)
	})
	if err != nil {
		return f, err
	}
	return f, s.checkRuns(ctx, 1)
}

// checkRuns fails unless exactly that many jobs have run, and Workpull has confirmed them.
func (s *stage) checkRuns(ctx context.Context, wanted int) error {
	if s.workpull != nil {
		if _, err := s.workpull.Await(ctx, "all jobs are confirmed", func(now local.Status) bool { return now.Confirmed >= wanted }); err != nil {
			return err
		}
	}
	runs, err := s.awaitRuns(ctx, wanted)
	if err == nil && runs != wanted {
		return fmt.Errorf("%d jobs have run, wanted %d", runs, wanted)
	}
	return err
}

func (s *stage) scaled(perSecond int) int { return int(float64(perSecond) * float64(s.seconds)) }

// timed measures a function that returns its number of jobs.
func timed(run func() (int, error)) (f figures, err error) {
	f.processor, err = processorTime(func() (err error) {
		begun := time.Now()
		f.jobs, err = run()
		f.seconds = time.Since(begun).Seconds()
		return err
	})
	return f, err
}

// processorTime returns the seconds that the descendants of this process use while a function runs.
func processorTime(run func() error) (float64, error) {
	before, err1 := costs.Read()
	err2 := run()
	after, err3 := costs.Read()
	return max(after.Descendants()-before.Descendants(), costs.Tick), errors.Join(err1, err2, err3)
}
