package core

import (
	"fmt"
	"time"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/internal/idindex"
	"github.com/workpull/operator/job"
)

// ProducerConfig is the configuration of a producer controller.
type ProducerConfig struct {
	// Name of the producer endpoint; registrations for others are dropped.
	Name string
	// Actor is the address of the producer actor. Handshake messages from other senders are dropped (rules
	// 6, 15).
	Actor Peer
	// RetryInterval is the tick at which RequestNext and Stored are told
	// again.
	RetryInterval time.Duration
	// Credits is how many RequestNext may be open at once; 0 is 1 (B8).
	Credits int
	// StoreAhead is how many jobs are accepted beyond demand (B7).
	StoreAhead int
	// Lease of a worker's controller; 0 is DefaultLease (B5).
	Lease time.Duration
	// Durable tells that there is a queue, which the controller loads first and
	// asks to store, accept and confirm (rules 55-63). Batches tells that it
	// takes many of these in one commit, and gives the sequences (B8).
	Durable, Batches bool
	// Pages, Keeps, Remembers and Reloads are set if the queue returns payloads (B11), keeps jobs'
	// progress (B3), remembers finished jobs (B9) and has a conditional load (B16).
	Pages, Keeps, Remembers, Reloads bool
	// PageBytes is about how much is asked for at once; 0 is 4 MiB (B11).
	PageBytes int
	// Window is how long the MessageID of a finished job stays known. With 0, the queue decides (B9).
	Window time.Duration
	// Settle is how long loaded jobs are held back, so that workers can name those that they run (B15).
	// With 0, no job is held back or adopted.
	Settle time.Duration
	// Confirmations asks for DeliveryConfirmed (rule 52).
	Confirmations bool
	// Packed prefers idle workers: first by the greatest weight, then those of a busy process, then the
	// one used last. So other processes stay idle and can be removed. The default is round-robin (rule
	// 42).
	Packed bool
	// Announces promises that a successor of this producer announces itself to the workers. False is
	// left out when an endpoint moves, because older members refuse a field that they do not know.
	Announces bool `json:",omitempty"`
	// MaxAttempts is after how many charged attempts a job becomes a dead
	// letter; 0 is never (B3).
	MaxAttempts int
	// FirstBackoff and LastBackoff are how long a job waits after its first
	// charged attempt and at most; it doubles in between. Zero values are one
	// second and one minute.
	FirstBackoff, LastBackoff time.Duration
	// JobTimeout bounds an attempt of a job without a time-out of its own; 0 is none. Zero is left out
	// when an endpoint moves, as for Announces.
	JobTimeout time.Duration `json:",omitempty"`
	// Results says which results are kept. Zero is left out, as for Announces.
	Results Results `json:",omitzero"`
	// RateLimit bounds the starts, and GroupConcurrency the dispatched jobs of each group. Zero is no
	// limit, and is left out as for Announces.
	RateLimit        RateLimit `json:",omitzero"`
	GroupConcurrency int       `json:",omitempty"`
}

// Local holds the settings that do not move with a relocated endpoint. Set them before Start.
type Local struct {
	// Origin is the wall time at which the controller's time is 0.
	Origin time.Time
	// History remembers finished jobs beyond a session, in place of the controller's own memory
	// of the Window. It may be nil.
	History *History
	// Budget bounds the memory. NewProducer sets that of a process without a limit.
	Budget budget.Budget
	// Limited makes StoreAhead a limit of the waiting and delayed jobs, whatever the demand is.
	Limited bool
	// Gate is set with Limited if the producer actor reserves a place there for each job.
	Gate *admission.Gate
	// OneCommit makes one commit of a job, if the queue takes batches. See ride.go.
	OneCommit bool
	// ReportsFinished asks for the effect Finished.
	ReportsFinished bool
	// Jitter varies backoffs.
	Jitter bool

	wallAtZero wallTime // as SetClock said last
}

// Default backoff of a job after a charged attempt.
const (
	DefaultFirstBackoff = time.Second
	DefaultLastBackoff  = time.Minute
)

