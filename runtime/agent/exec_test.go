package agent

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/runtime/worker/workertest"
)

// The tests with a producer are in runtime/worker/agent_exec_test.go.

// lines gets each call of Write.
type lines chan string

func (l lines) Write(line []byte) (int, error) {
	l <- string(line)
	return len(line), nil
}

// shell returns a runner of a script, and the log of its jobs.
func shell(t *testing.T, script string) (*runner, lines) {
	t.Helper()
	log := make(lines, 10_000)
	return &runner{
		oom:     newOOMKills(t.TempDir()),
		Command: Command{Args: []string{"sh", "-c", script}, Stderr: log}, path: "/bin/sh",
		inherited: []string{"PATH=" + os.Getenv("PATH")}, reaper: newReaper(), stopGrace: time.Hour,
		exit: func(cause error) { t.Errorf("the agent exits: %v", cause) },
	}, log
}

func runAside(ctx context.Context, r *runner, job *worker.Job) <-chan error {
	ended := make(chan error, 1)
	go func() { ended <- r.run(ctx, job) }()
	return ended
}

// nextPID reads a line that begins with a process ID.
func nextPID(t *testing.T, log lines) int {
	t.Helper()
	pid, err := strconv.Atoi(strings.Fields(await.Value(t, "a process ID", log))[0])
	require.NoError(t, err)
	return pid
}

// dead counts a zombie, because process 1 of this machine may not reap it.
func dead(pid int) bool {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	return syscall.Kill(pid, 0) != nil || strings.Contains(string(stat), ") Z ")
}

func awaitDeath(t *testing.T, pid int) {
	t.Helper()
	await.True(t, "the process has ended", func() bool { return dead(pid) })
}

func TestReasonIsTheEndOfStderr(t *testing.T) {
	for _, c := range []struct {
		status         syscall.WaitStatus
		stderr, reason string
	}{
		{1 << 8, "", "exit code 1"},
		{127 << 8, "one\r\n\n\ttwo\x00more\xff\n", "exit code 127: one\n two more"},
		{syscall.WaitStatus(syscall.SIGKILL), "half", "signal: killed: half"},
		{65 << 8, strings.Repeat("é", 510) + "last", "exit code 65: " + strings.Repeat("é", 503) + "last"},
		{2 << 8, strings.Repeat("é", 510) + "last", "exit code 2: " + strings.Repeat("é", 503) + "last"},
		{75 << 8, "busy", "exit code 75: busy; snoozed for the longest backoff"},
	} {
		require.EqualError(t, outcomeOfExit(c.status, c.stderr, false), c.reason)
	}
	require.NoError(t, outcomeOfExit(0, "a warning", true))
}

func TestReasonOfACommandHasItsCause(t *testing.T) {
	for script, reason := range map[string]string{
		`echo "Fatal error: smtp"; exit 255`:           "exit code 255; stdout was discarded: write errors to stderr, in PHP with -d display_errors=stderr",
		`echo half a result; echo smtp >&2; exit 1`:    "exit code 1: smtp",
		`echo half a result; kill $$`:                  "signal: terminated",
		`echo half a result; timeout 0.01 sleep 10000`: "exit code 124; timeout(1) exits with this code at its time limit",

		`exec >&2; echo " at least one"; for i in $(seq 200); do printf '\tat a.b(C.java:1)\n'; done; exit 1`: "exit code 1: at least one",
	} {
		r, _ := shell(t, script)
		for _, limit := range []int{0, 4} {
			require.EqualError(t, workertest.Run(t.Context(), r.run, worker.Job{}, workertest.WithResultLimit(limit)).Err, reason)
		}
	}
}

func TestOnlyAKilledCommandIsUnanswered(t *testing.T) {
	for script, want := range map[string]bool{
		`kill -KILL $$`: true, `sh -c 'kill -KILL $$'; exit`: true, `kill -TERM $$`: false, `exit 1`: false,
	} {
		r, _ := shell(t, script)
		require.Equal(t, want, isUnanswered(r.run(t.Context(), &worker.Job{})), script)
	}
}

