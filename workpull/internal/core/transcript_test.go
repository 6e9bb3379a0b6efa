package core

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/workpull/operator/workpull/internal/ended"
)

// TestTranscripts runs the files under testdata. Each is a conversation: a
// command is an event, what follows is everything the controller asks for in
// answer. Headings name the rules that a passage shows.
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		var p producerScript
		var c consumerScript
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if strings.Contains(path, "consumer") {
				return c.run(t, d)
			}
			return p.run(t, d)
		})
	})
}

const (
	self     = Peer("dispatcher")
	session1 = uint64(100)
)

// args reads the arguments of one command by name; "-" is the empty string.
type args struct {
	t *testing.T
	d *datadriven.TestData
}

func (a args) has(name string) bool { return a.d.HasArg(name) }

func (a args) str(name, otherwise string) string {
	if !a.d.HasArg(name) {
		return otherwise
	}
	var s string
	a.d.ScanArgs(a.t, name, &s)
	if s == "-" {
		return ""
	}
	return s
}

func (a args) num(name string, otherwise uint64) uint64 {
	n, err := strconv.ParseUint(a.str(name, strconv.FormatUint(otherwise, 10)), 10, 64)
	if err != nil {
		a.d.Fatalf(a.t, "%s: %v", name, err)
	}
	return n
}

func (a args) duration(name string, otherwise time.Duration) time.Duration {
	v, err := time.ParseDuration(a.str(name, otherwise.String()))
	if err != nil {
		a.d.Fatalf(a.t, "%s: %v", name, err)
	}
	return v
}

// first is the command's first word after its name.
func (a args) first() string {
	if len(a.d.CmdArgs) == 0 {
		a.d.Fatalf(a.t, "wanted a name")
	}
	return a.d.CmdArgs[0].Key
}

// keys are the command's words after its name.
func (a args) keys() []string {
	var keys []string
	for _, arg := range a.d.CmdArgs {
		keys = append(keys, arg.Key)
	}
	return keys
}

func (a args) ranges(name string) []Range {
	var out []Range
	for part := range strings.SplitSeq(a.str(name, ""), "/") {
		if part == "" {
			continue
		}
		from, to, _ := strings.Cut(part, "-")
		if to == "" {
			to = from
		}
		first, _ := strconv.ParseUint(from, 10, 64)
		last, _ := strconv.ParseUint(to, 10, 64)
		out = append(out, Range{first, last})
	}
	return out
}

// result returns one whose body has so many bytes, or nil.
func (a args) result() *Result {
	if !a.has("bytes") {
		return nil
	}
	r := &Result{}
	r.Body = make([]byte, a.num("bytes", 0))
	return r
}

// declined returns the exception that a command names, or nil.
func (a args) declined() *Exception {
	switch {
	case a.has("rejected"):
		return &Exception{Kind: Rejected, Reason: "bad"}
	case a.has("dead"):
		return &Exception{Kind: Dead, Reason: "hopeless"}
	case a.has("snoozed"):
		return &Exception{Kind: Snoozed, After: a.duration("snoozed", 0)}
	}
	return nil
}

// worker is what a scripted worker remembers of its registration.
type worker struct {
	reg     Registration
	binding uint64
	control uint64
}

type producerScript struct {
	p       *Producer
	now     time.Duration
	token   uint64 // of the last RequestNext
	workers map[string]*worker
	next    uint64 // binding id
	pending []Effect
	records scriptRecords
}

