package relaytest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/race"
	"github.com/workpull/operator/internal/testing/testchild"
)

// otherWorkpull names a variable with the path of a workpull program, such as a released one, that replaces the current one.
const otherWorkpull = "TEST_WORKPULL_PROGRAM"

// ProducerIsReleased reports whether such a program replaces it.
func ProducerIsReleased() bool { return os.Getenv(otherWorkpull) != "" }

// CgroupVariable names a variable with the folder of a cgroup, such as one with a memory limit, in which each relay starts.
const CgroupVariable = "TEST_RELAY_CGROUP"

// workpullProgram is built in the root module, so that this module needs none of its dependencies.
var workpullProgram = sync.OnceValues(func() (string, error) {
	if path := os.Getenv(otherWorkpull); path != "" {
		return path, nil
	}
	return build(".", "workpull", false)
})

var relayProgram = sync.OnceValues(func() (string, error) { return build("relay", "workpull-relay", race.Enabled) })

// build builds a command of a module. The file stays in the build folder, because Go then links it only after a change.
func build(module, name string, detectRaces bool) (string, error) {
	output, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/workpull/operator").Output()
	if err != nil {
		return "", fmt.Errorf("find the root module: %w", err)
	}
	root := strings.TrimSpace(string(output))
	folder, err := os.Open(filepath.Join(root, module))
	if err != nil {
		return "", err
	}
	defer folder.Close()
	if err := syscall.Flock(int(folder.Fd()), syscall.LOCK_EX); err != nil { // the tests of several packages run at once
		return "", fmt.Errorf("lock %s: %w", folder.Name(), err)
	}
	path := filepath.Join(root, "build", "relaytest", name)
	command := exec.Command("go", "build", fmt.Sprintf("-race=%t", detectRaces), "-ldflags=-s -w", "-o", path, "./cmd/"+name)
	command.Dir = folder.Name()
	if !detectRaces {
		command.Env = append(command.Environ(), "CGO_ENABLED=0")
	}
	if output, err := command.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build %s: %w\n%s", name, err, output)
	}
	return path, nil
}

// Process is a program that ends with its test.
type Process struct {
	// Log has its stdout and stderr.
	Log *Log

	command *exec.Cmd
	ended   chan struct{}
}

// StartRelay starts workpull-relay. If the test has the race detector, so has the relay, and a race ends it.
func StartRelay(t testing.TB, args ...string) *Process {
	t.Helper()
	return StartRelayWith(t, nil, args...)
}

// StartRelayWith is StartRelay with environment variables. The relay inherits none from the test.
func StartRelayWith(t testing.TB, variables []string, args ...string) *Process {
	t.Helper()
	environment := append([]string{"GORACE=halt_on_error=1 atexit_sleep_ms=0"}, variables...)
	cgroup := os.Getenv(CgroupVariable)
	if cgroup == "" {
		return start(t, relayProgram, environment, args...)
	}
	path, err := relayProgram()
	require.NoError(t, err)
	shell := func() (string, error) { return exec.LookPath("sh") }
	return start(t, shell, environment, append([]string{"-c", `echo $$ > "$0/cgroup.procs" && exec "$@"`, cgroup, path}, args...)...)
}

// Start starts any program. It inherits no environment variables from the test.
func Start(t testing.TB, path string, environment []string, args ...string) *Process {
	t.Helper()
	return start(t, func() (string, error) { return path, nil }, environment, args...)
}

func start(t testing.TB, program func() (string, error), environment []string, args ...string) *Process {
	t.Helper()
	path, err := program()
	require.NoError(t, err)
	p := &Process{Log: new(Log), command: exec.Command(path, args...), ended: make(chan struct{})}
	p.command.Env, p.command.Stdout, p.command.Stderr = append([]string{}, environment...), p.Log, p.Log
	testchild.EndWithParent(p.command)
	require.NoError(t, p.command.Start())
	go func() {
		_ = p.command.Wait() // Wait returns the exit code
		close(p.ended)
	}()
	t.Cleanup(p.Kill)
	return p
}

// PID returns the process's id.
func (p *Process) PID() int { return p.command.Process.Pid }

// Signal sends a signal, unless the process has ended.
func (p *Process) Signal(signal syscall.Signal) { _ = p.command.Process.Signal(signal) }

// Kill ends the process with SIGKILL.
func (p *Process) Kill() {
	p.Signal(syscall.SIGKILL)
	<-p.ended
}

// Wait waits until the process has ended, and returns its exit code. That is -1 if a signal has ended it.
func (p *Process) Wait(t testing.TB) int {
	t.Helper()
	await.Value(t, "the process ends", p.ended)
	return p.command.ProcessState.ExitCode()
}

// RequireRunning ends the test if the process has ended.
func (p *Process) RequireRunning(t testing.TB) {
	t.Helper()
	select {
	case <-p.ended:
		t.Fatalf("%s has ended (%s):\n%s", filepath.Base(p.command.Path), p.command.ProcessState, p.Log)
	default:
	}
}
