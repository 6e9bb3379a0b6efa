// Package local runs a producer and one worker with `kubectl workpull dev`.
package local

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/workpull/operator/bench/internal/servers"
)

// poll is longer than the time for which the producer reuses a status.
const poll = 55 * time.Millisecond

const manifests = `
apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: jobs}
spec: {queue: {embedded: {ephemeral: true}}, %s}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: pool}
spec:
  producerRef: {name: jobs}
  worker: {concurrency: %d, %s}
  template: {spec: {containers: [{name: worker, image: unused}]}}
`

// Setup is what differs from the default settings.
type Setup struct {
	Programs string   // the absolute folder of kubectl-workpull
	Folder   string   // in which the commands run
	Env      []string // of all processes
	Slots    int
	// ProducerFields and WorkerFields are YAML in flow style, for the Producer's spec and the pool's spec.worker.
	ProducerFields, WorkerFields string
	Producer                     string // a shell command that replaces the stock producer, if it is set
	Worker                       string // a shell command that waits for StartWorker; empty for an exec handler, which does not wait
}

// Mode is one run of local mode.
type Mode struct {
	Dir, Address, URL string
	Client            *http.Client
	port              string
	gate              *os.File // a named pipe, from which the worker's shell reads a line
	dev               *exec.Cmd
}

// Status is a part of the producer's.
type Status struct {
	Accepting                                         string
	Accepted, Scheduled, Waiting, Confirmed, Rejected int
	Workers                                           []struct{}
}

// New chooses the address of a producer whose files are in an absolute folder.
func New(dir string) (*Mode, error) {
	port, err := servers.FreePort()
	address := "127.0.0.1:" + port
	return &Mode{Dir: dir, Address: address, URL: "http://" + address, Client: &http.Client{Transport: &http.Transport{}}, port: port}, err
}

// Start returns when the producer accepts jobs. Call Stop even if it fails.
func (m *Mode) Start(ctx context.Context, s Setup) (err error) {
	gate := filepath.Join(m.Dir, "gate")
	if err := syscall.Mkfifo(gate, 0o600); err != nil {
		return fmt.Errorf("create %s: %w", gate, err)
	}
	if m.gate, err = os.OpenFile(gate, os.O_RDWR, 0); err != nil {
		return err
	}
	args := []string{"dev", "-f", "-", "--data-dir", m.Dir, "--port", m.port}
	if s.Producer != "" {
		args = append(args, "--run", "producer/jobs="+s.Producer)
	}
	if s.Worker != "" {
		args = append(args, "--env", "BENCH_GATE="+gate, "--run", `pool=read -r _ <"$BENCH_GATE"; exec `+s.Worker)
	}
	dev := exec.Command(filepath.Join(s.Programs, "kubectl-workpull"), args...)
	dev.Dir, dev.Env, dev.Stderr = s.Folder, s.Env, os.Stderr
	dev.Stdin = strings.NewReader(fmt.Sprintf(manifests, s.ProducerFields, s.Slots, s.WorkerFields))
	dev.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGINT}
	if err := dev.Start(); err != nil {
		return fmt.Errorf("start local mode (make build writes the programs): %w", err)
	}
	m.dev = dev
	_, err = m.Await(ctx, "the producer accepts jobs", func(now Status) bool { return now.Accepting == "yes" })
	return err
}

// StartWorker lets the worker's command begin, and returns at once.
func (m *Mode) StartWorker() error {
	_, err := m.gate.WriteString("\n")
	return err
}

// Stop returns when all processes have ended.
func (m *Mode) Stop() error {
	defer m.gate.Close()
	if m.dev == nil {
		return nil
	}
	return errors.Join(m.dev.Process.Signal(os.Interrupt), m.dev.Wait())
}

// Await returns the first status that meets a condition. A failed attempt is an error.
func (m *Mode) Await(ctx context.Context, what string, condition func(Status) bool) (Status, error) {
	for ; ctx.Err() == nil; time.Sleep(poll) {
		response, err := m.Client.Get(m.URL + "/v1/status")
		if err != nil {
			continue // it is starting
		}
		var now Status
		switch err := errors.Join(json.NewDecoder(response.Body).Decode(&now), response.Body.Close()); {
		case err != nil:
			return now, err
		case now.Rejected > 0:
			return now, fmt.Errorf("%d attempts failed", now.Rejected)
		case condition(now):
			return now, nil
		}
	}
	return Status{}, fmt.Errorf("wait until %s: %w", what, ctx.Err())
}

// Fresh returns a status that the producer has made after this call began.
func (m *Mode) Fresh(ctx context.Context) (Status, error) {
	time.Sleep(poll)
	return m.Await(ctx, "there is a status", func(Status) bool { return true })
}
