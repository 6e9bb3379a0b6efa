package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/log"
	"github.com/tochemey/goakt/v3/remote"

	"github.com/workpull/operator/queue/internal/crash"
	"github.com/workpull/operator/workpull"
)

// Workers in processes of their own, and the producers that come and go beside them.
const (
	host = "127.0.0.1"
	// window of a worker, in jobs: far fewer than it remembers to have done.
	window = 8
	// room is how many jobs a producer has open, besides those that it loaded. It is
	// enough to fill the workers' windows.
	room = 64
	// resend is the tick of a worker. It has several in a settling time, as the worker
	// pods do.
	resend = crash.Settle / 5
	// remembered is how long a job that is done stays known: always.
	remembered = time.Hour
	// lease is longer than any pause of a busy machine: no worker is given up.
	lease = time.Hour
)

// startNode starts an actor system that others reach at a port.
func startNode(ctx context.Context, port int) (actor.ActorSystem, error) {
	system, err := actor.NewActorSystem("crash", actor.WithLogger(log.DiscardLogger), actor.WithRemote(remote.NewConfig(host, port)))
	if err != nil {
		return nil, err
	}
	return system, system.Start(ctx)
}

// work is a process of workers. It ends when it is killed.
func work(ctx context.Context, process, port, producer int) error {
	book, err := crash.OpenLog(os.Getenv(crash.EnvLog), 0)
	if err != nil {
		return err
	}
	system, err := startNode(ctx, port)
	if err != nil {
		return err
	}
	for n := range crash.Endpoints {
		name := fmt.Sprintf("worker-%d-%d", process, n)
		if _, err := workpull.Spawn(ctx, system, name, &worker{book: book, name: name}, workpull.AsReliableWorkPullingWorker("dispatcher",
			workpull.WithReliableIdentity(name), workpull.WithReliableRemoteProducer(host, producer),
			workpull.WithReliableFlowControlWindow(window), workpull.WithReliableResendInterval(resend))); err != nil {
			return fmt.Errorf("spawn a worker: %w", err)
		}
	}
	select {}
}

// produce is a life of the producer alone. With jobs it ends at SIGTERM, or when it is
// killed.
func (l *lifetime) produce(ctx context.Context, port int) error {
	told, stop := signal.NotifyContext(ctx, syscall.SIGTERM) // what has begun is finished first
	defer stop()
	offers, err := l.offers()
	if err != nil {
		return err
	}
	system, err := startNode(ctx, port)
	if err != nil {
		return err
	}
	queue := l.backend.Open(l.target)
	l.book.Write(crash.Begins, "-")
	producer, err := workpull.Spawn(ctx, system, "dispatcher", newDispatcher(offers, room, l.book), workpull.AsReliableWorkPullingProducer(
		workpull.WithReliableDurableWorkQueue(queue), workpull.WithReliableDeliveryConfirmation(), workpull.WithReliableDeduplicationWindow(remembered),
		workpull.WithReliableCredits(credits), workpull.WithReliableStoreAhead(len(offers)), workpull.WithReliableLease(lease),
		workpull.WithReliableAdoption(crash.Settle), workpull.WithReliableResults(remembered, maxResult)))
	if err != nil {
		return fmt.Errorf("spawn the producer: %w", err)
	}
	s, err := workpull.Inspect(ctx, producer)
	if err != nil {
		return err
	}
	l.book.WriteAttempt(crash.Loaded, fmt.Sprint(s.Waiting), crash.Attempt{Epoch: s.Epoch})
	if l.jobs == 0 {
		if err = l.finish(ctx, producer, crash.Processes*crash.Endpoints); err == nil {
			err = checkResults(ctx, producer)
		}
	} else {
		err = l.watch(told, producer)
	}
	if err != nil {
		return err
	}
	return end(ctx, system, queue)
}

// watch notes which workers are back, until ctx ends.
func (l *lifetime) watch(ctx context.Context, producer *actor.PID) error {
	for {
		s, err := workpull.Inspect(ctx, producer)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
		l.note(s.Workers)
		select {
		case <-time.After(5 * time.Millisecond):
		case <-ctx.Done():
		}
	}
}

// note writes down each worker that is back. One that has asked for jobs has said before
// what it has done; until then it holds no more than the job that it runs.
func (l *lifetime) note(workers []workpull.WorkerSnapshot) {
	for _, w := range workers {
		if !l.back[w.Identity] && w.Demand+w.InFlight > 1 {
			l.back[w.Identity] = true
			l.book.Write(crash.Back, w.Identity)
		}
	}
}
