// Package core holds the two controllers of the work-pulling pattern as pure
// state machines: no goroutine, clock, I/O, randomness or actor type inside.
//
// Each event is a method that takes the time and the event's data. It appends effects to a list. The
// caller gets that list with Take, and carries the effects out in order. Random values (sessions,
// binding ids, incarnations) come in with the events. Time is a monotonic duration since an origin
// that the caller chooses. Neither machine is safe for concurrent use.
package core

import (
	"errors"
	"fmt"
	"time"
)

// Limits of the protocol.
const (
	// MaxWindow is the largest flow-control window and the furthest that a
	// worker may ask beyond what it has confirmed, in jobs (rules 35, 73).
	MaxWindow = 10_000
	// FlushDelay is how long a confirmation may wait to be sent with others (rule 83).
	FlushDelay = 5 * time.Millisecond
	// RecallDelay is how long a worker must be idle, and how long the job before a buffered one must have
	// run, until the buffered one is recalled (B4). It keeps short jobs from being moved between workers.
	// A worker with very short jobs gets more patience.
	RecallDelay = 2 * time.Millisecond
	// DefaultLease is how long a worker's controller may be silent before it
	// loses its binding (B5).
	DefaultLease = 15 * time.Second
	// MinSnooze and MaxSnooze bound the time for which a worker can snooze a job.
	MinSnooze = time.Second
	MaxSnooze = 24 * time.Hour
)

// Peer is the address of a controller as its transport writes it. It is empty if there is none.
type Peer string

