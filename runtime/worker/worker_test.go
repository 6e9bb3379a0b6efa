package worker_test

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/caarlos0/env/v11"
	"github.com/prometheus/client_golang/prometheus/testutil/promlint"
	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/race"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/runtime/agent"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

// asWorker makes this test program a worker's process: its value names what
// the handler does.
const asWorker = "WORKPULL_TEST_HANDLER"

func TestMain(m *testing.M) {
	switch os.Getenv(asWorker) {
	case "":
		os.Exit(m.Run())
	case "hang":
		worker.Main(func(ctx context.Context, _ *worker.Job) error {
			<-ctx.Done()
			return ctx.Err()
		})
	case "exec":
		os.Exit(node.ExitCode(agent.RunCommand(context.Background(), agent.Command{Args: []string{"sh"}, Stderr: os.Stderr}, env.ToMap(os.Environ()))))
	case "obey":
		worker.Main(obey)
	default:
		worker.Main(func(context.Context, *worker.Job) error { return nil })
	}
}

func TestJobsAreDone(t *testing.T) {
	f := newFarm(t, nil)
	f.post("before any worker", "hello")
	var did ledger
	environment := f.worker(map[string]string{podenv.Concurrency: "3", podenv.FlowControlWindow: "2"})
	stop := f.run(func(_ context.Context, job *worker.Job) error {
		did.note(job)
		return nil
	}, environment)
	for i := range 50 {
		f.post(strconv.Itoa(i), "body "+strconv.Itoa(i))
	}
	f.until("all are confirmed", func(s producer.Status) bool { return s.Confirmed == 51 })
	for i := range 50 {
		require.Equal(t, []worker.Job{{
			ID: strconv.Itoa(i), Attempt: 1, Body: []byte("body " + strconv.Itoa(i)), ContentType: "text/plain",
			Header: map[string]string{"width": "64"}, Submitted: did.of(strconv.Itoa(i))[0].Submitted,
		}}, did.of(strconv.Itoa(i)))
	}
	// The controller knows that a job is done a moment before the intake does.
	j := f.becomes("7", producer.Done)
	require.False(t, j.Confirmed.Before(*j.Accepted))
	// Two endpoints may have done everything before the third was registered.
	becomesReady(t, environment)
	s := f.until("all endpoints are bound", func(s producer.Status) bool { return len(s.Workers) == 3 })
	for _, w := range s.Workers {
		require.Equal(t, "pod-TestJobsAreDone", w.Pod)
		require.Regexp(t, `^uid/[A-Z0-9]{10}/[012]$`, w.Identity)
	}
	metrics, err := http.Get("http://127.0.0.1:" + environment[podenv.HealthPort] + podenv.MetricsPath)
	require.NoError(t, err)
	defer metrics.Body.Close()
	text, err := io.ReadAll(metrics.Body)
	require.NoError(t, err)
	require.Contains(t, string(text), "\nworkpull_worker_registered_endpoints 3\n")
	require.Contains(t, string(text), `workpull_worker_handler_duration_seconds_count{outcome="confirmed"} 51`)
	problems, err := promlint.New(bytes.NewReader(text)).Lint()
	require.NoError(t, err)
	require.Empty(t, problems)

	// A job that is known to be done is not done again.
	response, err := http.Post(f.intake+"/v1/jobs?id=7", "", strings.NewReader("body 7"))
	require.NoError(t, err)
	defer response.Body.Close()
	require.Equal(t, 200, response.StatusCode)
	require.Len(t, did.of("7"), 1)

	require.NoError(t, stop())
	f.until("workers that left are no longer bound", func(s producer.Status) bool { return len(s.Workers) == 0 })
}

// B3: an error or a panic rejects the job, which comes again later.
func TestRejectedJobComesAgain(t *testing.T) {
	f := newFarm(t, nil)
	var did ledger
	f.run(func(_ context.Context, job *worker.Job) error {
		switch n := did.note(job); {
		case n == 1 && job.ID == "error":
			return errors.New("not now")
		case n == 1 && job.ID == "panic":
			panic("not like this")
		}
		return nil
	}, f.worker(nil))
	f.post("error", "")
	f.post("panic", "")
	f.post("fine", "")
	s := f.until("all are confirmed", func(s producer.Status) bool { return s.Confirmed == 3 })
	for id, attempts := range map[string][]int{"error": {1, 2}, "panic": {1, 2}, "fine": {1}} {
		var got []int
		for _, job := range did.of(id) {
			got = append(got, job.Attempt)
		}
		require.Equal(t, attempts, got, id)
	}
	require.EqualValues(t, 2, s.Rejected)
}

