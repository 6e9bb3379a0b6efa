package workpull

import (
	"time"

	"github.com/workpull/operator/job"
)

// WithReliableJobTimeout bounds each attempt of a job that has no time-out among its own options. See
// Delivery.Deadline. Zero is no time-out, which is the default.
func WithReliableJobTimeout(timeout time.Duration) ProducerOption {
	return func(s *spec) error {
		if timeout < 0 || timeout > job.MaxTimeout {
			return &OptionError{Option: "WithReliableJobTimeout", Got: timeout.String(), Want: "zero to " + job.Duration(job.MaxTimeout).String()}
		}
		s.producer.JobTimeout = timeout
		return nil
	}
}

// Deadline returns when the attempt times out, if it has a time-out. The worker actor must then stop the
// job, and answer with Rejected. A rejection after the deadline gets a reason such as "timed out
// after 30s". If its own reason begins with "timed out; ", the rest is appended. Any other answer
// counts as usual. The worker gets no job until it has answered.
func (m *Delivery) Deadline() (deadline time.Time, ok bool) {
	if m.deadline == nil {
		return time.Time{}, false
	}
	return *m.deadline, true
}

// deadline returns the deadline of the running job, or nil.
func (c *consumerController) deadline() *time.Time {
	if at, ok := c.core.Deadline(); ok {
		return new(c.node.origin.Add(at))
	}
	return nil
}