func TestBodyIsStdinAndNeedNotBeRead(t *testing.T) {
	body := []byte(strings.Repeat("\x00\xff\r\n", 1<<20))
	file := filepath.Join(t.TempDir(), "body")
	r, log := shell(t, `tee "$WORKPULL_JOB_ID"`)
	require.NoError(t, r.run(t.Context(), &worker.Job{ID: file, Body: body}))
	got, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Equal(t, body, got)
	require.Empty(t, log, "stdout is discarded")

	r, _ = shell(t, "exit 0")
	require.NoError(t, r.run(t.Context(), &worker.Job{Body: body}))
}

func TestLinesOfStderrStayWhole(t *testing.T) {
	r, log := shell(t, `for i in 1 2 3 4 5 6 7 8 9; do printf "$WORKPULL_JOB_ID"; echo "$WORKPULL_JOB_ID"; done >&2; printf open >&2`)
	var jobs sync.WaitGroup
	for _, id := range []string{"a", "b", "c"} {
		jobs.Go(func() { _ = r.run(t.Context(), &worker.Job{ID: id}) })
	}
	jobs.Wait()
	count := map[string]int{}
	for range 30 {
		count[await.Value(t, "a line", log)]++
	}
	require.Equal(t, map[string]int{
		"aa job=a attempt=0\n": 9, "bb job=b attempt=0\n": 9, "cc job=c attempt=0\n": 9,
		"open job=a attempt=0\n": 1, "open job=b attempt=0\n": 1, "open job=c attempt=0\n": 1,
	}, count)
}

func TestLongStderrIsLoggedInPartsAndOnlyItsEndIsKept(t *testing.T) {
	log := make(lines, 10)
	text := strings.Repeat("x", 2*maxLineBytes) + "\nthe cause\n"
	c := copyStderr(log, io.NopCloser(strings.NewReader(text)))
	<-c.done
	require.Equal(t, text[len(text)-maxTailBytes:], c.end.String())
	require.Len(t, log, 4)
	require.Equal(t, text, <-log+<-log+<-log+<-log)
}

func TestKilledJobSaysIfItRanOutOfMemory(t *testing.T) {
	for _, file := range []string{"memory.events", "memory/memory.oom_control"} {
		cgroup := t.TempDir()
		file = filepath.Join(cgroup, file)
		require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o700))
		require.NoError(t, os.WriteFile(file, []byte("oom_kill_disable 0\noom_kill 1\n"), 0o600))
		r, _ := shell(t, `echo "oom_kill 2" > '`+file+`'; kill -KILL $$`)
		r.oom = newOOMKills(cgroup)
		require.ErrorContains(t, r.run(t.Context(), &worker.Job{}), "out of memory")
		require.EqualError(t, r.run(t.Context(), &worker.Job{}), "signal: killed", "the count has not risen again")
	}
}

func TestJobLeadsASession(t *testing.T) {
	r, log := shell(t, `echo $$ >&2; exec sleep 100000`)
	ended := runAside(t.Context(), r, &worker.Job{})
	pid := nextPID(t, log)
	session, err := unix.Getsid(pid)
	require.NoError(t, syscall.Kill(pid, syscall.SIGKILL))
	require.NoError(t, err)
	require.Equal(t, pid, session, "in the agent's session, reading its terminal would stop the job")
	require.EqualError(t, await.Value(t, "the job ends", ended), fmt.Sprint("signal: killed: ", pid))
}

func TestChildrenDoNotOutliveTheJob(t *testing.T) {
	r, log := shell(t, `sleep 100000 & echo $! >&2; exit 0`)
	require.NoError(t, await.Value(t, "the job ends", runAside(t.Context(), r, &worker.Job{})))
	awaitDeath(t, nextPID(t, log))
}

