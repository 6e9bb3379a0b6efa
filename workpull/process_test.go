package workpull_test

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/log"
	"github.com/tochemey/goakt/v3/remote"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/workpull"
)

// Environment of a worker process, which is this test binary again.
const (
	envProducer = "WORKPULL_TEST_PRODUCER_PORT"
	envPort     = "WORKPULL_TEST_PORT"
	envName     = "WORKPULL_TEST_NAME"
	envSleep    = "WORKPULL_TEST_SLEEP"
	envMember   = "WORKPULL_TEST_MEMBER" // gossip port, peers port, hosts
)

func TestMain(m *testing.M) {
	var run func() error
	switch {
	case os.Getenv(envMember) != "":
		run = memberProcess
	case os.Getenv(envSwarm) != "":
		run = swarmProcess
	case os.Getenv(envProducer) != "":
		run = workerProcess
	}
	if run != nil {
		if err := run(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

// untilTold is the length of a job that lasts until the test ends it with
// process.finish.
const untilTold time.Duration = 0

// workerProcess is an attached worker. It writes a line when a job starts and
// when it ends. A line on its standard input ends a job of untilTold, the end of
// the input ends the process.
func workerProcess() error {
	producer, err := strconv.Atoi(os.Getenv(envProducer))
	if err != nil {
		return err
	}
	port, err := strconv.Atoi(os.Getenv(envPort))
	if err != nil {
		return err
	}
	pause, err := time.ParseDuration(os.Getenv(envSleep))
	if err != nil {
		return err
	}
	ctx := context.Background()
	system, err := actor.NewActorSystem(systemName, actor.WithLogger(log.DiscardLogger), actor.WithRemote(remote.NewConfig("127.0.0.1", port)))
	if err != nil {
		return err
	}
	if err := system.Start(ctx); err != nil {
		return err
	}
	finish := make(chan struct{}, 100)
	w := &worker{handle: func(_ *actor.ReceiveContext, d *workpull.Delivery) bool {
		fmt.Println("start", d.MessageID())
		if pause == untilTold {
			<-finish
		}
		time.Sleep(pause)
		fmt.Println("end", d.MessageID())
		return true
	}}
	if _, err := workpull.Spawn(ctx, system, os.Getenv(envName), w, workpull.AsReliableWorkPullingWorker("dispatcher",
		workpull.WithReliableFlowControlWindow(10), workpull.WithReliableRemoteProducer("127.0.0.1", producer),
		workpull.WithReliableResendInterval(500*time.Millisecond))); err != nil {
		return err
	}
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		finish <- struct{}{}
	}
	return lines.Err()
}

// process is a worker process.
type process struct {
	cmd    *exec.Cmd
	port   int
	input  io.WriteCloser
	starts chan string // jobs that it started; closed at the end of its output
	ended  atomic.Int64
	errors errorText
}

// errorText is what a process writes to its standard error.
type errorText struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (e *errorText) Write(p []byte) (int, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.text.Write(p)
}

func (e *errorText) String() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.text.String()
}

func startProcess(t *testing.T, name string, producerPort int, pause time.Duration) *process {
	t.Helper()
	p := &process{port: testport.Free(t, 1)[0]}
	p.start(t, envProducer+"="+strconv.Itoa(producerPort), envPort+"="+strconv.Itoa(p.port), envName+"="+name, envSleep+"="+pause.String())
	return p
}

func (p *process) start(t *testing.T, env ...string) {
	t.Helper()
	p.starts = make(chan string, 1000)
	p.cmd = exec.Command(os.Args[0], "-test.run=^$")
	p.cmd.Env = append(os.Environ(), env...)
	p.cmd.Stderr = &p.errors
	testchild.EndWithParent(p.cmd)
	var err error
	p.input, err = p.cmd.StdinPipe()
	require.NoError(t, err)
	output, err := p.cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, p.cmd.Start())
	var read sync.WaitGroup
	read.Add(1)
	go func() {
		defer read.Done()
		defer close(p.starts)
		lines := bufio.NewScanner(output)
		for lines.Scan() {
			var what, job string
			_, _ = fmt.Sscan(lines.Text(), &what, &job)
			switch what {
			case "start":
				select {
				case p.starts <- job:
				default:
				}
			case "end":
				p.ended.Add(1)
			}
		}
	}()
	t.Cleanup(func() {
		_ = p.input.Close()
		_ = p.cmd.Process.Kill()
		read.Wait()
		_ = p.cmd.Wait()
	})
}

// started returns the next job that the process has started.
func (p *process) started(t *testing.T) string {
	t.Helper()
	job := await.Value(t, "the process starts a job", p.starts)
	if job == "" {
		t.Fatalf("the process has ended. It wrote:\n%s", &p.errors)
	}
	return job
}

