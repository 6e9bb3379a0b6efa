package producer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/tochemey/goakt/v3/actor"
	coordinationv1 "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/election"
	"github.com/workpull/operator/runtime/internal/auth"
	"github.com/workpull/operator/runtime/internal/podnotes"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/runtime/producer/internal/httpserver"
	"github.com/workpull/operator/runtime/producer/internal/intake"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

const (
	// farewell is how long new jobs are answered with 503 after SIGTERM, until clients are no longer sent here.
	farewell = time.Second
	// stopTimeout bounds the dispatcher's stop, and a change of its settings. The actor system's stop takes
	// at most five seconds more.
	stopTimeout = 3 * time.Second
	// spawnTimeout bounds the start of the dispatcher. The load of its queue may take ten minutes of that.
	spawnTimeout = 11 * time.Minute
)

// Run serves until ctx is done. It then answers the requests in flight and
// returns, within about 15 seconds.
//
// It returns an error if the producer cannot start, if dispatching stops, or if
// another process takes over the queue. An unavailable queue is retried without
// limit. With a Lease, Run serves while it holds the Lease and is a standby
// before and after that.
func Run(ctx context.Context, s *Settings, logger *slog.Logger) error {
	p := newProcess(s, logger)
	err := p.listen()
	if err != nil {
		return err
	}
	defer p.end()
	if p.pods, err = node.FindPods(&s.Settings, logger); err != nil {
		return err
	}
	if p.pods != nil {
		p.keepNotes(podnotes.SharedMemory)
	}
	return p.run(ctx)
}

// keepNotes keeps what the pod's next process needs below a folder, and reads what the last one has kept.
func (p *process) keepNotes(folder string) {
	p.notes = podnotes.Open(folder, p.settings.PodUID, p.logger)
	p.podStarted = p.notes.Started(p.podStarted)
	if p.cluster != nil {
		p.cluster.KeepIn(p.notes)
	}
}

// process wires the parts of a producer together, and starts and stops them.
type process struct {
	settings   *Settings
	logger     *slog.Logger
	pods       *node.Pods      // nil outside of Kubernetes
	notes      *podnotes.Notes // nil outside of Kubernetes
	podStarted time.Time       // when the pod's first process started
	tls        *node.TLS
	cluster    *auth.Cluster // nil unless the intake checks tokens

	// Tests may replace these.
	clock      clock.Clock                 // times the wait for sidecars, the farewell and the last answers
	leases     coordinationv1.LeasesGetter // nil: of the cluster that the pod is in
	lease      time.Duration               // 0: election.Duration
	searchTime time.Duration
	newQueue   func() durable
	controller jobs.Controller // the endpoint, as the job service uses it

	jobs        *jobs.Service
	endpoint    *jobs.Endpoint
	queueHealth *jobs.QueueHealth
	database    *database // nil unless the queue is in PostgreSQL
	restore     restore
	workerPods  *intake.WorkerPods
	intake      *intake.Intake
	server      *httpserver.Server
	listener    net.Listener   // of the intake's port
	served      chan error     // gets the error that ends the listener
	serving     sync.WaitGroup // until the listener accepts no more connections
	admin       *adminPort
	health      *node.Health
	control     *controlService
	finish      func()         // ends the active producer's work, once
	wanted      chan *Settings // has the latest settings that are not applied yet

	// With standbys.
	standby    atomic.Bool
	fitness    *fitness
	ownedEpoch *ownedEpoch
	leaseRead  atomic.Pointer[error] // the result of the last read; nil before the first

	// While it is active.
	turn       *election.Term // nil where there is no standby
	node       *node.Node
	links      *node.LinkServer
	failures   *workpull.Subscription
	stopSearch func()  // nil without a dispatcher
	queue      durable // nil in memory
	begun      bool    // it has taken jobs
}

// newProcess returns a process that has no ports yet.
func newProcess(s *Settings, logger *slog.Logger) *process {
	p := &process{
		settings: s, logger: logger, podStarted: time.Now(), clock: clock.RealClock{}, searchTime: searchTime,
		endpoint: jobs.NewEndpoint(), workerPods: new(intake.WorkerPods), served: make(chan error, 1), wanted: make(chan *Settings, 1),
	}
	p.controller, p.newQueue, p.finish = p.endpoint, p.openQueue, sync.OnceFunc(p.sealAndRelease)
	if s.Lease != "" {
		p.fitness = newFitness(logger)
	}
	return p
}

// listen opens the ports that answer before there is a dispatcher: the probes, and the intake, with 503.
func (p *process) listen() (err error) {
	s, registry := p.settings, node.NewRegistry()
	if p.tls, err = node.LoadTLS(&s.Settings, p.logger); err != nil {
		return err
	}
	https, err := loadHTTPS(s.IntakeTLSDir, registry, p.logger)
	if err != nil {
		return err
	}
	p.admin = &adminPort{settings: s, logger: p.logger}
	policy, err := p.intakeAccess()
	if err != nil {
		return err
	}
	p.buildIntake(registry)
	listener, err := httpserver.Listen(net.JoinHostPort(s.ListenIP, strconv.Itoa(s.IntakePort)))
	if err != nil {
		return node.ExplainPort(fmt.Errorf("listen on the intake port: %w", err))
	}
	p.listener = p.server.Limit(listener)
	if p.health, err = node.ServeHealth(&s.Settings, registry, p.ready, p.logger); err != nil {
		_ = listener.Close()
		return err
	}
	p.health.Handle("GET "+podenv.SummaryPath, p.intake.ServeSummary)
	port := p.server.AddPort(p.intake.Handler(policy), https)
	p.serving.Go(func() { p.served <- port.Serve(p.listener) })
	p.admin.start(p.server.AddPort(p.intake.AdminHandler(), nil))
	p.control = p.startControl()
	return nil
}