func TestDaemonOutlivesTheJobWithoutHoldingItsSlot(t *testing.T) {
	programs.Need(t, programs.Setsid)
	// The daemon holds stdin and stderr. The command exits once the daemon has left the group.
	r, log := shell(t, `exec 3<&0; echo "$(setsid sh -c 'echo $$; exec sleep 100000 >/dev/null' <&3 &)" >&2; printf unfinished >&2; exit 1`)
	ended := runAside(t.Context(), r, &worker.Job{Body: make([]byte, 1<<20)})
	pid := nextPID(t, log)
	t.Cleanup(func() { _ = syscall.Kill(pid, syscall.SIGKILL) })
	require.EqualError(t, await.Value(t, "the job ends", ended), fmt.Sprintf("exit code 1: %d\nunfinished", pid))
	require.False(t, dead(pid))
}

func TestCanceledJobIsNeverConfirmed(t *testing.T) {
	r, log := shell(t, `trap 'wait; echo stopping >&2; exit 0' TERM; sh -c 'echo $$ >&2; exec sleep 100000' & wait`)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := runAside(ctx, r, &worker.Job{})
	child := nextPID(t, log)
	cancel()
	require.ErrorIs(t, await.Value(t, "the job ends", ended), context.Canceled)
	require.Equal(t, "stopping job= attempt=0\n", await.Value(t, "the trap runs", log))
	awaitDeath(t, child)
	require.ErrorIs(t, r.run(ctx, &worker.Job{}), context.Canceled)
}

func TestKilledJobLastsUntilItsProcessIsGone(t *testing.T) {
	r, log := shell(t, `trap '' TERM; echo $$ >&2; exec sleep 100000`)
	r.stopGrace = time.Millisecond
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := runAside(ctx, r, &worker.Job{})
	nextPID(t, log)
	r.reaper.mu.Lock() // holds back the exit status, as the kernel does while a process is stuck in it
	cancel()
	r.running.Lock() // the agent can exit meanwhile
	require.Empty(t, ended)
	r.running.Unlock()
	r.reaper.mu.Unlock()
	require.ErrorIs(t, await.Value(t, "the job ends", ended), context.Canceled)
}

