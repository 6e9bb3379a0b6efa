package core

import (
	"cmp"
	"fmt"
	"time"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/internal/budget"
	table "github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/ended"
)

// ProducerConfig is the configuration of a producer controller.
type ProducerConfig struct {
	// Name is the name of the producer endpoint. Registrations for any other name are ignored.
	Name string
	// Actor is the address of the producer actor. Handshake messages from other senders are dropped.
	Actor Peer
	// RetryInterval is the time between two ticks. Each tick repeats an unanswered RequestNext or Stored.
	RetryInterval time.Duration
	// Credits is how many RequestNext may be open at once; 0 is 1.
	Credits int
	// StoreAhead is how many jobs are accepted beyond demand.
	StoreAhead int
	// Lease is how long a worker may be silent before it loses its binding; 0 is DefaultLease.
	Lease time.Duration
	// Durable is set if jobs are stored in a queue. The controller loads the queue first, and has it store, accept and
	// confirm each job.
	Durable bool
	// Complete is set if that queue takes many changes in one commit, chooses the store sequences, and returns payloads
	// on request. It also stores the progress of jobs, the ids of finished ones, periodic entries and tags, and can refuse
	// a load when its epoch has changed. A plain queue does none of this.
	Complete bool `json:"-"`
	// PageBytes is about how many bytes of payloads are fetched at once; 0 is 4 MiB.
	PageBytes int
	// Window is how long the MessageID of a finished job stays known. With 0, the queue decides.
	Window time.Duration
	// Settle is how long loaded jobs are held back from dispatch, so that workers can report which of them they still
	// run. With 0, no job is held back or adopted.
	Settle time.Duration
	// Confirmations asks for DeliveryConfirmed.
	Confirmations bool
	// Packed makes dispatch prefer idle workers, in this order: the greatest weight, then a process that is already
	// busy, then the one used last. Other processes thus stay idle and can be removed. The default is round-robin.
	Packed bool
	// Announces promises that a successor of this producer announces itself to the workers.
	Announces bool
	// MaxAttempts is the number of charged attempts after which a job becomes a dead letter. With 0 there is no limit.
	MaxAttempts int
	// FirstBackoff is how long a job waits after its first charged attempt. The backoff doubles with each further
	// attempt, and never exceeds LastBackoff. The defaults are one second and one minute.
	FirstBackoff, LastBackoff time.Duration
	// JobTimeout bounds each attempt of a job that has no time-out of its own. Zero means no time-out.
	JobTimeout time.Duration
	// Results says which results are kept.
	Results Results
	// HistoryAge is how long a complete queue keeps the summaries of finished jobs.
	HistoryAge time.Duration `json:",omitempty"`
	// RateLimit bounds how many jobs start in an interval. GroupConcurrency bounds the dispatched jobs of each group.
	// Zero means no limit.
	RateLimit        RateLimit
	GroupConcurrency int
	// Breaker is the circuit breaker.
	Breaker Breaker
	// Lanes divides the jobs and the workers. Nil is only the default lane. An endpoint with lanes is not relocated.
	Lanes *table.Table `json:"-"`
	// Periodic are the periodic entries of the manifest.
	Periodic []*Entry `json:"-"`
}

