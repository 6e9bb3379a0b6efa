// Command worker is the worker of the end-to-end tests. A job's body says how
// long it takes and how it ends; the start and the end of each run are written
// to standard output and to a file that the tests read, so that they can prove
// who ran what when.
package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"strconv"
	"syscall"
	"time"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/worker"
)

// work is the body of a job.
type work struct {
	// Sleep is how long the job takes.
	Sleep string `json:"sleep"`
	// Hold makes it last until the file release-<Hold>, or release, is among
	// the records.
	Hold string `json:"hold"`
	// Fail is the number of attempts that are rejected.
	Fail int `json:"fail"`
	// Result is the job's result, if it is not empty.
	Result string `json:"result"`
	// Actor names an actor that the job starts unless it runs in some pod. Its answer is the job's result.
	Actor string `json:"actor"`
	// MiB is how much memory it fills.
	MiB int `json:"mib"`
}

// record is one line.
type record struct {
	Event   string `json:"event"`
	Job     string `json:"job"`
	Attempt int    `json:"attempt"`
	Pod     string `json:"pod"`
	UID     string `json:"uid"`
	Boot    string `json:"boot"`
	Node    string `json:"node"`
	Time    int64  `json:"time"`
	Result  string `json:"result,omitempty"`
}

// holdPoll is how often a held job looks for its release.
const holdPoll = 5 * time.Millisecond

const coldFor = 20 * time.Second

// errBroken fails every job if E2E_BROKEN is 1, and while the file broken-<the pod's UID> or outage is among the records.
// With "kind", it fails the kind "rare", and with "cold" the jobs of the first seconds. With "hangs", no job ends.
var errBroken = errors.New("the worker is broken")

type recorder struct {
	out                  io.Writer
	dir                  string
	pod, uid, boot, node string
	started              time.Time
}

func main() {
	log.SetFlags(0)
	if code := os.Getenv("E2E_EXIT"); code != "" {
		status, err := strconv.Atoi(code)
		if err != nil {
			log.Fatalf("E2E_EXIT is %q: want an exit status", code)
		}
		log.Printf("ending with status %d, as told", status)
		os.Exit(status)
	}
	if load := os.Getenv("E2E_LOAD"); load != "" {
		d, err := time.ParseDuration(load)
		if err != nil {
			log.Fatalf("E2E_LOAD is %q: want how long the program loads, such as 50s", load)
		}
		time.Sleep(d)
	}
	if os.Getenv("E2E_DEAF") != "" {
		log.Fatal(startAfterSignal())
	}
	r, err := newRecorder(os.Getenv("E2E_RECORDS"))
	if err != nil {
		log.Fatal(err)
	}
	worker.Main(r.handle)
}

// startAfterSignal waits for SIGTERM and then executes this program again in the same
// process. The program then misses its signal, as in a pod that is deleted while it
// starts.
func startAfterSignal() error {
	told := make(chan os.Signal, 1)
	signal.Notify(told, syscall.SIGTERM)
	<-told
	if err := os.Unsetenv("E2E_DEAF"); err != nil {
		return err
	}
	return syscall.Exec("/proc/self/exe", os.Args, os.Environ())
}

func newRecorder(dir string) (*recorder, error) {
	r := &recorder{
		started: time.Now(),
		out:     os.Stdout, dir: dir, boot: rand.Text()[:8],
		pod: os.Getenv(podenv.PodName), uid: os.Getenv(podenv.PodUID), node: os.Getenv(podenv.NodeName),
	}
	if dir == "" {
		return nil, errors.New("E2E_RECORDS is not set: want the folder of records")
	}
	// Opened for appending, so that the lines of several workers never mix.
	file, err := os.OpenFile(filepath.Join(dir, "jobs.jsonl"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o666)
	if err != nil {
		return nil, fmt.Errorf("open the records: %w", err)
	}
	r.out = io.MultiWriter(file, os.Stdout)
	return r, nil
}

func (r *recorder) handle(ctx context.Context, job *worker.Job) error {
	if err := r.write("start", job, nil); err != nil {
		return err
	}
	err := r.do(ctx, job)
	return errors.Join(err, r.write("end", job, err))
}

func (r *recorder) do(ctx context.Context, job *worker.Job) error {
	switch how := os.Getenv("E2E_BROKEN"); {
	case how == "1", how == "kind" && job.Header["kind"] == "rare", how == "cold" && time.Since(r.started) < coldFor, r.hasFile("broken-"+r.uid, "outage"):
		return errBroken
	case how == "hangs":
		<-ctx.Done()
		return ctx.Err()
	}
	var w work
	if err := json.Unmarshal(job.Body, &w); err != nil {
		return fmt.Errorf("decode job %s: %w", job.ID, err)
	}
	if job.Attempt <= w.Fail {
		return fmt.Errorf("attempt %d of job %s fails, as told", job.Attempt, job.ID)
	}
	if w.Actor != "" {
		var err error
		if w.Result, err = askActor(ctx, w.Actor, r.pod); err != nil {
			return err
		}
	}
	worker.SetResult(ctx, []byte(w.Result), "text/plain")
	runtime.KeepAlive(bytes.Repeat([]byte{1}, w.MiB<<20))
	if w.Sleep != "" {
		d, err := time.ParseDuration(w.Sleep)
		if err != nil {
			return fmt.Errorf("decode job %s: %w", job.ID, err)
		}
		select {
		case <-time.After(d):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	if w.Hold == "" {
		return nil
	}
	ticker := time.NewTicker(holdPoll)
	defer ticker.Stop()
	for !r.hasFile("release-"+w.Hold, "release") {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

// hasFile reports whether a file with one of the names is among the records.
func (r *recorder) hasFile(names ...string) bool {
	for _, name := range names {
		if _, err := os.Stat(filepath.Join(r.dir, name)); !errors.Is(err, fs.ErrNotExist) {
			return true
		}
	}
	return false
}

func (r *recorder) write(event string, job *worker.Job, result error) error {
	line := record{Event: event, Job: job.ID, Attempt: job.Attempt, Pod: r.pod, UID: r.uid, Boot: r.boot, Node: r.node, Time: time.Now().UnixNano()}
	if result != nil {
		line.Result = result.Error()
	}
	data, err := json.Marshal(line)
	if err != nil {
		return fmt.Errorf("encode a record: %w", err)
	}
	if _, err := r.out.Write(append(data, '\n')); err != nil {
		return fmt.Errorf("write a record: %w", err)
	}
	return nil
}
