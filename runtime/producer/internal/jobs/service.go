// Package jobs decides what a producer does with a request about jobs: whether it accepts a submission, what it
// knows of a job, and whether a job may be changed. It knows nothing of HTTP.
//
// A submitted job passes the checks in acceptance.go and waits in the inbox. The dispatcher, an actor, offers the job
// to the controller of package workpull, which stores it and later dispatches it to a worker. The client gets a
// [Receipt] only after the job is stored. From then on the controller owns the job, and the service reads and changes
// it through a [Controller].
package jobs

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/arrival"
	"github.com/workpull/operator/internal/brake"
	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// AcceptTimeout is the default of [Timeouts.Accept].
const AcceptTimeout = 10 * time.Second

// Config has the settings and the dependencies of a Service.
type Config struct {
	// Queue is the kind of the queue, such as podenv.QueueMemory.
	Queue      string
	MaxPending int
	Budget     budget.Budget
	// DeduplicationWindow is how long a durable queue knows a finished id. ResultRetention is how long a result is
	// kept; with 0, no results are kept.
	DeduplicationWindow, ResultRetention time.Duration
	// History is how long the summary of a finished job is kept.
	History time.Duration
	Started time.Time

	Controller Controller
	Health     *QueueHealth
	// Verify reports whether the database still has every write that it has acknowledged. It is nil for a queue that
	// cannot lose such writes.
	Verify func(context.Context) bool
	// Finished, if set, is told of each job that is confirmed or dropped. It has to return at once, and must not keep the job.
	Finished func(*job.Info)
	Logger   *slog.Logger
}

func (c *Config) inMemory() bool { return c.Queue == podenv.QueueMemory }

// Timeouts are the time limits of a Service. Tests change them while no request is in progress.
type Timeouts struct {
	// Accept bounds the wait for the queue to store a job or a change.
	Accept time.Duration
	// Compare bounds the wait for the stored body of an earlier job, which is compared with the body of a duplicate.
	Compare time.Duration
	// BatchSlot bounds the wait of a new batch while the most batches allowed are in progress.
	BatchSlot time.Duration
	// LineRoom bounds a batch's wait for room in a full backlog for one job. BatchRoom bounds the sum of these waits.
	LineRoom, BatchRoom time.Duration
}

// Service serves the requests about one producer's jobs. Its fields never change after New, because all state is in its
// parts. Its methods are safe for concurrent use. They refuse a request with an [*Error], unless their comments name
// another error.
type Service struct {
	Availability *Availability
	Timeouts     *Timeouts
	// Bodies bounds how many job bodies and lists of jobs are being read or sent at a time.
	Bodies Downloads
	// Brake slows down large transfers beside a long backlog.
	Brake *brake.Brake
	// Arrivals bounds the results that are being read from workers.
	Arrivals *arrival.Gate

	config   *Config
	acceptor *acceptor
	inbox    *inbox
	batches  *batchSlots
	waiters  *waiters
	verifier *verifier
	lost     *atomic.Uint64
}

// Durable reports whether the queue keeps its jobs when the producer restarts.
func (s *Service) Durable() bool { return !s.config.inMemory() }

// New returns a service that accepts no jobs until its Availability is opened. The end of ctx has the effect of
// [Availability.Abort].
func New(ctx context.Context, c Config) *Service {
	s := &Service{
		Availability: newAvailability(ctx, c.Health),
		Timeouts:     &Timeouts{Accept: AcceptTimeout, Compare: QueryTimeout, BatchSlot: 5 * time.Second, LineRoom: 2 * time.Second, BatchRoom: 20 * time.Second},
		Bodies:       make(Downloads, maxBodies),

		config: &c, inbox: newInbox(c.MaxPending), batches: newBatchSlots(),
		waiters: newWaiters(c.Budget.Connections), verifier: newVerifier(c.Verify), lost: new(atomic.Uint64),
	}
	s.Brake = brake.New(c.Budget.Ceiling, s.inbox.gate.Squeeze)
	s.Arrivals = arrival.New(c.Budget, s.Brake)
	s.acceptor = &acceptor{
		config: s.config, timeouts: s.Timeouts, availability: s.Availability, inbox: s.inbox,
		verifier: s.verifier, bodies: s.Bodies, brake: s.Brake,
	}
	s.SetMaxPending(c.MaxPending)
	s.SetLanes(lanes.None())
	return s
}

// NewDispatcher returns the actor that offers submitted jobs to the controller, and the options with which it must
// be spawned as a work-pulling producer.
func (s *Service) NewDispatcher() (actor.Actor, []workpull.ProducerOption) {
	return &dispatcher{inbox: s.inbox, logger: s.config.Logger}, []workpull.ProducerOption{
		workpull.WithReliableFinishWatch(s.finishWatch()),
		workpull.WithReliableBacklogLimit(s.inbox.setFull),
		workpull.WithReliableAdmission(s.inbox.gate),
		workpull.WithReliableArrivals(s.Arrivals),
		workpull.WithReliableEndWatch(s.noteEnd),
		workpull.WithReliableCredits(credits),
	}
}

func (s *Service) finishWatch() func(workpull.FinishedJob) {
	described := new(job.Info) // the controller's turns do not overlap
	return func(j workpull.FinishedJob) {
		if s.waiters.finish(j); s.config.Finished != nil {
			*described = j.Describe()
			s.config.Finished(described)
		}
	}
}

// SetMaxPending tells the service the new limit of the backlog. The controller enforces it, and must be told too.
func (s *Service) SetMaxPending(jobs int) { s.acceptor.maxPending.Store(int64(jobs)) }

// Abandon refuses the submissions that are not stored yet. The producer calls it when it has given up the queue.
func (s *Service) Abandon() { s.inbox.abandon() }

// Forget distrusts the answers that are under way. The producer calls it when the database has lost writes or has had another writer. The
// argument is the number of accepted jobs that the database lacks.
func (s *Service) Forget(lost int) {
	s.verifier.noteReload()
	s.lost.Add(uint64(lost))
}

// Lost returns the number of accepted jobs that a database has lost while this process ran, as in a restore.
func (s *Service) Lost() uint64 { return s.lost.Load() }

// WithTimeout returns a context for one change or read. The context ends after [Timeouts.Accept], or with
// [Availability.Abort]. The caller must call release.
func (s *Service) WithTimeout(ctx context.Context) (_ context.Context, release func()) {
	ctx, cancel := context.WithTimeout(ctx, s.Timeouts.Accept)
	stop := context.AfterFunc(s.Availability.Context(), cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// Stats count the requests in progress.
type Stats struct {
	// Unstored is the number of submitted jobs that are not stored yet. Offered is how many of them the dispatcher has
	// sent to the controller.
	Unstored, Offered int
	// Waiters is the number of requests that wait for a job's end.
	Waiters                  int
	Batches, CombinedBatches int
}

// Stats returns the current counts. Tests use them to wait for a request to reach a certain step.
func (s *Service) Stats() Stats {
	stats := Stats{Waiters: int(s.waiters.count.Load()), Batches: len(s.batches.plain), CombinedBatches: len(s.batches.combined)}
	stats.Unstored, stats.Offered = s.inbox.size()
	return stats
}
