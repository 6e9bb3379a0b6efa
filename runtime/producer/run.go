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

	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/auth"
	"github.com/workpull/operator/runtime/internal/election"
	"github.com/workpull/operator/runtime/internal/podnotes"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer/internal/httpserver"
	"github.com/workpull/operator/runtime/producer/internal/intake"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

const (
	// shutdownDelay is how long the intake stays open after SIGTERM, and answers new jobs with 503. Kubernetes needs
	// that time to stop sending clients to this pod.
	shutdownDelay = time.Second
	// stopTimeout bounds the dispatcher's stop, and a change of its settings. The actor system's stop takes
	// at most five seconds more.
	stopTimeout = 3 * time.Second
	// spawnTimeout bounds the start of the dispatcher. The load of its queue may take ten minutes of that.
	spawnTimeout = 11 * time.Minute
)

// Run serves until ctx is done. It then answers the requests in flight and
// returns, within about 15 seconds. If all pods of a Producer with PostgreSQL are
// deleted together, it first waits up to 15 seconds for running jobs.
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
	defer p.shutdown()
	if p.pods, err = node.FindPods(&s.Settings, logger); err != nil {
		return err
	}
	if p.pods != nil {
		if p.keepNotes(podnotes.SharedMemory); p.database != nil {
			p.database.owner = namespaceOwner(node.KubernetesConfig, s.PodNamespace, p.notes)
		}
	}
	return p.run(ctx)
}

// keepNotes opens the pod's notes below a folder. Notes outlive a restart of the container, so this process reads those
// of the previous one and writes its own for the next.
func (p *process) keepNotes(folder string) {
	p.notes = podnotes.Open(folder, p.settings.PodUID, p.logger)
	p.podStarted = p.notes.Started(p.podStarted)
	if p.cluster != nil {
		p.cluster.KeepIn(p.notes)
	}
}

// process wires the parts of a producer together, and starts and stops them. The intake and the probes answer for the
// whole life of the process. The actor system, the dispatcher and the queue exist only while this pod is the active
// producer.
type process struct {
	settings   *Settings
	logger     *slog.Logger
	pods       *node.Pods      // nil outside of Kubernetes
	notes      *podnotes.Notes // nil outside of Kubernetes
	podStarted time.Time       // when the pod's first process started
	tls        *node.TLS
	cluster    *auth.Cluster   // nil unless the intake checks tokens
	neighbors  *auth.Neighbors // likewise
	guard      *auth.Guard     // nil unless the intake has callers

	// Tests may replace these.
	clock         clock.Clock                 // times the wait for sidecars and the shutdown
	leases        coordinationv1.LeasesGetter // nil means the Leases of the pod's own cluster
	leaseDuration time.Duration               // 0 means election.QuietDuration
	searchTime    time.Duration
	newQueue      func() durable
	controller    jobs.Controller // the job service's view of endpoint

	jobs            *jobs.Service
	endpoint        *jobs.Endpoint
	queueHealth     *jobs.QueueHealth
	database        *database // nil unless the queue is in PostgreSQL
	memory          memoryStore
	restore         restoreCheck
	workerPods      *intake.WorkerPods
	intake          *intake.Intake
	server          *httpserver.Server
	listener        net.Listener   // of the intake's port
	served          chan error     // gets the error that ends the listener
	serving         sync.WaitGroup // done when the listener accepts no more connections
	admin           *adminPort
	health          *node.Health
	control         *controlService
	finish          func()         // calls sealAndRelease, at most once
	pendingSettings chan *Settings // has the latest settings that are not applied yet
	lanes           followed[lanes.Table]
	periodic        followed[manifestEntries]

	// These fields are used only if the producer has standbys.
	standby    atomic.Bool
	fitness    *fitness
	ownedEpoch *ownedEpoch
	leaseRead  atomic.Pointer[error] // the result of the last read of the Lease; nil before the first

	// These fields are set when this pod becomes the active producer.
	term       *election.Term // nil without standbys
	node       *node.Node
	links      *node.LinkServer
	failures   *workpull.Subscription
	stopSearch func()  // ends the dispatcher's search for workers
	queue      durable // nil while it is closed
	wasActive  bool    // this process has started dispatch at least once
}

// newProcess returns a process that has no ports yet.
func newProcess(s *Settings, logger *slog.Logger) *process {
	p := &process{
		lanes: newFollowed(lanes.None()), periodic: newFollowed(&manifestEntries{}),
		settings: s, logger: logger, podStarted: time.Now(), clock: clock.RealClock{}, searchTime: searchTime,
		memory: newMemoryStore(), endpoint: jobs.NewEndpoint(), workerPods: new(intake.WorkerPods), served: make(chan error, 1), pendingSettings: make(chan *Settings, 1),
	}
	p.controller, p.newQueue, p.finish = p.endpoint, p.openQueue, sync.OnceFunc(p.sealAndRelease)
	if s.Lease != "" {
		p.fitness = newFitness(logger)
	}
	return p
}