// S19, S28: the process of a busy worker is killed; its job runs on a survivor,
// and the worker's place is free. The lease lasts an hour: the end of the
// worker's connection is what frees the job.
func TestKilledWorkerLosesNothing(t *testing.T) {
	f := newFarm(t, nil)
	environment := f.worker(map[string]string{asWorker: "hang", podenv.PodName: "victim", podenv.FlowControlWindow: "3"})
	kill := startProcess(t, environment)
	for _, id := range []string{"a", "b", "c"} {
		f.post(id, "")
	}
	f.until("the victim runs a job and holds one more", func(s producer.Status) bool {
		return s.InFlight == 2 && s.Running == 1
	})
	a := f.becomes("a", producer.Running)
	require.Equal(t, "victim", a.Pod)
	require.Equal(t, 1, a.Attempt)

	var did ledger
	survivor := f.worker(map[string]string{podenv.PodUID: "other", podenv.PodName: "survivor"})
	f.run(func(_ context.Context, job *worker.Job) error {
		did.note(job)
		return nil
	}, survivor)
	becomesReady(t, survivor)
	killed := time.Now()
	output := kill()
	s := f.until("its jobs are done", func(s producer.Status) bool { return s.Confirmed == 3 })
	t.Logf("done %v after the kill", time.Since(killed))
	for _, id := range []string{"a", "b", "c"} {
		require.Len(t, did.of(id), 1)
	}
	require.Len(t, s.Workers, 1)
	require.Equal(t, "survivor", s.Workers[0].Pod)
	require.NotContains(t, output, `"level":"ERROR"`)
}

// startProcess starts a worker's process. Kill returns when it has ended, with
// what it wrote to standard error.
func startProcess(t *testing.T, environment map[string]string) (kill func() string) {
	t.Helper()
	command := exec.Command(os.Args[0])
	for name, value := range environment {
		command.Env = append(command.Env, name+"="+value)
	}
	var output bytes.Buffer
	command.Stderr = &output
	command.WaitDelay = await.Patience
	testchild.EndWithParent(command)
	require.NoError(t, command.Start())
	kill = sync.OnceValue(func() string {
		_ = command.Process.Kill()
		_ = command.Wait()
		return output.String()
	})
	t.Cleanup(func() {
		if text := kill(); t.Failed() {
			t.Logf("standard error of the worker's process:\n%s", text)
		}
	})
	return kill
}

// S36: on a drain what runs is finished, what has not started goes to others
// at once.
func TestDrain(t *testing.T) {
	f := newFarm(t, nil)
	release, begun := make(chan struct{}), make(chan struct{}, 10)
	var first, second ledger
	environment := f.worker(map[string]string{podenv.FlowControlWindow: "3"})
	stop := f.run(func(_ context.Context, job *worker.Job) error {
		first.note(job)
		begun <- struct{}{}
		<-release
		return nil
	}, environment)
	for _, id := range []string{"a", "b", "c"} {
		f.post(id, "")
	}
	await.Value(t, "the first job runs", begun)
	f.until("one waits behind the first", func(s producer.Status) bool { return s.InFlight == 2 })
	// The other comes after the farewell: an idle one would have what waits
	// behind a recalled.
	ended := make(chan error, 1)
	go func() { ended <- stop() }()
	f.until("what has not started is handed back", func(s producer.Status) bool { return s.InFlight == 1 && s.Waiting == 2 })
	code, body := ready(environment)
	require.Equal(t, 503, code)
	require.Equal(t, "draining\n", body)
	f.run(func(_ context.Context, job *worker.Job) error {
		second.note(job)
		return nil
	}, f.worker(map[string]string{podenv.PodUID: "other"}))
	f.until("the others are done elsewhere while a runs", func(s producer.Status) bool { return s.Confirmed == 2 })
	require.Empty(t, ended, "a still runs")
	close(release)
	require.NoError(t, await.Value(t, "the worker ends", ended))
	f.until("a is done by who began it", func(s producer.Status) bool { return s.Confirmed == 3 })
	require.Len(t, first.of("a"), 1)
	require.Empty(t, second.of("a"))
	require.Len(t, second.of("b"), 1)
	require.Len(t, second.of("c"), 1)
}