func (s *producerScript) run(t *testing.T, d *datadriven.TestData) string {
	a := args{t, d}
	switch d.Cmd {
	case "new":
		p, err := NewProducer(ProducerConfig{
			Name: a.str("name", "jobs"), Actor: Peer(a.str("actor", string(self))),
			RetryInterval: a.duration("retry", 500*time.Millisecond),
			Credits:       int(a.num("credits", 0)), StoreAhead: int(a.num("store-ahead", 0)),
			Packed: a.has("packed"), Lease: a.duration("lease", 0), Confirmations: a.has("confirmations"),
			MaxAttempts: int(a.num("attempts", 0)), Durable: a.has("durable") || a.has("complete"), Complete: a.has("complete"),
			PageBytes: int(a.num("page-bytes", 0)),
			Window:    a.duration("window", 0), Settle: a.duration("settle", 0), FirstBackoff: a.duration("first-backoff", 0), LastBackoff: a.duration("last-backoff", 0),
			Results:   Results{Retention: a.duration("retention", 0), MaxBytes: int(a.num("max-result", 0))},
			RateLimit: RateLimit{Jobs: int(a.num("rate", 0)), Interval: a.duration("interval", 0)}, GroupConcurrency: int(a.num("group-concurrency", 0)),
		})
		if err != nil {
			return err.Error()
		}
		p.OneCommit = a.has("one-commit")
		for name, share := range map[string]*int{"whole": &p.Budget.Limit, "loan": &p.Budget.Loan, "jobs": &p.Budget.Jobs, "payloads": &p.Budget.Payloads, "sending": &p.Budget.Sending, "slot": &p.Budget.Slot, "results": &p.Budget.Results} {
			*share = int(a.num(name+"-budget", uint64(*share)))
		}
		if p.Limited = a.has("limited"); a.has("history") {
			p.History = ended.NewMemory(int(a.num("history", 0)), a.duration("age", 0))
		}
		*s = producerScript{p: p, workers: map[string]*worker{}, next: 10}
		s.p.Start(s.now, session1, nil)
	case "restart":
		s.p.Start(s.now, a.num("session", session1+1), nil)
	case "reload":
		s.p.Reload(s.now, a.num("epoch", 1), 777)
	case "loaded":
		state := s.records.addTo(a.state())
		state.FirstEpoch = a.num("first-epoch", 0)
		s.p.Loaded(s.now, a.num("session", s.p.session), a.num("operation", s.p.storage.lastNumber), state, a.num("epoch", 1), a.err())
	case "committed":
		if a.err() == nil {
			s.records.write(s.p.storage.underWay.operation)
		}
		s.p.Committed(s.now, a.num("session", s.p.session), a.num("operation", s.under()), a.outcomes(), a.err(), 777)
	case "room":
		room := Room{int(a.num("size", 0)), int(a.num("free", 0)), int(a.num("spare", 0)), int(a.num("results", 0))}
		s.p.Room = func() Room { return room }
	case "describe-room":
		return fmt.Sprintf("%+v", s.p.Snapshot(s.now).Room)
	case "tags-read":
		s.p.TagsRead(s.now, s.p.session, s.under(), new(s.records.tags.Read(s.p.storage.underWay.operation.Read)), nil, 777)
	case "serve-tags":
		s.serveTags()
	case "fetched":
		payloads := make([]Payload, a.num("payloads", uint64(len(s.p.storage.fetch.jobs))))
		for i := range payloads {
			payloads[i] = Payload{TypeURL: "job", Value: make([]byte, a.num("size", 1))}
		}
		s.p.Fetched(s.now, a.num("session", s.p.session), a.num("operation", s.p.storage.fetch.number), payloads, a.err(), 777)
	case "sent":
		s.p.Sent(s.now, a.first(), a.num("binding", 0), int(a.num("bytes", 0)))
	case "unread":
		s.p.Unread(s.now, a.first(), a.has("late"))
	case "memory":
		return fmt.Sprintf("jobs=%d full=%v payloads=%d", s.p.JobBytes(), s.p.MemoryFull(), s.p.PayloadBytes())
	case "exhaust":
		s.p.storage.cursor = ^uint64(0)
	case "exhaust-worker":
		b := s.p.workers.bindings[s.worker(a).binding]
		b.dispatched, b.confirmed, b.requested = ^uint64(0), ^uint64(0), ^uint64(0)
		s.p.workers.index(b)
		s.p.onlyLane().set.crew.eligible.put(b.position, true) // as if it had demand: there is no number for it
	case "register":
		w := s.worker(a)
		w.reg.Nonce = a.num("nonce", w.reg.Nonce+1)
		w.reg.Draining, w.reg.Occupied, w.reg.RetiredBy = a.has("draining"), a.has("occupied"), a.num("retired-by", 0)
		w.reg.Held = heldAttempt(a.str("held", ""))
		s.p.Register(s.now, Peer(a.str("from", a.first())), w.reg)
	case "verified":
		w := s.worker(a)
		s.next++
		w.binding, w.control = s.next, 0
		s.p.Verified(s.now, Peer(a.first()), w.reg, !a.has("refused"), w.binding)
		s.deepen(a, w)
	case "bind":
		w := s.worker(a)
		w.reg.Weight = uint32(a.num("weight", 0))
		w.reg.Done = a.num("done", 0)
		w.reg.Nonce++
		w.reg.Held = heldAttempt(a.str("held", ""))
		if a.has("runs") {
			w.reg.Occupied, w.reg.RunningID = true, a.str("runs", "")
		}
		s.next++
		w.binding, w.control = s.next, 0
		s.p.Register(s.now, Peer(a.first()), w.reg)
		s.p.Take()
		s.p.Verified(s.now, Peer(a.first()), w.reg, true, w.binding)
		s.deepen(a, w)
	case "request", "ack", "farewell", "stop":
		s.control(a)
	case "produce":
		s.p.Produced(s.now, Peer(a.str("from", string(self))), a.num("session", s.p.session), a.num("token", s.token), a.str("id", "job"), Payload{TypeURL: "job", Value: make([]byte, a.num("size", 1))}, a.receipt())
	case "stored-ack":
		s.p.StoredAck(s.now, Peer(a.str("from", string(self))), a.num("session", s.p.session), a.num("token", s.token))
	case "submit":
		for _, arg := range d.CmdArgs {
			if len(arg.Vals) > 0 { // an option
				continue
			}
			token := s.token
			s.p.Produced(s.now, self, s.p.session, token, arg.Key, Payload{TypeURL: "job", Value: make([]byte, a.num("size", 0))}, a.receipt())
			s.note()
			s.p.StoredAck(s.now, self, s.p.session, token)
			s.note()
		}
	case "send-failed":
		s.p.SendFailed(s.now, s.worker(a).binding)
	case "reached":
		s.p.Reached(s.worker(a).binding)
	case "peer-lost":
		s.p.PeerLost(s.now, a.first())
	case "pod-ended":
		answer := fmt.Sprintf("workers=%d\n", s.p.PodEnded(a.first()))
		s.note()
		return answer + s.text(d)
	case "crashed":
		answer := fmt.Sprintf("jobs=%v\n", s.p.ExplainCrash(s.now, a.first(), s.now-a.duration("ago", 0), a.str("cause", "")))
		s.note()
		return answer + s.text(d)
	case "probed":
		s.p.Probed(s.now, s.worker(a).binding, map[string]ProbeResult{"alive": Alive, "gone": Gone, "unknown": Unknown, "skipped": Skipped}[a.str("result", "")])
	case "terminated":
		s.p.Terminated(s.now, Peer(a.first()))
	case "advance":
		v, err := time.ParseDuration(a.first())
		if err != nil {
			d.Fatalf(t, "%v", err)
		}
		s.now += v
		return ""
	case "tick":
		s.now += a.duration("after", 500*time.Millisecond)
		s.p.Tick(s.now, a.num("generation", s.p.generation))
	case "retire":
		answer := fmt.Sprintf("%+v\n", s.p.Retire(s.now, a.first()))
		s.note()
		return answer + s.text(d)
	case "release":
		s.p.Release(s.now, a.first())
	case "retire-pods":
		answer := fmt.Sprintf("%+v\n", s.p.RetirePods(s.now, a.keys()))
		s.note()
		return answer + s.text(d)
	case "release-pods":
		s.p.ReleasePods(s.now, a.keys())
	case "unready":
		s.p.SetUnready(s.now, a.keys())
	case "explain":
		state, ok := s.p.Explain(a.first())
		if !ok {
			return "not held"
		}
		return strings.NewReplacer(" Spared:false Withheld:false", "", " LongDelay:false", "", " LongDelay:true", "", " Canceled:false", "", " Blocked:false", "", " Releasing:false", "", " Ran:0s", "").Replace(fmt.Sprintf("%+v", state))
	case "cancel":
		if s.p.Cancel(s.now, a.first()) == nil {
			return "no such job"
		}
	case "schedule", "unschedule", "run-now", "manifest":
		if answer := s.changeEntry(a); answer != "" {
			s.note()
			return answer + "\n" + s.text(d)
		}
	case "entries":
		return s.entries()
	case "outcomes":
		return s.outcomes(a.first(), a.str("join", ""))
	case "held-back":
		return strconv.FormatBool(s.p.HeldBack(s.now, a.first()))
	case "await":
		s.p.Await(s.now, a.first())
	case "lookup":
		return s.lookup(a)
	case "list":
		return s.list(a)
	case "full":
		return strconv.FormatBool(s.p.Full())
	case "large-groups":
		return fmt.Sprintf("%q", s.p.LargeGroups())
	case "kept":
		return strconv.FormatBool(s.p.Kept(a.first()))
	case "unsaved":
		return fmt.Sprint(s.p.Unsaved())
	case "reject-many":
		w := s.worker(a)
		for sequence := uint64(1); sequence <= a.num("times", 1); sequence++ {
			w.control++
			s.p.Control(s.now, Peer(a.first()), &Control{
				Session: s.p.session, Binding: w.binding, Nonce: w.reg.Nonce, Number: w.control, Kind: Request,
				Confirmed: sequence, RequestedUpTo: sequence + 10, Exceptions: []Exception{{Sequence: sequence, Kind: Rejected, Reason: "bad"}},
			})
			s.now += s.p.cfg.RetryInterval
			s.p.Tick(s.now, s.p.generation)
		}
		s.p.Take()
		state, _ := s.p.Explain(a.str("id", ""))
		return fmt.Sprintf("attempt=%d remembered=%d first=%d", state.Attempt, len(state.Failures), state.Failures[0].Attempt)
	case "interrupt-many":
		w := s.worker(a)
		for range a.num("times", 1) {
			s.next++
			s.p.Verified(s.now, Peer(a.first()), w.reg, true, s.next)
			for i, kind := range []ControlKind{Request, Drain, Stop} {
				s.p.Control(s.now, Peer(a.first()), &Control{
					Session: s.p.session, Binding: s.next, Number: uint64(i + 1), Kind: kind, RequestedUpTo: 1, Started: 1, KeepUpTo: 1,
				})
			}
		}
		s.p.Take()
	case "tune":
		c := s.p.cfg
		s.p.Tune(s.now, Tuning{
			RetryInterval: a.duration("retry", c.RetryInterval),
			StoreAhead:    int(a.num("store-ahead", uint64(c.StoreAhead))), MaxAttempts: int(a.num("attempts", uint64(c.MaxAttempts))),
			FirstBackoff: a.duration("first-backoff", c.FirstBackoff), LastBackoff: a.duration("last-backoff", c.LastBackoff),
		})
	case "redrive":
		if !s.p.Redrive(s.now, a.first()) {
			return "no such dead letter"
		}
	case "drop":
		if !s.p.Drop(s.now, a.first()) {
			return "no such dead letter"
		}
	case "dead-letters":
		var b strings.Builder
		for _, j := range s.p.DeadLetters(int(a.num("limit", 100))) {
			fmt.Fprintf(&b, "%s:", j.ID)
			for _, f := range j.Failures() {
				fmt.Fprintf(&b, " [%d at %s after %s: %s]", f.Attempt, f.Worker, f.At, f.Reason)
			}
			b.WriteByte('\n')
		}
		return b.String()
	case "remembered":
		return fmt.Sprintf("%d jobs", cmp.Or(s.p.history, ended.NewMemory(0, 0)).Len())
	case "hold":
		s.p.Hold(s.now, a.duration("for", 0))
	case "alarm-due":
		s.p.AlarmDue(s.now)
	case "recall-due":
		s.p.RecallDue(s.now)
	case "late":
		s.p.Late(s.now, Peer(a.first()), &Outcome{
			HeldAttempt: HeldAttempt{
				ID: a.str("id", ""), Epoch: a.num("epoch", 0), Token: a.num("token", 0), StoreSequence: a.num("store", 0),
				Attempt: uint32(a.num("attempt", 1)), Revision: Revision(a.duration("revision", 0)),
			},
			Session: a.num("session", s.p.session), Declined: a.declined(), Result: a.result(), Ended: s.now - a.duration("age", 0),
		})
	case "result":
		info, _ := s.p.Lookup(s.now, a.first())
		record, result := s.p.Finished().Find(s.p.Origin.Add(s.now), a.first())
		if s.p.Job(a.first()) != nil {
			record, result = nil, nil
		}
		return fmt.Sprintf("state=%q had=%v%s", info.State, record != nil && record.HasResult, describeResult(result))
	case "snapshot":
		return s.snapshot()
	case "inspect":
		return s.inspect()
	case "set-clock":
		s.p.SetClock(s.now, time.Unix(0, 0).Add(a.duration("to", 0)))
	case "times":
		sn := s.p.Snapshot(s.now)
		return fmt.Sprintf("scheduled=%d next-due=%v waiting=%d accepted=%d arrived=%d canceled=%d expired=%d",
			sn.Scheduled, sn.NextDue, sn.Waiting, sn.Accepted, sn.Arrived, sn.Canceled, sn.Expired)
	case "ages":
		sn := s.p.Snapshot(s.now)
		return fmt.Sprintf("waiting=%d buffered=%d unstarted-age=%v running-age=%v", sn.Waiting, sn.Buffered, sn.UnstartedAge, sn.RunningAge)
	default:
		d.Fatalf(t, "no command %q", d.Cmd)
	}
	s.note()
	return s.text(d)
}

