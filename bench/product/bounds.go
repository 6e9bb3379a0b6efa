package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/workpull/operator/bench/internal/load"
	"github.com/workpull/operator/bench/internal/local"
	"github.com/workpull/operator/bench/internal/series"
	"github.com/workpull/operator/bench/internal/servers"
	"github.com/workpull/operator/bench/internal/testbed"
)

// With one of these arguments, this program is an HTTP server that only stores each body.
const (
	syncRole   = "sync"   // appends it to a file, and syncs that
	insertRole = "insert" // inserts it into a table of PostgreSQL, with a connection for each client
)

// bound is an HTTP server that does a part of a row's work. Workpull cannot be faster than that part alone.
type bound struct {
	name     string
	command  string // listens on PORT
	load     load.Load
	postgres bool // the command needs BENCH_DATABASE
}

// measure returns the rate at which the server answers the load.
func (b *bound) measure(ctx context.Context, at folders) ([]float64, error) {
	self, err1 := os.Executable()
	port, err2 := servers.FreePort()
	file, err3 := filepath.Abs(filepath.Join(at.stores, "bound-"+port))
	if err := errors.Join(err1, err2, err3); err != nil {
		return nil, err
	}
	defer os.Remove(file)
	server := exec.CommandContext(ctx, "sh", "-c", "exec "+b.command)
	server.Env = append(os.Environ(), "PORT="+port, "BENCH_SELF="+self, "BENCH_FILE="+file)
	if b.postgres {
		url, stop, err := testbed.Postgres()
		if err != nil {
			return nil, err
		}
		defer func() { _ = stop() }() // the figure is valid anyway
		server.Env = append(server.Env, "BENCH_DATABASE="+url)
	}
	server.Dir, server.Stderr, server.SysProcAttr = at.examples, os.Stderr, series.Orphaned
	if err := server.Start(); err != nil {
		return nil, fmt.Errorf("start %s: %w", b.name, err)
	}
	defer func() { _, _ = server.Process.Kill(), server.Wait() }()
	s := &system{Mode: &local.Mode{Address: "127.0.0.1:" + port}}
	if err := servers.Await(ctx, s.Address); err != nil {
		return nil, err
	}
	begun, err := s.post(ctx, "/", b.load, b.load.Payloads())
	return []float64{float64(b.load.Jobs) / time.Since(begun).Seconds()}, err
}

func serveSyncs(context.Context, []string) error {
	file, err := os.Create(os.Getenv("BENCH_FILE"))
	if err != nil {
		return err
	}
	return serveBodies(func(body []byte) error {
		_, err := file.Write(body)
		return errors.Join(err, file.Sync())
	})
}

func serveInserts(ctx context.Context, _ []string) error {
	config, err := pgxpool.ParseConfig(os.Getenv("BENCH_DATABASE"))
	if err != nil {
		return err
	}
	config.MaxConns = int32(large.Clients)
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return err
	}
	defer pool.Close()
	if _, err := pool.Exec(ctx, "CREATE TABLE bodies (body bytea); ALTER TABLE bodies ALTER body SET STORAGE EXTERNAL"); err != nil {
		return err
	}
	return serveBodies(func(body []byte) error {
		_, err := pool.Exec(ctx, "INSERT INTO bodies VALUES ($1)", body)
		return err
	})
}

func serveBodies(store func([]byte) error) error {
	return http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body := make([]byte, r.ContentLength)
		_, err := io.ReadFull(r.Body, body)
		if err := errors.Join(err, store(body)); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}))
}
