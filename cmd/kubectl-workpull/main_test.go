package main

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
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/plugin/dev"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

// The test binary is also the plug-in and the worker.
func TestMain(m *testing.M) {
	switch os.Getenv("TEST_ROLE") {
	case "plugin":
		main()
	case "worker":
		worker.Main(work)
	case "mailer":
		worker.Main(mail)
	case "deliverer":
		worker.Main(deliver)
	default:
		_ = os.Setenv("XDG_STATE_HOME", os.DevNull) // commands in this process find no local mode of another test
		os.Exit(m.Run())
	}
}

// work waits in a child process until the file named by the job exists.
func work(ctx context.Context, job *worker.Job) error {
	child := exec.CommandContext(ctx, "sh", "-c", `echo "start $1"; until [ -e "$2" ]; do sleep 0.05; done; echo "done $1"`, "sh", job.ID, string(job.Body))
	child.Stdout = os.Stdout
	return child.Run()
}

// runWorker keeps a shell between the plug-in and the worker, as `go run` does.
const runWorker = `--run=mailers=TEST_ROLE=worker "$TEST_PROGRAM"; exit $?`

// project returns a folder with a Producer and a pool that has these fields.
func project(t testing.TB, fields string) string {
	t.Helper()
	return projectWith(t, "", fields)
}

// projectWith also takes fields of the Producer.
func projectWith(t testing.TB, producerFields, fields string) string {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "all.yaml"), []byte(`
apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: jobs}
spec: {queue: {memory: {}}, `+producerFields+`}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: mailers}
spec: {producerRef: {name: jobs}, template: {spec: {containers: [{name: worker, image: mailer}]}}, `+fields+"}"), 0o600))
	return dir
}

// plugin is a running `kubectl workpull dev`.
type plugin struct {
	t       testing.TB
	command *exec.Cmd
	logFile string
	status  atomic.Pointer[dev.Status]
	ended   chan struct{}
}

// start runs the manifests of a folder.
func start(t testing.TB, dir string, flags ...string) *plugin {
	t.Helper()
	return startIn(t, dir, dir, append([]string{"-f", "."}, flags...)...)
}

// startIn runs local mode in a folder, for the user with this home folder.
func startIn(t testing.TB, dir, home string, flags ...string) *plugin {
	t.Helper()
	self, err := os.Executable()
	require.NoError(t, err)
	log, err := os.CreateTemp(dir, "log")
	require.NoError(t, err)
	defer log.Close()
	command := exec.Command(self, append([]string{"dev", "--port=0", "-o", "json"}, flags...)...)
	command.Dir, command.Stderr, command.SysProcAttr = dir, log, &syscall.SysProcAttr{Setpgid: true}
	// The producer would refuse to start if it inherited WORKPULL_LEASE.
	command.Env = append(os.Environ(), "TEST_ROLE=plugin", "TEST_PROGRAM="+self, "WORKPULL_LEASE=other", "WORKPULL_LOG_LEVEL=info",
		"XDG_STATE_HOME="+filepath.Join(home, ".local", "state"))
	testchild.EndWithParent(command)
	out, err := command.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, command.Start())
	p := &plugin{t: t, command: command, logFile: log.Name(), ended: make(chan struct{})}
	go func() {
		defer close(p.ended)
		for lines, s := json.NewDecoder(out), new(dev.Status); lines.Decode(s) == nil; s = new(dev.Status) {
			p.status.Store(s)
		}
		_ = command.Wait()
	}()
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(p.log())
			_ = command.Process.Kill()
		}
		_ = command.Process.Signal(syscall.SIGTERM)
		p.exitCode()
		output := p.log()
		require.NotContains(t, output, "panic:")
		// Olric v0.3.18 reads a member's metadata while memberlist replaces it. Any other data race fails the test.
		require.Equal(t, strings.Count(output, "(*Discovery).GetMembers()"), strings.Count(output, "DATA RACE"), output)
	})
	return p
}

