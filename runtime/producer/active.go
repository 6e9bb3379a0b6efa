package producer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/recurrence"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// A queue that fails is opened again after a pause that doubles from firstPause to lastPause. If the process
// ended instead, the kubelet would delay its restart by minutes after a long outage.
const (
	firstPause = 250 * time.Millisecond
	lastPause  = 2 * time.Second
)

// errSuperseded ends the work of an active producer after another producer has loaded the queue or taken the Lease.
var errSuperseded = errors.New("another producer took over the queue")

// run serves until ctx ends or the producer fails for good. In the latter
// case, clients that wait for their job to be accepted get 503 at once.
func (p *process) run(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if p.pods != nil {
		go p.stopIfPodDeleted(ctx, stop, p.settings)
		p.followSettings(ctx, p.settings)
	}
	p.lanes.follow(ctx)
	p.periodic.follow(ctx)
	go p.logFailingJobs(ctx)
	p.admin.openAfterSidecars(p.pods, p.clock)
	if p.cluster != nil {
		go p.cluster.Run(ctx)
		go p.followNeighbors(ctx)
	}
	go p.jobs.WatchDatabase(ctx, p.settings.Lease == "") // an election keeps the database awake anyway
	serve := p.serveActive
	if p.settings.Lease != "" {
		serve = p.runElection
	}
	err := serve(ctx)
	reason := jobs.ErrStopping
	switch {
	case err == nil:
		return p.delayShutdown(reason)
	case errors.Is(err, context.Canceled) && ctx.Err() != nil && !p.wasActive:
		// The process was stopped while it was starting.
		return nil
	case errors.Is(err, errSuperseded):
		reason = errSuperseded
	case !p.wasActive: // the producer could not start
		return err
	}
	p.jobs.Availability.Close(reason)
	p.jobs.Availability.Abort()
	return errors.Join(err, p.delayShutdown(reason))
}

// stopIfPodDeleted stops the producer if its pod is being deleted. The deletion may have begun before this process
// could receive the signal.
func (p *process) stopIfPodDeleted(ctx context.Context, stop context.CancelFunc, s *Settings) {
	if p.pods.Deleted(ctx, s.PodName, s.PodUID) {
		p.logger.Info("pod is being deleted; shutting down")
		stop()
	}
}

// serveActive does the active producer's work until ctx ends or it fails for good. It reopens a queue that fails.
func (p *process) serveActive(ctx context.Context) error {
	if err := p.startActors(ctx); err != nil {
		return err
	}
	for wait := firstPause; ; wait = min(2*wait, lastPause) {
		err := p.startDispatch(ctx)
		if err == nil {
			wait = firstPause
			err = p.supervise(ctx)
		}
		switch {
		case err == nil, ctx.Err() != nil:
			return nil
		case errors.Is(err, workpull.ErrQueueFenced):
			return fmt.Errorf("%w: %w", errSuperseded, err)
		case errors.Is(err, workpull.ErrNameTaken) && p.settings.Queue != podenv.QueueMemory:
			// An earlier producer still holds the dispatcher's name in the cluster of actors. Once that producer is
			// fenced, its next queue operation ends it.
			err = errors.Join(err, p.fence(ctx))
		case p.queueHealth.Err() == nil:
			return err
		}
		p.jobs.Availability.Close(jobs.ErrQueueUnavailable)
		p.logger.Error("not accepting or dispatching jobs; reopening the queue after a pause", "queue", p.settings.Queue, "pause", wait.String(), "error", err)
		closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
		p.stopDispatch(closing)
		cancel()
		if sleep.For(ctx, wait) != nil {
			return nil
		}
	}
}

// fence loads the queue, so that it refuses the writes of any other producer.
func (p *process) fence(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, spawnTimeout)
	defer cancel()
	if _, _, err := p.queue.Load(ctx); err != nil {
		return fmt.Errorf("fence the queue: %w", err)
	}
	return nil
}

// startActors starts the actor system, and opens the port to which workers connect.
func (p *process) startActors(ctx context.Context) error {
	s := p.settings
	n, err := node.Start(ctx, &s.Settings, node.Options{
		Role: node.Producer, Logger: p.logger, Kinds: []actor.Actor{jobs.DispatcherKind()}, Successor: s.Lease != "", Started: p.podStarted, TLS: p.tls,
		Arrivals: p.jobs.Arrivals,
	})
	if err != nil {
		return err
	}
	p.node = n
	if p.failures, err = workpull.Subscribe(ctx, n.System); err != nil {
		return fmt.Errorf("subscribe to failures: %w", err)
	}
	address := net.JoinHostPort(s.PodIP, strconv.Itoa(s.LinkPort))
	links := node.LinkOptions{System: s.System, Lost: p.linkLostHandler(n.System), Logger: p.logger, TLS: p.tls}
	if p.pods != nil {
		links.Deleted = func(ctx context.Context, worker node.Hello) bool {
			return p.pods.Deleted(ctx, worker.Pod, worker.PodUID())
		}
	}
	if p.links, err = node.ServeLinks(address, links); err != nil {
		return err
	}
	p.workerPods.SetLinks(p.links)
	return nil
}

