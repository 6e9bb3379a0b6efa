package endpoint_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/log"
	"github.com/tochemey/goakt/v3/remote"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/workpull/operator/internal/fullgroups"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/internal/endpoint"
	"github.com/workpull/operator/workpull"
)

// asWorker makes this test program a worker's process that never finishes a
// job; its value is the producer's remoting port.
const asWorker = "WORKPULL_TEST_PRODUCER_PORT"

func TestMain(m *testing.M) {
	if port := os.Getenv(asWorker); port != "" {
		hang(port)
	}
	os.Exit(m.Run())
}

// hang is a worker's process.
func hang(producerPort string) {
	ctx := context.Background()
	port, _ := strconv.Atoi(producerPort)
	own, _ := strconv.Atoi(os.Getenv(asWorker + "_OWN"))
	system, err := startSystem(ctx, own)
	if err == nil {
		_, err = spawnWorker(ctx, system, "uid-h/boot/0", port, func(*workpull.Delivery) bool { select {} })
	}
	if err != nil {
		panic(err)
	}
	select {}
}

func startSystem(ctx context.Context, port int) (actor.ActorSystem, error) {
	system, err := actor.NewActorSystem("control-test", actor.WithLogger(log.DiscardLogger), actor.WithRemote(remote.NewConfig("127.0.0.1", port)))
	if err != nil {
		return nil, err
	}
	return system, system.Start(ctx)
}

// intake is a producer actor that offers jobs from outside.
type intake struct {
	jobs []string
	open *workpull.RequestNext
	from *actor.PID
	done uint64 // the last token that was answered: repeats may have crossed the answer
}

func (*intake) PreStart(*actor.Context) error { return nil }
func (*intake) PostStop(*actor.Context) error { return nil }

func (i *intake) Receive(ctx *actor.ReceiveContext) {
	switch m := ctx.Message().(type) {
	case *workpull.RequestNext:
		if m.Token() > i.done {
			i.open, i.from = m, ctx.Sender()
		}
	case *wrapperspb.StringValue:
		i.jobs = append(i.jobs, m.GetValue())
	case *workpull.Stored:
		ack, err := workpull.NewStoredAck(m)
		if err != nil {
			panic(err)
		}
		ctx.Tell(ctx.Sender(), ack)
	}
	if len(i.jobs) == 0 || i.open == nil {
		return
	}
	produced, err := workpull.NewProduced(i.open, i.jobs[0], wrapperspb.String(i.jobs[0]))
	if err == nil && i.jobs[0] == "tomorrow" {
		produced, err = produced.WithOptions(job.Options{RunAt: time.Now().Add(24 * time.Hour)})
	} else if err == nil && strings.HasPrefix(i.jobs[0], "acme-") {
		produced, err = produced.WithOptions(job.Options{Group: "acme"})
	}
	if err != nil {
		panic(err)
	}
	i.done, i.open, i.jobs = i.open.Token(), nil, i.jobs[1:]
	ctx.Tell(i.from, produced)
}

// hand is a worker actor that confirms what do says is done, and rejects the
// rest.
type hand struct {
	do func(*workpull.Delivery) bool
}

func (*hand) PreStart(*actor.Context) error { return nil }
func (*hand) PostStop(*actor.Context) error { return nil }

func (h *hand) Receive(ctx *actor.ReceiveContext) {
	d, ok := ctx.Message().(*workpull.Delivery)
	if !ok {
		return
	}
	if h.do(d) {
		confirmed, err := workpull.NewConfirmed(d)
		if err != nil {
			panic(err)
		}
		ctx.Tell(ctx.Sender(), confirmed)
		return
	}
	rejected, err := workpull.NewRejected(d, "a bolt is missing")
	if err != nil {
		panic(err)
	}
	ctx.Tell(ctx.Sender(), rejected)
}

func spawnWorker(ctx context.Context, system actor.ActorSystem, identity string, producerPort int, do func(*workpull.Delivery) bool) (*actor.PID, error) {
	return workpull.Spawn(ctx, system, "worker", &hand{do: do}, workpull.AsReliableWorkPullingWorker("jobs",
		workpull.WithReliableIdentity(identity), workpull.WithReliableRemoteProducer("127.0.0.1", producerPort),
		workpull.WithReliableFlowControlWindow(4), workpull.WithReliableResendInterval(100*time.Millisecond)))
}

// producer is a producer's pod with its control service, and the operator's
// client of it.
type producer struct {
	source source
	t      *testing.T
	pid    *actor.PID
	system actor.ActorSystem
	port   int // of its remoting
	client *control.Client
	views  <-chan control.View
}

