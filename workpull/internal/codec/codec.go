// Package codec converts between the core's values and their wire form. What
// comes from the wire is checked here, so that the core sees only what a
// controller could have sent; what is not well-formed is dropped.
package codec

import (
	"math"
	"strings"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/wire"
)

// MinLease leaves room for three signs of life.
const MinLease = 30 * time.Millisecond

// MaxReason bounds the reason of a rejection, which is repeated until it is
// acknowledged, in bytes.
const MaxReason = 1 << 10

// Cut makes a reason valid for the wire: UTF-8 and bounded.
func Cut(reason string) string {
	if len(reason) > MaxReason {
		reason = strings.Clone(reason[:MaxReason]) // frees the rest
	}
	return strings.ToValidUTF8(reason, "")
}

// CutLog is Cut for a log, of which it keeps the end. That begins with a whole line, unless the lines are long.
func CutLog(log string) string {
	if len(log) > job.MaxLogBytes {
		log = log[len(log)-job.MaxLogBytes:]
		log = strings.Clone(log[strings.IndexByte(log[:job.MaxLogBytes/4], '\n')+1:])
	}
	return strings.ToValidUTF8(log, "")
}

// maxName bounds names and identities on the wire, in bytes.
const maxName = 1 << 10

// DecodeRegister drops a registration that lacks a name or has a huge one.
func DecodeRegister(m *wire.Register) (core.Registration, bool) {
	r := core.Registration{
		Producer: m.GetProducer(), Endpoint: m.GetEndpoint(), Identity: m.GetIdentity(),
		Incarnation: m.GetIncarnation(), Nonce: m.GetNonce(), Draining: m.GetDraining(), Host: m.GetHost(), RetiredBy: m.GetRetiredBy(), Held: decodeHeld(m.GetHeld()), Occupied: m.GetOccupied(),
		Weight: m.GetWeight(), Done: m.GetDone(), RunningID: m.GetRunningId(), Unavailable: m.GetUnavailable(),
	}
	for _, s := range []string{r.Producer, r.Endpoint, r.Identity, r.Incarnation} {
		if s == "" || len(s) > maxName {
			return core.Registration{}, false
		}
	}
	return r, r.Nonce > 0
}

// EncodeRegister is the wire form of a registration.
func EncodeRegister(r *core.Registration) *wire.Register {
	return &wire.Register{
		Producer: r.Producer, Endpoint: r.Endpoint, Identity: r.Identity,
		Incarnation: r.Incarnation, Nonce: r.Nonce, Draining: r.Draining, Host: r.Host, RetiredBy: r.RetiredBy, Held: encodeHeld(r.Held), Occupied: r.Occupied,
		Weight: r.Weight, Done: r.Done, RunningId: r.RunningID, Unavailable: r.Unavailable,
	}
}

// EncodeRegisterAck is the wire form of a RegisterAck effect.
func EncodeRegisterAck(e *core.Effect) *wire.RegisterAck {
	return &wire.RegisterAck{
		Session: e.Session, Binding: e.Binding, Confirmed: e.Confirmed, Nonce: e.Nonce, LeaseNanos: int64(e.Lease), Retired: e.Retired,
		Epoch: e.Epoch, Adopted: encodeHeld(e.Adopted), Announces: e.Announces, StalledNanos: int64(e.Stalled), Stored: e.Stored,
		Checkpoints: e.Checkpoints,
	}
}

// DecodeRegisterAck drops an answer whose sequences begin where no producer can
// have come to.
func DecodeRegisterAck(m *wire.RegisterAck) (core.Grant, bool) {
	confirmed, ok := DecodeConfirmed(m)
	return core.Grant{
		Confirmed: confirmed, Nonce: m.GetNonce(), Lease: DecodeLease(m), Retired: m.GetRetired(),
		Epoch: m.GetEpoch(), Adopted: decodeHeld(m.GetAdopted()), Announces: m.GetAnnounces(), Stalled: decodeAge(m.GetStalledNanos()),
		Stored: m.GetStored(), Checkpoints: m.GetCheckpoints(),
	}, ok
}

