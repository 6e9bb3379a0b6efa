package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/workpull/operator/bench/internal/load"
	"github.com/workpull/operator/bench/internal/local"
	"github.com/workpull/operator/bench/internal/servers"
	"github.com/workpull/operator/bench/internal/testbed"
)

// stage is a new store for one run of a workload on a queue. It owns all processes of that run.
type stage struct {
	settings
	queue       queue
	load        workload
	dir, folder string // of the run's files, and of the drivers
	env         []string
	workpull    *local.Mode // nil for a peer and for the bound
	bare        *bare       // nil except for the bound
	cleanups    []func() error
}

// open returns when the store accepts jobs. Call close even if it fails.
func (s *stage) open(ctx context.Context) (err error) {
	for _, path := range []*string{&s.root, &s.programs, &s.stores} {
		if *path, err = filepath.Abs(*path); err != nil {
			return err
		}
	}
	if s.dir, err = os.MkdirTemp(s.stores, "languages-"); err != nil {
		return err
	}
	s.cleanups = append(s.cleanups, func() error { return os.RemoveAll(s.dir) })
	s.folder = filepath.Join(s.root, "bench", "languages")
	s.env = append(slices.Concat(os.Environ(), s.load.variables()),
		"BENCH_DIR="+s.dir, "BENCH_QUEUE="+s.queue.driver, "BENCH_SECONDS="+s.seconds.String(), "BENCH_JOBS=0", "BENCH_PYTHON="+s.python,
		"PYTHONPATH="+filepath.Join(s.root, "client", "python"), "PYTHONDONTWRITEBYTECODE=",
		"PYTHONWARNINGS=ignore:You're running the worker with superuser privileges") // Celery's
	if err := errors.Join(s.writePayloads(), os.WriteFile(filepath.Join(s.dir, "runs"), nil, 0o600)); err != nil {
		return err
	}
	switch s.queue.store {
	case embedded:
		return s.startWorkpull(ctx)
	case noStore:
		s.env = append(s.env, "BENCH_URL=")
		return nil
	case bareLog:
		if s.bare, err = newBare(s.dir, s.load); err == nil {
			s.env, s.cleanups = append(s.env, "BENCH_URL="+s.bare.URL), append(s.cleanups, s.bare.close)
		}
		return err
	case postgres:
		url, stop, err := testbed.Postgres()
		if err == nil {
			s.env, s.cleanups = append(s.env, "BENCH_URL="+url), append(s.cleanups, stop)
		}
		return err
	}
	port, stop, err := servers.Redis(ctx, s.dir, map[store]string{redisEverySecond: "everysec", redisAlways: "always"}[s.queue.store])
	if err == nil {
		s.env = append(s.env, "BENCH_URL=redis://127.0.0.1:"+port)
		s.cleanups = append(s.cleanups, func() error { stop(); return nil })
	}
	return err
}

// writePayloads writes a line for each of the texts that the jobs take in turn. They are too many to compress.
func (s *stage) writePayloads() error {
	l := load.Load{Jobs: 10_000}
	if s.load.large {
		l = load.Load{Jobs: 100, Sizes: load.Sizes{Least: 100_000, Most: 100_000}}
	} else if s.load.call == clientStart {
		l.Jobs = 1
	}
	var lines []byte
	payload := l.Payloads()
	for range l.Jobs {
		lines = fmt.Appendln(lines, payload())
	}
	return os.WriteFile(filepath.Join(s.dir, "payloads"), lines, 0o600)
}

func (s *stage) startWorkpull(ctx context.Context) (err error) {
	if s.workpull, err = local.New(s.dir); err != nil {
		return err
	}
	s.env, s.cleanups = append(s.env, "BENCH_URL="+s.workpull.URL), append(s.cleanups, s.workpull.Stop)
	setup := local.Setup{
		Programs: s.programs, Folder: s.folder, Env: s.env, Slots: cmp.Or(s.load.slots, 1),
		WorkerFields: "handler: {http: {}}", Worker: `"$BENCH_PYTHON" -m queues work`,
	}
	if s.load.handler == command {
		setup.WorkerFields, setup.Worker = fmt.Sprintf("handler: {exec: {command: [sh, -c, %q]}}", script), ""
	}
	if names := s.load.laneNames(); names != nil {
		setup.ProducerFields = "lanes: [{name: " + strings.Join(names, "}, {name: ") + "}]"
	}
	return s.workpull.Start(ctx, setup)
}

// startWorker does not wait for a job.
func (s *stage) startWorker(ctx context.Context) error {
	if s.workpull != nil {
		return s.workpull.StartWorker()
	}
	if s.bare != nil {
		return s.startBareWorker(ctx, cmp.Or(s.load.slots, 1))
	}
	return s.start(s.driver(ctx, "work"))
}

// start runs a command until close.
func (s *stage) start(c *exec.Cmd) error {
	stop, err := servers.Start(c)
	if err == nil {
		s.cleanups = append(s.cleanups, func() error { stop(); return nil })
	}
	return err
}

// awaitRuns returns the number of jobs that have run, once it is at least that many.
func (s *stage) awaitRuns(ctx context.Context, least int) (runs int, err error) {
	err = testbed.Until(ctx, func() (bool, error) {
		file, err := os.Stat(filepath.Join(s.dir, "runs"))
		if err == nil {
			runs = int(file.Size())
		}
		return runs >= least, err
	})
	if err != nil {
		return runs, fmt.Errorf("wait for %d jobs, of which %d have run: %w", least, runs, err)
	}
	return runs, nil
}

// checkHeld fails unless the queue has that many jobs.
func (s *stage) checkHeld(ctx context.Context, wanted int) error {
	held, err := s.held(ctx)
	if err == nil && held != wanted {
		return fmt.Errorf("the queue has %d jobs, wanted %d", held, wanted)
	}
	return err
}

func (s *stage) held(ctx context.Context) (jobs int, err error) {
	if s.bare != nil {
		return len(s.bare.jobs), nil
	}
	if s.workpull == nil {
		output, err := s.driver(ctx, "held").Output()
		if err == nil {
			_, err = fmt.Sscan(string(output), &jobs)
		}
		return jobs, err
	}
	now, err := s.workpull.Fresh(ctx)
	if s.load.handler == slow {
		return now.Accepted, err // some are done
	}
	return now.Scheduled + now.Waiting, err
}

func (s *stage) close() error {
	var errs []error
	for _, cleanup := range slices.Backward(s.cleanups) {
		errs = append(errs, cleanup())
	}
	return errors.Join(errs...)
}
