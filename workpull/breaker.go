package workpull

import (
	"fmt"

	"github.com/workpull/operator/workpull/internal/core"
)

// CircuitBreaker says when failures count as an outage. The zero value turns the breaker off.
type CircuitBreaker struct {
	// FailedJobs is the number of different jobs that must fail with no success in between. It is at least 2.
	FailedJobs int
}

// WithReliableCircuitBreaker slows the retries of an outage. Once the breaker has tripped, a job that keeps failing waits
// beyond its backoff, so it uses up fewer attempts. A few such jobs run as probes, and a confirmed job releases them all.
// The breaker adds no run, and never holds back a job's first three attempts.
func WithReliableCircuitBreaker(b CircuitBreaker) ProducerOption {
	return func(s *spec) error {
		if b.FailedJobs != 0 && b.FailedJobs < 2 {
			return &OptionError{Option: "WithReliableCircuitBreaker", Got: fmt.Sprintf("%d jobs", b.FailedJobs), Want: "at least 2 jobs"}
		}
		s.producer.Breaker = core.Breaker{Jobs: b.FailedJobs}
		return nil
	}
}
