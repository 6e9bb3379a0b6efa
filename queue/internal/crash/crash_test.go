package crash_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/queue/internal/crash"
	"github.com/workpull/operator/queue/internal/failpoint"
)

const (
	// jobs that a life may make: more than it ever gets to.
	jobs = 100_000
	// enough confirmed jobs for a life to be killed in the middle of its work.
	enough = 100
	// longest life that is killed at any moment.
	longest = 200 * time.Millisecond
)

// binary is the child, with its failpoints.
var binary string

func TestMain(m *testing.M) { os.Exit(tests(m)) }

func tests(m *testing.M) int {
	dir, err := os.MkdirTemp("", "workpull-crash-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer os.RemoveAll(dir)
	binary = filepath.Join(dir, "child")
	return pgtest.Main(m)
}

// TestKills: whenever the process of a producer is killed, no acknowledged job is
// lost, none runs again without a kill as its reason, none that is confirmed
// durably runs again, and what was fenced is not there (rule 65, B1, B10, S33).
//
// The process is killed once in the middle of its work and once at each step that
// makes something durable. With KILLS=n there are n kills more, half of them at any
// moment.
func TestKills(t *testing.T) {
	build(t)
	for name, backend := range crash.Backends {
		t.Run(name, func(t *testing.T) {
			if name == "postgres" {
				t.Setenv(crash.EnvPostgres, pgtest.Shared(t).Database(t))
			}
			v := &victim{t: t, backend: name, dir: t.TempDir()}
			dice := rand.New(rand.NewPCG(1, uint64(len(name))))
			v.live("", v.works)
			for _, point := range backend.Failpoints {
				v.live(fmt.Sprintf("%s:%d", point, 1+dice.IntN(3)), nil)
			}
			for n := range more(t) {
				if n%2 == 0 { // also while it begins
					over := time.Now().Add(time.Duration(dice.Int64N(int64(longest))))
					v.live("", func() bool { return time.Now().After(over) })
				} else {
					v.live(fmt.Sprintf("%s:%d", backend.Failpoints[n/2%len(backend.Failpoints)], 1+dice.IntN(3)), nil)
				}
			}
			t.Logf("%d kills", v.lives)
			v.finish()
			v.judge(backend)
		})
	}
}

// more is how many kills there are beyond those of each step.
func more(t *testing.T) int {
	t.Helper()
	text := os.Getenv("KILLS")
	if text == "" {
		return 0
	}
	n, err := strconv.Atoi(text)
	if err != nil {
		t.Fatalf("KILLS: %v", err)
	}
	return n
}

// build compiles the child, for the first test that asks.
func build(t *testing.T) {
	t.Helper()
	if _, err := os.Stat(binary); err == nil {
		return
	}
	c := exec.CommandContext(t.Context(), "go", "build", "-tags", "failpoints", "-ldflags=-s -w", "-o", binary, "./child")
	testchild.EndWithParent(c)
	out, err := c.CombinedOutput()
	if err != nil {
		t.Fatalf("build the child: %v\n%s", err, out)
	}
}

// victim is a process that is killed again and again.
type victim struct {
	t            *testing.T
	backend, dir string
	env          []string // besides what names its queue, its log and its life
	lives        int

	read []crash.Line // of the log, up to an offset
	upTo int64
}

func (v *victim) log() string    { return filepath.Join(v.dir, "log") }
func (v *victim) target() string { return filepath.Join(v.dir, "store") }
func (v *victim) stderr() string { return filepath.Join(v.dir, "stderr") }

// start begins a life that makes so many jobs. Its end comes through over.
func (v *victim) start(made int, point string) (c *exec.Cmd, over <-chan error) {
	v.t.Helper()
	v.lives++
	return v.run(v.stderr(), append(v.env, crash.EnvBackend+"="+v.backend, crash.EnvTarget+"="+v.target(),
		crash.EnvLife+"="+strconv.Itoa(v.lives), crash.EnvJobs+"="+strconv.Itoa(made), failpoint.Variable+"="+point))
}

// run starts the child, with its standard error in a file.
func (v *victim) run(output string, env []string) (c *exec.Cmd, over <-chan error) {
	v.t.Helper()
	stderr, err := os.Create(output)
	if err != nil {
		v.t.Fatal(err)
	}
	defer stderr.Close()
	c = exec.CommandContext(v.t.Context(), binary)
	c.Env = append(append(os.Environ(), crash.EnvLog+"="+v.log()), env...)
	c.Stderr = stderr
	testchild.EndWithParent(c)
	if err := c.Start(); err != nil {
		v.t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- c.Wait() }()
	return c, ended
}

// said is what the present life wrote to its standard error.
func (v *victim) said() string {
	text, err := os.ReadFile(v.stderr())
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// wait returns how a life ended, and fails when it goes on.
func (v *victim) wait(what string, over <-chan error) error {
	v.t.Helper()
	select {
	case err := <-over:
		return err
	case <-time.After(await.Patience):
		v.t.Fatalf("life %d, %s: it does not end within %s\n%s", v.lives, what, await.Patience, v.said())
		return nil
	}
}

// live lets it live until it kills itself at a failpoint or, without one, until the
// condition holds. It never ends otherwise.
func (v *victim) live(point string, until func() bool) {
	v.t.Helper()
	c, over := v.start(jobs, point)
	if until != nil {
		v.signal(c, over, syscall.SIGKILL, until)
	}
	err := v.wait("killed at "+point, over)
	var exit *exec.ExitError
	if status, ok := c.ProcessState.Sys().(syscall.WaitStatus); !errors.As(err, &exit) || !ok || !status.Signaled() || status.Signal() != syscall.SIGKILL {
		v.t.Fatalf("life %d ended by itself: %v\n%s", v.lives, err, v.said())
	}
}

// signal ends it once the condition holds, unless it has ended before.
func (v *victim) signal(c *exec.Cmd, over <-chan error, how os.Signal, until func() bool) {
	v.t.Helper()
	await.Until(v.t, fmt.Sprintf("life %d does enough to be ended", v.lives), func() error {
		if len(over) > 0 || until() {
			return nil
		}
		return errors.New("it said: " + v.said())
	})
	if err := c.Process.Signal(how); err != nil && !errors.Is(err, os.ErrProcessDone) {
		v.t.Fatal(err)
	}
}

// works reports whether the present life has heard of enough jobs that they are
// confirmed.
func (v *victim) works() bool {
	v.t.Helper()
	confirmed := 0
	for _, line := range v.lines() {
		if line.Event == crash.Confirmed && line.Life == v.lives {
			confirmed++
		}
	}
	return confirmed >= enough
}

// finish lets it do what is left.
func (v *victim) finish() {
	v.t.Helper()
	_, over := v.start(0, "")
	if err := v.wait("the last", over); err != nil {
		v.t.Fatalf("the last life: %v\n%s", err, v.said())
	}
}

// lines are what all lives wrote so far.
func (v *victim) lines() []crash.Line {
	v.t.Helper()
	f, err := os.Open(v.log())
	if errors.Is(err, os.ErrNotExist) { // before the first line
		return nil
	}
	if err != nil {
		v.t.Fatal(err)
	}
	defer f.Close()
	text, err := io.ReadAll(io.NewSectionReader(f, v.upTo, math.MaxInt64-v.upTo))
	if err != nil {
		v.t.Fatal(err)
	}
	text = text[:bytes.LastIndexByte(text, '\n')+1] // a line may be on its way
	lines, err := crash.ReadLog(bytes.NewReader(text))
	if err != nil {
		v.t.Fatal(err)
	}
	v.read, v.upTo = append(v.read, lines...), v.upTo+int64(len(text))
	return v.read
}

// judge reads what all lives wrote, and what is left in the queue.
func (v *victim) judge(backend crash.Backend) {
	v.t.Helper()
	verdict := crash.Judge(v.lines())
	for _, b := range verdict.Breaches {
		v.t.Error(b)
	}
	v.t.Logf("%d jobs acknowledged, %d runs, %d of them again after a kill, %d jobs told to be confirmed, %d canceled, %d writers fenced, %d backups restored",
		verdict.Acknowledged, verdict.Runs, verdict.Repeated, verdict.Confirmed, verdict.Canceled, verdict.Fenced, verdict.Restored)
	if verdict.Acknowledged == 0 || verdict.Confirmed == 0 || verdict.Fenced == 0 {
		v.t.Error("too little happened for a verdict")
	}
	v.isEmpty(backend)
}

// isEmpty sees to it that nothing is left in the queue.
func (v *victim) isEmpty(backend crash.Backend) {
	v.t.Helper()
	queue := backend.Open(v.target())
	state, _, err := queue.Load(await.Context(v.t))
	if err != nil || state.Len() > 0 {
		v.t.Errorf("%d jobs are left: %v", state.Len(), err)
	}
	if c, ok := queue.(interface{ Close() error }); ok {
		if err := c.Close(); err != nil {
			v.t.Error(err)
		}
	}
}
