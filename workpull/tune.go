package workpull

import (
	"context"
	"fmt"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/workpull/internal/core"
)

// Tuning is what of a producer endpoint can change while it runs. Every field
// counts, zero too.
type Tuning struct {
	// RetryInterval is that of WithReliableRetryInterval.
	RetryInterval time.Duration
	// StoreAhead is that of WithReliableStoreAhead, in jobs.
	StoreAhead int
	// MaxAttempts and Backoff are those of WithReliableRetryPolicy, MaxBackoff
	// that of WithReliableMaxBackoff.
	MaxAttempts         int
	Backoff, MaxBackoff time.Duration
	// JobTimeout is that of WithReliableJobTimeout. A job that a worker has received keeps its time-out.
	JobTimeout time.Duration
	// RateLimit is that of WithReliableRateLimit, and GroupConcurrency that of WithReliableGroupConcurrency.
	// A lower limit stops no running job.
	RateLimit        RateLimit
	GroupConcurrency int
	// CircuitBreaker is that of WithReliableCircuitBreaker. Turning it off closes it.
	CircuitBreaker CircuitBreaker
	// Lanes is the table of WithReliableLanes. Nil changes nothing.
	Lanes *lanes.Table
	// Periodic has the entries of WithReliablePeriodic. Nil changes nothing.
	Periodic *[]PeriodicEntry
}

// Tune changes settings of a producer endpoint and returns when they are in force.
// Its jobs stay. A job that waits for its backoff is due when it was, a dead letter
// stays one, and fewer attempts hold for the next failure of a job. They hold for a
// controller that ReSpawn makes, too. An endpoint that was stopped and is spawned again,
// here or on another member, has the options that Spawn got.
//
// The error is an *OptionError for a value that the option of that name refuses.
func Tune(ctx context.Context, producer *actor.PID, t Tuning) error {
	var s spec
	err := apply(&s, []ProducerOption{
		WithReliableRetryInterval(t.RetryInterval), WithReliableStoreAhead(t.StoreAhead),
		WithReliableRetryPolicy(t.MaxAttempts, t.Backoff), WithReliableMaxBackoff(t.MaxBackoff), WithReliableJobTimeout(t.JobTimeout),
		WithReliableRateLimit(t.RateLimit), WithReliableGroupConcurrency(t.GroupConcurrency), WithReliableCircuitBreaker(t.CircuitBreaker),
	})
	if err == nil && t.Periodic != nil {
		err = WithReliablePeriodic(*t.Periodic...)(&s)
	}
	if e, ok := endpointOf(producer); err == nil && ok && len(s.producer.Periodic) > 0 && e.spec.plainQueue() {
		err = ErrPeriodicUnsupported
	}
	if err == nil {
		done := make(chan struct{})
		_, err = ask(ctx, producer, producerRole, &tune{done: done, Tuning: core.Tuning{
			RetryInterval: t.RetryInterval, StoreAhead: t.StoreAhead,
			MaxAttempts: t.MaxAttempts, FirstBackoff: t.Backoff, LastBackoff: t.MaxBackoff, JobTimeout: t.JobTimeout,
			RateLimit: t.RateLimit, GroupConcurrency: t.GroupConcurrency, Breaker: s.producer.Breaker, Lanes: t.Lanes, Periodic: s.producer.Periodic,
		}}, done)
	}
	if err != nil {
		return fmt.Errorf("tune the endpoint: %w", err)
	}
	return nil
}

// tune has the controller go on with other settings. The endpoint keeps them for a
// controller that follows.
func (c *producerController) tune(now time.Duration, m *tune) {
	c.endpoint.mu.Lock()
	if earlier := c.endpoint.tuned; earlier != nil { // nil in this one must not undo it
		kept := m.Over(earlier.Over(core.ProducerConfig{}))
		m.Lanes, m.Periodic = kept.Lanes, kept.Periodic
	}
	c.endpoint.tuned = &m.Tuning
	c.endpoint.mu.Unlock()
	c.core.Tune(now, m.Tuning)
	c.arm()
	close(m.done)
}

// producerConfig returns the settings for the next controller.
func (e *endpoint) producerConfig() core.ProducerConfig {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.tuned != nil {
		return e.tuned.Over(e.spec.producer)
	}
	return e.spec.producer
}