// finish ends the job that the process runs, which is one of untilTold.
func (p *process) finish(t *testing.T) {
	t.Helper()
	_, err := io.WriteString(p.input, "\n")
	require.NoError(t, err)
}

func (p *process) signal(t *testing.T, s syscall.Signal) {
	t.Helper()
	require.NoError(t, p.cmd.Process.Signal(s))
}

// kill returns when the process has ended and the kernel has closed its sockets.
func (p *process) kill(t *testing.T) {
	t.Helper()
	require.NoError(t, p.cmd.Process.Kill())
	_ = p.cmd.Wait()
}

// S19, S27: the process of a busy worker is killed; its jobs run on a survivor.
// The lease is an hour, so that the report of the lost connection has freed them.
func TestAKilledWorkerProcessLosesNothing(t *testing.T) {
	home, port := startRemote(t)
	d := newDispatcher(jobNames(10)...)
	producer := spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation(), workpull.WithReliableLease(time.Hour))
	victim := startProcess(t, "victim", port, untilTold)
	victim.started(t)
	awaitProducer(t, producer, "2 jobs are in flight", func(s workpull.Snapshot) bool { return s.InFlight == 2 })
	l := newLedger()
	spawnWorker(t, home, "survivor", &worker{ledger: l})
	awaitWorkers(t, producer, 2)

	killed := time.Now()
	victim.kill(t)
	require.NoError(t, workpull.PeerLost(context.Background(), home, "127.0.0.1", victim.port))
	await.True(t, "the survivor runs the victim's job", func() bool { return l.ran("job-0") == 1 })
	t.Logf("killed → runs on a survivor: %v", time.Since(killed))
	awaitConfirmations(t, d, 10)
	s := inspectProducer(t, producer)
	require.GreaterOrEqual(t, s.Requeued+s.Recalled, uint64(2), "before the kill, a buffered job may be recalled and replaced")
	require.Equal(t, 10, l.count("survivor"), "each job ran once there")
}

// The same without a report: the next send is refused, and a probe finds the
// process gone.
func TestAKilledWorkerProcessIsFoundByTheNextSend(t *testing.T) {
	home, port := startRemote(t)
	d := newDispatcher()
	producer := spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation(), workpull.WithReliableLease(time.Hour))
	victim := startProcess(t, "victim", port, untilTold)
	require.NoError(t, actor.Tell(context.Background(), producer, wrapperspb.String("first")))
	require.Equal(t, "first", victim.started(t))
	victim.kill(t)
	// What was on its way to the victim may have found it already.
	awaitRegistered(t, spawnWorker(t, home, "survivor", &worker{}))
	for _, job := range []string{"second", "third"} { // by round-robin, one goes to each
		require.NoError(t, actor.Tell(context.Background(), producer, wrapperspb.String(job)))
	}
	awaitConfirmations(t, d, 3)
}

// S39: a frozen worker process stops nobody else, and is back when it thaws.
// How little it slows the others is measured by `make bench-workpull`.
func TestAFrozenWorkerProcessStopsNobody(t *testing.T) {
	home, port := startRemote(t)
	d := &endless{dispatcher: newDispatcher()}
	producer := spawnProducer(t, home, d, workpull.WithReliableCredits(8), workpull.WithReliableLease(time.Hour))
	processes := make([]*process, 4)
	for i := range processes {
		processes[i] = startProcess(t, fmt.Sprintf("w%d", i), port, time.Millisecond)
	}
	awaitWorkers(t, producer, 4)
	for _, p := range processes {
		p.started(t)
	}
	frozen := processes[3]
	frozen.signal(t, syscall.SIGSTOP)
	var before [3]int64
	for i := range before {
		before[i] = processes[i].ended.Load()
	}
	const jobs = 200 // more than any of them held when the other one froze
	await.Until(t, "the others go on", func() error {
		for i := range before {
			if n := processes[i].ended.Load() - before[i]; n < jobs {
				return fmt.Errorf("w%d has done %d of %d jobs", i, n, jobs)
			}
		}
		return nil
	})
	frozen.signal(t, syscall.SIGCONT)
	thawed := frozen.ended.Load()
	await.True(t, "the thawed one goes on", func() bool { return frozen.ended.Load() >= thawed+jobs })
}

// endless is a dispatcher that never runs out of jobs.
type endless struct {
	*dispatcher
	next int
}

func (e *endless) Receive(ctx *actor.ReceiveContext) {
	if _, ok := ctx.Message().(*workpull.RequestNext); ok {
		e.mu.Lock()
		e.jobs = append(e.jobs, fmt.Sprintf("endless-%d", e.next))
		e.next++
		e.mu.Unlock()
	}
	e.dispatcher.Receive(ctx)
}
