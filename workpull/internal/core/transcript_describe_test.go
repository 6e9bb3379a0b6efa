package core

import (
	"fmt"
	"strings"
	"time"
)

// describe writes an effect the way the transcripts show it.
func describe(e Effect) string {
	switch e.Kind {
	case RequestNext:
		return fmt.Sprintf("RequestNext token=%d", e.Token)
	case Stored:
		s := fmt.Sprintf("Stored token=%d id=%s sequence=%d", e.Token, e.Job.ID, e.Job.StoreSequence)
		if l := e.KeyLinks; l != nil {
			s = strings.TrimSuffix(strings.TrimSuffix(s+" replaced="+l.Replaced, " replaced=")+" kept="+l.Kept, " kept=")
		}
		return s
	case DeliveryConfirmed:
		return fmt.Sprintf("DeliveryConfirmed id=%s sequence=%d", e.Job.ID, e.Job.StoreSequence)
	case DeliveryCanceled:
		return fmt.Sprintf("DeliveryCanceled id=%s", e.Job.ID)
	case Cancel:
		return fmt.Sprintf("Cancel at=%s %d", e.Peer, e.Sequence)
	case Interrupt:
		return fmt.Sprintf("Interrupt %d:%s session=%d binding=%d", e.Sequence, e.Delivery.ID, e.Session, e.Binding)
	case Verify:
		return fmt.Sprintf("Verify %s", e.Peer)
	case Probe:
		return fmt.Sprintf("Probe %s binding=%d", e.Peer, e.Binding)
	case RegisterAck:
		s := fmt.Sprintf("RegisterAck to=%s binding=%d confirmed=%d nonce=%d", e.Peer, e.Binding, e.Confirmed, e.Nonce)
		if e.Retired {
			s += " retired"
		}
		if e.Stalled > 0 {
			s += " stalled=" + e.Stalled.String()
		}
		return s + describeHeld("adopted", e.Adopted)
	case Bound:
		return fmt.Sprintf("Bound %s binding=%d", e.Peer, e.Binding)
	case Unbound:
		return fmt.Sprintf("Unbound %s binding=%d: %s", e.Peer, e.Binding, e.Reason)
	case Dispatch:
		if e.Delivery.Skip {
			return fmt.Sprintf("Dispatch to=%s %d:skip", e.Peer, e.Sequence)
		}
		s := fmt.Sprintf("Dispatch to=%s %d:%s attempt=%d", e.Peer, e.Sequence, e.Delivery.ID, e.Delivery.Attempt)
		if e.Delivery.Announce {
			s += " announce"
		}
		if e.Delivery.Payload.TypeURL == "" {
			s += " WITHOUT A PAYLOAD"
		}
		return s
	case DeadLettered:
		return fmt.Sprintf("DeadLettered %s after %d attempts", e.Job.ID, e.Job.charged())
	case Recall:
		return fmt.Sprintf("Recall from=%s %d", e.Peer, e.Sequence)
	case SetAlarm:
		return "SetAlarm"
	case SetRecall:
		return "SetRecall"
	case SendLate:
		o := e.Outcome
		s := fmt.Sprintf("Late to=%s %s token=%d", e.Peer, o.ID, o.Token)
		if o.StoreSequence != 0 {
			s += fmt.Sprintf(" epoch=%d store=%d", o.Epoch, o.StoreSequence)
		}
		if x := o.Declined; x != nil {
			s += fmt.Sprintf(" %s attempt=%d revision=%v ended=%v", [...]string{Rejected: "rejected", Snoozed: "snoozed", Dead: "dead"}[x.Kind], o.Attempt, time.Duration(o.Revision), o.Ended)
		}
		return s + describeResult(o.Result)
	case ControlAck:
		return fmt.Sprintf("ControlAck to=%s control=%d", e.Peer, e.Control)
	case Failed:
		return fmt.Sprintf("Failed stage=%s: %v", e.Stage, e.Err)
	case Load:
		s := fmt.Sprintf("Load operation=%d", e.Operation.Number)
		if e.Operation.Epoch != 0 {
			s += fmt.Sprintf(" if-epoch=%d", e.Operation.Epoch)
		}
		return s
	case Fetch:
		return fmt.Sprintf("Fetch operation=%d epoch=%d %s", e.Operation.Number, e.Operation.Epoch, strings.Join(e.Operation.Fetches, " "))
	case Save:
		s := fmt.Sprintf("Save operation=%d epoch=%d", e.Operation.Number, e.Operation.Epoch)
		for _, k := range e.Operation.Saves {
			s += fmt.Sprintf(" %s[attempt=%d", k.ID, k.Attempt)
			for _, flag := range []struct {
				name string
				on   bool
			}{{"delayed", k.Delayed}, {"snoozed", k.Snoozed}, {"dead", k.Dead}, {"dropped", k.Dropped}, {"canceled", k.Canceled}, {"done", k.Done}, {"for " + k.ReplacedBy, k.ReplacedBy != ""}} {
				if flag.on {
					s += " " + flag.name
				}
			}
			s += "]"
		}
		return s
	case Commit:
		return describeOperation(e.Operation)
	case ReadTags:
		return describeRead(e.Operation)
	case Restarted:
		return fmt.Sprintf("Restarted session=%d", e.Session)
	case Resolve:
		return "Resolve"
	case SendRegister:
		s := fmt.Sprintf("Register to=%s nonce=%d", e.Peer, e.Registration.Nonce)
		if e.Registration.Draining {
			s += " draining"
		}
		if e.Registration.Occupied {
			s += " occupied"
		}
		if done := e.Registration.Done; done > 0 {
			s += fmt.Sprintf(" done=%d", done)
		}
		if by := e.Registration.RetiredBy; by != 0 {
			s += fmt.Sprintf(" retired-by=%d", by)
		}
		return s + describeHeld("held", e.Registration.Held)
	case SendControl:
		return describeControl(e.Message)
	case Deliver:
		return fmt.Sprintf("Deliver %d:%s", e.Sequence, e.Delivery.ID)
	case SetFlush:
		return "SetFlush"
	case Drained:
		return "Drained"
	}
	return fmt.Sprintf("effect %d", e.Kind)
}