// deepen lets a worker hold its whole window from the start, as after very short jobs, unless the script calls it new.
func (s *producerScript) deepen(a args, w *worker) {
	if b := s.p.workers.bindings[w.binding]; b != nil && !a.has("new") {
		b.depth = MaxWindow
	}
}

// under is the number of the operation under way, or of the last.
func (s *producerScript) under() uint64 {
	if o := s.p.storage.underWay.operation; o != nil {
		return o.Number
	}
	return s.p.storage.lastNumber
}

// heldAttempt reads one of the form id@epoch.token, which .sequence and .attempt may follow.
func heldAttempt(s string) *HeldAttempt {
	if s == "" {
		return nil
	}
	h := &HeldAttempt{}
	id, numbers, _ := strings.Cut(s, "@")
	h.ID = id
	_, _ = fmt.Sscanf(numbers, "%d.%d.%d.%d", &h.Epoch, &h.Token, &h.StoreSequence, &h.Attempt)
	return h
}

func describeHeld(name string, h *HeldAttempt) string {
	if h == nil {
		return ""
	}
	s := fmt.Sprintf(" %s=%s@%d.%d", name, h.ID, h.Epoch, h.Token)
	if h.StoreSequence != 0 {
		s += fmt.Sprintf(".%d", h.StoreSequence)
	}
	return s
}