// Local holds the settings that do not move with a relocated endpoint. Set them before Start.
type Local struct {
	// Origin is the wall time at which the controller's time is 0.
	Origin time.Time
	// History remembers finished jobs across sessions. If it is set, the controller keeps no history of its own for
	// ProducerConfig.Window. It may be nil.
	History *ended.Memory
	// Budget bounds the controller's memory. NewProducer sets it to the budget of a process without a memory limit.
	Budget budget.Budget
	// Limited makes StoreAhead a limit of the waiting and delayed jobs, whatever the demand is.
	Limited bool
	// Gate is the admission gate at which the producer actor reserves a place for each job. It needs Limited, and is
	// nil if the producer actor reserves no places.
	Gate *admission.Gate
	// OneCommit stores and accepts a job in one commit, if the queue is complete.
	OneCommit bool
	// QueueInMemory is set if a complete queue is in the controller's process. What it stores then counts against the
	// budget, and no payload is freed early.
	QueueInMemory bool
	// PagesFailures lets failures leave memory once the queue has stored them. It needs ProducerConfig.Complete.
	PagesFailures bool
	// ReportsFinished asks for the effect Finished.
	ReportsFinished bool
	// Restarts is set if the caller can carry out the effect RestartWorker.
	Restarts bool
	// Classify returns a job's options with the kind that its payload names. It is for the jobs that were stored without
	// their kinds, and may be nil.
	Classify func(job.Options, Payload) job.Options
	// LanesChanged is told of each table that the controller follows, which includes the removed lanes. It may be nil.
	LanesChanged func(*table.Table)
	// Room returns the room of the queue. It must be quick, and may be nil.
	Room func() Room
	// StoresWaits lets waiting jobs keep their ages in a restart, if the queue stores starts.
	StoresWaits bool
	// Jitter varies backoffs.
	Jitter bool

	clock wallClock // as of the last call of SetClock
}

// Default backoff of a job after a charged attempt.
const (
	DefaultFirstBackoff = time.Second
	DefaultLastBackoff  = time.Minute
)

// withDefaults returns the configuration with its zero values replaced, or an error if it is invalid.
func withDefaults(cfg ProducerConfig) (ProducerConfig, error) {
	switch {
	case cfg.Name == "":
		return cfg, fmt.Errorf("producer name: is empty, wanted the endpoint's name")
	case cfg.Actor == "":
		return cfg, fmt.Errorf("producer actor: no address, wanted a live local actor")
	case cfg.RetryInterval <= 0:
		return cfg, fmt.Errorf("retry interval: is %v, wanted more than zero", cfg.RetryInterval)
	case cfg.Credits < 0:
		return cfg, fmt.Errorf("credits: is %d, wanted at least one", cfg.Credits)
	case cfg.StoreAhead < 0:
		return cfg, fmt.Errorf("store-ahead: is %d, wanted zero or more", cfg.StoreAhead)
	case cfg.MaxAttempts < 0:
		return cfg, fmt.Errorf("attempts: at most %d, wanted at least one, or zero for no end", cfg.MaxAttempts)
	case cfg.FirstBackoff < 0 || cfg.LastBackoff < 0:
		return cfg, fmt.Errorf("backoff: from %v to %v, wanted more than zero", cfg.FirstBackoff, cfg.LastBackoff)
	case (cfg.Complete || cfg.Settle != 0) && !cfg.Durable:
		return cfg, fmt.Errorf("a queue's abilities: there is no queue")
	case cfg.Durable && !cfg.Complete && len(cfg.Periodic) > 0:
		return cfg, fmt.Errorf("periodic entries: the queue is no CompleteWorkQueue")
	case cfg.PageBytes < 0:
		return cfg, fmt.Errorf("page: is %d bytes, wanted more than zero", cfg.PageBytes)
	case cfg.Window < 0 || cfg.Settle < 0:
		return cfg, fmt.Errorf("deduplication window %v, settling time %v: wanted zero or more", cfg.Window, cfg.Settle)
	case cfg.JobTimeout < 0:
		return cfg, fmt.Errorf("job time-out: is %v, wanted zero or more", cfg.JobTimeout)
	case cfg.Results != Results{} && (cfg.Results.Retention <= 0 || cfg.Results.MaxBytes < 1 || cfg.Results.MaxBytes > job.MaxResultBytes):
		return cfg, fmt.Errorf("results: at most %d bytes for %v, wanted 1 to %d bytes for more than zero", cfg.Results.MaxBytes, cfg.Results.Retention, job.MaxResultBytes)
	case cfg.RateLimit != RateLimit{} && (cfg.RateLimit.Jobs < 1 || cfg.RateLimit.Interval <= 0):
		return cfg, fmt.Errorf("rate limit: %d jobs in %v, wanted more than zero of both", cfg.RateLimit.Jobs, cfg.RateLimit.Interval)
	case cfg.GroupConcurrency < 0:
		return cfg, fmt.Errorf("group concurrency: is %d, wanted zero or more", cfg.GroupConcurrency)
	case cfg.Breaker.Jobs < 0:
		return cfg, fmt.Errorf("circuit breaker: after %d jobs, wanted zero or more", cfg.Breaker.Jobs)
	case cfg.Lease < 0:
		return cfg, fmt.Errorf("lease: is %v, wanted more than zero", cfg.Lease)
	}
	if cfg.Lanes == nil {
		cfg.Lanes = table.None()
	}
	if cfg.Credits == 0 {
		cfg.Credits = 1
	}
	if cfg.PageBytes == 0 {
		cfg.PageBytes = defaultPageBytes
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
		return cfg, fmt.Errorf("backoff: from %v to %v, wanted the last not below the first", cfg.FirstBackoff, cfg.LastBackoff)
	}
	return cfg, nil
}

