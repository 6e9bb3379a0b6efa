package worker_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

// obey is a handler that sleeps for as long as the job's body says, and ends the
// process then if the body says so.
func obey(_ context.Context, job *worker.Job) error {
	length, then, _ := strings.Cut(string(job.Body), " ")
	d, err := time.ParseDuration(length)
	if err != nil {
		return err
	}
	time.Sleep(d)
	if then == "exit" {
		os.Exit(1)
	}
	return nil
}

// keepRunning starts a worker's process, and again whenever it ends, as the kubelet
// does with a container. It returns how often it has started.
func keepRunning(t *testing.T, environment map[string]string) (starts func() int) {
	t.Helper()
	var (
		mu      sync.Mutex
		stopped bool
		count   int
		process *os.Process
		output  bytes.Buffer
	)
	start := func() *exec.Cmd {
		mu.Lock()
		defer mu.Unlock()
		if stopped {
			return nil
		}
		command := exec.Command(os.Args[0])
		for name, value := range environment {
			command.Env = append(command.Env, name+"="+value)
		}
		output.Reset()
		command.Stderr = &output
		command.WaitDelay = await.Patience
		testchild.EndWithParent(command)
		if err := command.Start(); err != nil {
			t.Errorf("start a worker's process: %v", err)
			return nil
		}
		process = command.Process
		count++
		return command
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for command := start(); command != nil; command = start() {
			_ = command.Wait()
		}
	}()
	t.Cleanup(func() {
		mu.Lock()
		stopped = true
		if process != nil {
			_ = process.Kill()
		}
		mu.Unlock()
		<-ended
		if t.Failed() {
			t.Logf("standard error of the worker's last process:\n%s", output.String())
		}
	})
	return func() int {
		mu.Lock()
		defer mu.Unlock()
		return count
	}
}

// B3: the slots of one process share its fate. A job that ends its process is a dead
// letter in the end, and the jobs that ran in the other slots are not.
func TestAJobThatEndsItsProcessTakesNoOtherAlong(t *testing.T) {
	f := newFarm(t, map[string]string{podenv.MaxAttempts: "3", podenv.Backoff: "100ms"})
	workers := make([]func() int, 4)
	for i := range workers {
		workers[i] = keepRunning(t, f.worker(map[string]string{asWorker: "obey", podenv.Concurrency: "2", podenv.PodUID: strconv.Itoa(i)}))
	}
	f.until("all slots are bound", func(s producer.Status) bool { return len(s.Workers) == 8 })
	for i := range 7 {
		f.post(fmt.Sprintf("good-%d", i), "1s")
	}
	f.post("bad", "100ms exit")
	bad := f.becomes("bad", producer.Dead)
	require.Equal(t, 3, bad.Attempt)
	s := f.until("the others are done", func(s producer.Status) bool { return s.Confirmed+uint64(s.Dead) == 8 })
	require.EqualValues(t, 7, s.Confirmed)
	starts := 0
	for _, n := range workers {
		starts += n()
	}
	t.Logf("%d processes for 4 workers", starts)
}