func (s *producerScript) worker(a args) *worker {
	name := a.first()
	w := s.workers[name]
	if w == nil {
		w = &worker{reg: Registration{Producer: "jobs", Endpoint: name, Identity: name, Incarnation: "i1"}}
		s.workers[name] = w
	}
	w.reg.Producer = a.str("producer", w.reg.Producer)
	w.reg.Identity = a.str("identity", w.reg.Identity)
	w.reg.Incarnation = a.str("incarnation", w.reg.Incarnation)
	w.reg.Host = a.str("host", w.reg.Host)
	return w
}

func (s *producerScript) control(a args) {
	w := s.worker(a)
	w.control = a.num("control", w.control+1)
	m := &Control{
		Session: a.num("session", s.p.session), Binding: a.num("binding", w.binding), Nonce: a.num("nonce", w.reg.Nonce),
		Number: w.control, Kind: map[string]ControlKind{"request": Request, "ack": Ack, "farewell": Drain, "stop": Stop}[a.d.Cmd],
		Confirmed: a.num("confirmed", 0), RequestedUpTo: a.num("up-to", 0),
		ViaTimeout: a.has("via-timeout"), Received: a.ranges("received"), KeepUpTo: a.num("keep", 0),
		Started: a.num("started", 0), Announce: a.has("announce"), Occupied: a.has("occupied"), Progress: a.percent(),
	}
	for _, r := range a.ranges("rejected") {
		m.Exceptions = append(m.Exceptions, Exception{Sequence: r.First, Kind: Rejected, Reason: a.str("reason", "bad")})
	}
	for _, r := range a.ranges("unanswered") {
		m.Exceptions = append(m.Exceptions, Exception{Sequence: r.First, Kind: Rejected, Reason: "no answer", Unanswered: true})
	}
	for _, r := range a.ranges("snoozed") {
		m.Exceptions = append(m.Exceptions, Exception{Sequence: r.First, Kind: Snoozed, After: a.duration("for", 0)})
	}
	for _, r := range a.ranges("dead") {
		m.Exceptions = append(m.Exceptions, Exception{Sequence: r.First, Kind: Dead, Reason: "hopeless"})
	}
	for _, r := range a.ranges("recalled") {
		m.Exceptions = append(m.Exceptions, Exception{Sequence: r.First, Kind: Recalled})
	}
	for _, r := range a.ranges("results") {
		for sequence := r.First; sequence <= r.Last; sequence++ {
			m.Results = append(m.Results, SequenceResult{sequence, a.result()})
		}
	}
	s.p.Control(s.now, Peer(a.str("from", a.first())), m)
}