func startProducer(t *testing.T) *producer {
	t.Helper()
	ctx := context.Background()
	p := &producer{t: t, port: testport.Free(t, 1)[0]}
	p.system = p.start(p.port)
	pid, err := workpull.Spawn(ctx, p.system, "jobs", &intake{}, workpull.AsReliableWorkPullingProducer(
		workpull.WithReliableStoreAhead(100), workpull.WithReliableRetryPolicy(1, time.Millisecond),
		workpull.WithReliableRetryInterval(50*time.Millisecond), workpull.WithReliableLease(time.Hour)))
	require.NoError(t, err)
	p.pid = pid

	listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(testport.Free(t, 1)[0])))
	require.NoError(t, err)
	serving, cancel := context.WithCancel(ctx)
	served := make(chan error, 1)
	p.source = source{endpoint.NewCurrent(func() map[string]string { return map[string]string{"uid-1/boot": "pod-1"} }, nil)}
	p.source.Set(pid)
	go func() { served <- control.Serve(serving, listener, p.source) }()
	t.Cleanup(func() {
		cancel()
		require.NoError(t, await.Value(t, "the control service ends", served))
	})
	p.client, err = control.Dial("passthrough:///"+listener.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	views, watched := make(chan control.View), make(chan struct{})
	go func() {
		defer close(watched)
		p.client.Watch(serving, func(v control.View) {
			select {
			case views <- v:
			case <-serving.Done():
			}
		})
	}()
	t.Cleanup(func() {
		cancel()
		await.Value(t, "the watch ends", watched)
		_ = p.client.Close()
	})
	p.views = views
	return p
}

// source has no queue to copy, and ignores the rates.
type source struct{ *endpoint.Current }

func (source) Measured(control.Rates) {}

func (source) Checkpoint(context.Context, string) (int, func(), error) {
	return 0, nil, errors.ErrUnsupported
}

// start starts an actor system that is stopped with the test.
func (p *producer) start(port int) actor.ActorSystem {
	p.t.Helper()
	system, err := startSystem(context.Background(), port)
	require.NoError(p.t, err)
	p.t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), await.Patience)
		defer cancel()
		_ = workpull.Stop(ctx, system)
	})
	return system
}

func (p *producer) submit(jobs ...string) {
	p.t.Helper()
	for _, job := range jobs {
		require.NoError(p.t, p.system.NoSender().Tell(context.Background(), p.pid, wrapperspb.String(job)))
	}
}

// told reads what the operator is told until it is as wanted.
func (p *producer) told(what string, wanted func(*control.Snapshot) bool) *control.Snapshot {
	p.t.Helper()
	var last control.View
	await.Until(p.t, "the operator is told that "+what, func() error {
		select {
		case last = <-p.views:
			if last.Snapshot != nil && wanted(last.Snapshot) {
				return nil
			}
		default:
		}
		return fmt.Errorf("the last view is %+v of %v, with the error %w", last.Snapshot, last.Heard, last.Err)
	})
	return last.Snapshot
}

