package core

import (
	"time"

	"github.com/workpull/operator/job"
)

// Limits of the protocol.
const (
	// MaxWindow is the largest flow-control window, in jobs. A worker may ask for at most this many sequences beyond
	// the last one that it has confirmed.
	MaxWindow = 10_000
	// FlushDelay is how long a confirmation may wait to be sent with others.
	FlushDelay = 5 * time.Millisecond
	// RecallDelay is how long a worker must show no progress before its buffered jobs may be recalled for another
	// worker. The delay keeps short jobs from being moved between workers. A worker with very short jobs is given
	// longer.
	RecallDelay = 2 * time.Millisecond
	// DefaultLease is how long a worker's controller may be silent before it
	// loses its binding.
	DefaultLease = 15 * time.Second
	// MinSnooze and MaxSnooze bound the time for which a worker can snooze a job.
	MinSnooze = time.Second
	MaxSnooze = 24 * time.Hour
)

// Peer is the address of a controller as its transport writes it. It is empty if there is none.
type Peer string

// Payload is a job's encoded message. The controller owns it, and it must not be changed.
type Payload struct {
	TypeURL string
	Value   []byte
}

// Registration describes a consumer controller to its producer.
type Registration struct {
	// Producer is the name of the producer endpoint from which the worker wants jobs.
	Producer string
	// Endpoint is the name of its worker endpoint.
	Endpoint string
	// Identity names the worker endpoint. An identity has at most one binding.
	Identity string
	// Incarnation is a random value that changes each time the consumer controller starts or resumes after a drain.
	Incarnation string
	// Nonce numbers the registrations of one incarnation. It counts up from ConsumerConfig.FirstNonce.
	Nonce uint64
	// Draining workers take no more jobs.
	Draining bool
	// Unavailable is set if the drain is a pause, after which the worker takes jobs again.
	Unavailable bool
	// RetiredBy is the session of the producer that retired the worker, or 0. The worker
	// remembers it, so that it stays retired when the producer restarts.
	RetiredBy uint64
	// Host is the host:port of the worker's actor system; empty when local.
	Host string
	// Held is the attempt that the worker runs, if it runs any.
	Held *HeldAttempt
	// Occupied is set if the worker runs a job. Held names that job only if it came from a durable queue.
	Occupied bool
	// RunningID is the MessageID of that job.
	RunningID string
	// Weight orders workers for packed dispatch; the greatest comes first.
	Weight uint32
	// Pool is the name of the worker's pool, or "" while that is not known. The producer's caller sets it.
	Pool string
	// Done counts the jobs that the worker has finished under earlier registrations.
	Done uint64
}

// Grant is the answer to a registration.
type Grant struct {
	Confirmed uint64
	Nonce     uint64
	Lease     time.Duration
	Retired   bool
	// Epoch of the producer's queue, 0 without one.
	Epoch uint64
	// Adopted is the attempt that continues as the binding's first sequence, or nil.
	Adopted *HeldAttempt
	// Announces repeats ProducerConfig.Announces.
	Announces bool
	// Stalled is how long the oldest outcome has waited for the queue. Workers remember theirs for that much longer.
	Stalled time.Duration
	// Stored is the sequence up to which the queue has every outcome of the binding.
	Stored uint64
	// Checkpoints is set by a producer that keeps them.
	Checkpoints bool
}

// ControlKind is the kind of a Control message.
type ControlKind uint8

// Kinds of Control messages.
const (
	// Request confirms jobs and asks for more. Its RequestedUpTo replaces the worker's earlier demand.
	Request ControlKind = iota + 1
	// Ack confirms jobs and leaves the worker's demand unchanged.
	Ack
	// Drain returns the jobs whose sequences are above KeepUpTo. The worker takes no more jobs.
	Drain
	// Stop ends the binding, because the consumer controller is stopping. The worker may still run a job.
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
	// Started is the highest sequence that the worker actor has been given, or that is done.
	Started uint64
	// Announce is set if the worker waits for the acknowledgement before it starts the job of Started.
	Announce bool
	// Occupied is set if the worker still runs a job that it was given through
	// another binding.
	Occupied bool
	// RequestedUpTo is set in a Request.
	RequestedUpTo uint64
	// ViaTimeout asks the producer to send the unconfirmed sequences again that are not in Received.
	ViaTimeout bool
	// Received lists the sequences above Confirmed that the worker already has.
	Received []Range
	// KeepUpTo is set in a Drain.
	KeepUpTo uint64
	// Exceptions lists every exception that the producer has not acknowledged yet.
	Exceptions []Exception
	// Results lists the results that the producer has not acknowledged yet, in ascending order of their sequences.
	Results []SequenceResult
	// Progress is the handler's latest report for the sequence Started, or nil. It must not be changed.
	Progress *job.Progress
	// Checkpoint is what the handler has last saved for that sequence, or "".
	Checkpoint string
}