// S37: the drain time-out is exact: a handler that goes on is interrupted then
// and neither before nor after, and its job goes to another worker.
func TestDrainTimeoutIsExact(t *testing.T) {
	f := newFarm(t, nil)
	clock := newDrainClock()
	began := clock.Now()
	begun, interrupted := make(chan struct{}, 1), make(chan time.Duration, 1)
	environment := f.worker(map[string]string{podenv.DrainTimeout: "10m"})
	stop := f.run(func(ctx context.Context, _ *worker.Job) error {
		begun <- struct{}{}
		<-ctx.Done()
		interrupted <- clock.Now().Sub(began)
		return ctx.Err()
	}, environment, worker.WithClock(clock))
	f.post("a", "")
	await.Value(t, "the job runs", begun)
	ended := make(chan error, 1)
	go func() { ended <- stop() }()
	require.Equal(t, 10*time.Minute, await.Value(t, "the drain begins", clock.timers))
	await.Value(t, "the drain looks for the producer", clock.tickers)
	f.until("it is no longer given jobs", func(s producer.Status) bool {
		return len(s.Workers) == 1 && s.Workers[0].Draining
	})
	for _, step := range []time.Duration{5 * time.Minute, 5*time.Minute - time.Nanosecond} {
		clock.Step(step)
		await.Value(t, "the drain goes on", clock.looks)
	}
	require.Empty(t, interrupted)
	require.Empty(t, ended)
	clock.Step(time.Nanosecond)
	require.Equal(t, 10*time.Minute, await.Value(t, "the handler is interrupted", interrupted))
	require.Equal(t, time.Second, await.Value(t, "handlers get a moment to return", clock.timers))
	clock.Step(time.Second)
	require.NoError(t, await.Value(t, "the worker ends", ended))

	var did ledger
	f.run(func(_ context.Context, job *worker.Job) error {
		did.note(job)
		return nil
	}, f.worker(map[string]string{podenv.PodUID: "other"}))
	f.becomes("a", producer.Done)
	require.Len(t, did.of("a"), 1)
	require.Zero(t, f.status().Rejected, "an interruption is no rejection")
}

// drainClock reports what a drain does with it.
type drainClock struct {
	*clocktesting.FakeClock
	timers  chan time.Duration // that were made
	tickers chan time.Duration // that were made
	looks   chan struct{}      // at the time that has passed, one for each tick
}

func newDrainClock() *drainClock {
	return &drainClock{
		FakeClock: clocktesting.NewFakeClock(time.Now()),
		timers:    make(chan time.Duration, 10), tickers: make(chan time.Duration, 10), looks: make(chan struct{}, 100),
	}
}

func (c *drainClock) NewTimer(d time.Duration) clock.Timer {
	timer := c.FakeClock.NewTimer(d)
	c.timers <- d
	return timer
}

func (c *drainClock) NewTicker(d time.Duration) clock.Ticker {
	ticker := c.FakeClock.NewTicker(d)
	c.tickers <- d
	return ticker
}

func (c *drainClock) Since(t time.Time) time.Duration {
	c.looks <- struct{}{}
	return c.FakeClock.Since(t)
}