// DecodeLease takes a lease that makes no sense for the default.
func DecodeLease(m *wire.RegisterAck) time.Duration {
	if lease := time.Duration(m.GetLeaseNanos()); lease >= MinLease {
		return lease
	}
	return core.DefaultLease
}

// DecodeConfirmed is where the sequences of a binding begin. It drops a number
// that no producer can have come to: near the end of the numbers, sums with the
// window would wrap round.
func DecodeConfirmed(m *wire.RegisterAck) (uint64, bool) {
	return m.GetConfirmed(), m.GetConfirmed() <= math.MaxInt64
}

var kinds = map[wire.Control_Kind]core.ControlKind{
	wire.Control_KIND_REQUEST: core.Request,
	wire.Control_KIND_ACK:     core.Ack,
	wire.Control_KIND_DRAIN:   core.Drain,
	wire.Control_KIND_STOP:    core.Stop,
}

var wireKinds = map[core.ControlKind]wire.Control_Kind{
	core.Request: wire.Control_KIND_REQUEST,
	core.Ack:     wire.Control_KIND_ACK,
	core.Drain:   wire.Control_KIND_DRAIN,
	core.Stop:    wire.Control_KIND_STOP,
}

var exceptionKinds = map[wire.Exception_Kind]core.ExceptionKind{
	wire.Exception_KIND_REJECTED: core.Rejected,
	wire.Exception_KIND_RECALLED: core.Recalled,
	wire.Exception_KIND_SNOOZED:  core.Snoozed,
	wire.Exception_KIND_DEAD:     core.Dead,
}

var wireExceptionKinds = map[core.ExceptionKind]wire.Exception_Kind{
	core.Rejected: wire.Exception_KIND_REJECTED,
	core.Recalled: wire.Exception_KIND_RECALLED,
	core.Snoozed:  wire.Exception_KIND_SNOOZED,
	core.Dead:     wire.Exception_KIND_DEAD,
}

func decodeException(m *wire.Exception) (x core.Exception, known bool) {
	kind, known := exceptionKinds[m.GetKind()]
	drop := job.Detail(m.GetDrop())
	if kind != core.Dead || drop != job.Failed && drop != job.Canceled {
		drop = ""
	}
	return core.Exception{
		Drop: drop, Sequence: m.GetSequence(), Kind: kind, Reason: Cut(m.GetReason()), Log: CutLog(m.GetLog()), After: time.Duration(m.GetAfterNanos()), Unanswered: m.GetUnanswered(),
		Broken: m.GetBroken() && m.GetUnanswered(), Moved: m.GetMoved() && kind == core.Snoozed, Checkpoint: decodeCheckpoint(m.GetCheckpoint()),
	}, known
}

func encodeException(x core.Exception) *wire.Exception {
	return &wire.Exception{
		Sequence: x.Sequence, Kind: wireExceptionKinds[x.Kind], Reason: x.Reason, Log: x.Log, AfterNanos: int64(x.After),
		Unanswered: x.Unanswered, Broken: x.Broken, Moved: x.Moved, Checkpoint: x.Checkpoint, Drop: string(x.Drop),
	}
}