// note takes the effects and remembers the last token.
func (s *producerScript) note() {
	for _, e := range s.p.Take() {
		if e.Kind == RequestNext {
			s.token = e.Token
		}
		s.pending = append(s.pending, e)
	}
}

func (s *producerScript) text(d *datadriven.TestData) string {
	var b strings.Builder
	for _, e := range s.pending {
		if d.Cmd == "submit" && e.Kind == Stored && e.KeyLinks == nil {
			continue
		}
		if e.Kind == Stored && d.HasArg("show-known") {
			fmt.Fprintf(&b, "known=%v ", e.Known)
		}
		fmt.Fprintln(&b, describe(e))
	}
	s.pending = s.pending[:0]
	return b.String()
}

func (s *producerScript) snapshot() string {
	var b strings.Builder
	sn := s.p.Snapshot(s.now)
	fmt.Fprintf(&b, "waiting=%d in-flight=%d delayed=%d dead=%d accepted=%d confirmed=%d requeued=%d rejected=%d\n",
		sn.Waiting, sn.InFlight, sn.Delayed, sn.Dead, sn.Accepted, sn.Confirmed, sn.Requeued, sn.Rejected)
	for binding := range s.p.workers.all {
		w := binding.describe(s.p.Origin)
		fmt.Fprintf(&b, "%s: demand=%d in-flight=%d confirmed=%d running=%q", w.Identity, w.Demand, w.InFlight, binding.confirmed, w.RunningID)
		if w.Suspended {
			b.WriteString(" suspended")
		}
		if w.Draining {
			b.WriteString(" draining")
		}
		if w.Retired {
			b.WriteString(" retired")
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// inspect is what the operator looks at (B12).
func (s *producerScript) inspect() string {
	var b strings.Builder
	sn := s.p.Snapshot(s.now)
	fmt.Fprintf(&b, "pulse={Waiting:%v Idle:%v} session=%d epoch=%d waiting=%d buffered=%d running=%d", s.p.Pulse().Waiting, s.p.Pulse().Idle, sn.Session, sn.Epoch, sn.Waiting, sn.Buffered, sn.Running)
	if sn.Waiting > 0 {
		fmt.Fprintf(&b, " oldest=%v", sn.OldestAge)
	}
	if sn.Timed > 0 {
		fmt.Fprintf(&b, " timed=%d worked=%v", sn.Timed, sn.Worked)
	}
	b.WriteByte('\n')
	for _, w := range sn.Workers {
		fmt.Fprintf(&b, "%s: held=%d", w.Identity, w.InFlight)
		if w.Done > 0 {
			fmt.Fprintf(&b, " done=%d", w.Done)
		}
		if w.InFlight == 0 {
			fmt.Fprintf(&b, " idle-since=%v", w.IdleSince.Sub(s.p.Origin))
		}
		if w.Running {
			fmt.Fprintf(&b, " runs=%s since=%v", w.RunningID, w.RunningSince.Sub(s.p.Origin))
		}
		if w.Uncertain {
			b.WriteString(" uncertain")
		}
		b.WriteByte('\n')
	}
	return b.String()
}
