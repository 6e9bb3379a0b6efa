package workpull

import (
	"fmt"
	"strconv"
	"time"

	"github.com/workpull/operator/internal/report"
)

// Bounds of a RateLimit.
const (
	MaxRateJobs     = 1_000_000
	MinRateInterval = 10 * time.Millisecond
	MaxRateInterval = 24 * time.Hour
)

// RateLimit lets at most Jobs attempts start in any Interval, at all workers together. The zero value is no limit.
type RateLimit = report.RateLimit

// WithReliableRateLimit sets a rate limit. A retry counts like a first attempt. A worker that takes more than
// a second to receive a job starts it outside the limit. With a CompleteWorkQueue, the limit also
// holds across restarts. With another queue, a controller that follows another first pauses for one interval,
// but for at most a minute.
func WithReliableRateLimit(limit RateLimit) ProducerOption {
	return func(s *spec) error {
		if limit != (RateLimit{}) && (limit.Jobs < 1 || limit.Jobs > MaxRateJobs || limit.Interval < MinRateInterval || limit.Interval > MaxRateInterval) {
			return &OptionError{Option: "WithReliableRateLimit", Got: fmt.Sprintf("%d jobs in %v", limit.Jobs, limit.Interval), Want: "1 to 1000000 jobs in 10ms to 24h"}
		}
		s.producer.RateLimit = limit
		return nil
	}
}

// WithReliableGroupConcurrency bounds the jobs of each group that are at workers. See job.Options.Group. Zero is no
// limit, which is the default. The waiting jobs of a full group use store-ahead, so allow enough for the other groups.
func WithReliableGroupConcurrency(jobs int) ProducerOption {
	return func(s *spec) error {
		if jobs < 0 {
			return &OptionError{Option: "WithReliableGroupConcurrency", Got: strconv.Itoa(jobs), Want: "zero or more"}
		}
		s.producer.GroupConcurrency = jobs
		return nil
	}
}
