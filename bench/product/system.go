package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/workpull/operator/bench/internal/local"
	"github.com/workpull/operator/bench/internal/series"
	"github.com/workpull/operator/bench/internal/testbed"
	"github.com/workpull/operator/client"
	"github.com/workpull/operator/internal/podenv"
)

const (
	slots      = 8
	maxPending = 1_000_000 // the default
)

type folders struct{ programs, examples, stores, peers string }

// setup chooses the queue and the worker.
type setup struct {
	postgres bool
	outbox   bool   // the clients insert rows, and a relay submits them
	closed   bool   // mutual TLS, HTTPS and an API key
	ownIDs   bool   // each line of a batch has a random id
	lanes    bool   // the Producer has those of laneList
	kinds    bool   // each job has a random kind
	waits    bool   // the Go worker records the time from submit to start
	handler  string // the command of an HTTP handler; empty for the Go SDK
}

// system is a producer and one worker in local mode.
type system struct {
	*local.Mode
	key           string // the API key of a closed producer
	ownIDs, kinds bool
	config        client.Config // of the Go client
	outbox        *pgxpool.Pool // nil unless the clients insert rows
	run           *series.Run
	cleanups      []func() error
}

// start returns when the producer accepts jobs. The worker waits for startWorker.
func start(ctx context.Context, at folders, s setup, run *series.Run) (_ *system, err error) {
	sys := &system{run: run, ownIDs: s.ownIDs, kinds: s.kinds}
	defer func() {
		if err != nil {
			err = errors.Join(err, sys.stop())
		}
	}()
	programs, err1 := filepath.Abs(at.programs)
	stores, err2 := filepath.Abs(at.stores)
	self, err3 := os.Executable()
	if err := errors.Join(err1, err2, err3); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(stores, "product-")
	if err != nil {
		return nil, err
	}
	sys.cleanups = append(sys.cleanups, func() error { return os.RemoveAll(dir) })
	if sys.Mode, err = local.New(dir); err != nil {
		return nil, err
	}

	env := append(os.Environ(), "BENCH_DIR="+dir, "BENCH_PROGRAMS="+programs, "BENCH_SELF="+self)
	producer := `exec "$BENCH_PROGRAMS/workpull" producer`
	if run.Profile != "" {
		profile, err := filepath.Abs(run.Profile)
		if err != nil {
			return nil, err
		}
		env, producer = append(env, profileVariable+"="+profile), `exec "$BENCH_SELF" `+producerRole
	}
	var database string
	if s.postgres || s.outbox {
		url, stop, err := testbed.Postgres()
		if err != nil {
			return nil, err
		}
		database, sys.cleanups = url, append(sys.cleanups, stop)
	}
	if s.postgres { // local mode itself always uses the embedded queue
		env = append(env, "BENCH_URL="+database)
		producer = fmt.Sprintf(`%s=postgres %s="$BENCH_URL" %s= %s`, podenv.Queue, podenv.QueueURL, podenv.QueueDir, producer)
	}
	worker, handler := `"$BENCH_SELF" `+workerRole, ""
	if s.waits {
		worker += ` "$BENCH_DIR"`
	}
	if s.handler != "" {
		worker, handler = s.handler+" >/dev/null", "handler: {http: {}}"
	}
	if s.closed { // local mode itself has no keys, so the producer refuses its control connection
		if err := sys.writeCredentials(); err != nil {
			return nil, err
		}
		producer, worker = closedProducer+producer, "env "+mutualTLS+worker
	}
	lanes := ""
	if s.lanes {
		lanes = "lanes: " + laneList()
	}
	sys.cleanups = append(sys.cleanups, sys.Stop)
	err = sys.Start(ctx, local.Setup{
		Programs: programs, Folder: at.examples, Env: env, Slots: slots, ProducerFields: lanes, WorkerFields: handler,
		Producer: `echo $$ >"$BENCH_DIR/pid"; ` + producer, Worker: worker,
	})
	if err == nil && s.outbox {
		err = sys.startRelay(ctx, filepath.Join(programs, "workpull-relay"), database)
	}
	return sys, err
}

func (s *system) stop() error {
	var errs []error
	for _, cleanup := range slices.Backward(s.cleanups) {
		errs = append(errs, cleanup())
	}
	return errors.Join(errs...)
}

// startWorker returns when the worker's slots are registered.
func (s *system) startWorker(ctx context.Context) error {
	if err := s.StartWorker(); err != nil {
		return err
	}
	_, err := s.Await(ctx, "the worker is registered", func(now local.Status) bool { return len(now.Workers) == slots })
	return err
}

// producer returns the id of the producer's process, and the most megabytes that it has had resident.
func (s *system) producer() (pid int, peak float64, err error) {
	text, err := os.ReadFile(filepath.Join(s.Dir, "pid"))
	if err != nil {
		return 0, 0, err
	}
	if pid, err = strconv.Atoi(strings.TrimSpace(string(text))); err != nil {
		return 0, 0, err
	}
	if text, err = os.ReadFile(fmt.Sprintf("/proc/%d/status", pid)); err != nil {
		return 0, 0, err
	}
	_, rest, _ := strings.Cut(string(text), "VmHWM:")
	var kibibytes float64
	if _, err := fmt.Sscan(rest, &kibibytes); err != nil {
		return 0, 0, fmt.Errorf("read the producer's VmHWM: %w", err)
	}
	return pid, kibibytes * 1024 / 1e6, nil
}
