package worker_test

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/agent"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

// stderrLines gets each line that jobs write.
type stderrLines chan string

func (l stderrLines) Write(line []byte) (int, error) {
	l <- string(line)
	return len(line), nil
}

// execAgent is the agent of an exec handler in this process.
type execAgent struct {
	environment map[string]string
	stderr      stderrLines
	running     *atomic.Int32 // jobs
	drain       context.CancelFunc
	wait        func() error
}

func (f *farm) exec(set map[string]string, args ...string) execAgent {
	f.t.Helper()
	return f.execWith(set, nil, args...)
}

func (f *farm) execWith(set map[string]string, options []worker.Option, args ...string) execAgent {
	f.t.Helper()
	a := execAgent{environment: f.worker(set), stderr: make(stderrLines, 100), running: new(atomic.Int32)}
	a.environment["PATH"] = os.Getenv("PATH")
	var ctx context.Context
	ctx, a.drain = context.WithCancel(context.Background())
	command := agent.Command{Args: args, Stderr: a.stderr, Guard: func(int) func() {
		a.running.Add(1)
		return func() { a.running.Add(-1) }
	}}
	ended := make(chan error, 1)
	go func() {
		ended <- agent.RunCommand(ctx, command, a.environment, append(options, worker.WithLogger(slog.New(slog.DiscardHandler)))...)
	}()
	a.wait = sync.OnceValue(func() error { return await.Value(f.t, "the agent ends", ended) })
	f.t.Cleanup(func() {
		a.drain()
		_ = a.wait()
	})
	return a
}

// In these tests, the body of a job is the script that its shell runs.

func TestExitCodeDecidesTheOutcome(t *testing.T) {
	parallel(t)
	f := newFarm(t, map[string]string{podenv.Backoff: "1h", podenv.BackoffMax: "1h"})
	f.exec(nil, "sh")
	for script, want := range map[string]producer.JobStatus{
		"exit 0":             {State: producer.Done, Attempt: 1},
		"sleep 100000 &":     {State: producer.Done, Attempt: 1},
		"echo no >&2; false": {State: producer.Delayed, Attempt: 2, Reason: "exit code 1: no"},
		"kill -KILL $$":      {State: producer.Delayed, Attempt: 2, Reason: "signal: killed"},
		"exit 75":            {State: producer.Delayed, Attempt: 1},
		`echo "$WORKPULL_JOB_ATTEMPT $WORKPULL_JOB_CONTENT_TYPE $WORKPULL_JOB_HEADER_WIDTH ${#WORKPULL_JOB_TOKEN}" >&2; exit 65`: {
			State: producer.Dead, Attempt: 1, Reason: "exit code 65: 1 text/plain 64 41",
		},
	} {
		f.post(script, script)
		got := f.becomes(script, want.State)
		require.Equal(t, want, producer.JobStatus{State: got.State, Attempt: got.Attempt, Reason: got.Reason}, script)
	}

	// The shortest snooze is over before this job is. Had the snoozed job run again, it would be counted twice.
	f.post("slow", "sleep 1.5")
	f.becomes("slow", producer.Done)
	f.post("last", "")
	require.EqualValues(t, 1, f.until("the last job is done", func(s producer.Status) bool { return s.Confirmed == 4 }).Snoozed)
}

func TestDrainLetsACommandFinish(t *testing.T) {
	parallel(t)
	f := newFarm(t, nil)
	file := filepath.Join(t.TempDir(), "finish")
	a := f.exec(map[string]string{podenv.DrainTimeout: "1h", "FILE": file}, "sh")
	f.post("a", `echo started >&2; until [ -e "$FILE" ]; do sleep 0.02; done`)
	await.Value(t, "the job starts", a.stderr)
	a.drain()
	notReady(t, a.environment, podenv.Draining)
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	require.NoError(t, a.wait())
	f.becomes("a", producer.Done)
}

func TestDrainTimeoutStopsACommandAndSpendsNoAttempt(t *testing.T) {
	parallel(t)
	f := newFarm(t, map[string]string{podenv.MaxAttempts: "1"})
	a := f.exec(map[string]string{podenv.DrainTimeout: "0s"}, "sh")
	// The command exits with 0, and its child outlasts the worker's own wait.
	f.post("a", `trap 'exit 0' TERM; sh -c 'trap "" TERM; echo started >&2; exec sleep 100000' & wait`)
	await.Value(t, "the job starts", a.stderr)
	a.drain()
	require.NoError(t, a.wait())
	require.Zero(t, a.running.Load(), "the agent has left a job's processes behind")
	require.Equal(t, 1, f.becomes("a", producer.Waiting).Attempt)
}

func TestCommandThatCannotStartEndsTheAgentAndSpendsNoAttempt(t *testing.T) {
	parallel(t)
	f := newFarm(t, map[string]string{podenv.MaxAttempts: "1"})
	program := filepath.Join(t.TempDir(), "job")
	require.NoError(t, os.Symlink("/bin/sh", program))
	a := f.exec(nil, program)
	becomesReady(t, a.environment)
	require.NoError(t, os.Remove(program))
	f.post("a", "")
	require.ErrorContains(t, a.wait(), `cannot start the command any more: the command "`+program+`" does not exist`)
	require.Equal(t, 1, f.becomes("a", producer.Waiting).Attempt)
}