// Remembered returns how long the MessageID of a finished job stays known.
func (c *ProducerConfig) Remembered() time.Duration { return max(c.Window, c.Results.Retention) }

// maxAttempts returns the job's limit of attempts, or 0.
func (c *ProducerConfig) maxAttempts(j *Job) int {
	if o := j.receipt.options(); o != nil && o.MaxAttempts > 0 {
		return o.MaxAttempts
	}
	return c.MaxAttempts
}

// exhausted reports whether a job has used all its attempts.
func (c *ProducerConfig) exhausted(j *Job) bool {
	return c.maxAttempts(j) > 0 && j.charged() >= c.maxAttempts(j)
}

// lastAttempt reports whether a job is dead if its current or next attempt fails.
func (c *ProducerConfig) lastAttempt(j *Job) bool {
	return c.maxAttempts(j) > 0 && int(j.Attempt) >= c.maxAttempts(j)
}

// backoff returns the pause after some failures. It doubles with each, until it reaches LastBackoff.
func (c *ProducerConfig) backoff(failures int) time.Duration {
	doublings := failures - 1
	if c.FirstBackoff > c.LastBackoff>>doublings { // this comparison cannot overflow
		return c.LastBackoff
	}
	return c.FirstBackoff << doublings
}

// timeout returns the time-out of a job's next attempt, or 0.
func (c *ProducerConfig) timeout(j *Job) time.Duration {
	if o := j.receipt.options(); o != nil && o.Timeout > 0 {
		return time.Duration(o.Timeout)
	}
	return c.JobTimeout
}

func (c *ProducerConfig) rateLimited() bool { return c.RateLimit.Jobs > 0 }

// Tuning is the part of a ProducerConfig that can change while the controller runs.
type Tuning struct {
	RetryInterval             time.Duration
	StoreAhead, MaxAttempts   int
	FirstBackoff, LastBackoff time.Duration
	JobTimeout                time.Duration
	RateLimit                 RateLimit
	GroupConcurrency          int
	Breaker                   Breaker
	Lanes                     *table.Table // nil changes nothing
	Periodic                  []*Entry     // nil changes nothing
}

// Over returns a copy of cfg with the settings of t.
func (t Tuning) Over(cfg ProducerConfig) ProducerConfig {
	cfg.RetryInterval, cfg.StoreAhead, cfg.MaxAttempts = t.RetryInterval, t.StoreAhead, t.MaxAttempts
	cfg.FirstBackoff, cfg.LastBackoff, cfg.JobTimeout = t.FirstBackoff, t.LastBackoff, t.JobTimeout
	cfg.RateLimit, cfg.GroupConcurrency = t.RateLimit, t.GroupConcurrency
	cfg.Breaker, cfg.Lanes = t.Breaker, cmp.Or(t.Lanes, cfg.Lanes)
	if t.Periodic != nil {
		cfg.Periodic = t.Periodic
	}
	return cfg
}
