package core

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
)

type consumerScript struct {
	c                         *Consumer
	now                       time.Duration
	session, binding          uint64 // of the last acknowledgement
	handedSession, handedBind uint64 // of the last delivery
}

func (s *consumerScript) run(t *testing.T, d *datadriven.TestData) string {
	a := args{t, d}
	producer := Peer(a.str("from", "controller"))
	switch d.Cmd {
	case "new":
		c, err := NewConsumer(ConsumerConfig{
			Producer: a.str("producer", "jobs"), Endpoint: "w", Identity: a.str("identity", "w"), Incarnation: "i1",
			Actor: Peer(a.str("actor", "w")), Window: int(a.num("window", 4)), ResendInterval: a.duration("resend", 2*time.Second),
			FirstNonce: a.num("first-nonce", 0),
		})
		if err != nil {
			return err.Error()
		}
		*s = consumerScript{c: c}
		s.c.Start(s.now)
	case "resolved":
		if a.has("nobody") {
			producer = ""
		}
		s.c.Resolved(s.now, producer)
	case "register-ack":
		s.session, s.binding = a.num("session", session1), a.num("binding", 11)
		g := Grant{
			Confirmed: a.num("confirmed", 0), Nonce: a.num("nonce", s.c.nonce), Lease: a.duration("lease", DefaultLease), Retired: a.has("retired"),
			Epoch: a.num("epoch", 0), Adopted: heldAttempt(a.str("adopted", "")),
			Announces: !a.has("unannounced"), Stalled: a.duration("stalled", 0), Stored: a.num("stored", 0),
		}
		s.c.RegisterAck(s.now, producer, s.session, s.binding, g)
	case "batch":
		var jobs []*Delivery
		for _, arg := range d.CmdArgs {
			seq, id, ok := strings.Cut(arg.Key, ":")
			if !ok {
				continue
			}
			n, _ := strconv.ParseUint(seq, 10, 64)
			jobs = append(jobs, &Delivery{
				Sequence: n, ID: id, Attempt: 1, Token: n, Epoch: a.num("epoch", 0), StoreSequence: a.num("store", 0),
				Skip: id == "skip", Announce: a.has("announce"), ResultLimit: int(a.num("max-result", 0)), Revision: Revision(a.duration("revision", 0)),
				Unstored: a.num("unstored", 0),
			})
		}
		s.c.Batch(s.now, producer, a.num("session", s.session), a.num("binding", s.binding), jobs)
	case "confirm", "reject", "snooze", "dead":
		seq, id, _ := strings.Cut(a.first(), ":")
		n, _ := strconv.ParseUint(seq, 10, 64)
		from := Peer(a.str("from", "w"))
		sess, bind := a.num("session", s.handedSession), a.num("binding", s.handedBind)
		switch d.Cmd {
		case "confirm":
			s.c.Confirmed(s.now, from, sess, bind, n, id, a.result())
		case "snooze":
			s.c.Declined(s.now, from, sess, bind, id, Exception{Sequence: n, Kind: Snoozed, After: a.duration("for", 0)})
		case "dead":
			s.c.Declined(s.now, from, sess, bind, id, Exception{Sequence: n, Kind: Dead, Reason: "hopeless"})
		default:
			s.c.Declined(s.now, from, sess, bind, id, Exception{Sequence: n, Kind: Rejected, Reason: "bad", Unanswered: a.has("unanswered")})
		}
	case "progress":
		if wait := s.progress(a); wait != "" {
			return wait
		}
	case "control-ack":
		s.c.ControlAck(s.now, producer, s.session, a.num("binding", s.binding), a.num("control", s.c.control))
	case "recall":
		s.c.Recall(s.now, producer, s.session, a.num("binding", s.binding), a.num("sequence", 0))
	case "cancel":
		s.c.Cancel(s.now, producer, a.num("session", s.session), a.num("binding", s.binding), a.num("sequence", 0))
	case "restarted":
		s.c.HandlerRestarted(s.now)
	case "producer-stopped":
		s.c.ProducerStopped(s.now, producer)
	case "flush":
		s.c.Flush(s.now)
	case "advance":
		s.now += a.duration("by", 0)
	case "send-failed":
		s.c.SendFailed()
	case "tick":
		s.now += a.duration("after", s.c.Interval())
		s.c.Tick(s.now)
	case "drain":
		s.c.Drain(s.now)
	case "resume":
		s.c.Resume(s.now, "i2")
	case "stop":
		s.c.Stop(s.now)
	case "interval":
		return s.c.Interval().String()
	case "status":
		return fmt.Sprintf("%+v", s.c.Status())
	case "lost":
		return strconv.FormatBool(s.c.Lost())
	case "unheard":
		return strconv.FormatBool(s.c.Unheard())
	default:
		d.Fatalf(t, "no command %q", d.Cmd)
	}
	var b strings.Builder
	for _, e := range s.c.Take() {
		if e.Kind == Deliver {
			s.handedSession, s.handedBind = e.Session, e.Binding
		}
		fmt.Fprintln(&b, describe(e))
	}
	return b.String()
}
