package worker

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/mask"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/internal/node"
	"github.com/workpull/operator/workpull"
)

const (
	// resendInterval is the tick of the endpoints' controllers.
	resendInterval = time.Second
	// statusTimeout bounds a question to an endpoint's controller.
	statusTimeout = 500 * time.Millisecond
	// Members' first spawns write to the cluster's registry, whose owners may
	// have died a moment ago: they are retried (facts: deadline exceeded).
	spawnAttempts = 10
	spawnTimeout  = 10 * time.Second
	spawnPause    = 500 * time.Millisecond
)

type options struct {
	environment map[string]string
	logger      *slog.Logger
	clock       clock.WithTicker
	peers       node.Peers
	check       func(context.Context) error
	outages     <-chan error
	kill        func(context.Context)
}

// Option configures [Run].
type Option func(*options)

// WithEnvironment makes Run read its settings from environment instead of the
// process's environment variables.
func WithEnvironment(environment map[string]string) Option {
	return func(o *options) { o.environment = environment }
}

// WithLogger sets the logger. The default logger writes JSON to standard error.
func WithLogger(logger *slog.Logger) Option {
	return func(o *options) { o.logger = logger }
}

// WithClock sets the clock that times a drain, a pause and the stop of a canceled job. The default is the system clock.
func WithClock(c clock.WithTicker) Option {
	return func(o *options) { o.clock = c }
}

// WithReadyCheck makes the worker take jobs only after check has returned nil. It is called at
// the start and after a handler has returned [Unavailable], and is repeated until it passes.
// Meanwhile the worker is not ready. The check must return when its context ends.
func WithReadyCheck(check func(context.Context) error) Option {
	return func(o *options) { o.check = check }
}

// WithOutages pauses the worker whenever it receives an error from outages, as [Unavailable]
// does. The worker takes jobs again when the check of [WithReadyCheck] passes.
func WithOutages(outages <-chan error) Option {
	return func(o *options) { o.outages = outages }
}

// Main calls [Run] and then exits the process. The exit status is 0 after a clean
// shutdown, 2 for an invalid setting, and 1 for any other error. Main prints the
// error to standard error and writes it to the container's termination message.
func Main(handler Handler) {
	err := Run(context.Background(), handler)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		node.LeaveReason(err)
	}
	os.Exit(node.ExitCode(err))
}

// Run calls handler for each job until ctx is done or the process receives
// SIGTERM or SIGINT. It then drains: it stops pulling jobs, returns the jobs that
// have not started to the producer, and waits up to the drain timeout for running
// jobs. After the drain it returns nil. A second signal ends the process at once.
//
// If a setting is invalid, the error is a [*github.com/workpull/operator/runtime/node.SettingError].
// If the handler of a canceled job does not return, Run finishes the other jobs and returns [ErrHung].
// If the process must be restarted for another reason, the error wraps [ErrBroken].
func Run(ctx context.Context, handler Handler, opts ...Option) error {
	o := options{clock: clock.RealClock{}}
	for _, option := range opts {
		option(&o)
	}
	if handler == nil {
		return errors.New("run a worker: the handler is nil, wanted a function")
	}
	if o.environment == nil {
		o.environment = environ()
	}
	s := new(Settings)
	if err := node.Parse(s, o.environment); err != nil {
		return node.WithoutFlag(err)
	}
	if o.logger == nil {
		o.logger = node.NewLogger(os.Stderr, s.Level())
	}
	followDefaultLogger()
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	// A second signal ends the process at once.
	defer context.AfterFunc(ctx, stop)()
	return run(ctx, s, handler, &o)
}

func environ() map[string]string {
	all := map[string]string{}
	for _, line := range os.Environ() {
		name, value, _ := strings.Cut(line, "=")
		all[name] = value
	}
	return all
}

// process is a worker's process at work.
type process struct {
	settings *Settings
	logger   *slog.Logger
	secrets  mask.Secrets // are hidden in all texts of the handler, before those are logged or sent
	clock    clock.WithTicker
	id       string // begins the identity of each endpoint
	handlers context.Context
	metrics  *metrics
	link     *node.Link
	gate     *gate
	leave    context.CancelCauseFunc // begins the drain
	draining chan struct{}           // closed when the drain begins

	broken     atomic.Bool // a handler has returned Broken
	noProducer atomic.Bool // the operator has said that no producer will come

	kill         func(context.Context) // may be nil
	awaitingKill sync.Map              // the cause of each call of kill that is under way

	cutWarned, largeWarned, encodingWarned, progressWarned lastWarning
	unkeptWarned                                           sync.Once

	mu        sync.Mutex
	endpoints []*actor.PID
}

