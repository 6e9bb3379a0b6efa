package workpull

import "github.com/workpull/operator/job"

// Checkpoint returns the JSON that an earlier run of the job has last saved, or "".
func (m *Delivery) Checkpoint() string { return m.checkpoint }

// Save replaces the job's checkpoint with some JSON. It reaches the producer after about a second, and with any answer
// other than a confirmation. A CompleteWorkQueue stores it until the job ends. The error is that of [job.CompactCheckpoint].
//
// Save reports whether the worker drains or is retired. The handler should then stop, and answer with [NewMoved].
// Any goroutine may call it. It has no effect after the Delivery was answered.
func (m *Delivery) Save(value []byte) (move bool, _ error) {
	line, err := job.CompactCheckpoint(value)
	return err == nil && m.progress != nil && m.progress.save(m.outcome, line), err
}

// NewMoved gives a job back, so that it goes on from its checkpoint at once. No attempt is charged.
// The error is a *MessageError when delivery was not received from a controller.
func NewMoved(delivery *Delivery) (*Snoozed, error) {
	m, err := NewSnoozed(delivery, MinSnooze)
	if err == nil {
		m.moved = true
	}
	return m, err
}
