package workpull

import (
	"context"
	"fmt"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/workpull/internal/core"
)

// Snapshot is the state of a producer endpoint's controller at one moment. [report.Producer] describes its fields.
type Snapshot = report.Producer

// WorkerSnapshot is one worker in a Snapshot. [report.Worker] describes its fields.
type WorkerSnapshot = report.Worker

func (c *producerController) snapshot(now time.Duration) Snapshot {
	s := c.core.Snapshot(now)
	c.describeRoom(&s.Room)
	for i := range s.Workers {
		s.Workers[i].Progress = shortened(s.Workers[i].Progress)
	}
	return s
}

// Status is the state of a worker endpoint's controller at one moment.
type Status struct {
	// Registered: the producer has it and answered of late.
	Registered, Draining bool
	// InFlightID is the job that runs, if one does.
	InFlightID string
	// Buffered jobs wait behind it.
	Buffered int
	// Confirmed counts the jobs that are done at the present registration.
	Confirmed uint64
	// Unheard: a job of a durable queue has an outcome since the producer answered last. It
	// runs again if the worker ends before it has registered with the next producer.
	Unheard bool
	// ProducerHost is the address of the producer's machine, while the worker is
	// registered with a producer of another actor system.
	ProducerHost string
}

func (c *consumerController) status() Status {
	s := c.core.Status()
	status := Status{Registered: s.Registered, Draining: s.Draining, InFlightID: s.InFlightID, Buffered: s.Buffered, Confirmed: s.Confirmed, Unheard: c.core.Unheard()}
	if a, err := c.node.remotePeer(c.place.peer); err == nil && s.Registered {
		status.ProducerHost = a.Host()
	}
	return status
}

func endpointOf(pid *actor.PID) (*endpoint, bool) {
	if pid == nil {
		return nil, false
	}
	e, ok := pid.Actor().(*endpoint)
	return e, ok
}

// controllerOf returns the live controller of an endpoint of that role.
func controllerOf(pid *actor.PID, want role) (*actor.PID, error) {
	if pid == nil {
		return nil, fmt.Errorf("endpoint is nil: %w", ErrNotEndpoint)
	}
	e, ok := endpointOf(pid)
	if !ok || e.spec.role != want {
		return nil, fmt.Errorf("%s: wanted a %s: %w", pid.Name(), want, ErrNotEndpoint)
	}
	controller := e.liveController()
	if controller == nil {
		return nil, fmt.Errorf("%s: %w", pid.Name(), ErrNoController)
	}
	return controller, nil
}

// ask tells a controller a question and waits for the answer.
func ask[T any](ctx context.Context, pid *actor.PID, want role, question protoMessage, reply <-chan T) (answer T, err error) {
	controller, err := controllerOf(pid, want)
	if err != nil {
		return answer, err
	}
	if err := controller.ActorSystem().NoSender().Tell(ctx, controller, question); err != nil {
		return answer, fmt.Errorf("query the controller of %s: %w", pid.Name(), err)
	}
	answer, err = receive(ctx, controller, reply)
	if err != nil {
		return answer, fmt.Errorf("query the controller of %s: %w", pid.Name(), err)
	}
	return answer, nil
}

// lifeCheck is how often a waiting caller looks whether the actor it waits for
// has ended.
const lifeCheck = 50 * time.Millisecond

// receive waits for an answer, the end of the one who owes it, or the context.
func receive[T any](ctx context.Context, from *actor.PID, reply <-chan T) (answer T, err error) {
	ticker := time.NewTicker(lifeCheck)
	defer ticker.Stop()
	for {
		select {
		case answer = <-reply:
			return answer, nil
		case <-ctx.Done():
			return answer, ctx.Err()
		case <-ticker.C:
			if from.IsRunning() {
				continue
			}
			select { // it may have answered before it ended
			case answer = <-reply:
				return answer, nil
			default:
				return answer, errStopped
			}
		}
	}
}