// The operator sees what the controller knows, from no worker at all to one that
// has done everything; it retires that one and has it back (B12, B13).
func TestTheOperatorSeesAndRetires(t *testing.T) {
	ctx := context.Background()
	p := startProducer(t)
	p.submit("a", "b")
	s := p.told("two jobs wait", func(s *control.Snapshot) bool { return s.Waiting == 2 })
	require.Empty(t, s.Workers)
	require.EqualValues(t, 0, s.Running)

	finish := make(chan struct{})
	progress := job.Progress{Fraction: 0.5, Text: "copying"}
	_, err := spawnWorker(ctx, p.start(testport.Free(t, 1)[0]), "uid-1/boot/0", p.port, func(d *workpull.Delivery) bool {
		_ = d.SetProgress(progress) // it is valid
		<-finish
		return true
	})
	require.NoError(t, err)
	s = p.told("a job runs, and has reported", func(s *control.Snapshot) bool {
		return s.Running == 1 && s.Buffered == 1 && len(s.Workers) > 0 && assert.ObjectsAreEqual(&progress, s.Workers[0].Progress)
	})
	require.Len(t, s.Workers, 1)
	w := s.Workers[0]
	require.Equal(t, "uid-1/boot/0", w.Identity)
	require.Equal(t, "uid-1", w.PodUID())
	require.Equal(t, "pod-1", w.Pod)
	require.Contains(t, w.Host, "127.0.0.1:")
	require.Equal(t, "a", w.RunningID)
	require.EqualValues(t, 1, w.RunningAttempt)
	require.EqualValues(t, 2, w.InFlight)
	require.True(t, w.Running)
	require.False(t, w.RunningSince.After(s.At))
	require.Zero(t, w.IdleSince)
	require.Zero(t, s.OldestAge, "none waits")

	retired, err := p.client.RetirePods(ctx, "uid-1", "uid-2")
	require.NoError(t, err)
	require.Equal(t, []control.PodRetirement{{PodUID: "uid-1", Workers: 1, Held: 2, Session: s.Session}, {PodUID: "uid-2", Session: s.Session}}, retired)

	p.told("what it has not started is back", func(s *control.Snapshot) bool { return s.Waiting == 1 })
	p.submit("c", "d")
	close(finish)
	s = p.told("the retired one holds nothing", func(s *control.Snapshot) bool {
		return len(s.Workers) == 1 && s.Workers[0].InFlight == 0 && s.Workers[0].Retired
	})
	require.EqualValues(t, 3, s.Waiting, "it was given nothing more")
	require.EqualValues(t, 1, s.Confirmed)
	require.False(t, s.Workers[0].IdleSince.Before(w.RunningSince))
	retired, err = p.client.RetirePods(ctx, "uid-1")
	require.NoError(t, err)
	require.Zero(t, retired[0].Held)

	require.NoError(t, p.client.ReleasePods(ctx, "uid-1"))
	p.told("all is done", func(s *control.Snapshot) bool { return s.Confirmed == 4 && s.Waiting == 0 })

	// A report that is wrong does no harm.
	n, err := p.client.WorkerGone(ctx, "uid-1")
	require.NoError(t, err)
	require.Equal(t, 1, n)
	n, err = p.client.WorkerGone(ctx, "uid-2")
	require.NoError(t, err)
	require.Zero(t, n)
	p.submit("e")
	s = p.told("the next job is done", func(s *control.Snapshot) bool { return s.Confirmed == 5 })
	require.EqualValues(t, 0, s.Requeued)
	require.Len(t, s.Workers, 1)
}

// A pod that is retired while it starts is given nothing until it is released.
func TestTheOperatorRetiresAPodThatStarts(t *testing.T) {
	ctx := context.Background()
	p := startProducer(t)
	p.submit("a")
	retired, err := p.client.RetirePods(ctx, "uid-1")
	require.NoError(t, err)
	require.EqualValues(t, 0, retired[0].Workers)
	require.EqualValues(t, 0, retired[0].Held)

	_, err = spawnWorker(ctx, p.start(testport.Free(t, 1)[0]), "uid-1/boot/0", p.port, func(*workpull.Delivery) bool { return true })
	require.NoError(t, err)
	s := p.told("its worker is registered", func(s *control.Snapshot) bool { return len(s.Workers) == 1 })
	require.True(t, s.Workers[0].Retired)
	require.EqualValues(t, 0, s.Workers[0].Demand)
	retired, err = p.client.RetirePods(ctx, "uid-1")
	require.NoError(t, err)
	require.EqualValues(t, 1, retired[0].Workers)

	require.NoError(t, p.client.ReleasePods(ctx, "uid-1"))
	p.told("the job is done", func(s *control.Snapshot) bool { return s.Confirmed == 1 })
}

// The operator says why the process of a job has ended (S27).
func TestTheOperatorExplainsADeath(t *testing.T) {
	ctx := context.Background()
	p := startProducer(t)
	_, kill := startProcess(t, p.port)
	p.submit("a")
	p.told("the job runs", func(s *control.Snapshot) bool { return s.Running == 1 })
	killed := time.Now()
	kill()

	require.NoError(t, workpull.PeerLost(ctx, p.system, "127.0.0.1", 0))
	s := p.told("the worker is gone", func(s *control.Snapshot) bool { return len(s.Workers) == 0 })
	require.EqualValues(t, 1, s.Requeued)
	await.Until(t, "the job's history has the attempt", func() error {
		job, err := workpull.Explain(ctx, p.pid, "a")
		if err == nil && len(job.History) != 1 {
			err = fmt.Errorf("the history is %v", job.History)
		}
		return err
	})

	for _, other := range []struct {
		pod string
		at  time.Time
	}{{"uid-other", killed}, {"uid-h", killed.Add(-time.Hour)}, {"uid-h", killed.Add(time.Hour)}} {
		ids, err := p.client.ExplainCrash(ctx, other.pod, other.at, "another crash")
		require.NoError(t, err)
		require.Empty(t, ids)
	}
	ids, err := p.client.ExplainCrash(ctx, "uid-h", killed, "out of memory")
	require.NoError(t, err)
	require.Equal(t, []string{"a"}, ids)
	job, err := workpull.Explain(ctx, p.pid, "a")
	require.NoError(t, err)
	require.Equal(t, "out of memory", job.History[0].Reason)
}

