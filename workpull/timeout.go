package workpull

import (
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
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
// after 30s". Any other answer counts as usual. The worker gets no job until it has answered.
func (m *Delivery) Deadline() (deadline time.Time, ok bool) { return m.deadline, !m.deadline.IsZero() }

// deadline returns the deadline of the running job, or the zero time.
func (c *consumerController) deadline() time.Time {
	if at, ok := c.core.Deadline(); ok {
		return c.node.origin.Add(at)
	}
	return time.Time{}
}

// timeoutWarningInterval is the least time between two warnings about workers that ignore time-outs.
const timeoutWarningInterval = time.Minute

// warnOfIgnoredTimeout logs that a job with a time-out goes to a worker which does not know time-outs.
func (c *producerController) warnOfIgnoredTimeout(to *carrier, d *core.Delivery) {
	if time.Since(c.timeoutWarned) < timeoutWarningInterval {
		return
	}
	c.timeoutWarned = time.Now()
	c.node.system.Logger().Warnf("%s: worker %s is v0.2.0 or older, and ignores the time-out of job %.200q; upgrade the worker",
		c.endpoint.spec.name, to.ignoresTimeouts, d.ID)
}