// Producer is the producer controller. Each start (Start) is an incarnation of
// its own.
type Producer struct {
	Local
	cfg        ProducerConfig
	out, taken []Effect

	session    uint64
	generation uint64
	stopped    bool
	illegal    illegalChanges

	handshakes handshakes
	storage    storage
	cursor     uint64 // last store sequence

	jobs          idindex.Index[*Job] // every job held, by MessageID
	waiting       lines
	retries       lines // reached the head of waiting when only pods that had failed them were free
	loaded        lines // loaded jobs, until the time settled (B15)
	holdBackUntil time.Duration
	bySequence    sequenceIndex
	history       *History // nil if nothing is remembered
	memory        memoryEstimate
	payloads      payloads
	fetch         fetch
	sending       sending
	resends       []*Job // that wait to be sent again, if their flag says so
	results       pendingResults
	isolated      line          // suspects: each goes to a process that holds nothing else (B3)
	isolatedSince time.Duration // since when they wait for an empty process
	emptyTimeout  time.Duration // how long a process may take to run empty for them
	delayed       delayHeap
	dead          jobList

	sharedOptions map[string]*Receipt // by group: has the options of the last job that had any
	scheduled     timetable
	withRunAt     runAtUsage
	deadlines     deadlines
	overload      overload
	alarm         time.Duration // 0 is none
	expiring      bool          // expired jobs were left for a later turn, so no job is dispatched
	turns         priorityTurns
	unbuffered    int // dispatches that are left until workers buffer jobs again

	admissions  admissions
	overflow    overflow
	groups      groups
	rate        rateLimiter
	atRateLimit bool // at the last pump

	declinedInARow int // see Snapshot

	lastCanceled *History

	ages    ages
	crashes crashes

	bindings   map[uint64]*binding
	byPeer     map[Peer]*binding
	byIdentity map[string]*binding
	processes  map[string]*process // by Host
	pods       map[string]*pod     // by name
	unready    map[string]bool     // names of pods
	verifying  map[Peer]struct{}
	parked     parkedRegistrations // verified before the queue was loaded (B15)
	successors map[uint64]pendingRegistration
	ended      map[uint64]*endedBinding

	ordered []*binding // in registration order, nil where one ended
	positionSets
	idle           idleRanking
	retired        retirements
	nextPosition   int  // slot to look at next (rule 42)
	nextStuckCheck int  // slot to look at next, for a worker that is stuck
	recallTimerSet bool // RecallDue is on its way
	emptyingCount  int  // processes that run empty for a suspect
	demand         int  // free demand of all bindings
	usable         int  // bindings for which a retry may wait
	lastToken      uint64

	lastTick   time.Duration
	leasePause time.Duration // time for which ticks came late: leases stood still

	accepted, confirmed, requeued, rejected, snoozed, recalled, adopted uint64
	arrived, arrivedBlocked                                             uint64
	canceled, expired                                                   uint64        // canceled jobs that were dropped
	timed                                                               uint64        // jobs whose time at their worker is known
	worked                                                              time.Duration // the sum of these times
}

// pendingRegistration is a verified registration that waits for a probe of the binding
// that holds its identity at another address (B14).
type pendingRegistration struct {
	peer    Peer
	reg     Registration
	binding uint64
}

// NewProducer returns a producer controller that waits for Start. It refuses an invalid configuration
// (rule 1).
func NewProducer(cfg ProducerConfig) (*Producer, error) {
	switch {
	case cfg.Name == "":
		return nil, fmt.Errorf("producer name: is empty, wanted the endpoint's name")
	case cfg.Actor == "":
		return nil, fmt.Errorf("producer actor: no address, wanted a live local actor")
	case cfg.RetryInterval <= 0:
		return nil, fmt.Errorf("retry interval: is %v, wanted more than zero", cfg.RetryInterval)
	case cfg.Credits < 0:
		return nil, fmt.Errorf("credits: is %d, wanted at least one", cfg.Credits)
	case cfg.StoreAhead < 0:
		return nil, fmt.Errorf("store-ahead: is %d, wanted zero or more", cfg.StoreAhead)
	case cfg.MaxAttempts < 0:
		return nil, fmt.Errorf("attempts: at most %d, wanted at least one, or zero for no end", cfg.MaxAttempts)
	case cfg.FirstBackoff < 0 || cfg.LastBackoff < 0:
		return nil, fmt.Errorf("backoff: from %v to %v, wanted more than zero", cfg.FirstBackoff, cfg.LastBackoff)
	case cfg.Batches && !cfg.Durable:
		return nil, fmt.Errorf("batches: there is no queue that takes them")
	case (cfg.Pages || cfg.Keeps || cfg.Remembers || cfg.Reloads || cfg.Settle != 0) && !cfg.Durable:
		return nil, fmt.Errorf("a queue's abilities: there is no queue")
	case cfg.PageBytes < 0:
		return nil, fmt.Errorf("page: is %d bytes, wanted more than zero", cfg.PageBytes)
	case cfg.Window < 0 || cfg.Settle < 0:
		return nil, fmt.Errorf("deduplication window %v, settling time %v: wanted zero or more", cfg.Window, cfg.Settle)
	case cfg.JobTimeout < 0:
		return nil, fmt.Errorf("job time-out: is %v, wanted zero or more", cfg.JobTimeout)
	case cfg.Results != Results{} && (cfg.Results.Retention <= 0 || cfg.Results.MaxBytes < 1 || cfg.Results.MaxBytes > job.MaxResultBytes):
		return nil, fmt.Errorf("results: at most %d bytes for %v, wanted 1 to %d bytes for more than zero", cfg.Results.MaxBytes, cfg.Results.Retention, job.MaxResultBytes)
	case cfg.RateLimit != RateLimit{} && (cfg.RateLimit.Jobs < 1 || cfg.RateLimit.Interval <= 0):
		return nil, fmt.Errorf("rate limit: %d jobs in %v, wanted more than zero of both", cfg.RateLimit.Jobs, cfg.RateLimit.Interval)
	case cfg.GroupConcurrency < 0:
		return nil, fmt.Errorf("group concurrency: is %d, wanted zero or more", cfg.GroupConcurrency)
	case cfg.Lease < 0:
		return nil, fmt.Errorf("lease: is %v, wanted more than zero", cfg.Lease)
	}
	if cfg.Credits == 0 {
		cfg.Credits = 1
	}
	if cfg.PageBytes == 0 {
		cfg.PageBytes = pageBytes
	}
	if cfg.Lease == 0 {
		cfg.Lease = DefaultLease
	}
	if cfg.FirstBackoff == 0 {
		cfg.FirstBackoff = DefaultFirstBackoff
	}
	if cfg.LastBackoff == 0 {
		cfg.LastBackoff = max(DefaultLastBackoff, cfg.FirstBackoff)
	}
	if cfg.LastBackoff < cfg.FirstBackoff {
		return nil, fmt.Errorf("backoff: from %v to %v, wanted the last not below the first", cfg.FirstBackoff, cfg.LastBackoff)
	}
	p := &Producer{cfg: cfg, Local: Local{Budget: budget.Of(0)}}
	p.groups.start(&cfg) // callers read them before Start
	return p, nil
}

