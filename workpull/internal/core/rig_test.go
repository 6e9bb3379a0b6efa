package core

import (
	"container/heap"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/workpull/operator/job"
)

const (
	controllerPeer = Peer("controller")
	hop            = 50 * time.Microsecond
)

// rig is a producer with its actor, and pods of workers, in virtual time. Every message takes one hop.
type rig struct {
	t           *testing.T
	now         time.Duration
	order       int
	agenda      moments
	p           *Producer
	c           []*Consumer
	slots       int // of each pod
	handler     handler
	silent      bool                       // a job that fails gets no answer
	snoozes     bool                       // a job that fails is snoozed
	dooms       bool                       // a job that fails is declared dead
	drops       job.Detail                 // and is dropped with this detail
	restarted   func(pod int)              // is called for the effect RestartWorker
	frozen      func(pod int) bool         // such a pod gets no message; may be nil
	options     func(job int) job.Options  // may be nil
	before      func(job int, done func()) // is what a job does first; may be nil
	backlog     []int
	open        []uint64 // tokens
	granted     uint64
	starts      *StoredStarts // nil if the queue stores none
	startsSaved int
	otherLoads  uint64 // by programs that store no starts, before each restart
	// If refusesStarts is set, the queue is too full for the starts. It is called after each refusal.
	refusesStarts func()
}

// handler says how long a job takes in a pod, and whether it fails.
type handler func(pod, job int) (takes time.Duration, fails bool)

// newRig returns a rig whose workers have registered.
func newRig(t *testing.T, cfg ProducerConfig, pods, slots int) *rig {
	w := &rig{t: t, slots: slots, c: make([]*Consumer, pods*slots)}
	cfg.Name, cfg.Actor, cfg.RetryInterval = "jobs", self, 500*time.Millisecond
	var err error
	if w.p, err = NewProducer(cfg); err != nil {
		t.Fatal(err)
	}
	w.p.Start(0, session1, &LoadedQueue{Epoch: 1})
	w.settleProducer()
	for i := range w.c {
		name := strconv.Itoa(i)
		w.c[i], err = NewConsumer(ConsumerConfig{
			Producer: "jobs", Endpoint: name, Identity: fmt.Sprintf("%d/%d", i/slots, i), Host: strconv.Itoa(i / slots), Incarnation: "1",
			Actor: Peer("actor-" + name), Window: 50, ResendInterval: 2 * time.Second,
		})
		if err != nil {
			t.Fatal(err)
		}
		w.c[i].Start(0)
		w.settleWorker(i)
		w.every(w.c[i].Interval(), func() { w.c[i].Tick(w.now); w.settleWorker(i) })
	}
	w.every(cfg.RetryInterval, func() { w.p.Tick(w.now, w.p.Generation()); w.settleProducer() })
	w.play(time.Second)
	return w
}

// restart begins a new session of a durable producer that fetches payloads. Its queue has all progress. No job may be on its way in.
func (w *rig) restart() {
	var jobs []StoredJob
	for _, j := range w.p.held.bySequence.jobs {
		if j.state < jobEnding {
			jobs = append(jobs, StoredJob{ID: j.ID, Sequence: j.StoreSequence, Accepted: true, Paged: true, Options: j.receipt.options()})
			if j.runs != nil {
				jobs[len(jobs)-1].Progress = j.progress()
			}
		}
	}
	w.open, w.granted = nil, 0
	state := StateOf(w.p.storage.cursor, jobs)
	state.Starts = w.starts
	w.p.Start(w.now, w.p.session+1, &LoadedQueue{State: state, Epoch: w.p.storage.epoch + 1 + w.otherLoads})
	w.settleProducer()
}

func (p *Producer) onlyLane() *lane { return p.lanes.plain.lane }

// submit submits a job after a while.
func (w *rig) submit(after time.Duration, job int) {
	w.after(after, func() { w.backlog = append(w.backlog, job); w.offer() })
}

// play lets time pass, and checks the producer's sums.
func (w *rig) play(d time.Duration) {
	end := w.now + d
	for w.agenda[0].at <= end {
		next := heap.Pop(&w.agenda).(moment)
		w.now = next.at
		next.do()
	}
	w.now = end
	if err := w.p.Check(); err != nil {
		w.t.Fatal(err)
	}
}

// moment is something that happens in virtual time.
type moment struct {
	at    time.Duration
	order int
	do    func()
}

type moments []moment

func (m moments) Len() int { return len(m) }
func (m moments) Less(i, j int) bool {
	return m[i].at < m[j].at || m[i].at == m[j].at && m[i].order < m[j].order
}
func (m moments) Swap(i, j int) { m[i], m[j] = m[j], m[i] }
func (m *moments) Push(x any)   { *m = append(*m, x.(moment)) }
func (m *moments) Pop() any {
	old := *m
	last := old[len(old)-1]
	*m = old[:len(old)-1]
	return last
}

func (w *rig) after(d time.Duration, do func()) {
	w.order++
	heap.Push(&w.agenda, moment{at: w.now + d, order: w.order, do: do})
}

func (w *rig) every(d time.Duration, do func()) {
	w.after(d, func() { do(); w.every(d, do) })
}

// offer answers open requests.
func (w *rig) offer() {
	for len(w.backlog) > 0 && len(w.open) > 0 {
		id, token := strconv.Itoa(w.backlog[0]), w.open[0]
		var receipt *Receipt
		if w.options != nil {
			receipt = &Receipt{Options: NewOptions(w.options(w.backlog[0]))}
		}
		w.backlog, w.open = w.backlog[1:], w.open[1:]
		w.toProducer(func() { w.p.Produced(w.now, self, w.p.session, token, id, Payload{Value: []byte{1}}, receipt) })
	}
}