func TestCanceledJobThatIgnoresSIGTERMIsKilled(t *testing.T) {
	r, log := shell(t, `trap '' TERM; echo $$ >&2; exec sleep 100000`)
	r.stopGrace = time.Millisecond
	guarded, released := make(chan int, 1), make(chan bool, 1)
	r.Guard = func(group int) func() {
		guarded <- group
		return func() { released <- true }
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := runAside(ctx, r, &worker.Job{})
	pid := nextPID(t, log)
	require.Equal(t, pid, await.Value(t, "the guard", guarded))
	require.Empty(t, released)
	cancel()
	require.ErrorIs(t, await.Value(t, "the job ends", ended), context.Canceled)
	require.Len(t, released, 1)
	awaitDeath(t, pid)
}

func TestJobEnv(t *testing.T) {
	inherited := inheritedEnv(map[string]string{"HOME": "/app", "TRACEPARENT": "of the pod", "TRACESTATE": "x", "WORKPULL_JOB_HEADER_A": "old"})
	job := &worker.Job{ID: "a=b $(c)", Attempt: 3, After: "scan 7", Tag: "scans", Header: map[string]string{"ld-preload": "x.so", "v1.2": "Zürich", "empty": ""}}
	env, err := jobEnv(inherited, job, worker.Delivery{Token: "1-2", TraceParent: "00-a-b-01"}, true)
	require.NoError(t, err)
	require.Equal(t, []string{
		"HOME=/app", "WORKPULL_JOB_ID=a=b $(c)", "WORKPULL_JOB_ATTEMPT=3", "WORKPULL_JOB_LAST_ATTEMPT=true", "WORKPULL_JOB_TOKEN=1-2",
		"WORKPULL_JOB_CONTENT_TYPE=", "WORKPULL_JOB_TAG=scans", "WORKPULL_JOB_AFTER=scan 7", "TRACEPARENT=00-a-b-01",
		"WORKPULL_JOB_HEADER_EMPTY=", "WORKPULL_JOB_HEADER_LD_PRELOAD=x.so", "WORKPULL_JOB_HEADER_V1_2=Zürich",
	}, env)

	_, err = jobEnv(nil, &worker.Job{Header: map[string]string{"a-b": "1", "a_b": "2"}}, worker.Delivery{}, false)
	require.EqualError(t, err, `the headers "a-b" and "a_b" would both be the variable WORKPULL_JOB_HEADER_A_B: rename one`)
	_, err = jobEnv(nil, &worker.Job{ID: "a\x00"}, worker.Delivery{}, false)
	require.EqualError(t, err, "the value of WORKPULL_JOB_ID has a NUL byte, which a variable cannot hold")
}

func TestCommandIsCheckedBeforeTheFirstJob(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("plain.sh", []byte("#!/bin/sh\n"), 0o600))
	refused := map[string]string{
		"":              "the command is empty",
		"no-such-tool":  `the command "no-such-tool" is not an executable file in PATH: install it`,
		"python job.py": "no shell splits it into words",
		"plain.sh":      "write ./plain.sh",
		"./plain.sh":    "is not executable by user",
		"./plain.sh/x":  "not a directory",
		"./missing":     "does not exist in the working directory /",
		"/no/such/file": `the command "/no/such/file" does not exist`,
		"/":             "is a directory",
	}
	script := func(content string) string {
		file, err := os.CreateTemp(".", "my job")
		require.NoError(t, err)
		require.NoError(t, file.Chmod(0o700))
		require.NoError(t, file.Close())
		require.NoError(t, os.WriteFile(file.Name(), []byte(content), 0o600))
		return file.Name()
	}
	for content, want := range map[string]string{
		"#!/bin/sh\r\nexit 0\r\n":       "save it with LF line ends",
		"#!/usr/bin/env sh\rexit 0\r":   "save it with LF line ends",
		"\xef\xbb\xbf#!/bin/sh\n":       "byte-order mark",
		"\xff\xfe#\x00!\x00":            "is UTF-16 text",
		"echo hello\n":                  "does not name its interpreter",
		"\n#!/bin/sh\n":                 "does not name its interpreter",
		"":                              "does not name its interpreter",
		"#!\n":                          "has no path in its first line",
		"#!sh\n":                        "has no path in its first line",
		"#!/usr/bin/env -S nope -u\n":   `needs the interpreter "nope"`,
		"#!/no/bash -e\n":               `needs the interpreter "/no/bash"`,
		"#!/usr/bin/env no-such-tool\n": `needs the interpreter "no-such-tool"`,
	} {
		refused[script(content)] = want
	}
	if runtime.GOOS == "linux" {
		refused[script("#!/usr/bin/env sh -e\n")] = "remove them, or write env -S sh"
	}
	for name, want := range refused {
		err := RunCommand(t.Context(), Command{Args: []string{name}}, nil)
		require.ErrorContains(t, err, want, name)
		require.Equal(t, 2, node.ExitCode(err), name)
	}
	for _, name := range []string{
		"sh", "/bin/sh", script("#!/bin/sh"), script("#! /bin/sh -e\nprintf '\r'\n"), script("#!/usr/bin/env sh\n\x00"), script("#!/usr/bin/env -S sh -e\n"),
		script("#!/usr/bin/env -S A=b sh\n"),
	} {
		_, err := findProgram([]string{name})
		require.NoError(t, err, name)
	}
}

func TestOnlyAShortageLetsTheAgentTryAgain(t *testing.T) {
	for errno, exits := range map[syscall.Errno]bool{syscall.EAGAIN: false, syscall.EBADF: false, syscall.ENOENT: true, syscall.EACCES: true} {
		exited := false
		r := &runner{Command: Command{Args: []string{"sh"}}, exit: func(error) { exited = true }}
		err := r.failedToStart(&os.PathError{Op: "fork/exec", Path: "/bin/sh", Err: errno})
		require.ErrorContains(t, err, `cannot start the command "sh": `+errno.Error())
		require.ErrorContains(t, err, "; unavailable for 1s")
		require.Equal(t, exits, exited, errno)
	}
}