// listen opens the ports of the probes, the intake, the admin routes and the control service. They answer before there
// is a dispatcher, and the intake refuses new jobs with 503 until then.
func (p *process) listen() (err error) {
	s, registry := p.settings, node.NewRegistry()
	if p.tls, err = node.LoadTLS(&s.Settings, p.logger); err != nil {
		return err
	}
	https, err := loadHTTPS(s.IntakeTLSDir, registry, p.logger)
	if err != nil {
		return err
	}
	if err := errors.Join(p.openLanes(), p.openPeriodic()); err != nil {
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
	if p.guard != nil {
		port.UnwantedTLS = p.guard.NoteTLS
	}
	p.serving.Go(func() { p.served <- port.Serve(p.listener) })
	p.admin.start(p.server.AddPort(p.intake.AdminHandler(), nil))
	p.control = p.startControl()
	return nil
}

// buildIntake creates the HTTP server, the job service, and the intake that connects the two.
func (p *process) buildIntake(registry prometheus.Registerer) {
	s, memory, started := p.settings, p.settings.budget(), time.Now()
	p.server = httpserver.New(memory.Connections, p.logger)
	p.queueHealth = jobs.NewQueueHealth(newQueueErrors(registry))
	config := jobs.Config{
		Queue: s.Queue, MaxPending: s.MaxPending, Budget: memory, DeduplicationWindow: s.DeduplicationWindow, ResultRetention: s.ResultRetention, History: s.History,
		Started: started, Controller: p.controller, Health: p.queueHealth, Finished: newTimeMetrics(registry).observe, Logger: p.logger,
	}
	p.database = newDatabase(s, p.endpoint, func(lost int) { p.jobs.Forget(lost) }, registry, p.logger)
	if p.database != nil {
		config.Verify = p.database.verify
	}
	p.jobs = jobs.New(p.server.Context(), config)
	p.server.Squeeze = p.jobs.Brake.Squeeze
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

// linkLostHandler returns the function that is called when a worker process's connection to the producer ends. That
// function makes the controller probe the workers of the process.
func (p *process) linkLostHandler(system actor.ActorSystem) func(node.Hello) {
	return func(worker node.Hello) {
		p.workerPods.NoteDeparture(worker.Process, worker.Pod, worker.Revision)
		ctx, cancel := context.WithTimeout(context.Background(), scrapeTimeout)
		defer cancel()
		if err := workpull.PeerLost(ctx, system, worker.Host, worker.Port); err != nil {
			p.logger.Error("failed to report a disconnected worker to the dispatcher", "pod", worker.Pod, "host", worker.Host, "error", err)
		}
	}
}

// ready answers the readiness probe: it returns why the pod is not ready, or nil. A standby is ready if it could take
// over.
func (p *process) ready(ctx context.Context) error {
	if p.standby.Load() {
		return p.couldTakeOver()
	}
	if err := cmp.Or(p.queueHealth.Err(), p.fitness.err()); err != nil {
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

// shutdown answers the requests in progress, and then stops all parts. The listeners close first, so that the server
// knows every connection. The dispatcher stops after the last answer, because requests still need it.
func (p *process) shutdown() {
	_ = p.listener.Close()
	p.admin.stop()
	p.serving.Wait()
	p.server.Shutdown(p.clock)
	p.finish()
	p.control.stop()
	_ = p.health.Close()
}

// sealAndRelease stores the last outcomes of jobs, and then ends the active producer's work. It logs how many
// unfinished jobs are kept or lost.
func (p *process) sealAndRelease() {
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	if err := p.endpoint.Seal(ctx); err != nil {
		p.logger.Warn("the queue may lack the last outcomes; workers repeat them to the next producer", "error", err)
	}
	kept, err := p.endpoint.Inspect(ctx)
	p.release(ctx)
	unfinished := kept.Unfinished() + kept.Dead
	switch {
	case !p.wasActive:
	case p.settings.Queue != podenv.QueueMemory && err != nil:
		p.logger.Info("producer stopped; unfinished jobs remain in the queue", "queue", p.settings.Queue)
	case p.settings.Queue != podenv.QueueMemory:
		p.logger.Info("producer stopped; unfinished jobs remain in the queue", "queue", p.settings.Queue, "kept", unfinished)
	case err != nil:
		p.logger.Error("producer stopped; unfinished jobs are lost because the queue is in memory", "queue", p.settings.Queue)
	case unfinished > 0:
		p.logger.Error("producer stopped; unfinished jobs are lost because the queue is in memory", "queue", p.settings.Queue, "lost", unfinished)
	default:
		p.logger.Info("producer stopped; no jobs were unfinished", "queue", p.settings.Queue, "lost", 0)
	}
}
