package producer

import (
	"cmp"
	"context"
	"log/slog"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/internal/auth"
	controlendpoint "github.com/workpull/operator/runtime/internal/endpoint"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer/internal/intake"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
)

// controlRetry is how long the process waits before it tries again to listen on a port that is taken.
const controlRetry = 2 * time.Second

// controlService serves the gRPC control service, which the operator and the plug-in call. It runs for the whole life
// of the process, and always refers to the current dispatcher and its queue.
type controlService struct {
	*controlendpoint.Current
	health *jobs.QueueHealth
	logger *slog.Logger
	intake *intake.Intake // its status shows the rates, and it knows the backlogs of the sources
	guard  *auth.Guard    // nil unless the intake has callers
	jobs   *jobs.Service
	stop   func()

	manifest atomic.Pointer[manifestEntries] // those that the dispatcher has

	mu     sync.Mutex
	queue  durable        // nil while there is no dispatcher
	pauses map[string]int // each pod's number of pauses at the last Inspect, by the pod's UID
}

// connect sets the current dispatcher and its queue. Both may be nil.
func (c *controlService) connect(dispatcher *actor.PID, queue durable) {
	c.mu.Lock()
	c.queue = queue
	c.mu.Unlock()
	c.Set(dispatcher)
}

// Compare implements control.Source. It keeps the error of a template that fails jobs, because its pods and
// their logs are soon gone, and the jobs are done by other workers.
func (c *controlService) Compare(ctx context.Context, sets []canary.Set) (control.Comparison, error) {
	found, err := c.Current.Compare(ctx, sets)
	for _, t := range found.Tallies {
		if t.Reason != "" && (t.Failed > t.Confirmed || t.Stage > canary.Clear) {
			c.intake.SetTemplateReason(t.Reason)
		}
	}
	return found, err
}

// Inspect implements control.Source. It also logs each new pause of a worker pod. The control service calls it about
// once a second.
func (c *controlService) Inspect(ctx context.Context) (*control.Snapshot, error) {
	s, err := c.Current.Inspect(ctx)
	if err != nil {
		return nil, err
	}
	s.InSources, s.Manifest = c.intake.Sources.Behind(s.Waiting, time.Now()), c.manifest.Load().ManifestEntries
	if c.guard != nil {
		s.Intake.Refusals, s.Intake.PodsUnknown = c.guard.Trouble()
	}
	s.UnknownQueues = c.jobs.UnknownQueues()
	c.mu.Lock()
	defer c.mu.Unlock()
	pauses := map[string]int{}
	for i := range s.Workers {
		w := &s.Workers[i]
		n := w.Pauses
		if n == 0 || pauses[w.PodUID()] > 0 {
			continue
		}
		if pauses[w.PodUID()] = n; n != c.pauses[w.PodUID()] {
			c.logger.Warn("paused a worker pod, because it fails jobs that other pods finish", "pod", cmp.Or(w.Pod, w.PodUID()), "pauses", n)
		}
	}
	c.pauses = pauses
	return s, nil
}

// Measured implements control.Source.
func (c *controlService) Measured(rates control.Rates) {
	c.intake.SetRates(rates.ArrivalRate, rates.ServiceRate)
}

// startControl starts the control service, which serves until its function stop is called. Port 0 turns the service
// off.
func (p *process) startControl() *controlService {
	whyAbsent := func() string { return p.jobs.Availability.ReasonOr(jobs.ErrNoDispatcher.Error()) }
	c := &controlService{Current: controlendpoint.NewCurrent(p.workerPods.Connected, whyAbsent), health: p.queueHealth, logger: p.logger, intake: p.intake, guard: p.guard, jobs: p.jobs}
	c.manifest.Store(p.periodic.now)
	ctx, cancel := context.WithCancel(context.Background())
	var serving sync.WaitGroup
	switch s, port := p.settings, p.settings.ControlPort; port {
	case 0:
	case s.RemotingPort, s.GossipPort, s.PeersPort, s.LinkPort, s.IntakePort, s.HealthPort:
		p.logger.Warn("the control service is off, because another setting uses its port; workpull top and backup do not work", "port", port, "setting", podenv.ControlPort)
	default:
		serving.Go(func() {
			keepServing(ctx, net.JoinHostPort(s.ListenIP, strconv.Itoa(port)), p.logger,
				"cannot serve the control service; retrying. Jobs are still dispatched, but workpull top and backup do not work",
				func(listener net.Listener) error { return control.Serve(ctx, listener, c, controlOptions(p.tls)...) })
		})
	}
	c.stop = func() {
		cancel()
		serving.Wait()
	}
	return c
}

func controlOptions(t *node.TLS) []grpc.ServerOption {
	if t == nil {
		return nil
	}
	return []grpc.ServerOption{grpc.Creds(loggedHandshakes{credentials.NewTLS(t.ControlConfig()), t})}
}

// loggedHandshakes logs the clients that the control service refuses.
type loggedHandshakes struct {
	credentials.TransportCredentials
	tls *node.TLS
}

// ServerHandshake implements credentials.TransportCredentials.
func (l loggedHandshakes) ServerHandshake(connection net.Conn) (net.Conn, credentials.AuthInfo, error) {
	secured, info, err := l.TransportCredentials.ServerHandshake(connection)
	l.tls.LogRefusal("control", connection.RemoteAddr().String(), err)
	return secured, info, err
}

// keepServing listens on an address and serves it until ctx ends. If the port is taken, keepServing warns once and
// keeps trying. It does not end the process, because jobs can be dispatched without the port.
func keepServing(ctx context.Context, address string, logger *slog.Logger, warning string, serve func(net.Listener) error) {
	for warned := false; ; {
		listener, err := net.Listen("tcp", address)
		if err == nil {
			err, warned = serve(listener), false
		}
		if ctx.Err() != nil {
			return
		}
		if !warned {
			logger.Warn(warning, "address", address, "error", err)
			warned = true
		}
		if sleep.For(ctx, controlRetry) != nil {
			return
		}
	}
}