func (w *rig) toProducer(do func()) {
	w.after(hop, func() { do(); w.settleProducer() })
}

func (w *rig) toWorker(peer Peer, do func(c *Consumer)) {
	i, err := strconv.Atoi(string(peer))
	if err != nil {
		w.t.Fatal(err)
	}
	if w.frozen != nil && w.frozen(i/w.slots) {
		return
	}
	w.after(hop, func() { do(w.c[i]); w.settleWorker(i) })
}

func (w *rig) settleProducer() {
	for effects := w.p.Take(); len(effects) > 0; effects = w.p.Take() {
		for _, e := range effects {
			switch e.Kind {
			case RequestNext:
				w.after(hop, func() {
					if e.Session == w.p.session && e.Token > w.granted {
						w.granted = e.Token
						w.open = append(w.open, e.Token)
						w.offer()
					}
				})
			case Stored:
				w.after(hop, func() { w.toProducer(func() { w.p.StoredAck(w.now, self, e.Session, e.Token) }) })
			case Verify:
				w.order++
				w.p.Verified(w.now, e.Peer, *e.Registration, true, uint64(w.order))
			case RegisterAck:
				w.toWorker(e.Peer, func(c *Consumer) {
					c.RegisterAck(w.now, controllerPeer, e.Session, e.Binding, *e.Grant)
				})
			case ControlAck:
				w.toWorker(e.Peer, func(c *Consumer) { c.ControlAck(w.now, controllerPeer, e.Session, e.Binding, e.Control) })
			case Recall:
				w.toWorker(e.Peer, func(c *Consumer) { c.Recall(w.now, controllerPeer, e.Session, e.Binding, e.Sequence) })
			case Cancel:
				w.toWorker(e.Peer, func(c *Consumer) { c.Cancel(w.now, controllerPeer, e.Session, e.Binding, e.Sequence) })
			case Dispatch:
				w.toWorker(e.Peer, func(c *Consumer) { c.Batch(w.now, controllerPeer, e.Session, e.Binding, []*Delivery{e.Delivery}) })
			case Commit, Save:
				if refused := w.refusesStarts; e.Operation.Starts != nil && refused != nil {
					w.toProducer(func() {
						w.p.Committed(w.now, e.Session, e.Operation.Number, nil, ErrQueueFull, 0)
						refused()
					})
					continue
				}
				if e.Operation.Starts != nil {
					w.starts, w.startsSaved = e.Operation.Starts, w.startsSaved+1
				}
				outcomes := make([]StoreOutcome, len(e.Operation.Stores))
				for i := range outcomes {
					outcomes[i].Sequence = w.p.storage.cursor + uint64(i) + 1
				}
				w.toProducer(func() { w.p.Committed(w.now, e.Session, e.Operation.Number, outcomes, nil, 0) })
			case Fetch:
				w.after(time.Millisecond, func() {
					w.p.Fetched(w.now, e.Session, e.Operation.Number, slices.Repeat([]Payload{{Value: []byte{1}}}, len(e.Operation.Fetches)), nil, 0)
					w.settleProducer()
				})
			case SetAlarm:
				at := w.p.Alarm()
				w.after(at-w.now, func() {
					if w.p.Alarm() == at {
						w.p.AlarmDue(w.now)
						w.settleProducer()
					}
				})
			case RestartWorker:
				pod, _ := strconv.Atoi(e.Registration.Host)
				w.restarted(pod)
			case SetRecall:
				w.after(RecallDelay, func() { w.p.RecallDue(w.now); w.settleProducer() })
			}
		}
	}
}

func (w *rig) settleWorker(i int) {
	peer := Peer(strconv.Itoa(i))
	for effects := w.c[i].Take(); len(effects) > 0; effects = w.c[i].Take() {
		for _, e := range effects {
			switch e.Kind {
			case Resolve:
				w.c[i].Resolved(w.now, controllerPeer)
			case SendRegister:
				w.toProducer(func() { w.p.Register(w.now, peer, *e.Registration) })
			case SendControl:
				w.toProducer(func() { w.p.Control(w.now, peer, e.Message) })
			case Deliver:
				w.after(hop, func() { w.run(i, e) })
			case SetFlush:
				w.after(FlushDelay, func() { w.c[i].Flush(w.now); w.settleWorker(i) })
			}
		}
	}
}

// run is the worker actor.
func (w *rig) run(i int, e Effect) {
	n, err := strconv.Atoi(e.Delivery.ID)
	if err != nil {
		w.t.Fatal(err)
	}
	if w.before == nil {
		w.work(i, n, e)
	} else {
		w.before(n, func() { w.work(i, n, e) })
	}
}

func (w *rig) work(i, n int, e Effect) {
	d := e.Delivery
	takes, fails := w.handler(i/w.slots, n)
	w.after(takes+hop, func() {
		if actor := Peer("actor-" + strconv.Itoa(i)); fails {
			x := Exception{Sequence: d.Sequence, Kind: Rejected, Unanswered: w.silent}
			if w.snoozes {
				x.Kind, x.After = Snoozed, time.Second
			} else if w.dooms {
				x.Kind, x.Drop = Dead, w.drops
			}
			w.c[i].Declined(w.now, actor, e.Session, e.Binding, d.ID, x)
		} else {
			w.c[i].Confirmed(w.now, actor, e.Session, e.Binding, d.Sequence, d.ID, nil)
		}
		w.settleWorker(i)
	})
}