// S38: readiness goes red while the worker is not registered; liveness stays.
func TestReadinessFollowsTheRegistration(t *testing.T) {
	f := newFarm(t, nil)
	clock := newDrainClock()
	environment := f.worker(map[string]string{podenv.Concurrency: "2", podenv.DrainTimeout: "24h"})
	stop := f.run(func(context.Context, *worker.Job) error { return nil }, environment, worker.WithClock(clock))
	becomesReady(t, environment)
	f.stop()
	await.Until(t, "the worker is not ready", func() error {
		code, body := ready(environment)
		if code != 503 || !strings.Contains(body, "0 of 2 worker endpoints are registered with producer thumbs") {
			return fmt.Errorf("%d: %s", code, body)
		}
		return nil
	})
	code, body := health(environment, podenv.LivenessPath)
	require.Equal(t, 200, code, body)

	// The producer comes back, and knows nothing of before.
	back := newFarm(t, f.ports)
	becomesReady(t, environment)
	back.post("after", "")
	back.becomes("after", producer.Done)

	// A worker that holds nothing does not wait for a producer that is gone. Each look
	// at the clock is a second later.
	back.stop()
	linked(t, environment, 0)
	ended := make(chan error, 1)
	go func() { ended <- stop() }()
	await.Value(t, "the drain begins", clock.timers)
	await.Value(t, "the drain looks for the producer", clock.tickers)
	seconds := 1
	clock.Step(time.Second)
	await.True(t, "the drain ends", func() bool {
		select {
		case <-clock.looks:
			seconds++
			clock.Step(time.Second)
		case <-clock.timers: // handlers get a moment to return
			clock.Step(time.Second)
		default:
		}
		return len(ended) > 0
	})
	require.NoError(t, <-ended)
	require.Less(t, seconds, 30)
}

// A worker with a wrong producer name says which producer it wants, which one it
// reached and what to change. It works once the right one has the address.
func TestWrongProducerIsNamed(t *testing.T) {
	f := newFarm(t, nil)
	environment := f.worker(map[string]string{podenv.Producer: "icons"})
	logs, log := io.Pipe()
	defer log.Close()
	named := make(chan string, 1)
	go func() {
		for lines := bufio.NewScanner(logs); lines.Scan(); {
			if strings.Contains(lines.Text(), "this worker wants") {
				select {
				case named <- lines.Text():
				default:
				}
			}
		}
	}()
	f.run(func(context.Context, *worker.Job) error { return nil }, environment, worker.WithLogger(node.NewLogger(log, slog.LevelInfo)))
	line := await.Value(t, "the worker names both producers", named)
	require.Contains(t, line, `this worker wants producer \"icons\", but the producer at 127.0.0.1:`+f.ports[podenv.LinkPort]+
		` is \"thumbs\": change WORKPULL_PRODUCER, or WORKPULL_PRODUCER_HOST and the ports if the address is wrong`)

	f.stop()
	ports := maps.Clone(f.ports)
	ports[podenv.Producer] = "icons"
	newFarm(t, ports)
	becomesReady(t, environment)
}

// inCluster skips a test that has members of a cluster in this process when the
// race detector is on: it finds that Olric v0.3.18 reads memberlist's nodes while
// memberlist writes them. A worker's process has one member.
func inCluster(t *testing.T) {
	t.Helper()
	if race.Enabled {
		t.Skip("Olric races with memberlist: run without -race")
	}
}

// A pool of members beside attached workers, on one producer.
func TestMemberAndAttachedOnOneProducer(t *testing.T) {
	inCluster(t)
	f := newFarm(t, nil)
	var did ledger
	handler := func(name string) worker.Handler {
		return func(ctx context.Context, _ *worker.Job) error {
			did.note(&worker.Job{ID: name})
			// The first job waits for the other worker's, or the quicker worker could do them all.
			for ctx.Err() == nil && (len(did.of("member")) == 0 || len(did.of("attached")) == 0) {
				time.Sleep(time.Millisecond)
			}
			return nil
		}
	}
	member := f.worker(map[string]string{
		podenv.Membership: podenv.MembershipMember, podenv.ProducerHost: "", node.ProducerPort: "",
		podenv.GossipPort: free(t), podenv.PeersPort: free(t), podenv.PodUID: "member",
		node.Seeds: "127.0.0.1:" + f.ports[podenv.GossipPort],
	})
	attached := f.worker(map[string]string{podenv.PodUID: "attached"})
	stop := f.run(handler("member"), member)
	becomesReady(t, member)
	f.run(handler("attached"), attached)
	becomesReady(t, attached)
	for i := range 40 {
		f.post(fmt.Sprintf("job-%d", i), "")
	}
	f.until("all are done", func(s producer.Status) bool { return s.Confirmed == 40 })
	require.NotEmpty(t, did.of("member"))
	require.NotEmpty(t, did.of("attached"))
	require.Equal(t, 40, len(did.of("member"))+len(did.of("attached")))
	require.NoError(t, stop())
	f.until("the member has left", func(s producer.Status) bool { return len(s.Workers) == 1 })
}