// DecodeControl drops a message of an unknown kind, or with ranges or results that
// are not ascending.
func DecodeControl(m *wire.Control) (*core.Control, bool) {
	kind, known := kinds[m.GetKind()]
	if !known || len(m.GetReceived()) > core.MaxWindow || len(m.GetExceptions()) > core.MaxWindow {
		return nil, false
	}
	c := &core.Control{
		Session: m.GetSession(), Binding: m.GetBinding(), Nonce: m.GetNonce(), Number: m.GetControl(),
		Kind: kind, Confirmed: m.GetConfirmed(), RequestedUpTo: m.GetRequestedUpTo(),
		ViaTimeout: m.GetViaTimeout(), KeepUpTo: m.GetKeepUpTo(), Started: m.GetStarted(), Announce: m.GetAnnounce(), Occupied: m.GetOccupied(),
		Progress: decodeProgress(m.GetProgress()), Checkpoint: decodeCheckpoint(m.GetCheckpoint()),
	}
	last := uint64(0)
	for _, r := range m.GetReceived() {
		if r.GetFirst() <= last || r.GetLast() < r.GetFirst() || r.GetLast() == math.MaxUint64 {
			return nil, false // not ascending
		}
		last = r.GetLast()
		c.Received = append(c.Received, core.Range{First: r.GetFirst(), Last: r.GetLast()})
	}
	for _, x := range m.GetExceptions() {
		decoded, known := decodeException(x)
		if !known {
			return nil, false
		}
		c.Exceptions = append(c.Exceptions, decoded)
	}
	c.Results, known = decodeResults(m.GetResults())
	return c, known
}

// EncodeControl is the wire form of a control message.
func EncodeControl(c *core.Control) *wire.Control {
	m := &wire.Control{
		Session: c.Session, Binding: c.Binding, Nonce: c.Nonce, Control: c.Number,
		Kind: wireKinds[c.Kind], Confirmed: c.Confirmed, RequestedUpTo: c.RequestedUpTo,
		ViaTimeout: c.ViaTimeout, KeepUpTo: c.KeepUpTo, Started: c.Started, Announce: c.Announce, Occupied: c.Occupied,
		Results: encodeResults(c.Results), Progress: encodeProgress(c.Progress), Checkpoint: c.Checkpoint,
	}
	for _, r := range c.Received {
		m.Received = append(m.Received, &wire.Range{First: r.First, Last: r.Last})
	}
	for _, x := range c.Exceptions {
		m.Exceptions = append(m.Exceptions, encodeException(x))
	}
	return m
}

// EncodeJob is the wire form of a delivery.
func EncodeJob(d *core.Delivery) *wire.Job {
	return &wire.Job{
		Sequence: d.Sequence, MessageId: d.ID, Attempt: d.Attempt, Token: d.Token, Skip: d.Skip, Announce: d.Announce, Epoch: d.Epoch, StoreSequence: d.StoreSequence,
		TypeUrl: d.Payload.TypeURL, Payload: d.Payload.Value, TimeoutNanos: int64(d.Timeout), ResultLimit: uint32(d.ResultLimit), Revision: int64(d.Revision),
		Last: d.Last, Unstored: d.Unstored, Checkpoint: d.Checkpoint,
	}
}

// DecodeBatch drops a batch with a job that could not have been accepted.
func DecodeBatch(m *wire.Batch) ([]*core.Delivery, bool) {
	if len(m.GetJobs()) == 0 || len(m.GetJobs()) > core.MaxWindow {
		return nil, false
	}
	jobs := make([]*core.Delivery, len(m.GetJobs()))
	values := make([]core.Delivery, len(jobs))
	for i, j := range m.GetJobs() {
		if j.GetSequence() == 0 || !j.GetSkip() && (j.GetMessageId() == "" || j.GetAttempt() == 0) {
			return nil, false
		}
		values[i] = core.Delivery{
			Sequence: j.GetSequence(), ID: j.GetMessageId(), Attempt: j.GetAttempt(), Token: j.GetToken(), Skip: j.GetSkip(), Announce: j.GetAnnounce(),
			Epoch: j.GetEpoch(), StoreSequence: j.GetStoreSequence(), Timeout: min(max(0, time.Duration(j.GetTimeoutNanos())), job.MaxTimeout),
			Payload: core.Payload{TypeURL: j.GetTypeUrl(), Value: j.GetPayload()}, ResultLimit: int(min(j.GetResultLimit(), job.MaxResultBytes)),
			Revision: core.Revision(j.GetRevision()), Last: j.GetLast(), Unstored: min(j.GetUnstored(), j.GetSequence()), Checkpoint: j.GetCheckpoint(),
		}
		jobs[i] = &values[i]
	}
	return jobs, true
}