func (p *plugin) until(what string, reached func(dev.ProducerStatus, []dev.WorkerStatus) bool) (dev.ProducerStatus, []dev.WorkerStatus) {
	p.t.Helper()
	var s *dev.Status
	p.await(what, func() error {
		if s = p.status.Load(); s == nil || !reached(s.Producers[0], s.Pools[0].Workers) {
			return fmt.Errorf("the status is %+v", s)
		}
		return nil
	})
	return s.Producers[0], s.Pools[0].Workers
}

// workers waits for a ready producer and exactly n workers, all in one state.
func (p *plugin) workers(n int, state string) (dev.ProducerStatus, []dev.WorkerStatus) {
	p.t.Helper()
	return p.until(fmt.Sprint(n, " workers ", state), func(producer dev.ProducerStatus, workers []dev.WorkerStatus) bool {
		for _, w := range workers {
			if w.State != state {
				return false
			}
		}
		return producer.State == dev.Ready && len(workers) == n
	})
}

// submit submits jobs that run until finish is called.
func (p *plugin) submit(ids ...string) {
	p.t.Helper()
	producer, _ := p.until("the producer", func(s dev.ProducerStatus, _ []dev.WorkerStatus) bool { return s.State == dev.Ready })
	for _, id := range ids {
		response, err := http.Post(producer.URL+"/v1/jobs?id="+id, "text/plain", strings.NewReader(id))
		require.NoError(p.t, err)
		require.NoError(p.t, response.Body.Close())
		require.Equal(p.t, http.StatusAccepted, response.StatusCode)
	}
}

func (p *plugin) finish(ids ...string) {
	for _, id := range ids {
		require.NoError(p.t, os.WriteFile(filepath.Join(p.command.Dir, id), nil, 0o600))
	}
}

func (p *plugin) log() string {
	text, err := os.ReadFile(p.logFile)
	require.NoError(p.t, err)
	return string(text)
}

func (p *plugin) awaitLog(text string) {
	p.t.Helper()
	p.await(text, func() error {
		if !strings.Contains(p.log(), text) {
			return errors.New("the log does not have it")
		}
		return nil
	})
}

// await waits for a condition. It gives up when the plug-in has ended.
func (p *plugin) await(what string, condition func() error) {
	p.t.Helper()
	var last error
	await.Until(p.t, what, func() error {
		select {
		case <-p.ended:
			last = condition()
			return nil
		default:
			return condition()
		}
	})
	require.NoError(p.t, last, "the plug-in ended before %s", what)
}

// awaitDrain waits until the producer knows that the only worker takes no more jobs.
func (p *plugin) awaitDrain() {
	p.t.Helper()
	p.await("the drain", func() error {
		response, err := http.Get(p.status.Load().Producers[0].URL + "/v1/status")
		if err != nil {
			return err
		}
		defer response.Body.Close()
		var s producer.Status
		if err := json.NewDecoder(response.Body).Decode(&s); err != nil || len(s.Workers) != 1 || !s.Workers[0].Draining {
			return fmt.Errorf("the workers are %+v: %w", s.Workers, err)
		}
		return nil
	})
}

// ctrlC signals the whole process group, as a terminal does.
func (p *plugin) ctrlC() { require.NoError(p.t, syscall.Kill(-p.command.Process.Pid, syscall.SIGINT)) }

func (p *plugin) exitCode() int {
	p.t.Helper()
	await.Value(p.t, "the end of the plug-in", p.ended)
	return p.command.ProcessState.ExitCode()
}

func kill(t *testing.T, pid int) {
	t.Helper()
	require.Positive(t, pid)
	require.NoError(t, syscall.Kill(pid, syscall.SIGKILL))
}

// gone reports whether a process has ended. An orphan stays a zombie where the machine's first process reaps none.
func gone(pid int) bool {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	return syscall.Kill(pid, 0) != nil || strings.Contains(string(stat), ") Z ")
}
