package codec

import (
	"math"
	"time"

	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/wire"
)

// decodeAge bounds a time that has passed by a year, so that no sum of times overflows.
func decodeAge(nanos int64) time.Duration { return min(max(0, time.Duration(nanos)), 365*24*time.Hour) }

// encodeHeld is the wire form of an attempt, nil for none.
func encodeHeld(h *core.HeldAttempt) *wire.Held {
	if h == nil {
		return nil
	}
	return &wire.Held{MessageId: h.ID, Epoch: h.Epoch, Token: h.Token, StoreSequence: h.StoreSequence, Attempt: h.Attempt, Revision: int64(h.Revision)}
}

// decodeHeld drops an attempt without an epoch.
func decodeHeld(m *wire.Held) *core.HeldAttempt {
	h, ok := decodeAttempt(m)
	if !ok || h.Epoch == 0 {
		return nil
	}
	return &h
}

// decodeAttempt drops an attempt that no producer can have dispatched. Its numbers must have room to rise.
func decodeAttempt(m *wire.Held) (core.HeldAttempt, bool) {
	h := core.HeldAttempt{
		ID: m.GetMessageId(), Epoch: m.GetEpoch(), Token: m.GetToken(), StoreSequence: m.GetStoreSequence(),
		Attempt: m.GetAttempt(), Revision: core.Revision(m.GetRevision()),
	}
	return h, h.ID != "" && h.Token != 0 && h.Attempt < math.MaxInt32 && h.Revision < math.MaxInt64
}

// EncodeLate is the wire form of a late outcome that is sent at the time now.
func EncodeLate(now time.Duration, o *core.Outcome) *wire.Late {
	if o.Declined == nil {
		return &wire.Late{Session: o.Session, MessageId: o.ID, Epoch: o.Epoch, Token: o.Token, StoreSequence: o.StoreSequence, Result: EncodeResult(o.Result)}
	}
	x := encodeException(*o.Declined)
	x.Sequence = 0
	return &wire.Late{Session: o.Session, Declined: &wire.Declined{Held: encodeHeld(&o.HeldAttempt), Exception: x, AgeNanos: int64(now - o.Ended)}}
}

// DecodeLate returns the late outcome that has arrived at the time now. It drops one of an unknown kind.
func DecodeLate(now time.Duration, m *wire.Late) (*core.Outcome, bool) {
	d := m.GetDeclined()
	if d == nil {
		h := core.HeldAttempt{ID: m.GetMessageId(), Epoch: m.GetEpoch(), Token: m.GetToken(), StoreSequence: m.GetStoreSequence()}
		return &core.Outcome{HeldAttempt: h, Session: m.GetSession(), Result: DecodeResult(m.GetResult()), Ended: now}, true
	}
	h, ok := decodeAttempt(d.GetHeld())
	x, known := decodeException(d.GetException())
	return &core.Outcome{HeldAttempt: h, Session: m.GetSession(), Declined: &x, Ended: now - decodeAge(d.GetAgeNanos())}, ok && known
}
