package core

import (
	"time"
	"unsafe"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// A million jobs can have options that differ only in the run-at time. A job therefore stores that time separately.
// Consecutive jobs of a group and a kind share one copy of the other options if these are equal.

// Receipt holds what the producer actor submitted with a job besides its payload. A loaded job has only the options.
type Receipt struct {
	Received time.Duration // 0 is unknown
	Digest   uint64
	Options  *Options // nil is none; once the job is stored, its job.Options lack RunAt and UniqueKey
	runAt    wallTime
}

func (r *Receipt) options() *job.Options {
	if r == nil || r.Options == nil {
		return nil
	}
	return &r.Options.Options
}

// keyedReceipt is the receipt of a job with a unique key. A pointer from the receipt to the key, or a key in each
// receipt, would take 16 more bytes for each of a million jobs.
type keyedReceipt struct {
	Receipt
	key        *byte
	keyLength  int32
	superseded bool // it is part of a supersededReceipt
}

// supersededReceipt is the receipt of a job that was canceled for a later one with its key.
type supersededReceipt struct {
	keyedReceipt
	successor string
}

// withKey returns a copy of a receipt that has a unique key, and perhaps a successor. Only such a receipt may have keyed options.
func (r Receipt) withKey(key, successor string) *Receipt {
	k := keyedReceipt{r, unsafe.StringData(key), int32(len(key)), successor != ""}
	if k.superseded {
		return &(&supersededReceipt{k, successor}).Receipt
	}
	return &new(k).Receipt
}

// keyed returns the result of withKey of which the receipt is a part, or nil.
func (r *Receipt) keyed() *keyedReceipt {
	if r == nil || r.Options == nil || !r.Options.keyed {
		return nil
	}
	return (*keyedReceipt)(unsafe.Pointer(r))
}

// Options never change once the controller has added what follows from them.
type Options struct {
	job.Options
	lane   *lane
	kind   *kind
	light  bool // they have only a lane, a tag and a counted kind, so the jobs that share them need no memory for them
	tagged bool // they have a tag, or wait for one
	keyed  bool // each job that shares them has a unique key
}

// NewOptions returns the options for a Receipt.
func NewOptions(o job.Options) *Options { return &Options{Options: o} }

// options returns the options with which the job was submitted, and its present run-at time.
func (j *Job) options() (o job.Options) {
	if shared := j.receipt.options(); shared != nil {
		o = *shared
		o.RunAt, o.UniqueKey = j.runAt().time(), j.uniqueKey()
	}
	return o
}

// linked reports whether the job has a unique key or a tag, or waits for a tag.
func (j *Job) linked() bool {
	return j.receipt != nil && j.receipt.Options != nil && (j.receipt.Options.keyed || j.receipt.Options.tagged)
}

func (j *Job) uniqueKey() string {
	if k := j.receipt.keyed(); k != nil {
		return unsafe.String(k.key, k.keyLength)
	}
	return ""
}

// replaced reports whether the job was dropped for a later one with its unique key.
func (j *Job) replaced() bool { return j.replacedBy() != "" }

// replacedBy returns the id of that job, or "".
func (j *Job) replacedBy() string {
	if !j.dropped {
		return ""
	}
	return j.successor()
}

// successor is replacedBy also for a job that its worker may still complete.
func (j *Job) successor() string {
	if k := j.receipt.keyed(); k != nil && k.superseded {
		return (*supersededReceipt)(unsafe.Pointer(k)).successor
	}
	return ""
}

func (j *Job) setSuccessor(id string) { j.receipt = j.receipt.withKey(j.uniqueKey(), id) }

func (j *Job) tag() string {
	if o := j.receipt.options(); o != nil {
		return o.Tag
	}
	return ""
}

// after returns the tag that the job waits for, or "".
func (j *Job) after() string {
	if o := j.receipt.options(); o != nil {
		return o.After
	}
	return ""
}

func (r *Receipt) digest() uint64 {
	if r == nil {
		return 0
	}
	return r.Digest
}

// runAt returns the job's run-at time, or 0.
func (j *Job) runAt() wallTime {
	switch {
	case j.loaded:
		return wallTime(j.storedOrRunAt)
	case j.receipt != nil:
		return j.receipt.runAt
	}
	return 0
}

// setRunAt replaces the run-at time of a job that has one.
func (j *Job) setRunAt(at wallTime) {
	if j.loaded {
		j.storedOrRunAt = int64(at)
	} else {
		j.receipt.runAt = at
	}
}

// storedAt returns when the job was stored, or 0 if it was loaded.
func (j *Job) storedAt() time.Duration {
	if j.loaded {
		return 0
	}
	return time.Duration(j.storedOrRunAt)
}

func (j *Job) deadline() wallTime {
	if o := j.receipt.options(); o != nil {
		return wallTimeOf(o.Deadline)
	}
	return 0
}

// expiry returns the time at which the job is canceled if it is in a state, or 0. A start-by time spares a dispatched job.
func (j *Job) expiry(state jobState) wallTime {
	if o := j.receipt.options(); o != nil && state != jobDispatched {
		return wallTimeOf(o.Expires())
	}
	return j.deadline()
}

// expires reports whether the job has only a limited time to start.
func (j *Job) expires() bool { return j.expiry(jobWaiting) != 0 }

func (j *Job) hasStartBy() bool {
	o := j.receipt.options()
	return o != nil && !o.StartBy.IsZero()
}

// buffers reports whether the job may wait in a busy worker's buffer. One with a unique key waits for an idle worker, so
// that it can be replaced. So does one with a start-by time, so that its dispatch is its start.
func (j *Job) buffers() bool { return j.uniqueKey() == "" && !j.hasStartBy() }

// Group returns the name of the job's group, or "".
func (j *Job) Group() string {
	if o := j.receipt.options(); o != nil {
		return o.Group
	}
	return ""
}

func (j *Job) source() string {
	if o := j.receipt.options(); o != nil {
		return o.Source
	}
	return ""
}

// turn returns the name under which the job takes turns.
func (j *Job) turn() string {
	if o := j.receipt.options(); o != nil {
		return joboption.Turn(o)
	}
	return ""
}

// priority returns the number of the job's line.
func (j *Job) priority() int {
	switch o := j.receipt.options(); {
	case o == nil:
	case o.Priority == job.High:
		return highLine
	case o.Priority == job.Low:
		return lowLine
	}
	return normalLine
}

// kind returns what the job's room in the backlog of a lane depends on.
func (j *Job) kind(lane string) admission.Kind {
	if o := j.receipt.options(); o != nil {
		return admission.Kind{Lane: lane, Group: joboption.Turn(o), Source: o.Source, Priority: o.Priority}.Normalized()
	}
	return admission.Kind{Lane: lane, Priority: job.Normal}
}

// laneName returns the name of the job's lane.
func (j *Job) laneName() string {
	if j.receipt != nil && j.receipt.Options != nil {
		return j.receipt.Options.lane.name
	}
	return job.DefaultLane
}

// shownLane returns job.Info.Lane.
func (j *Job) shownLane() string {
	if lane := j.laneName(); lane != job.DefaultLane {
		return lane
	}
	return ""
}

// kindName returns the job's kind, or "".
func (j *Job) kindName() string {
	if o := j.receipt.options(); o != nil {
		return o.Kind
	}
	return ""
}
