// Package jobs decides what a producer does with a request about jobs: whether it accepts a submission, what it
// knows of a job, and whether a job may be changed. It knows nothing of HTTP.
//
// A submitted job passes the checks in acceptance.go and waits in the inbox. The dispatcher, an actor, offers it to
// the work-pulling controller, which stores it. Only then does the caller get a [Receipt]. From then on the
// controller owns the job, and the service asks it through a [Controller].
package jobs

import (
	"context"
	"hash/maphash"
	"log/slog"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/workpull"
)

// historyJobs is how many finished jobs the history has, and historyAge is the least time for which it has them. A
// client can ask for these jobs, and one that is submitted again does not run twice.
const (
	historyJobs = 10_000
	historyAge  = time.Hour
)

// AcceptTimeout is the default of [Timeouts.Accept].
const AcceptTimeout = 10 * time.Second

// Config describes the producer of a Service.
type Config struct {
	// Queue is the kind of the queue, such as podenv.QueueMemory.
	Queue      string
	MaxPending int
	Budget     budget.Budget
	// DeduplicationWindow and ResultRetention are the producer's settings. A retention of 0 keeps no results.
	DeduplicationWindow, ResultRetention time.Duration
	Started                              time.Time

	Controller Controller
	Health     *QueueHealth
	// Verify reports whether the database still has every write that it has acknowledged. It is nil for a queue
	// that cannot go back in time.
	Verify func(context.Context) bool
	Logger *slog.Logger
}

func (c *Config) inMemory() bool { return c.Queue == podenv.QueueMemory }

func (c *Config) historyAge() time.Duration { return max(historyAge, c.ResultRetention) }

// Timeouts are the time limits of a Service. Tests change them while no request is in progress.
type Timeouts struct {
	// Accept bounds the wait for the queue to store a job or a change.
	Accept time.Duration
	// Compare bounds the wait for the body with which a duplicate is compared.
	Compare time.Duration
	// BatchSlot bounds a batch's wait for its turn.
	BatchSlot time.Duration
	// A batch waits for room in a full backlog for at most LineRoom a job, and BatchRoom in total.
	LineRoom, BatchRoom time.Duration
}

// Service serves the requests about one producer's jobs. It changes no field after New: all state is in its parts.
// Its methods are safe for concurrent use, and refuse a request with an [*Error].
type Service struct {
	Availability *Availability
	Timeouts     *Timeouts
	// Bodies bounds the job bodies and the lists that are read or sent at a time.
	Bodies Downloads

	config   *Config
	acceptor *acceptor
	inbox    *inbox
	batches  *batchSlots
	history  *workpull.History
	waiters  *waiters
	verifier *verifier
	losses   *lossCounter
}

// New returns a service that accepts no jobs until its Availability is opened. The end of ctx has the effect of
// [Availability.Abort].
func New(ctx context.Context, c Config) *Service {
	s := &Service{
		Availability: newAvailability(ctx, c.Health),
		Timeouts:     &Timeouts{Accept: AcceptTimeout, Compare: QueryTimeout, BatchSlot: 5 * time.Second, LineRoom: 2 * time.Second, BatchRoom: 20 * time.Second},
		Bodies:       make(Downloads, maxBodies),

		config: &c, inbox: newInbox(c.MaxPending), batches: newBatchSlots(), history: workpull.NewHistory(historyJobs, c.historyAge()),
		waiters: newWaiters(c.Budget.Connections), verifier: newVerifier(c.Verify),
	}
	s.losses = &lossCounter{inMemory: c.inMemory(), inbox: s.inbox, history: s.history, logger: c.Logger}
	s.acceptor = &acceptor{
		config: s.config, timeouts: s.Timeouts, availability: s.Availability, inbox: s.inbox, history: s.history,
		verifier: s.verifier, bodies: s.Bodies, seed: maphash.MakeSeed(),
	}
	s.SetMaxPending(c.MaxPending)
	return s
}

// NewDispatcher returns the actor that offers submitted jobs to the controller, and the options with which it must
// be spawned as a work-pulling producer.
func (s *Service) NewDispatcher() (actor.Actor, []workpull.ProducerOption) {
	return &dispatcher{inbox: s.inbox, losses: s.losses, logger: s.config.Logger}, []workpull.ProducerOption{
		workpull.WithReliableHistory(s.history),
		workpull.WithReliableBacklogLimit(s.inbox.setFull),
		workpull.WithReliableAdmission(s.inbox.gate),
		workpull.WithReliableEndWatch(s.noteEnd),
		workpull.WithReliableCredits(credits),
	}
}

// SetMaxPending tells the service the new limit of the backlog. The controller enforces it, and must be told too.
func (s *Service) SetMaxPending(jobs int) { s.acceptor.maxPending.Store(int64(jobs)) }

// Abandon refuses the submissions that are not stored yet, because this producer has given up the queue.
func (s *Service) Abandon() { s.inbox.abandon() }

// Forget discards the history, because the database has lost writes or has had another writer. Lost is the number
// of accepted jobs that the database lacks.
func (s *Service) Forget(lost int) {
	s.history.Forget()
	s.verifier.noteReload()
	s.losses.lost.Add(uint64(lost))
}

// WithTimeout bounds the wait for a change or a read. The context also ends with [Availability.Abort].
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
	// Unstored is the number of submitted jobs that are not stored yet. The controller has been given Offered of them.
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