// startDispatch starts a dispatcher, and then lets the intake accept jobs. The dispatcher's controller loads the queue,
// which fences the previous producer.
func (p *process) startDispatch(ctx context.Context) error {
	select {
	case s := <-p.pendingSettings: // new limits must hold from the first job
		p.adopt(s)
	default:
	}
	p.lanes.catchUp()
	p.periodic.catchUp()
	s := p.settings
	for len(p.failures.C()) > 0 { // discard the failures of an earlier dispatcher
		<-p.failures.C()
	}
	p.queue = p.newQueue()
	if p.term != nil {
		p.queue = &electedQueue{durable: p.queue, owned: p.ownedEpoch, term: p.term}
	}
	dispatcher, options := p.jobs.NewDispatcher()
	options = append(options, p.endpointOptions(p.queue)...)
	spawning, cancel := context.WithTimeout(ctx, spawnTimeout)
	defer cancel()
	pid, err := workpull.Spawn(spawning, p.node.System, s.Endpoint(), dispatcher,
		append(node.SpawnOptions(), workpull.AsReliableWorkPullingProducer(options...))...)
	if err != nil {
		return fmt.Errorf("start the dispatcher of producer %s: %w", s.Producer, err)
	}
	p.endpoint.Connect(pid)
	p.stopSearch = p.startSearch(ctx, pid)
	p.control.connect(pid, p.queue)
	held, err := p.endpoint.Inspect(ctx)
	if err != nil {
		p.logger.Warn("failed to read the dispatch state", "error", err)
	}
	p.wasActive = true
	p.jobs.Availability.Open()
	message := "accepting jobs"
	if s.Queue == podenv.QueueMemory {
		message = "accepting jobs; the queue is in memory, so a restart loses all unfinished jobs"
	}
	p.logger.Info(message, "producer", s.Producer, "queue", s.Queue, "backlog", held.Unfinished()+held.Dead,
		"intake", p.listener.Addr().String(), "maxPending", s.MaxPending, "maxJobBytes", s.MaxJobBytes, "memoryLimit", s.MemoryLimit,
		"timeZones", recurrence.ZoneRelease())
	return nil
}

// supervise applies new settings. It returns nil when ctx ends, and an error when the controller or the intake fails.
func (p *process) supervise(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case err := <-p.served:
			return fmt.Errorf("serve the intake: %w", err)
		case <-p.failures.DeadLetters(): // an unread event would keep its payload in memory
		case s := <-p.pendingSettings:
			p.tune(ctx, s)
		case table := <-p.lanes.pending:
			p.tuneLanes(ctx, table)
		case entries := <-p.periodic.pending:
			p.tunePeriodic(ctx, entries)
		case failure, ok := <-p.failures.C():
			if !ok {
				return errors.New("the actor system stopped unexpectedly")
			}
			if failure.Endpoint() != p.settings.Endpoint() {
				continue
			}
			p.jobs.Availability.Close(errors.New("the dispatcher stopped"))
			return fmt.Errorf("the dispatcher stopped at stage %s: %w", failure.Stage(), failure.Err())
		}
	}
}

// delayShutdown refuses new jobs with 503 until shutdownDelay has passed. An active pod with standbys gives up the
// Lease during that time, so that the delay does not hold up the takeover.
func (p *process) delayShutdown(reason error) error {
	p.jobs.Availability.Close(reason)
	p.logger.Info("shutting down; no longer accepting jobs")
	timer := p.clock.NewTimer(shutdownDelay)
	defer timer.Stop()
	if errors.Is(reason, jobs.ErrStopping) {
		p.awaitLastOutcomes()
	}
	if p.term != nil {
		p.server.AwaitAnswers(p.clock, shutdownDelay)
		p.finish()
	}
	select {
	case err := <-p.served:
		return fmt.Errorf("serve the intake: %w", err)
	case <-timer.C():
		return nil
	}
}

// stopDispatch stops the dispatcher and closes the queue.
func (p *process) stopDispatch(ctx context.Context) {
	pid := p.endpoint.PID()
	p.endpoint.Connect(nil)
	p.control.connect(nil, nil)
	if pid != nil {
		p.stopSearch()
		if err := pid.Shutdown(ctx); err != nil {
			p.logger.Warn("the dispatcher did not stop cleanly", "error", err)
		}
	}
	if p.queue != nil {
		if err := p.queue.Close(); err != nil {
			p.logger.Warn("failed to close the queue", "error", err)
		}
		p.queue = nil
	}
}

// release stops all that only the active producer runs. Dispatch ends first and the Lease is given up last, so that the
// next producer starts only after this one has stopped.
func (p *process) release(ctx context.Context) {
	p.stopDispatch(ctx)
	p.memory.drop()
	p.jobs.Abandon()
	p.stopActors(ctx)
	if p.term != nil {
		p.term.Resign()
		p.term = nil
	}
}

// stopActors closes the workers' connections and stops the actor system.
func (p *process) stopActors(ctx context.Context) {
	if p.links != nil {
		p.links.Close()
		p.workerPods.SetLinks(nil)
	}
	if p.failures != nil {
		p.failures.Close()
	}
	if p.node != nil {
		p.node.Stop(ctx)
	}
	p.links, p.failures, p.node = nil, nil, nil
}