// Payload is a job's encoded message: a snapshot that the controller owns and
// nobody changes (rule 10).
type Payload struct {
	TypeURL string
	Value   []byte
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

// Kind tells what an Effect asks for.
type Kind uint8

// Effects of the producer controller.
const (
	// RequestNext: tell the producer actor that a job is wanted
	// (Session, Token).
	RequestNext Kind = iota + 1
	// Stored: tell the producer actor that its job is stored
	// (Session, Token, Job, Known).
	Stored
	// DeliveryConfirmed: tell the producer actor that a worker did Job.
	DeliveryConfirmed
	// Verify: find out whether Registration, sent by Peer, is genuine, and
	// call Verified with the answer (rules 22-26).
	Verify
	// Probe: find out whether the controller at Peer still lives in the
	// incarnation of Registration, and call Probed with Binding and the answer.
	Probe
	// RegisterAck: send the acknowledgement to Peer (Session, Binding, Grant).
	RegisterAck
	// Bound and Unbound: a binding began or ended: watch, or stop watching,
	// the controller at Peer; on Unbound drop its outbox (Binding, Reason,
	// and as Sequence the number of jobs that it held).
	Bound
	Unbound
	// Dispatch: send Delivery to Peer as Sequence of Binding.
	Dispatch
	// Recall: ask Peer to return Sequence of Binding unless it has started (Session, Binding, Sequence).
	Recall
	// SetRecall: call RecallDue after RecallDelay.
	SetRecall
	// ControlAck: send the acknowledgement of control message Control to Peer
	// (Session, Binding, Control).
	ControlAck
	// DeadLettered: report that Job has become a dead letter.
	DeadLettered
	// Load: load the queue and call Loaded (Session, Operation.Number); with an
	// Operation.Epoch, only if the queue is still in it (B16).
	Load
	// Commit: have the queue carry Operation out and call Committed.
	Commit
	// Fetch: read payloads from the queue and call Fetched.
	Fetch
	// Save: have the queue keep the progress of jobs and call Committed.
	Save
	// Restarted: the controller has restarted under Session, and its old timer is stale.
	Restarted
	// Failed: publish a terminal failure (Stage, Err) and stop the controller.
	Failed
	// Cancel: like Recall, and ask Peer to stop the job if it has started.
	Cancel
	// DeliveryCanceled: tell the producer actor that the canceled Job was dropped.
	DeliveryCanceled
	// Finished: report that Job was confirmed or dropped. It needs Local.ReportsFinished.
	Finished
	// SetAlarm: call AlarmDue at the time that Alarm returns, in place of any other time.
	SetAlarm
	// IllegalChange: log that a job changed its state in a way that is not allowed. Reason describes it.
	IllegalChange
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
	// Drained: nothing is held any more; the worker may end.
	Drained
	// Interrupt: tell the worker actor that its Delivery was canceled (Session, Binding).
	Interrupt
)

// Effect is one thing that the caller has to do. Which fields are set depends
// on Kind; it is kept small, since several are made for each job.
type Effect struct {
	Kind Kind
	// Known reports that the job of a Stored existed before it was produced.
	Known    bool
	Peer     Peer
	Session  uint64
	Binding  uint64
	Token    uint64
	Sequence uint64
	Control  uint64
	Job      *Job
	// Link is set in everything that is sent on a binding.
	Link         *Link
	Delivery     *Delivery
	Outcome      *Outcome
	Message      *Control
	Operation    *QueueOperation
	Registration *Registration
	Reason       Reason
	*Grant
	*Terminal
}

// Link is the caller's data for a binding, so that it need not look that up for each job. It lives as
// long as the binding.
type Link struct{ Carrier any }

// Grant is the answer to a registration.
type Grant struct {
	Confirmed uint64
	Nonce     uint64
	Lease     time.Duration
	Retired   bool
	// Epoch of the producer's queue, 0 without one (B6).
	Epoch uint64
	// Adopted is the attempt that continues as the binding's first sequence, or nil (B15).
	Adopted *HeldAttempt
	// Snoozes reports whether the producer knows the exceptions Snoozed and Dead.
	Snoozes bool
	// Announces is that of the ProducerConfig.
	Announces bool
	// Stalled is how long the queue has stored nothing while outcomes wait for it.
	Stalled time.Duration
}

// Terminal is a failure that ends the controller.
type Terminal struct {
	Stage Stage
	Err   error
}

// Registration describes a consumer controller to its producer.
type Registration struct {
	// Producer is the name of the producer endpoint it follows.
	Producer string
	// Endpoint is the name of its worker endpoint.
	Endpoint string
	// Identity of the worker endpoint; one binding each (rule 27).
	Identity string
	// Incarnation is drawn at each start of the consumer controller.
	Incarnation string
	// Nonce counts the registrations of one incarnation from 1.
	Nonce uint64
	// Draining workers take no more jobs.
	Draining bool
	// RetiredBy is the session of the producer that retired the worker, which
	// the worker remembers for the sessions that follow (B13); 0 is none.
	RetiredBy uint64
	// Host is the host:port of the worker's actor system; empty when local.
	Host string
	// Held is the attempt that the worker runs, if it runs any (B15).
	Held *HeldAttempt
	// Occupied tells that the worker runs a job. Held names it only if a queue has it.
	Occupied bool
	// RunningID is the MessageID of that job. Older workers leave it empty.
	RunningID string
	// Weight orders workers for packed dispatch; the greatest comes first.
	Weight uint32
	// Done counts the jobs that the worker has finished under earlier registrations.
	Done uint64
	// IgnoresTimeouts is set for a worker that is older than time-outs.
	IgnoresTimeouts bool
}

// ControlKind is the kind of a Control message.
type ControlKind uint8

// Kinds of Control messages.
const (
	// Request replaces the granted demand.
	Request ControlKind = iota + 1
	// Ack confirms only.
	Ack
	// Drain returns the jobs above KeepUpTo, and takes no more.
	Drain
	// Stop ends the binding: the controller ends, whatever the worker runs.
	Stop
)

// Control is a message from a consumer controller to its producer controller.
type Control struct {
	Session   uint64
	Binding   uint64
	Nonce     uint64
	Number    uint64
	Kind      ControlKind
	Confirmed uint64
	// Started is the highest sequence that the worker was given or that is
	// done.
	Started uint64
	// Announce is set if the worker waits for the acknowledgement before it starts the job of Started.
	Announce bool
	// Occupied tells that the worker still runs a job that it was given through
	// another binding.
	Occupied bool
	// RequestedUpTo is set in a Request.
	RequestedUpTo uint64
	// ViaTimeout asks to resend what Received lacks.
	ViaTimeout bool
	// Received lists sequences above Confirmed, as closed intervals.
	Received []Range
	// KeepUpTo is set in a Drain.
	KeepUpTo uint64
	// Exceptions that are not acknowledged yet.
	Exceptions []Exception
	// Results of confirmed sequences that are not acknowledged yet, in ascending order.
	Results []SequenceResult
}

// Range is the closed interval [First, Last] of sequences.
type Range struct{ First, Last uint64 }

// ExceptionKind tells why a worker did not do a sequence.
type ExceptionKind uint8

// Kinds of exceptions.
const (
	// Rejected: the worker actor refused it, or it could not be decoded (B3).
	Rejected ExceptionKind = iota + 1
	// Recalled: it had not started when it was recalled (B4).
	Recalled
	// Snoozed: the job is due again after Exception.After. No attempt is charged.
	Snoozed
	// Dead: the job cannot succeed, and becomes a dead letter at once.
	Dead
)

// Exception is a sequence that the worker did not do; a cumulative
// confirmation does not cover it (rule 37).
type Exception struct {
	Sequence uint64
	Kind     ExceptionKind
	Reason   string
	After    time.Duration // of a snooze; 0 means the longest backoff
	// Unanswered marks a rejection of a job whose process gave no answer. A job in another
	// slot may be the cause.
	Unanswered bool
}

// Delivery is a job under its binding's sequence, as a consumer controller
// receives it. One value may be read by several goroutines.
type Delivery struct {
	Sequence uint64
	ID       string
	// Token numbers every dispatch of a session, and Epoch the sessions of a queue, 0 without one (B6).
	Token uint64
	Epoch uint64
	// StoreSequence and Revision are those of the job.
	StoreSequence uint64
	Revision      Revision
	Payload       Payload
	// Timeout bounds the attempt; 0 is none.
	Timeout time.Duration
	// ResultLimit bounds the body of the result, in bytes. With 0, the producer keeps no result.
	ResultLimit int
	// Attempt counts charged attempts, from 1. It shares a word of memory with the flags.
	Attempt uint32
	// Skip tells that there is nothing under this sequence (any more).
	Skip bool
	// Announce is set if the start must be announced and acknowledged before the worker actor gets the
	// job. The producer then knows for certain whether it ran (B3).
	Announce bool
}

// Reason tells why a binding ended (rule 46).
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
	// Unknown: no answer within the deadline. The lease decides, unless the worker's pod has ended.
	Unknown ProbeResult = iota
	// Alive: the controller lives in that incarnation.
	Alive
	// Gone: the node refused the connection, or answers that no such
	// controller lives there.
	Gone
	// Skipped: too many probes run already, so the worker was not asked.
	Skipped
)

// ErrExhausted ends a controller whose sequence numbers are used up (rule 19).
var ErrExhausted = errors.New("sequence numbers are exhausted")

// ProtocolError is a violation by the producer actor; it ends the controller
// (rules 9, 15).
type ProtocolError struct{ What string }

func (e *ProtocolError) Error() string { return "protocol violation: " + e.What }

func violation(format string, args ...any) error {
	return &ProtocolError{What: fmt.Sprintf(format, args...)}
}