// S28: the address of a pod that has ended may stay silent, as a stopped process does.
func TestSilentWorkerOfAnEndedPodLosesItsJob(t *testing.T) {
	p := startProducer(t)
	process, _ := startProcess(t, p.port)
	p.submit("a")
	p.told("the job runs", func(s *control.Snapshot) bool { return s.Running == 1 })
	require.NoError(t, process.Signal(syscall.SIGSTOP))

	await.True(t, "no worker in the pod", func() bool { // a heartbeat on its way outweighs a probe
		n, err := p.client.WorkerGone(t.Context(), "uid-h")
		return err == nil && n == 0
	})
	job, err := workpull.Explain(t.Context(), p.pid, "a")
	require.NoError(t, err)
	require.Equal(t, "waiting", job.State)
	require.Empty(t, job.History, "no attempt is counted")
}

// startProcess starts a worker's process, uid-h/boot. Kill returns when it has
// ended.
func startProcess(t *testing.T, producerPort int) (_ *os.Process, kill func()) {
	t.Helper()
	var output bytes.Buffer
	process := exec.Command(os.Args[0])
	process.Env = append(os.Environ(), asWorker+"="+strconv.Itoa(producerPort), asWorker+"_OWN="+strconv.Itoa(testport.Free(t, 1)[0]))
	process.Stderr = &output
	process.WaitDelay = await.Patience
	testchild.EndWithParent(process)
	require.NoError(t, process.Start())
	kill = sync.OnceFunc(func() {
		_ = process.Process.Kill()
		_ = process.Wait()
	})
	t.Cleanup(func() {
		kill()
		if t.Failed() {
			t.Logf("standard error of the worker's process:\n%s", output.String())
		}
	})
	return process.Process, kill
}

// A producer whose endpoint ended is told to be in trouble, and what was known is
// kept no longer than it is good for.
func TestTheEndpointEnds(t *testing.T) {
	p := startProducer(t)
	p.told("there is a state", func(s *control.Snapshot) bool { return s.Waiting == 0 })
	require.NoError(t, p.pid.Shutdown(context.Background()))
	await.True(t, "the operator is told of the trouble", func() bool {
		select {
		case v := <-p.views:
			return v.Err != nil && !v.Stale(v.Heard)
		default:
			return false
		}
	})
	_, err := p.client.RetirePods(context.Background(), "a")
	require.Error(t, err)
}

// The operator takes a rise of Arrived for an arrival, and keeps a worker for it.
func TestScheduledJobIsNoArrival(t *testing.T) {
	p := startProducer(t)
	s := p.told("no job is scheduled", func(s *control.Snapshot) bool { return s.Scheduled == 0 })
	require.Zero(t, s.NextDue)

	p.submit("tomorrow", "now")
	s = p.told("both are accepted", func(s *control.Snapshot) bool { return s.Scheduled == 1 && s.Waiting == 1 })
	require.EqualValues(t, 1, s.Arrived)
	require.InDelta(t, 24, s.NextDue.Hours(), 1)
	counts, err := p.source.Count(t.Context())
	require.NoError(t, err)
	require.EqualValues(t, 1, counts.Arrived)
}

func TestStateHasTheLimitsAndTheBlockedJobs(t *testing.T) {
	p := startProducer(t)
	p.told("there is no limit", func(s *control.Snapshot) bool { return s.StartsPerSecond == 0 })
	require.NoError(t, workpull.Tune(t.Context(), p.pid, workpull.Tuning{
		RetryInterval: time.Second, StoreAhead: 100, MaxAttempts: 1, Backoff: time.Second, MaxBackoff: time.Second,
		RateLimit: workpull.RateLimit{Jobs: 30, Interval: time.Minute}, GroupConcurrency: 2,
	}))
	p.submit("acme-1", "acme-2", "acme-3", "other")
	s := p.told("blocked arrivals are measured", func(s *control.Snapshot) bool {
		return s.Waiting == 4 && s.BlockedRate != nil && *s.BlockedRate > 0
	})
	require.Equal(t, 0.5, s.StartsPerSecond)
	require.Equal(t, 1, s.Blocked)
	require.Equal(t, fullgroups.Classes{{Slots: 2, Blocked: 1}}, s.FullGroupClasses)
	require.EqualValues(t, 1, s.ArrivedBlocked)
}
