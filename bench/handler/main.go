// Command handler measures how many jobs a second one worker with an HTTP handler takes from a backlog.
// It runs `kubectl workpull dev`, so the producer with its embedded queue, the agent and the handler share this machine.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/workpull/operator/bench/internal/stats"
)

const (
	jobs, runs, clients = 20_000, 5, 32
	runTimeout          = 5 * time.Minute
	// poll is longer than the time for which the producer reuses a status.
	poll = 110 * time.Millisecond
)

const manifests = `
apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: jobs}
spec: {queue: {embedded: {ephemeral: true}}, intake: {maxPending: 100000}}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: pool}
spec:
  producerRef: {name: jobs}
  worker: {concurrency: 8, handler: {http: {}}}
  template: {spec: {containers: [{name: worker, image: unused}]}}
`

// handlers run in the folder of the examples.
var handlers = []struct{ name, command, body string }{
	{"Python on bare sockets, empty jobs", "python3 ../bench/handler/empty.py", ""},
	{"Python example's server, empty jobs", `python3 -B -c 'import os; from python import worker; worker.handle = lambda job: None; ` +
		`worker.Server(("127.0.0.1", int(os.environ["PORT"])), worker.Handler).serve_forever()'`, ""},
	{"Python example, a greeting", "python3 python/worker.py", `{"name":"Ann"}`},
	{"Node.js example, a greeting", "node node/worker.mjs", `{"name":"Ann"}`},
}

type bench struct {
	plugin, examples string
	port             int
	client           *http.Client
}

func main() {
	b := bench{client: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: clients}}}
	flag.StringVar(&b.plugin, "plugin", "", "absolute path of kubectl-workpull")
	flag.StringVar(&b.examples, "examples", "../examples", "folder of the examples")
	flag.IntVar(&b.port, "port", 18080, "port of the intake")
	flag.Parse()
	fmt.Println("| handler | median, jobs/s | spread |\n|---|---|---|")
	for _, h := range handlers {
		rates := make([]float64, runs)
		for i := range rates {
			var err error
			if rates[i], err = b.run(h.command, h.body); err != nil {
				log.Fatalf("%s: %v", h.name, err)
			}
		}
		median, spread := stats.Median(rates)
		fmt.Printf("| %s | %.0f | %.0f |\n", h.name, median, spread)
	}
}

// run starts the handler when all jobs are submitted, and returns the rate at which they are confirmed.
func (b *bench) run(handler, body string) (float64, error) {
	ctx, cancel := context.WithTimeout(context.Background(), runTimeout)
	defer cancel()
	dir, err := os.MkdirTemp("", "workpull-bench")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)
	submitted := filepath.Join(dir, "submitted")
	dev := exec.CommandContext(ctx, b.plugin, "dev", "-f", "-", "--data-dir", dir, "--port", strconv.Itoa(b.port), "--env", "SUBMITTED="+submitted,
		"--run", `pool=until [ -e "$SUBMITTED" ]; do sleep 0.1; done; exec `+handler+" >/dev/null")
	dev.Dir, dev.Stdin, dev.Stderr = b.examples, strings.NewReader(manifests), os.Stderr
	dev.Cancel = func() error { return dev.Process.Signal(os.Interrupt) }
	if err := dev.Start(); err != nil {
		return 0, err
	}
	defer func() {
		cancel()
		_ = dev.Wait() // it reports the cancellation
	}()
	if _, err := b.awaitConfirmed(ctx, 0); err != nil {
		return 0, err
	}
	if err := errors.Join(b.submit(body), os.WriteFile(submitted, nil, 0o600)); err != nil {
		return 0, err
	}
	first, err := b.awaitConfirmed(ctx, 1)
	if err != nil {
		return 0, err
	}
	begun := time.Now()
	_, err = b.awaitConfirmed(ctx, jobs)
	return float64(jobs-first) / time.Since(begun).Seconds(), err
}

func (b *bench) url(path string) string { return "http://127.0.0.1:" + strconv.Itoa(b.port) + path }

func (b *bench) submit(body string) error {
	var group sync.WaitGroup
	errs := make([]error, clients)
	for i := range clients {
		group.Go(func() {
			for n := 0; n < jobs/clients && errs[i] == nil; n++ {
				errs[i] = b.post(body)
			}
		})
	}
	group.Wait()
	return errors.Join(errs...)
}

func (b *bench) post(body string) error {
	response, err := b.client.Post(b.url("/v1/jobs"), "application/json", strings.NewReader(body))
	if err != nil {
		return err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusAccepted {
		return fmt.Errorf("submit a job: %s: %s", response.Status, answer)
	}
	return err
}

// awaitConfirmed waits until the producer accepts jobs and has confirmed at least least, and returns the number.
func (b *bench) awaitConfirmed(ctx context.Context, least int) (int, error) {
	for ; ctx.Err() == nil; time.Sleep(poll) {
		response, err := b.client.Get(b.url("/v1/status"))
		if err != nil {
			continue // it is starting
		}
		var status struct {
			Accepting           string
			Confirmed, Rejected int
		}
		switch err := errors.Join(json.NewDecoder(response.Body).Decode(&status), response.Body.Close()); {
		case err != nil:
			return 0, err
		case status.Rejected > 0:
			return 0, fmt.Errorf("%d attempts failed", status.Rejected)
		case status.Accepting == "yes" && status.Confirmed >= least:
			return status.Confirmed, nil
		}
	}
	return 0, fmt.Errorf("wait for %d confirmed jobs: %w", least, ctx.Err())
}