// Inspect tells what a producer endpoint's controller holds.
func Inspect(ctx context.Context, producer *actor.PID) (Snapshot, error) {
	reply := make(chan Snapshot, 1)
	return ask(ctx, producer, producerRole, &inspect{reply: reply}, reply)
}

// WorkerStatus tells what a worker endpoint's controller holds.
func WorkerStatus(ctx context.Context, worker *actor.PID) (Status, error) {
	reply := make(chan Status, 1)
	return ask(ctx, worker, workerRole, &inquire{reply: reply}, reply)
}

// Drain has a worker endpoint take no more jobs and hand back at once what has
// not started. It returns when nothing is held any more and the producer knows
// it, or when ctx ends; the endpoint stays as it is then, without jobs.
func Drain(ctx context.Context, worker *actor.PID) error {
	done := make(chan struct{})
	_, err := ask(ctx, worker, workerRole, &drain{done: done}, done)
	return err
}

// PeerLost tells that a connection which the node at host:port held open has
// closed: every producer controller of the system probes its workers there,
// and requeues the jobs of those that are gone. The port is the node's
// remoting port; 0 means every node at the host.
func PeerLost(ctx context.Context, system actor.ActorSystem, host string, port int) error {
	n, err := nodeOf(ctx, system, nil)
	if err != nil {
		return fmt.Errorf("report lost peer %s: %w", hostPort(host, port), err)
	}
	if err := n.peerLost(ctx, host, port); err != nil {
		return fmt.Errorf("report lost peer %s: %w", hostPort(host, port), err)
	}
	return nil
}

// PodEnded tells a producer's controller that a pod has ended or was deleted, and returns the number of its registered
// workers. They are probed. The jobs of those that do not answer within 500 ms are requeued, and no attempt is counted.
// Pods are named as for RetirePods.
func PodEnded(ctx context.Context, producer *actor.PID, pod string) (int, error) {
	if err := checkPods([]string{pod}); err != nil {
		return 0, fmt.Errorf("report the end of a pod: %w", err)
	}
	var workers int
	if err := order(ctx, producer, func(p *core.Producer, _ time.Duration) { workers = p.PodEnded(pod) }); err != nil {
		return 0, fmt.Errorf("report the end of pod %s: %w", pod, err)
	}
	return workers, nil
}

// ExplainCrash tells a producer's controller why a process in a pod ended at a time, and returns the ids of the jobs that it
// ran. The cause becomes the reason of the attempts that were counted for that end. It returns none until the controller
// has noticed the end. Pods are named as for RetirePods.
func ExplainCrash(ctx context.Context, producer *actor.PID, pod string, at time.Time, cause string) ([]string, error) {
	if err := checkPods([]string{pod}); err != nil {
		return nil, fmt.Errorf("explain a crash: %w", err)
	}
	var ids []string
	if err := order(ctx, producer, func(p *core.Producer, now time.Duration) { ids = p.ExplainCrash(now, pod, now-time.Since(at), cause) }); err != nil {
		return nil, fmt.Errorf("explain a crash in pod %s: %w", pod, err)
	}
	return ids, nil
}

// Locate asks the node at host:port whether it hosts the producer endpoint. It
// returns nil when it does, and otherwise ErrProducerNotFound with the reason.
// The host is an IPv4 address. It takes no longer than 500 ms.
func Locate(ctx context.Context, system actor.ActorSystem, host string, port int, producer string) error {
	if isIPv6(host) {
		return fmt.Errorf("locate %s at %s: %w: %w", producer, host, ErrProducerNotFound, ErrIPv6)
	}
	n, err := nodeOf(ctx, system, nil)
	if err != nil {
		return fmt.Errorf("locate %s: %w", producer, err)
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	if _, err := n.at(ctx, host, port, producer); err != nil {
		return fmt.Errorf("locate %s: %w: %w", producer, ErrProducerNotFound, err)
	}
	return nil
}

// pid is the endpoint's own.
func (e *endpoint) pid() *actor.PID {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.self
}
