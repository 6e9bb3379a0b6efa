package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"

	"github.com/workpull/operator/bench/internal/servers"
)

// driver returns a command of the queue's driver:
//
//	measure  warms up, and prints "ready". After a line of input, it makes calls for BENCH_SECONDS and for at least BENCH_JOBS jobs,
//	         and prints their number and the seconds. After another line, it prints the number of all its jobs.
//	once     submits one job.
//	fill     submits BENCH_JOBS jobs.
//	held     prints the number of jobs in a peer's queue.
//	work     runs a worker.
func (s *stage) driver(ctx context.Context, verb string, variables ...string) *exec.Cmd {
	c := servers.Command(ctx, s.python, "-m", "queues", verb)
	if s.queue.node {
		c = servers.Command(ctx, "node", "driver.cjs", verb)
	}
	c.Dir, c.Env = s.folder, slices.Concat(s.env, variables)
	return c
}

// fill submits a backlog of about that many jobs, in the queue's fastest way, and returns their number.
func (s *stage) fill(ctx context.Context, jobs int) (int, error) {
	w := s.load
	if w.call = submit; s.queue.bulk {
		w.call = submitMany
	}
	batch := min(w.batch(), jobs)
	jobs -= jobs % batch
	if err := s.driver(ctx, "fill", "BENCH_CALL="+w.call, fmt.Sprint("BENCH_BATCH=", batch), fmt.Sprint("BENCH_JOBS=", jobs)).Run(); err != nil {
		return 0, fmt.Errorf("submit the backlog: %w", err)
	}
	return jobs, nil
}

// timeCalls runs the command measure. sent includes the jobs of the warm-up.
func (s *stage) timeCalls(ctx context.Context, least int) (f figures, sent int, err error) {
	c := s.driver(ctx, "measure", fmt.Sprint("BENCH_JOBS=", least))
	input, err1 := c.StdinPipe()
	pipe, err2 := c.StdoutPipe()
	stop, err3 := servers.Start(c)
	if err := errors.Join(err1, err2, err3); err != nil {
		return f, 0, err
	}
	defer stop()
	output := bufio.NewReader(pipe)
	proceed := func(answer ...any) error {
		fmt.Fprintln(input) // the read fails too if this does
		_, err := fmt.Fscanln(output, answer...)
		return err
	}
	if _, err := fmt.Fscanln(output, new(string)); err != nil {
		return f, 0, fmt.Errorf("wait for the driver's warm-up: %w", err)
	}
	if f.processor, err = processorTime(func() error { return proceed(&f.jobs, &f.seconds) }); err == nil {
		err = proceed(&sent)
	}
	if err != nil {
		return f, 0, fmt.Errorf("read the driver's figures: %w", err)
	}
	return f, sent, nil
}
