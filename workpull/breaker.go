package workpull

import (
	"fmt"
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// CircuitBreaker says when failures count as an outage. The zero value turns the breaker off.
type CircuitBreaker struct {
	// FailedJobs is the number of different jobs that must fail with no success in between. It is at least 2.
	FailedJobs int
	// MaxDuration is the longest outage that jobs outlast. After it, they use up their attempts. Zero is no limit.
	MaxDuration time.Duration
}

// WithReliableCircuitBreaker keeps jobs alive through an outage. Once the breaker has tripped, failures use up no
// attempts. If they go on for 10 s, it opens, and only a few jobs are dispatched as probes. A confirmed job closes it.
func WithReliableCircuitBreaker(b CircuitBreaker) ProducerOption {
	return func(s *spec) error {
		if b != (CircuitBreaker{}) && (b.FailedJobs < 2 || b.MaxDuration < 0) {
			return &OptionError{Option: "WithReliableCircuitBreaker", Got: fmt.Sprintf("%d jobs and %v", b.FailedJobs, b.MaxDuration), Want: "at least 2 jobs, and a duration of zero or more"}
		}
		s.producer.Breaker = core.Breaker{Jobs: b.FailedJobs, MaxDuration: b.MaxDuration}
		return nil
	}
}

// WithKind returns the same answer with a hash of the kind of work that the job is. The circuit breaker probes each
// kind, so that a failing kind does not hold up the others. The hash is not stored.
func (m *Produced) WithKind(hash uint64) *Produced {
	with := *m
	with.kind = hash
	return &with
}