func describeOperation(o *QueueOperation) string {
	s := fmt.Sprintf("Commit operation=%d epoch=%d", o.Number, o.Epoch)
	for _, j := range o.Stores {
		s += fmt.Sprintf(" store=%s", j.ID)
		if j.Sequence != 0 {
			s += fmt.Sprintf("@%d", j.Sequence)
		}
	}
	for _, id := range o.Accepts {
		s += " accept=" + id
	}
	for i, id := range o.Confirms {
		if s += " confirm=" + id; o.Ended != nil {
			s += describeResult(o.Ended[i].Result)
		}
	}
	return s + describeRecords(o)
}

func describeControl(m *Control) string {
	s := fmt.Sprintf("%s control=%d confirmed=%d", map[ControlKind]string{Request: "Request", Ack: "Ack", Drain: "Farewell", Stop: "Stop"}[m.Kind], m.Number, m.Confirmed)
	if m.Kind == Request {
		s += fmt.Sprintf(" up-to=%d", m.RequestedUpTo)
	}
	if m.Kind == Drain {
		s += fmt.Sprintf(" keep=%d", m.KeepUpTo)
	}
	if m.Announce {
		s += fmt.Sprintf(" announce=%d", m.Started)
	}
	if m.ViaTimeout {
		s += " via-timeout"
	}
	if m.Occupied {
		s += " occupied"
	}
	for _, r := range m.Received {
		s += fmt.Sprintf(" received=%d-%d", r.First, r.Last)
	}
	for _, r := range m.Results {
		s += fmt.Sprintf(" result=%d%s", r.Sequence, describeResult(r.Result))
	}
	for _, x := range m.Exceptions {
		s += fmt.Sprintf(" %s=%d", map[ExceptionKind]string{Rejected: "rejected", Recalled: "recalled", Snoozed: "snoozed", Dead: "dead"}[x.Kind], x.Sequence)
		if x.After != 0 {
			s += " for=" + x.After.String()
		}
	}
	return s + describeProgress(m.Progress)
}

func describeResult(r *Result) string {
	switch {
	case r == nil:
		return ""
	case r.Exceeded > 0:
		return fmt.Sprintf("[above %d]", r.Exceeded)
	}
	return fmt.Sprintf("[%d bytes]", len(r.Body))
}
