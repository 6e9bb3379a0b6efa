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

	"github.com/workpull/operator/bench/internal/load"
	"github.com/workpull/operator/bench/internal/local"
	"github.com/workpull/operator/bench/internal/series"
	"github.com/workpull/operator/bench/internal/servers"
)

// syncRole is the argument with which this program is an HTTP server that only appends each body to a file, and syncs it.
const syncRole = "sync"

// bound is an HTTP server that does a part of a row's work. Workpull cannot be faster than that part alone.
type bound struct {
	name    string
	command string // listens on PORT
	load    load.Load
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
	return http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err1 := io.ReadAll(r.Body)
		_, err2 := file.Write(body)
		if err := errors.Join(err1, err2, file.Sync()); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}))
}