// Start begins an incarnation under a new session. It discards all jobs and bindings, and earlier
// timers become stale (rule 2). If queue is nil, a durable controller loads it first (rules 55, 56).
func (p *Producer) Start(now time.Duration, session uint64, queue *LoadedQueue) {
	own := p.storage.epoch
	if p.storage.loading {
		own = p.storage.ownEpoch
	}
	*p = Producer{
		Local: p.Local, cfg: p.cfg, out: p.out[:0], taken: p.taken,
		session:       session,
		generation:    p.generation + 1,
		bindings:      map[uint64]*binding{},
		byPeer:        map[Peer]*binding{},
		byIdentity:    map[string]*binding{},
		processes:     map[string]*process{},
		pods:          map[string]*pod{},
		verifying:     map[Peer]struct{}{},
		successors:    map[uint64]pendingRegistration{},
		ended:         map[uint64]*endedBinding{},
		retired:       retirements{workers: map[string]bool{}, pods: map[string]bool{}},
		results:       pendingResults{of: map[*Job]*Result{}},
		lastTick:      now,
		isolatedSince: now,
		emptyTimeout:  firstEmptyTimeout,
		history:       p.sessionHistory(),
		lastCanceled:  NewHistory(maxCanceled, 0),
		rate:          p.rate.forNextSession(),
		payloads:      payloads{cached: p.cfg.Pages},
		sending:       p.sending,
	}
	p.groups.start(&p.cfg)
	if p.cfg.Durable {
		p.storage = storage{durable: true, ownEpoch: own, dropped: map[string]struct{}{}}
		if queue == nil {
			p.load()
			return
		}
		p.holdLoaded(now, &queue.State, queue.Epoch)
	} else {
		p.startAdmissions()
	}
	p.pump(now)
}

// Session of this incarnation.
func (p *Producer) Session() uint64 { return p.session }

// Epoch of the queue, 0 without one.
func (p *Producer) Epoch() uint64 { return p.storage.epoch }

// Generation is that of the timer; it rises with each Start (rule 18).
func (p *Producer) Generation() uint64 { return p.generation }

// Stopped tells whether a terminal failure ended the controller.
func (p *Producer) Stopped() bool { return p.stopped }

// Take returns the pending effects in order, and forgets them. The slice is valid until the next Take.
func (p *Producer) Take() []Effect {
	clear(p.taken)
	p.out, p.taken = p.taken[:0], p.out
	return p.taken
}

func (p *Producer) emit(e Effect) { p.out = append(p.out, e) }

// fail is the one terminal failure of an incarnation (rule 91).
func (p *Producer) fail(stage Stage, err error) {
	p.stopped = true
	p.emit(Effect{Kind: Failed, Session: p.session, Terminal: &Terminal{Stage: stage, Err: err}})
}

