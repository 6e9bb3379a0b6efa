// Package workpull implements the work-pulling pattern on GoAkt v3. One producer
// dispatches jobs to a changing set of interchangeable workers. Each job is at
// one worker at a time, and each worker pulls jobs at its own pace.
//
// # Producer
//
// A producer endpoint is an actor spawned with [AsReliableWorkPullingProducer].
// It receives [RequestNext] and replies with a job in [Produced]. When the job is
// stored, it receives [Stored] and replies with [StoredAck]. The job is then
// accepted. With [WithReliableDeliveryConfirmation], it also receives
// [DeliveryConfirmed] when a worker has completed the job.
//
//	dispatcher, err := workpull.Spawn(ctx, system, "dispatcher", &Dispatcher{},
//		workpull.AsReliableWorkPullingProducer(
//			workpull.WithReliableStoreAhead(1000),
//			workpull.WithReliableDeliveryConfirmation()))
//
// # Worker
//
// A worker endpoint is an actor spawned with [AsReliableWorkPullingWorker]. It
// receives one [Delivery] at a time. It replies with [Confirmed], or with
// [Rejected] if it cannot complete the job now. It finds its producer in its own
// actor system, in its cluster, or at the address set with
// [WithReliableRemoteProducer].
//
//	_, err := workpull.Spawn(ctx, system, "worker-1", &Worker{},
//		workpull.AsReliableWorkPullingWorker("dispatcher",
//			workpull.WithReliableFlowControlWindow(10)))
//
// # Guarantees
//
// A worker never receives more jobs than it has asked for. When a worker stops,
// its jobs are requeued at the head of the queue. A running job never times out
// while its worker is alive.
//
// A job can run twice: if its worker is unreachable for longer than the lease, or
// dies after the job and before the confirmation. Handlers should therefore be
// idempotent. Use [Delivery.AttemptToken] as a fencing token for side effects.
//
// Each endpoint has a controller, an actor that runs the protocol for it. By
// default, jobs are kept in the memory of the producer's controller and are lost
// when it stops. With [WithReliableDurableWorkQueue] they are kept in a durable
// queue, and Stored and DeliveryConfirmed are sent only after the queue has
// recorded the change.
//
// The producer actor must keep each job until it receives Stored. A RequestNext
// with a new session means that the previous controller has stopped.
//
// # Monitoring and control
//
//   - [Subscribe] delivers an event when a controller fails permanently or a job
//     becomes a dead letter.
//   - [Inspect] returns the state of a producer, and [WorkerStatus] that of a worker.
//   - [Lookup] describes one job, and [Payload] returns its payload. [WithReliableRecords]
//     lets both find finished jobs.
//   - [Delivery.SetProgress] lets a worker report how far its job has come.
//   - [List] pages through unfinished jobs, and [CountReasons] groups their failures.
//   - [Redrive] runs a dead, delayed or scheduled job now, and [RetryFailed] every job that waits for a retry.
//   - [Cancel] drops a job, or tells its worker to stop it.
//   - [RedriveAll] and [CancelAll] change the jobs that [Select] has found.
//   - [Drain] lets a worker finish its running job and leave.
//   - [Pause] stops a worker from taking jobs until [Resume].
//   - [Retire] makes a producer stop dispatching jobs to a worker.
//
// # Relocation
//
// When a cluster member is stopped with [Stop], its endpoints move to another
// member that has registered their kind. See [Register] and
// [WithRelocationDisabled].
//
// # Shutdown
//
// Stop the actor system with [Stop], not with its own Stop method. The
// documentation of Stop explains why.
//
// # Examples
//
// Each feature has a runnable example in the named file.
//
//   - Getting started, with a dispatcher and workers: Spawn,
//     AsReliableWorkPullingProducer, AsReliableWorkPullingWorker, Inspect and
//     Stop (example_test.go).
//   - Confirmation notices: WithReliableDeliveryConfirmation, DeliveryConfirmed
//     and IsAuthorizedFor (example_confirmation_test.go).
//   - Failure events: Subscribe, ReliableDeliveryFailed and ReSpawn
//     (example_failure_test.go).
//   - Rejection, attempts and dead letters: NewRejected,
//     WithReliableRetryPolicy, DeadLetters, Redrive and Drop
//     (example_rejection_test.go).
//   - Finding and repairing failed jobs: CountReasons, List and Redrive
//     (example_list_test.go).
//   - Canceling a job: Cancel, Canceled and DeliveryCanceled
//     (example_cancel_test.go).
//   - Draining a worker: Drain (example_drain_test.go).
//   - Retiring a worker: Retire and Release (example_retire_test.go).
//   - Accepting jobs before workers ask for them, and several at once:
//     WithReliableStoreAhead, WithReliableCredits (example_store_ahead_test.go).
//   - Attaching a worker by address: WithReliableRemoteProducer,
//     WithReliableIdentity, Locate and Announce (example_attached_test.go).
//   - Durable queues, deduplication, and adopting running jobs after a restart:
//     WithReliableDurableWorkQueue, WithReliableDeduplicationWindow,
//     WithReliableAdoption (example_queue_test.go).
//   - Inspecting a producer or a job: Inspect, Explain (example_inspect_test.go).
//   - Changing settings at run time: Tune (example_tune_test.go).
//
// # Internal packages
//
// internal/core implements both controllers as pure state machines.
// internal/codec and internal/wire define the messages between actor systems,
// and internal/outbox sends them.
package workpull