// Range is the closed interval [First, Last] of sequences.
type Range struct{ First, Last uint64 }

// ExceptionKind says why a worker did not complete a job.
type ExceptionKind uint8

// Kinds of exceptions.
const (
	// Rejected means that the handler has failed the job, or that the payload could not be decoded.
	Rejected ExceptionKind = iota + 1
	// Recalled means that the worker returns the job without having started it.
	Recalled
	// Snoozed means that the job is due again after Exception.After. No attempt is charged.
	Snoozed
	// Dead means that the job cannot succeed. It becomes a dead letter at once.
	Dead
)

// Exception names a job that the worker did not complete. A confirmation of later sequences does not cover it.
type Exception struct {
	Sequence uint64
	Kind     ExceptionKind
	Reason   string
	Log      string        // the end of a failed run's output
	After    time.Duration // the length of a snooze; 0 means the longest backoff
	// Unanswered is set in a rejection if the process that ran the job, such as an HTTP server, gave no answer. A job
	// in another slot may be the cause.
	Unanswered bool
	// Broken is set with Unanswered if that process lives, but must be restarted.
	Broken bool
	// Moved is set in a snooze if the job leaves at a checkpoint, and should go on at once.
	Moved bool
	// Drop is job.Failed or job.Canceled if a Dead job should be dropped with that detail, and not be kept as a dead letter.
	Drop job.Detail
	// Checkpoint is what the run has last saved, or "".
	Checkpoint string
}

// Delivery is a dispatched job as a consumer controller receives it. Several goroutines may read one value.
type Delivery struct {
	Sequence uint64
	ID       string
	// Token is the dispatch token. Epoch is the epoch of the producer's queue, or 0 without a durable queue.
	Token uint64
	Epoch uint64
	// StoreSequence and Revision are those of the job.
	StoreSequence uint64
	Revision      Revision
	Payload       Payload
	// Checkpoint is what an earlier run has saved, or "".
	Checkpoint string
	// Timeout bounds the attempt; 0 is none.
	Timeout time.Duration
	// ResultLimit bounds the body of the result, in bytes. With 0, the producer keeps no result.
	ResultLimit int
	// Unstored counts the sequences from the first whose outcome the queue may lack up to this one. 0 says nothing.
	Unstored uint64
	// Attempt is the number of this attempt, which is one more than the charged attempts. It is a uint32 so that it
	// shares a word of memory with the flags.
	Attempt uint32
	// Skip is set if the sequence has no job any more.
	Skip bool
	// Announce is set if the start must be announced and acknowledged before the worker actor gets the
	// job. The producer then knows for certain whether it ran.
	Announce bool
	// Last is set if the job has no attempt left after this one.
	Last bool
}

// HeldAttempt identifies an attempt at a worker by the epoch and the token of its dispatch.
type HeldAttempt struct {
	ID           string
	Epoch, Token uint64
	// StoreSequence identifies the job among all that were submitted under the MessageID.
	StoreSequence uint64
	// Attempt and Revision are the values that the job had at its dispatch.
	Attempt  uint32
	Revision Revision
}

// is reports whether it is the attempt of that epoch and token.
func (h *HeldAttempt) is(epoch, token uint64) bool { return h.Epoch == epoch && h.Token == token }

// of reports whether it is an attempt of the job, and not of an earlier one under the
// same MessageID.
func (h *HeldAttempt) of(j *Job) bool {
	return h.StoreSequence == 0 || h.StoreSequence == j.StoreSequence
}

// Held returns the attempt that the delivery begins.
func (d *Delivery) Held() HeldAttempt {
	return HeldAttempt{ID: d.ID, Epoch: d.Epoch, Token: d.Token, StoreSequence: d.StoreSequence, Attempt: d.Attempt, Revision: d.Revision}
}

// Outcome is how an attempt has ended.
type Outcome struct {
	HeldAttempt
	Session  uint64     // the session that dispatched the attempt
	Declined *Exception // nil for a confirmation
	Result   *Result
	// Ended is when the worker actor answered. Each controller expresses this time on its own clock.
	Ended time.Duration

	run RunID // if the producer has made the outcome from a control message, which lacks the epoch
}
