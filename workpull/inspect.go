package workpull

import (
	"context"
	"fmt"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/fullgroups"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// Snapshot is the state of a producer endpoint's controller at one moment.
type Snapshot struct {
	// At is when this was the state, by the clock that all times here are of: it
	// never jumps.
	At time.Time
	// Session of the controller, which changes with each start, and Epoch of its
	// queue, 0 without one.
	Session, Epoch uint64
	// Waiting jobs have no worker, InFlight jobs are at one, Delayed jobs
	// wait for their backoff or snooze, Dead jobs are dead letters.
	Waiting, InFlight, Delayed, Dead int
	// Scheduled jobs wait for their run-at time. NextDue is the time until the first of them is due, or 0.
	Scheduled int
	NextDue   time.Duration
	// Groups counts the groups that have waiting, delayed or dispatched jobs. Blocked counts the waiting jobs
	// that could not start even with enough workers, because of GroupConcurrency. FullGroups are the groups that have such jobs.
	Groups, FullGroups, Blocked int
	// FullGroupClasses describes the full groups for scaling.
	FullGroupClasses fullgroups.Classes
	// GroupConcurrency and RateLimit are the limits in force. RateWait is the time until the rate limit allows a start, or 0.
	GroupConcurrency int
	RateLimit        RateLimit
	RateWait         time.Duration
	// DeclinedInARow counts the runs that were rejected or snoozed since a job was last confirmed.
	DeclinedInARow int
	// FailingJobs counts the different jobs that have failed since a job was last confirmed. It is 0 until several have
	// failed and 30 s have passed, or 10 s with a tripped breaker. FailingFor is the time since the first of these
	// failures, and FailingReason at most 256 bytes of their commonest reason.
	FailingJobs   int
	FailingFor    time.Duration
	FailingReason string
	// BreakerTripped is true while the circuit breaker assumes an outage. BreakerOpen is true while it holds back retries.
	BreakerTripped, BreakerOpen bool
	// Overdrawn is true while failures have used up the memory, so that few new jobs start.
	Overdrawn bool
	// Unstored counts the outcomes that workers have reported and the queue lacks, once one of them has waited for 2 s.
	// No job is dispatched unless it is 0.
	Unstored int
	// DeadlineSlots is how many slots would finish the waiting jobs that have deadlines in half of their lifetimes.
	DeadlineSlots int
	// Urgent counts the jobs with the shortest lifetimes, of those that have a deadline and have not started. Their
	// lifetimes are between UrgentLifetime and twice that.
	Urgent         int
	UrgentLifetime time.Duration
	// Alone counts the waiting jobs that must run alone in a process.
	Alone int
	// AvoidedSlots counts the idle workers of pods that look broken, while a job's last attempt waits for another pod.
	AvoidedSlots int
	// JobMemory is the part of their share of the memory limit that unfinished and dead jobs use. From 1 on, new jobs have no room.
	JobMemory float64
	// Running jobs are those in flight that their worker says have started, the
	// others are Buffered.
	Running, Buffered int
	// OldestAge is UnstartedAge for the waiting jobs that are dispatched next; 0 when none is next.
	OldestAge time.Duration
	// UnstartedAge is how long the oldest waiting or buffered job has waited; 0 when there is none.
	// It counts from when the job was accepted, loaded, due, redriven or interrupted. It may be
	// too high by 10 ms, or by a thousandth of the UnstartedAge at that time.
	UnstartedAge time.Duration
	// RunningAge is how long the longest running job has run; 0 when none runs. A job that
	// started before its worker registered counts from the registration.
	RunningAge time.Duration
	// Totals since the controller started, in jobs.
	Accepted, Confirmed, Requeued, Rejected, Recalled uint64
	// Arrived counts a scheduled job when it is due, and any other job when it is accepted.
	// ArrivedBlocked counts those of them that were blocked then.
	Arrived, ArrivedBlocked uint64
	// Adopted attempts outlived an earlier controller.
	Adopted uint64
	// Snoozed counts the runs that ended with Snoozed. Rejected includes those that ended with Dead.
	Snoozed uint64
	// Canceled counts the canceled jobs that were dropped. Expired counts the jobs that were dropped for their deadline.
	Canceled, Expired uint64
	// IllegalStateChanges counts the changes of a job's state that the protocol does not allow. Each is a bug in Workpull.
	IllegalStateChanges uint64
	// Timed counts the jobs whose time at their worker is known, and Worked is the sum of
	// these times. A rejected attempt is not counted, nor one that began under an earlier
	// controller or was confirmed after its worker had been given up.
	Timed   uint64
	Worked  time.Duration
	Workers []WorkerSnapshot
}

// WorkerSnapshot is one worker in a Snapshot.
type WorkerSnapshot struct {
	// Identity of the worker endpoint, its name, and the host:port of its
	// node; Host is empty for one of the producer's own system.
	Identity, Endpoint, Host string
	// Demand is how many more jobs it asks for, InFlight how many it holds. A job
	// that it still runs from before it registered counts here, and not in the
	// Snapshot's InFlight.
	Demand, InFlight int
	// RunningID is the oldest job that it holds and got since it registered, empty for
	// none. RunningAttempt counts from 1 how often that one was given out.
	RunningID      string
	RunningAttempt int
	// Running tells that the worker has said that it runs, and RunningSince when;
	// a job that outlived a controller runs for longer than the new one knows.
	Running      bool
	RunningSince time.Time
	// Progress is the latest report of the running job's handler, or nil. Its text is cut after 64 characters,
	// and then ends with an ellipsis. [Lookup] and [List] have all of it.
	Progress *job.Progress
	// IdleSince is since when it holds nothing; zero while it holds something.
	IdleSince time.Time
	// Done counts the jobs that it has finished, rejected ones too, also for earlier producers.
	Done uint64
	// Since is when it registered.
	Since time.Time
	// Suspended workers get nothing until they answer; draining ones leave or have called Pause;
	// retired ones get nothing until they are released.
	Suspended, Draining, Retired bool
	// Uncertain workers are suspended, or there was news of their end: what they
	// hold they may never have got.
	Uncertain bool
	// Failed counts the runs that have failed at this worker since it registered.
	Failed uint64
	// Pauses is how often in a row its pod was paused, because it failed jobs that other pods
	// confirmed. It is 0 again when the pod confirms a job. Pods are named as for RetirePods.
	Pauses int
	// PausedUntil is when its pod gets jobs again; zero unless the pod is paused now.
	PausedUntil time.Time
	// Unready is true if its pod is in the set of SetUnready.
	Unready bool
}

func (c *producerController) snapshot(now time.Duration) Snapshot {
	state := c.core.Snapshot(now)
	s := Snapshot{
		At: c.node.origin.Add(now), Session: state.Session, Epoch: state.Epoch,
		Waiting: state.Waiting, InFlight: state.InFlight, Delayed: state.Delayed, Dead: state.Dead,
		Running: state.Running, Buffered: state.Buffered, OldestAge: state.OldestAge, UnstartedAge: state.UnstartedAge, RunningAge: state.RunningAge,
		Accepted: state.Accepted, Confirmed: state.Confirmed, Requeued: state.Requeued, Rejected: state.Rejected, Recalled: state.Recalled, Adopted: state.Adopted, Timed: state.Timed, Worked: state.Worked,
		Scheduled: state.Scheduled, NextDue: state.NextDue, Arrived: state.Arrived, Expired: state.Expired, DeadlineSlots: state.DeadlineSlots, AvoidedSlots: state.AvoidedSlots,
		Urgent: state.Urgent, UrgentLifetime: state.UrgentLifetime, Alone: state.Alone,
		IllegalStateChanges: state.IllegalStateChanges, JobMemory: state.JobMemory,
		Groups: state.Groups, FullGroups: state.FullGroups, FullGroupClasses: state.FullGroupClasses, Blocked: state.Blocked, ArrivedBlocked: state.ArrivedBlocked,
		GroupConcurrency: state.GroupConcurrency, RateLimit: RateLimit(state.RateLimit), RateWait: state.RateWait, DeclinedInARow: state.DeclinedInARow,
		FailingJobs: state.FailingJobs, FailingFor: state.FailingFor, FailingReason: state.FailingReason,
		BreakerTripped: state.BreakerTripped, BreakerOpen: state.BreakerOpen, Overdrawn: state.Overdrawn, Unstored: state.Unstored,
		Snoozed: state.Snoozed, Canceled: state.Canceled, Workers: make([]WorkerSnapshot, len(state.Workers)),
	}
	for i := range state.Workers {
		s.Workers[i] = c.node.worker(&state.Workers[i])
	}
	return s
}

func (n *node) worker(w *core.WorkerSnapshot) WorkerSnapshot {
	s := WorkerSnapshot{
		Identity: w.Identity, Endpoint: w.Endpoint, Host: w.Host, Demand: w.Demand, InFlight: w.InFlight,
		RunningID: w.RunningID, RunningAttempt: int(w.RunningAttempt), Running: w.Running, Progress: shortened(w.Progress),
		Done: w.Done, Since: n.origin.Add(w.Since), Suspended: w.Suspended, Draining: w.Draining, Retired: w.Retired, Uncertain: w.Uncertain,
		Failed: w.Failed, Pauses: w.Pauses, Unready: w.Unready,
	}
	if w.PausedUntil != 0 {
		s.PausedUntil = n.origin.Add(w.PausedUntil)
	}
	if w.Running {
		s.RunningSince = n.origin.Add(w.RunningSince)
	}
	if w.InFlight == 0 {
		s.IdleSince = n.origin.Add(w.IdleSince)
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