// Tick resends what the producer actor has not answered, requeues jobs
// that are due, and checks leases. A tick of an older incarnation is
// ignored (rule 18).
func (p *Producer) Tick(now time.Duration, generation uint64) {
	if p.stopped || generation != p.generation {
		return
	}
	if late := now - p.lastTick - p.cfg.RetryInterval; late > 0 {
		p.leasePause += late // B5: the controller's pause uses up no lease
	}
	p.lastTick = now
	p.storage.full, p.storage.blocked, p.overload.nearDeadline = false, false, false
	p.watchStall(now)
	p.retellAll(now)
	p.forgetEnded(now)
	p.results.refusals.expire()
	if p.history != nil {
		p.history.expire(p.Origin.Add(now))
	}
	p.forgetPods(now)
	p.endHoldBack(now)
	p.requeueDue(now)
	for _, b := range p.ordered {
		if b == nil {
			continue
		}
		if p.leaseClock(now)-b.heard > p.cfg.Lease {
			p.end(now, b, ReasonLease)
			continue
		}
		if b.ignored = b.unreached && !b.reached && p.leaseClock(now)-b.failedAt > p.cfg.Lease; b.ignored {
			b.heard = min(b.heard, p.leaseClock(now)) // a message before a late tick lies in the future
		}
		if b.doubted {
			p.probe(b)
		}
		p.expireRecalls(now, b)
		p.repeatCancels(b)
		p.expirePause(now, b.pod)
		if b.retired || b.pod.paused() || p.unbuffered > 0 {
			p.recallBuffered(now, b)
		}
		p.endIsolation(now, b)
		if b.starting && now-b.progressedAt >= StartReportTimeout {
			p.countStart(b)
			b.process.demote()
		}
	}
	for i := range p.retries {
		p.rotate(now, &p.retries[i])
	}
	p.rotate(now, &p.isolated)
	p.makeRoom(now)
	p.watchChildren(now)
	if p.length() == 0 {
		clear(p.overload.waiting[:])
	}
	p.pump(now)
}

// leaseClock returns the time without the pauses of the controller's own process.
func (p *Producer) leaseClock(now time.Duration) time.Duration { return now - p.leasePause }

// pump dispatches jobs, and then asks for more (rules 4, 51).
func (p *Producer) pump(now time.Duration) {
	if p.stopped || p.storage.loading {
		return
	}
	if p.scheduled.length+p.deadlines.Len() > 0 || p.expiring {
		p.followClock(now)
	}
	p.rate.reservation.wanted = false // until a job asks again
	p.invite()
	if !p.resultsFull() && !p.expiring {
		p.dispatch(now)
	}
	if p.stopped {
		return
	}
	if p.rateLimited() {
		p.followRate(now)
	}
	p.tellGate()
	p.openCredits()
	p.prefetch()
	p.writeNext(now)
	p.considerRecall(now)
}

// positionSets index the bindings by their state.
type positionSets struct {
	eligible      positionSet // free demand, and holds no more than it should
	recallTargets positionSet // free demand, holds nothing, and nothing is recalled for it
	buffering     positionSet // holds a buffered job that might be recalled
	stuck         positionSet // holds one behind a job that does not progress

	// Sets of processes, each by the slot of its first binding.
	emptyProcesses positionSet // holds no job, and some binding has free demand
	emptying       positionSet // runs empty for a suspect
}

// index brings the sums and the sets up to date after b changed. Where that opens or
// closes its process, the other slots there change with it.
func (p *Producer) index(b *binding) {
	if b.held == 0 || b.ended {
		b.runsIsolated = false
	}
	if b.starting && (b.held == 0 || b.started >= b.dispatched) {
		p.countStart(b)
	}
	p.countUsable(b)
	if p.countInProcess(b) {
		for _, o := range b.process.bindings {
			p.indexBinding(o)
		}
	} else {
		p.indexBinding(b)
	}
	p.indexProcess(b.process)
}

// indexBinding brings the sets of bindings up to date, and the sums of free demand.
func (p *Producer) indexBinding(b *binding) {
	free := b.freeDemand()
	if free > 0 != (b.countedDemand > 0) {
		b.process.withDemand += sign(free > 0)
	}
	p.demand += free - b.countedDemand
	b.countedDemand = free
	p.eligible.put(b.position, free > 0 && b.hasRoom(p.Budget.Slot))
	b.process.indexIdle(b, free > 0 && b.held == 0)
	p.recallTargets.put(b.position, free > 0 && b.held == 0 && !b.awaitsRecalled)
	loaded := b.hasRecallable()
	p.buffering.put(b.position, loaded && !b.stuck)
	p.stuck.put(b.position, loaded && b.stuck)
}
