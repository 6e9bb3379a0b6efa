package workpull

import (
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// ErrOptionsUnsupported is wrapped in the error of Produced.WithOptions if the endpoint's queue cannot store options.
var ErrOptionsUnsupported = errors.New("the queue cannot store a job's options")

// WithOptions returns the same answer with options for the job. The error is a *MessageError for a value
// that is out of range. It wraps ErrOptionsUnsupported if the endpoint has a queue that would lose them.
func (m *Produced) WithOptions(options job.Options) (*Produced, error) {
	with := *m
	if with.options = nil; options == (job.Options{}) {
		return &with, nil
	}
	if err := joboption.Check(options); err != nil {
		return nil, &MessageError{Message: "Produced", Field: "options", Reason: "are invalid: " + err.Error()}
	}
	if err := m.spec.checkOptions(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrOptionsUnsupported, err)
	}
	with.options = &options
	return &with, nil
}

func (s *spec) checkOptions() error {
	if s == nil || s.queue == nil {
		return nil
	}
	if queue, ok := s.queue.(MetadataWorkQueue); ok {
		return queue.CheckMetadata()
	}
	return fmt.Errorf("%T does not implement MetadataWorkQueue", s.queue)
}

// storeRequest returns the request to store a job with its options.
func storeRequest(j *core.StoredJob) (StoreRequest, error) {
	request := StoreRequest{id: j.ID, sequence: j.Sequence, payload: ReliablePayload{j.Payload}}
	if j.Options == nil {
		return request, nil
	}
	options, err := joboption.Encode(*j.Options)
	if err != nil {
		return request, err
	}
	return request.WithOptions(options)
}

// loadOptions decodes the options of loaded jobs. Neighbours with the same options share one value.
func loadOptions(s *WorkQueueState, state *core.QueueState) error {
	var last string
	var decoded *job.Options
	for i := range s.messages {
		m := &s.messages[i]
		if m.options == "" {
			continue
		}
		if m.options != last {
			options, err := joboption.Decode(m.Options())
			if err != nil {
				return fmt.Errorf("job %q: %w: %w", m.id, err, ErrQueueConflict)
			}
			last, decoded = m.options, &options
		}
		state.Jobs[i].Options = decoded
	}
	return nil
}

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
// job, and answer with Rejected. A rejection after the deadline is charged with the reason "timed out
// after" the time-out. Any other answer counts as usual. The worker gets no job until it has answered.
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
