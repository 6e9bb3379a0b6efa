package crash_test

import (
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/queue/internal/crash"
)

// TestRestarts: workers live on while their producer is killed, or stopped in order,
// and another one begins at once or after a while. No acknowledged job is lost, and
// each runs once, even if it ends while there is no producer (B15). Each has its result in the end.
//
// There are a few restarts. With KILLS=n there is one more for every five kills.
func TestRestarts(t *testing.T) {
	build(t)
	t.Setenv(crash.EnvPostgres, pgtest.Shared(t).Database(t))
	for name, backend := range crash.Backends {
		t.Run(name, func(t *testing.T) {
			t.Parallel() // they wait most of the time
			v := &victim{t: t, backend: name, dir: t.TempDir()}
			workers := v.startWorkers()
			dice := rand.New(rand.NewPCG(1, uint64(len(name))))
			during := func(longest time.Duration) func() bool {
				over := time.Now().Add(time.Duration(dice.Int64N(int64(longest))))
				return func() bool { return time.Now().After(over) }
			}
			v.serve(syscall.SIGKILL, v.works)
			for n := 0; n < 3+more(t)/5 || crash.JudgeRestarts(v.lines()).Orphaned == 0; n++ {
				if dice.IntN(2) == 0 {
					await.True(t, "there was no producer for a while", during(3*crash.Settle/2))
				}
				how := syscall.SIGKILL
				if dice.IntN(4) == 0 {
					how = syscall.SIGTERM
				}
				until := during(2 * crash.Settle)
				if dice.IntN(3) == 0 {
					until = v.isTold
				}
				v.serve(how, until)
			}
			v.finish()
			for _, over := range workers {
				if len(over) > 0 {
					t.Errorf("a process of workers ended: %v", <-over)
				}
			}
			v.judgeRestarts()
			v.isEmpty(backend)
		})
	}
}

// startWorkers starts the processes of workers, and has the victim be their producer
// from now on. They are killed with the test.
func (v *victim) startWorkers() (over []<-chan error) {
	v.t.Helper()
	ports := testport.Free(v.t, 1+crash.Processes)
	v.env = []string{crash.EnvProducer + "=" + strconv.Itoa(ports[0])}
	for n, port := range ports[1:] {
		process := strconv.Itoa(n + 1)
		_, ended := v.run(filepath.Join(v.dir, "workers-"+process),
			append(v.env, crash.EnvLife+"="+process, crash.EnvWorker+"="+strconv.Itoa(port)))
		over = append(over, ended)
	}
	return over
}

// serve is a life beside the workers, which ends in one of two ways once the condition
// holds.
func (v *victim) serve(how syscall.Signal, until func() bool) {
	v.t.Helper()
	c, over := v.start(jobs, "")
	v.signal(c, over, how, until)
	err := v.wait("told to end", over)
	status, ok := c.ProcessState.Sys().(syscall.WaitStatus)
	bySignal := ok && status.Signaled() && status.Signal() == how // SIGTERM does that while the process starts
	if !bySignal && (err != nil || how == syscall.SIGKILL) {
		v.t.Fatalf("life %d, %s: it ended by itself: %v\n%s", v.lives, how, err, v.said())
	}
	book, err := crash.OpenLog(v.log(), v.lives)
	if err != nil {
		v.t.Fatal(err)
	}
	book.Write(crash.Gone, how.String())
	if err := book.Close(); err != nil {
		v.t.Fatal(err)
	}
}

// isTold reports whether a worker is back at the present producer, which then hears what
// the worker has done, and has not stored it yet.
func (v *victim) isTold() bool {
	v.t.Helper()
	for _, line := range slices.Backward(v.lines()) {
		if line.Event == crash.Gone {
			break
		}
		if line.Event == crash.Back {
			return true
		}
	}
	return false
}

// judgeRestarts reads what all producers and all workers wrote.
func (v *victim) judgeRestarts() {
	v.t.Helper()
	lines := v.lines()
	verdict := crash.JudgeRestarts(lines)
	v.t.Logf("%d restarts, %d jobs acknowledged, %d runs: %d ended without a producer, %d were repeated, %d of them for a worker that was late",
		v.lives-1, verdict.Acknowledged, verdict.Runs, verdict.Orphaned, verdict.Repeated, verdict.Late)
	for n, breach := range verdict.Breaches {
		if n == 5 {
			v.t.Errorf("and %d breaches more", len(verdict.Breaches)-n)
			break
		}
		v.t.Errorf("%s %s\n%s", breach.Job, breach.What, crash.Story(lines, breach.Job))
	}
}