func run(ctx context.Context, s *Settings, handler Handler, o *options) error {
	ctx, leave := context.WithCancelCause(ctx)
	defer leave(nil)
	member := new(membership)
	ctx = context.WithValue(ctx, membershipKey{}, member)
	// Handlers go on after ctx has ended, for as long as the drain lets them.
	handlers, interrupt := context.WithCancel(context.WithoutCancel(ctx))
	defer interrupt()
	p := &process{settings: s, logger: o.logger, clock: o.clock, id: processID(s), handlers: handlers, leave: leave, draining: make(chan struct{}), kill: o.kill}
	p.secrets = mask.InEnvironment(o.environment)
	p.gate = newGate(p, o.check)
	registry := node.NewRegistry()
	p.metrics = newMetrics(registry, p.registered, p.linked)
	health, err := node.ServeHealth(&s.Settings, registry, p.ready, p.logger)
	if err != nil {
		return err
	}
	defer health.Close()
	health.Handle("POST "+podenv.NoProducerPath+"{uid}", p.serveNoProducer)

	role := node.Attached
	if s.Membership == podenv.MembershipMember {
		role = node.Worker
	}
	n, err := node.Start(ctx, &s.Settings, node.Options{
		Role: role, Logger: p.logger, Kinds: []actor.Actor{&endpoint{}}, Peers: o.peers,
	})
	if errors.Is(err, context.Canceled) && ctx.Err() != nil {
		return nil // told to leave before it began
	}
	if err != nil {
		return err
	}
	if role == node.Worker {
		member.system = n.System
	}
	locator := newLocator(n.System, s)
	linking, unlink := context.WithCancel(context.WithoutCancel(ctx))
	var held sync.WaitGroup
	defer held.Wait()
	defer unlink()
	// The link ends last: the probe that follows must find nobody.
	defer n.Stop(context.WithoutCancel(ctx))
	p.setLink(&node.Link{
		Hello: node.Hello{System: s.System, Host: s.PodIP, Port: s.RemotingPort, Process: p.id, Pod: s.PodName, Revision: s.Revision},
		Find:  p.findLink(locator), Port: s.LinkPort, TLS: n.TLS, Logger: p.logger, OtherProducer: s.otherProducer,
		Deleted: func() {
			p.logger.Info("pod is being deleted; shutting down")
			leave(nil)
		},
		Restart: func(within time.Duration) { go p.restartIfFailing(within) },
	})
	held.Go(func() { p.link.Run(linking) })

	if !p.gate.awaitCheck(ctx) {
		return nil
	}
	defer leave(nil) // ends the gate's goroutines before held.Wait
	held.Go(func() { p.gate.reopen(ctx) })
	if err := p.gate.holdOpen(func() error { return p.spawnAll(ctx, n.System, p.gate.guard(handler), locator) }); err != nil {
		return err
	}
	held.Go(func() { p.gate.follow(ctx, o.outages) })
	p.logger.Info("worker started", "producer", s.Producer, "pool", s.Pool, "identity", p.id,
		"concurrency", s.Concurrency, "window", s.FlowControlWindow, "membership", s.Membership)
	if role == node.Worker {
		err = p.watchSplit(ctx, n.System)
	} else {
		<-ctx.Done()
	}
	p.drain(interrupt)
	return cmp.Or(err, restartError(ctx))
}

// processID is the pod's UID and a nonce of this start: a container that
// restarts in its pod is another worker.
func processID(s *Settings) string {
	owner := s.PodUID
	if owner == "" {
		owner, _ = os.Hostname()
	}
	return owner + "/" + rand.Text()[:10]
}

// spawnAll starts an endpoint for each slot. It returns nil if ctx ends, because the started ones must drain.
func (p *process) spawnAll(ctx context.Context, system actor.ActorSystem, handler Handler, at *locator) error {
	for i := range p.settings.Concurrency {
		switch err := p.spawn(ctx, system, i, handler, at); {
		case ctx.Err() != nil:
			return nil
		case err != nil:
			return err
		}
	}
	return nil
}

func (p *process) spawn(ctx context.Context, system actor.ActorSystem, index int, handler Handler, at *locator) error {
	s := p.settings
	follow := []workpull.WorkerOption{
		workpull.WithReliableFlowControlWindow(s.FlowControlWindow),
		workpull.WithReliableResendInterval(resendInterval),
		workpull.WithReliableIdentity(p.id + "/" + strconv.Itoa(index)),
		workpull.WithReliableWeight(uint32(s.Weight)),
	}
	if s.Membership == podenv.MembershipAttached {
		follow = append(follow, workpull.WithReliableRemoteProducerFunc(at.find))
	}
	name := "worker-" + p.id[strings.LastIndexByte(p.id, '/')+1:] + "-" + strconv.Itoa(index)
	for attempt := 1; ; attempt++ {
		worker := &endpoint{process: p, handler: handler}
		spawning, cancel := context.WithTimeout(ctx, spawnTimeout)
		pid, err := workpull.Spawn(spawning, system, name, worker,
			append(node.SpawnOptions(), workpull.AsReliableWorkPullingWorker(s.Endpoint(), follow...))...)
		cancel()
		if err == nil {
			p.mu.Lock()
			p.endpoints = append(p.endpoints, pid)
			p.mu.Unlock()
			return nil
		}
		if attempt == spawnAttempts || ctx.Err() != nil {
			return fmt.Errorf("start worker endpoint %s: %w", name, err)
		}
		p.logger.Warn("failed to start a worker endpoint; retrying", "name", name, "attempt", attempt, "of", spawnAttempts, "error", err)
		select {
		case <-ctx.Done():
		case <-p.clock.After(spawnPause):
		}
	}
}

func (p *process) setLink(link *node.Link) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.link = link
}

func (p *process) linked() bool {
	p.mu.Lock()
	link := p.link
	p.mu.Unlock()
	return link != nil && link.Up()
}

func (p *process) pids() []*actor.PID {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.endpoints
}