// buildIntake makes the HTTP server, the job service, and the intake between them.
func (p *process) buildIntake(registry prometheus.Registerer) {
	s, memory, started := p.settings, p.settings.budget(), time.Now()
	p.server = httpserver.New(memory.Connections, p.logger)
	p.queueHealth = jobs.NewQueueHealth(newQueueErrors(registry))
	config := jobs.Config{
		Queue: s.Queue, MaxPending: s.MaxPending, Budget: memory, DeduplicationWindow: s.DeduplicationWindow, ResultRetention: s.ResultRetention,
		Started: started, Controller: p.controller, Health: p.queueHealth, Logger: p.logger,
	}
	p.database = newDatabase(s, p.endpoint, func(lost int) { p.jobs.Forget(lost) }, registry, p.logger)
	if p.database != nil {
		config.Verify = p.database.verify
	}
	p.jobs = jobs.New(p.server.Context(), config)
	status := Status{Producer: s.Producer, Queue: s.Queue, Since: started.UTC(), LocalMode: s.LocalMode}
	if s.ResultRetention > 0 {
		status.ResultRetention, status.MaxResultBytes = job.Duration(s.ResultRetention), s.MaxResultBytes
	}
	p.intake = intake.New(intake.Config{
		Jobs: p.jobs, Server: p.server, Pods: p.workerPods, Budget: memory, Status: status, OpenAPI: openAPIYAML, Registry: registry, Logger: p.logger,
	})
	p.adopt(s)
	registry.MustRegister(newJobMetrics(p.endpoint, p.workerPods))
}

// lost returns the function that makes the controller probe the workers of a process whose link has ended.
func (p *process) lost(system actor.ActorSystem) func(node.Hello) {
	return func(worker node.Hello) {
		p.workerPods.NoteDeparture(worker.Process, worker.Pod)
		ctx, cancel := context.WithTimeout(context.Background(), scrapeTimeout)
		defer cancel()
		if err := workpull.PeerLost(ctx, system, worker.Host, worker.Port); err != nil {
			p.logger.Error("failed to report a disconnected worker to the dispatcher", "pod", worker.Pod, "host", worker.Host, "error", err)
		}
	}
}

// ready is the readiness of the process. A standby is ready if it could take over.
func (p *process) ready(ctx context.Context) error {
	if p.standby.Load() {
		return p.couldTakeOver()
	}
	if err := cmp.Or(p.queueHealth.Err(), p.fitness.trouble()); err != nil {
		return err
	}
	switch reason := p.jobs.Availability.ClosedFor(); {
	case errors.Is(reason, jobs.ErrStarting):
		return fmt.Errorf("%w; a large queue takes minutes to load; otherwise allow the pod to reach the API server, DNS and any database in your NetworkPolicy", reason)
	case reason != nil:
		return reason
	}
	if _, err := p.endpoint.Inspect(ctx); err != nil {
		return fmt.Errorf("the dispatcher is not responding: %w", err)
	}
	return p.admin.ready()
}

// end answers the requests in flight, and stops all parts.
func (p *process) end() {
	_ = p.listener.Close()
	p.admin.stop()
	p.serving.Wait()
	p.server.Shutdown(p.clock)
	p.finish()
	p.control.stop()
	_ = p.health.Close()
}

// sealAndRelease stores the last outcomes, ends the active producer's work, and reports what is lost.
func (p *process) sealAndRelease() {
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	if err := p.endpoint.Seal(ctx); err != nil {
		p.logger.Warn("the queue may lack the last outcomes; workers repeat them to the next producer", "error", err)
	}
	kept, err := p.endpoint.Inspect(ctx)
	p.release(ctx)
	lost := p.jobs.OnlyInMemory()
	switch {
	case !p.begun:
	case p.settings.Queue != podenv.QueueMemory && err != nil:
		p.logger.Info("producer stopped; unfinished jobs remain in the queue", "queue", p.settings.Queue)
	case p.settings.Queue != podenv.QueueMemory:
		p.logger.Info("producer stopped; unfinished jobs remain in the queue", "queue", p.settings.Queue,
			"kept", kept.Scheduled+kept.Waiting+kept.InFlight+kept.Delayed+kept.Dead)
	case lost > 0:
		p.logger.Error("producer stopped; unfinished jobs are lost because the queue is in memory", "queue", p.settings.Queue, "lost", lost)
	default:
		p.logger.Info("producer stopped; no jobs were unfinished", "queue", p.settings.Queue, "lost", 0)
	}
}
