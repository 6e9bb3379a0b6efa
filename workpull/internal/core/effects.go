package core

import (
	"errors"
	"fmt"
)

// effects is what a controller asks its caller to do. The parts of a controller add to one list, so the order is kept.
type effects struct{ pending, taken []Effect }

func (e *effects) add(effect Effect) { e.pending = append(e.pending, effect) }

// take returns the pending effects, and forgets them. The slice is valid until the next call.
func (e *effects) take() []Effect {
	clear(e.taken)
	e.pending, e.taken = e.taken[:0], e.pending
	return e.taken
}

// Kind says what an Effect asks for.
type Kind uint8

// Effects of the producer controller. Each comment says what the caller must do. Parentheses list the fields of the
// Effect that are set.
const (
	// RequestNext: tell the producer actor that a job is wanted
	// (Session, Token).
	RequestNext Kind = iota + 1
	// Stored: tell the producer actor that its job is stored
	// (Session, Token, Job, Known, KeyLinks).
	Stored
	// DeliveryConfirmed: tell the producer actor that a worker did Job.
	DeliveryConfirmed
	// Verify: find out whether Registration, sent by Peer, is genuine, and
	// call Verified with the answer.
	Verify
	// Probe: find out whether the controller at Peer still lives in the
	// incarnation of Registration, and call Probed with Binding and the answer.
	Probe
	// RegisterAck: send the acknowledgement to Peer (Session, Binding, Grant).
	RegisterAck
	// Bound: a binding has begun, so watch the controller at Peer. Unbound: a binding has ended, so stop watching that
	// controller and discard the messages that wait to be sent to it (Binding, Reason). In an Unbound, Sequence is the
	// number of jobs that the binding held.
	Bound
	Unbound
	// Dispatch: send Delivery to Peer as Sequence of Binding.
	Dispatch
	// Recall: ask Peer to return Sequence of Binding unless it has started (Session, Binding, Sequence).
	Recall
	// SetRecall: call RecallDue after RecallDelay.
	SetRecall
	// ControlAck: tell Peer that its control messages up to the number Control have arrived (Session, Binding,
	// Control).
	ControlAck
	// DeadLettered: report that Job has become a dead letter.
	DeadLettered
	// Load: load the queue and call Loaded (Session, Operation.Number). If Operation.Epoch is not 0, load the queue
	// only if it still has that epoch.
	Load
	// Commit: have the queue carry Operation out and call Committed.
	Commit
	// Fetch: read payloads from the queue and call Fetched.
	Fetch
	// Save: have the queue store the progress of jobs and call Committed.
	Save
	// Restarted: the controller has restarted under Session, and its old timer is stale.
	Restarted
	// Failed: publish a terminal failure (Stage, Err) and stop the controller.
	Failed
	// Cancel: like Recall, and ask Peer to stop the job if it has started.
	Cancel
	// DeliveryCanceled: tell the producer actor that the canceled Job was dropped.
	DeliveryCanceled
	// Finished: report that Job was confirmed or dropped, with its record in Ended. It needs Local.ReportsFinished.
	Finished
	// SetAlarm: call AlarmDue at the time that Alarm returns. This replaces any earlier alarm.
	SetAlarm
	// IllegalChange: log that a job changed its state in a way that is not allowed. Reason describes it.
	IllegalChange
	// ReadTags: answer Operation.Read from the queue's records, and call TagsRead.
	ReadTags
	// RestartWorker: have the process of Registration restart, unless its jobs need longer to end than the duration in
	// Sequence. It needs Local.Restarts.
	RestartWorker
)

// Effects of the consumer controller.
const (
	// Resolve: find the producer's controller and call Resolved.
	Resolve Kind = iota + 64
	// SendRegister: send Registration to Peer.
	SendRegister
	// SendControl: send Message to Peer.
	SendControl
	// Deliver: send Delivery to the worker actor (Session, Binding).
	Deliver
	// SetFlush: call Flush within FlushDelay.
	SetFlush
	// SendLate: tell Peer the Outcome of an attempt whose binding has ended.
	SendLate
	// Drained: the worker holds no job any more, and may end.
	Drained
	// Interrupt: tell the worker actor that its Delivery was canceled (Session, Binding).
	Interrupt
)

// Effect is one thing that the caller has to do. Which fields are set depends
// on Kind; it is kept small, since several are made for each job.
type Effect struct {
	Kind Kind
	// Known is set in a Stored effect if the job existed before this submission.
	Known    bool
	Peer     Peer
	Session  uint64
	Binding  uint64
	Token    uint64
	Sequence uint64
	Control  uint64
	Job      *Job
	Ended    *Ended
	// Link is set in everything that is sent on a binding.
	Link         *Link
	Delivery     *Delivery
	Outcome      *Outcome
	Message      *Control
	Operation    *QueueOperation
	Registration *Registration
	Reason       Reason
	KeyLinks     *KeyLinks // nil if both are empty
	*Grant
	*Terminal
}

// KeyLinks has the ids of earlier jobs with the unique key of a new job: one that it has replaced, and one that is still unfinished.
type KeyLinks struct{ Replaced, Kept string }

// Link holds the caller's own data for a binding, so that the caller need not look the data up for each job. A Link
// lives as long as its binding.
type Link struct{ Carrier any }

// Terminal is a failure that ends the controller.
type Terminal struct {
	Stage Stage
	Err   error
}

// Stage names where a terminal failure happened.
type Stage string

// Stages of a terminal failure.
const (
	StageLoad     Stage = "load"
	StageStore    Stage = "store"
	StageAccept   Stage = "accept"
	StageConfirm  Stage = "confirm"
	StageProtocol Stage = "protocol"
)

// Reason says why a binding ended.
type Reason string

// Reasons for the end of a binding.
const (
	ReasonReplaced Reason = "replaced"
	ReasonIllegal  Reason = "illegal control message"
	ReasonStopped  Reason = "worker stopped"
	ReasonGone     Reason = "worker gone"
	ReasonPodEnded Reason = "pod ended"
	ReasonLease    Reason = "lease expired"
	ReasonDrained  Reason = "drained"
	ReasonProducer Reason = "producer stopped"
)

// ProbeResult is what a probe of a worker's controller found.
type ProbeResult uint8

// Results of a probe.
const (
	// Unknown: no answer came within the deadline. The lease decides, unless the worker's pod has ended.
	Unknown ProbeResult = iota
	// Alive: the controller lives in that incarnation.
	Alive
	// Gone: the node refused the connection, or answers that no such
	// controller lives there.
	Gone
	// Skipped: too many probes run already, so the worker was not asked.
	Skipped
)

// ErrExhausted ends a controller whose sequence numbers are used up.
var ErrExhausted = errors.New("sequence numbers are exhausted")

// ProtocolError is a violation by the producer actor; it ends the controller.
type ProtocolError struct{ What string }

func (e *ProtocolError) Error() string { return "protocol violation: " + e.What }

func violation(format string, args ...any) error {
	return &ProtocolError{What: fmt.Sprintf(format, args...)}
}