func TestMemberThatCannotJoinFormsNoCluster(t *testing.T) {
	parallel(t)
	// Gossip that takes connections and never answers: what a join meets when
	// the network is cut at the wrong moment.
	deaf, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer deaf.Close()
	var connections atomic.Int32
	go func() {
		for {
			connection, err := deaf.Accept()
			if err != nil {
				return
			}
			connections.Add(1)
			_ = connection.Close()
		}
	}()
	environment := map[string]string{
		asWorker: "done", podenv.Producer: "thumbs", podenv.Membership: podenv.MembershipMember, node.Seeds: deaf.Addr().String(),
		podenv.RemotingPort: free(t), podenv.HealthPort: free(t), podenv.GossipPort: free(t), podenv.PeersPort: free(t), "HOME": t.TempDir(),
	}
	// The worker has its own process, because the actor systems of one process start one at a time.
	command := exec.CommandContext(t.Context(), os.Args[0])
	testchild.EndWithParent(command)
	for name, value := range environment {
		command.Env = append(command.Env, name+"="+value)
	}
	var output bytes.Buffer
	command.Stderr = &output
	require.NoError(t, command.Start())
	// An attempt makes two connections. By default, Olric forms a cluster after ten attempts.
	await.True(t, "the worker makes an eleventh attempt", func() bool { return connections.Load() > 2*11 })
	_, why := ready(environment)
	require.Contains(t, why, "the worker is joining the producer's cluster")

	require.NoError(t, command.Process.Signal(syscall.SIGTERM))
	require.NoError(t, command.Wait(), "%s", &output)
}

// A member that found its way into another cluster than the producer's ends,
// so that the process that follows can join the right one.
func TestMemberOfAnotherClusterEnds(t *testing.T) {
	inCluster(t)
	f := newFarm(t, nil)
	other, gossip := new(node.Settings), free(t)
	require.NoError(t, node.Parse(other, map[string]string{
		podenv.Producer: "thumbs", podenv.PodIP: "127.0.0.2", podenv.RemotingPort: free(t), podenv.GossipPort: gossip, podenv.PeersPort: free(t),
	}))
	half, err := node.Start(t.Context(), other, node.Options{Role: node.Producer, Logger: slog.New(slog.DiscardHandler), Kinds: []actor.Actor{new(greeter)}})
	require.NoError(t, err)
	defer half.Stop(t.Context())
	for _, host := range []string{"127.0.0.1", ""} {
		environment := f.worker(map[string]string{
			podenv.Membership: podenv.MembershipMember, podenv.GossipPort: free(t), podenv.PeersPort: free(t), podenv.ProducerHost: host,
			node.Seeds: "127.0.0.2:" + gossip + ",127.0.0.1:" + free(t), // the producer's gossip is out of reach
		})
		time := clocktesting.NewFakeClock(time.Now())
		ended := make(chan error, 1)
		go func() {
			ended <- worker.Run(context.Background(), func(context.Context, *worker.Job) error { return nil },
				worker.WithEnvironment(environment), worker.WithLogger(slog.New(slog.DiscardHandler)), worker.WithClock(time))
		}()
		await.Until(t, "it works, in the other cluster", func() error {
			_, body := ready(environment)
			if !strings.Contains(body, "0 of 1 worker endpoints are registered") || !time.HasWaiters() {
				return errors.New(body)
			}
			return nil
		})
		await.True(t, "it ends", func() bool {
			time.Step(5 * 1e9)
			return len(ended) == 1
		})
		require.ErrorContains(t, <-ended, "separate gossip clusters")
	}
}

func TestRunRefusesSettings(t *testing.T) {
	command := exec.CommandContext(await.Context(t), os.Args[0])
	testchild.EndWithParent(command)
	command.Env = []string{asWorker + "=done", podenv.Producer + "=thumbs"}
	output, err := command.CombinedOutput()
	var exit *exec.ExitError
	require.ErrorAs(t, err, &exit)
	require.Equal(t, 2, exit.ExitCode())
	require.Equal(t, "setting WORKPULL_PRODUCER_HOST is missing: want a DNS name or an address of the producer\n", string(output))
	require.ErrorContains(t, worker.Run(context.Background(), nil), "the handler is nil")
}
