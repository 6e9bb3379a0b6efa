package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/workpull/operator/bench/internal/load"
	"github.com/workpull/operator/bench/internal/series"
	"github.com/workpull/operator/bench/internal/testbed"
)

// outbox begins the name of each measure in this file, so that one expression selects them.
const outbox = "outbox: "

// A row's body is a payload between these texts, like the arguments of River's jobs.
const bodyStart, bodyEnd = `{"text":"`, `"}`

func outboxExperiments(at folders) (all []series.Experiment) {
	copies := load.Load{Jobs: 100_000, Clients: 1, Batch: 1000}
	inserts := load.Load{Jobs: 16_000, Clients: 64, Batch: 1}
	for _, c := range []comparison{
		{"COPY, PostgreSQL", setup{outbox: true, postgres: true}, copies, []rival{{river, copies.Jobs, 1}}},
		{"COPY, embedded", setup{outbox: true}, copies, nil},
		{"64 clients, PostgreSQL", setup{outbox: true, postgres: true}, inserts, []rival{{river, inserts.Jobs, 1}}},
		{"64 clients, embedded", setup{outbox: true}, inserts, nil},
	} {
		all = append(all, c.experiments(at, outbox)...)
	}
	ours := waitExperiment(outbox+"INSERT to start, PostgreSQL", on(at, setup{outbox: true, waits: true, postgres: true}, submitToStart))
	ours.Measures[0].Bar = 20
	return append(all, waitExperiment(outbox+"INSERT to start, "+river.name, river.waits(at)), ours,
		waitExperiment(outbox+"INSERT to start, embedded", on(at, setup{outbox: true, waits: true}, submitToStart)))
}

// startRelay creates the usual outbox, and returns when a relay listens for its rows.
func (s *system) startRelay(ctx context.Context, program, url string) error {
	definition, err := exec.CommandContext(ctx, program, "table").Output()
	if err != nil {
		return fmt.Errorf("print the outbox's definition (make build writes the programs): %w", err)
	}
	if s.outbox, err = pgxpool.New(ctx, url+"&pool_max_conns=50"); err != nil { // as many as River has
		return err
	}
	s.cleanups = append(s.cleanups, func() error { s.outbox.Close(); return nil })
	if _, err := s.outbox.Exec(ctx, string(definition)); err != nil {
		return fmt.Errorf("create the outbox: %w", err)
	}
	log, err := os.Create(filepath.Join(s.Dir, "relay.log"))
	if err != nil {
		return err
	}
	defer log.Close()
	relay := exec.Command(program, "postgres", "--database-url", url, "--producer", s.URL)
	relay.Stderr, relay.SysProcAttr = log, series.Orphaned
	if err := relay.Start(); err != nil {
		return err
	}
	s.cleanups = append(s.cleanups, func() error { return errors.Join(relay.Process.Signal(os.Interrupt), relay.Wait()) })
	var logged []byte
	if err := testbed.Until(ctx, func() (_ bool, err error) {
		logged, err = os.ReadFile(log.Name())
		return bytes.Contains(logged, []byte("the relay is working")), err
	}); err != nil {
		return fmt.Errorf("wait for the relay: %w\n%s", err, logged)
	}
	return nil
}

// insert is like submit, but it commits rows to the outbox. Like River, it begins a transaction for each request, and
// writes a batch with COPY.
func (s *system) insert(ctx context.Context, l load.Load, payload func() string) (time.Time, error) {
	return load.Submit(l, payload, func(payloads []string) (rows [][]any) {
		for _, text := range payloads {
			rows = append(rows, []any{bodyStart + text + bodyEnd})
		}
		return rows
	}, func(_ int, rows [][]any) error {
		return pgx.BeginFunc(ctx, s.outbox, func(tx pgx.Tx) (err error) {
			if len(rows) == 1 {
				_, err = tx.Exec(ctx, "INSERT INTO workpull_outbox (body) VALUES ($1)", rows[0]...)
			} else {
				_, err = tx.CopyFrom(ctx, pgx.Identifier{"workpull_outbox"}, []string{"body"}, pgx.CopyFromRows(rows))
			}
			return err
		})
	})
}
