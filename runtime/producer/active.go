package producer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// A queue that fails is opened again after a pause that doubles from firstPause to lastPause. If the process
// ended instead, the kubelet would delay its restart by minutes after a long outage.
const (
	firstPause = 250 * time.Millisecond
	lastPause  = 2 * time.Second
)

// errSuperseded ends the turn of a producer whose queue another producer has loaded.
var errSuperseded = errors.New("another producer took over the queue")

// run serves until ctx ends or the producer fails for good. In the latter
// case, clients that wait for their job to be accepted get 503 at once.
func (p *process) run(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if p.pods != nil {
		go p.endDeleted(ctx, stop, p.settings)
		p.followSettings(ctx, p.settings)
	}
	p.admin.openAfterSidecars(p.pods, p.clock)
	if p.cluster != nil {
		go p.cluster.Run(ctx)
	}
	go p.jobs.WatchDatabase(ctx)
	serve := p.serveActive
	if p.settings.Lease != "" {
		serve = p.takeTurns
	}
	err := serve(ctx)
	reason := jobs.ErrStopping
	switch {
	case err == nil:
		return p.sayFarewell(reason)
	case errors.Is(err, context.Canceled) && ctx.Err() != nil && !p.begun: // told to stop before it began
		return nil
	case errors.Is(err, errSuperseded):
		reason = errSuperseded
	case !p.begun: // it could not start
		return err
	}
	p.jobs.Availability.Close(reason)
	p.jobs.Availability.Abort()
	return errors.Join(err, p.sayFarewell(reason))
}

// endDeleted stops a producer whose pod was deleted before the process could be
// told by a signal.
func (p *process) endDeleted(ctx context.Context, stop context.CancelFunc, s *Settings) {
	if p.pods.Deleted(ctx, s.PodName, s.PodUID) {
		p.logger.Info("pod is being deleted; shutting down")
		stop()
	}
}

// serveActive does the active producer's work until ctx ends or it fails for good. It reopens a queue that fails.
func (p *process) serveActive(ctx context.Context) error {
	if err := p.join(ctx); err != nil {
		return err
	}
	for wait := firstPause; ; wait = min(2*wait, lastPause) {
		err := p.open(ctx)
		if err == nil {
			wait = firstPause
			err = p.supervise(ctx)
		}
		switch {
		case err == nil, ctx.Err() != nil:
			return nil
		case errors.Is(err, workpull.ErrQueueFenced):
			return fmt.Errorf("%w: %w", errSuperseded, err)
		case errors.Is(err, workpull.ErrNameTaken) && p.queue != nil:
			// An earlier producer still has the dispatcher's name in the cluster of actors. Once
			// it is fenced, it ends with its next operation.
			err = errors.Join(err, p.fence(ctx))
		case p.queueHealth.Err() == nil:
			return err
		}
		p.jobs.Availability.Close(jobs.ErrQueueUnavailable)
		p.logger.Error("not accepting or dispatching jobs; reopening the queue after a pause", "queue", p.settings.Queue, "pause", wait.String(), "error", err)
		closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
		p.close(closing)
		cancel()
		if pause(ctx, wait) != nil {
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

// pause returns early with an error when ctx ends.
func pause(ctx context.Context, d time.Duration) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-timer.C:
		return nil
	}
}

// join starts the actor system, and opens the port of the workers' connections.
func (p *process) join(ctx context.Context) error {
	s := p.settings
	n, err := node.Start(ctx, &s.Settings, node.Options{
		Role: node.Producer, Logger: p.logger, Kinds: []actor.Actor{jobs.DispatcherKind()}, Successor: s.Lease != "", Started: p.podStarted, TLS: p.tls,
	})
	if err != nil {
		return err
	}
	p.node = n
	if p.failures, err = workpull.Subscribe(ctx, n.System); err != nil {
		return fmt.Errorf("subscribe to failures: %w", err)
	}
	address := net.JoinHostPort(s.PodIP, strconv.Itoa(s.LinkPort))
	links := node.LinkOptions{System: s.System, Lost: p.lost(n.System), Logger: p.logger, TLS: p.tls}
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

// open loads the queue, which fences its previous producer. It then starts the dispatcher, and accepts jobs.
func (p *process) open(ctx context.Context) error {
	select {
	case s := <-p.wanted: // its limits must hold from the first job
		p.adopt(s)
	default:
	}
	s := p.settings
	for len(p.failures.C()) > 0 { // those of an earlier dispatcher
		<-p.failures.C()
	}
	p.queue = p.newQueue()
	if p.turn != nil {
		p.queue = &electedQueue{durable: p.queue, owned: p.ownedEpoch, term: p.turn}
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
	p.begun = true
	p.jobs.Availability.Open()
	message := "accepting jobs"
	if s.Queue == podenv.QueueMemory {
		message = "accepting jobs; the queue is in memory, so a restart loses all unfinished jobs"
	}
	p.logger.Info(message, "producer", s.Producer, "queue", s.Queue, "backlog", held.Scheduled+held.Waiting+held.Delayed+held.Dead,
		"intake", p.listener.Addr().String(), "maxPending", s.MaxPending, "maxJobBytes", s.MaxJobBytes, "memoryLimit", s.MemoryLimit)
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
		case s := <-p.wanted:
			p.tune(ctx, s)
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

// sayFarewell answers new jobs with 503 for a while. An active pod with standbys gives up the Lease
// first, so that clients do not wait for its farewell.
func (p *process) sayFarewell(reason error) error {
	p.jobs.Availability.Close(reason)
	p.logger.Info("shutting down; no longer accepting jobs")
	timer := p.clock.NewTimer(farewell)
	defer timer.Stop()
	if p.turn != nil {
		p.server.AwaitAnswers(p.clock, farewell)
		p.finish()
	}
	select {
	case err := <-p.served:
		return fmt.Errorf("serve the intake: %w", err)
	case <-timer.C():
		return nil
	}
}

// close ends dispatch and closes the queue.
func (p *process) close(ctx context.Context) {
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

// release gives up all that only the active producer has. Dispatch ends first, and the Lease is given back last.
func (p *process) release(ctx context.Context) {
	p.close(ctx)
	p.jobs.Abandon()
	p.leave(ctx)
	if p.turn != nil {
		p.turn.Resign()
		p.turn = nil
	}
}

// leave stops the actor system.
func (p *process) leave(ctx context.Context) {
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
