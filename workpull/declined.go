package workpull

import (
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/codec"
	"github.com/workpull/operator/workpull/internal/core"
)

// MinSnooze and MaxSnooze bound the time for which a job can be snoozed.
const (
	MinSnooze = core.MinSnooze
	MaxSnooze = core.MaxSnooze
)

// Snoozed postpones the job of a Delivery. No attempt is charged, so a job can be
// snoozed any number of times.
type Snoozed struct {
	outcome
	after time.Duration
	log   string
	moved bool
}

// NewSnoozed snoozes delivery. A time outside MinSnooze and MaxSnooze is replaced by the
// nearer bound. The error is a *MessageError when delivery was not received from a controller.
func NewSnoozed(delivery *Delivery, after time.Duration) (*Snoozed, error) {
	o, err := outcomeOf("Snoozed", delivery)
	if err != nil {
		return nil, err
	}
	return &Snoozed{outcome: o, after: min(max(after, MinSnooze), MaxSnooze)}, nil
}

// WithLog is like Rejected.WithLog. It is meant for the snooze with which a worker gives up a canceled job.
func (m *Snoozed) WithLog(log string) *Snoozed {
	with := *m
	with.log = codec.CutLog(log)
	return &with
}

// NewSnoozedForMaxBackoff is like NewSnoozed. The time is the longest backoff of the
// producer, which a worker does not know, but at most a minute.
func NewSnoozedForMaxBackoff(delivery *Delivery) (*Snoozed, error) {
	o, err := outcomeOf("Snoozed", delivery)
	if err != nil {
		return nil, err
	}
	return &Snoozed{outcome: o}, nil
}

// MessageID of the job.
func (m *Snoozed) MessageID() string { return m.id }

// After is the time until the job is due again. It is 0 if the producer chooses it.
func (m *Snoozed) After() time.Duration { return m.after }

// ProtoReflect implements proto.Message.
func (m *Snoozed) ProtoReflect() protoreflect.Message { return m.shadow("Snoozed", "").ProtoReflect() }

// Dead reports that the job of a Delivery cannot succeed. The attempt is charged, and the
// job becomes a dead letter at once.
type Dead struct {
	outcome
	reason, log string
	drop        job.Detail
}

// NewDead gives up on delivery. A reason longer than 1 KiB is cut. The error is a
// *MessageError when delivery was not received from a controller.
func NewDead(delivery *Delivery, reason string) (*Dead, error) {
	o, err := outcomeOf("Dead", delivery)
	if err != nil {
		return nil, err
	}
	return &Dead{outcome: o, reason: codec.Cut(reason)}, nil
}

// MessageID of the job.
func (m *Dead) MessageID() string { return m.id }

// WithLog is like Rejected.WithLog.
func (m *Dead) WithLog(log string) *Dead {
	with := *m
	with.log = codec.CutLog(log)
	return &with
}

// WithDrop returns a copy whose job is dropped, and not kept as a dead letter. With job.Failed, the attempt counts as
// a failure that the handler has dealt with. With job.Canceled it does not count. Any other detail has no effect.
func (m *Dead) WithDrop(detail job.Detail) *Dead {
	with := *m
	if detail == job.Failed || detail == job.Canceled {
		with.drop = detail
	}
	return &with
}

// Reason why the job cannot succeed.
func (m *Dead) Reason() string { return m.reason }

// ProtoReflect implements proto.Message.
func (m *Dead) ProtoReflect() protoreflect.Message { return m.shadow("Dead", m.reason).ProtoReflect() }
