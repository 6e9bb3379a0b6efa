package producer

import (
	"container/list"
	"errors"
	"fmt"
	"hash/maphash"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
)

// phase is how far a job has come with this intake.
type phase uint8

const (
	queued    phase = iota // waits for the endpoint to ask for it
	offered                // handed to the endpoint, not stored yet
	accepted               // stored: a worker will get it
	confirmed              // done
	dropped                // canceled, or dead and given up
	refused                // the endpoint cannot take it; see record.err
)

// record is one job. It is guarded by its ledger.
type record struct {
	id       string
	phase    phase
	job      *jobpb.Job // until it is accepted
	digest   uint64     // of the body that was posted here; 0 if none was
	err      error      // why it is refused
	received time.Time
	accepted time.Time
	finished time.Time
	// resubmitted: the queue had the job before it was posted here. The times above are
	// then those of the resubmission, and clients are not told them.
	resubmitted bool

	settled chan struct{} // closed once accepted, finished or refused
	waiters int           // requests that wait for settled
	place   *list.Element // in queue while queued, in done once finished
}

// view is a copy of what a record says.
type view struct {
	phase                        phase
	err                          error
	received, accepted, finished time.Time
	resubmitted                  bool
	digest                       uint64 // of the body that was stored; 0 if that is not known
}

var (
	// errFull refuses a job because too many wait.
	errFull = errors.New("the backlog is at its limit")
	// errAbandoned tells a client that its job was not accepted here.
	errAbandoned = errors.New("another producer took over before the job was accepted")
)

// ledger knows every job of the intake. Its memory is bounded: by the limit on
// waiting jobs, by what workers hold, and by maxFinished.
type ledger struct {
	clock clock.PassiveClock
	seed  maphash.Seed

	mu       sync.Mutex
	limit    int // jobs that may wait
	records  map[string]*record
	queue    *list.List // of *record, queued
	offers   map[uint64]*record
	done     *list.List // of *record, confirmed or dropped, oldest first
	session  uint64
	answered uint64 // highest token of the session that got a job
	stored   uint64 // highest store sequence that was given: a new job's is above it
	open     int    // queued, offered or accepted
	lost     uint64

	// durable: what was accepted outlives the controller, and its queue may
	// hold jobs of which this ledger has no record.
	durable  bool
	foreign  int // such jobs
	inFlight int // jobs at workers when the endpoint was last asked
	dead     int // dead letters then
}

func newLedger(clock clock.PassiveClock, limit int, durable bool) *ledger {
	return &ledger{
		clock: clock, seed: maphash.MakeSeed(), limit: limit, durable: durable,
		records: map[string]*record{}, queue: list.New(), offers: map[uint64]*record{}, done: list.New(),
	}
}

// allow sets how many jobs may wait. What is there already stays.
func (l *ledger) allow(limit int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.limit = limit
}

// digest stands for a body in this process. It is never 0.
func (l *ledger) digest(body []byte) uint64 { return maphash.Bytes(l.seed, body) | 1 }

// submit enters a job, or finds the one with that id. The caller waits for
// settled and then calls leave.
func (l *ledger) submit(id string, job *jobpb.Job) (r *record, known bool, err error) {
	digest := l.digest(job.GetBody())
	l.mu.Lock()
	defer l.mu.Unlock()
	l.forget()
	if r, known = l.records[id]; known {
		r.waiters++
		return r, true, nil
	}
	if l.pending() >= l.limit {
		return nil, false, l.atLimit()
	}
	r = &record{id: id, job: job, digest: digest, received: l.clock.Now(), settled: make(chan struct{}), waiters: 1}
	r.place = l.queue.PushBack(r)
	l.records[id] = r
	l.open++
	return r, false, nil
}

func (l *ledger) atLimit() error { return fmt.Errorf("%w of %d jobs (maxPending)", errFull, l.limit) }

// shed refuses all queued jobs if the controller's backlog has reached the limit.
func (l *ledger) shed(backlog int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for backlog >= l.limit && l.queue.Len() > 0 {
		l.drop(l.queue.Front().Value.(*record), l.atLimit())
	}
}

// leave ends the wait of one request. A job that nobody waits for and that was
// not offered yet is given up: its client was never told that it was taken.
func (l *ledger) leave(r *record) view {
	l.mu.Lock()
	defer l.mu.Unlock()
	r.waiters--
	if r.waiters == 0 && r.phase == queued {
		l.drop(r, errors.New("the request ended before the job was accepted"))
	}
	return r.view()
}

func (l *ledger) drop(r *record, err error) {
	if r.phase == queued {
		l.queue.Remove(r.place)
	}
	r.phase, r.err, r.job, r.place = refused, err, nil, nil
	delete(l.records, r.id)
	l.open--
	close(r.settled)
}

// find returns what is known of a job.
func (l *ledger) find(id string) (view, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.forget()
	r, ok := l.records[id]
	if !ok {
		return view{}, false
	}
	return r.view(), true
}

func (r *record) view() view {
	v := view{phase: r.phase, err: r.err, received: r.received, accepted: r.accepted, finished: r.finished, resubmitted: r.resubmitted}
	if r.resubmitted {
		v.received, v.accepted, v.finished = time.Time{}, time.Time{}, time.Time{}
	} else if !r.accepted.IsZero() { // until then, the queue may turn out to have another body
		v.digest = r.digest
	}
	return v
}

// full tells whether a new job would be refused now.
func (l *ledger) full() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.pending() >= l.limit
}

// pending is how many jobs wait, those among them that a queue had from before.
func (l *ledger) pending() int { return l.open + l.foreign - l.inFlight - l.dead }

// observe notes what the endpoint's controller holds.
func (l *ledger) observe(held workpull.Snapshot) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.inFlight, l.dead = held.InFlight, held.Dead
	if l.durable {
		// What was just stored may be there already and still on offer here.
		all := held.Waiting + held.Delayed + held.InFlight + held.Dead
		l.foreign = max(0, all-(l.open-l.queue.Len()))
	}
}

// load notes the highest store sequence that a durable queue has given.
func (l *ledger) load(stored uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stored = stored
}

// enter begins a session of the endpoint's controller. What was offered and not
// stored is offered again. What the last session had stored is gone with it
// where it was in memory; a durable queue has it still, and is asked about it
// from now on, since the notice that it is done may have been lost with the
// session. It returns how many jobs are lost.
func (l *ledger) enter(session uint64) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.session == session {
		return 0
	}
	first := l.session == 0
	l.session, l.answered = session, 0
	if !l.durable {
		l.stored = 0
	}
	for _, token := range slices.Backward(slices.Sorted(maps.Keys(l.offers))) { // they keep their order
		r := l.offers[token]
		r.phase, r.place = queued, l.queue.PushFront(r)
	}
	clear(l.offers)
	if first {
		return 0
	}
	gone := 0
	for _, r := range l.records {
		if r.phase == accepted {
			delete(l.records, r.id)
			l.open--
			gone++
		}
	}
	if l.durable {
		l.foreign += gone
		return 0
	}
	l.lost += uint64(gone)
	return gone
}

// abandon gives up all that is not done, because another producer has the queue.
// Clients that wait are told; what was accepted is the other's now.
func (l *ledger) abandon() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range l.records {
		switch r.phase {
		case queued, offered:
			l.drop(r, errAbandoned)
		case accepted:
			delete(l.records, r.id)
			l.open--
		}
	}
	clear(l.offers)
	l.foreign, l.inFlight, l.dead = 0, 0, 0
}

// repeated returns the job that a credit was answered with and that is not
// stored yet. Old tells that the credit had its answer: it must get no other
// (rule 9), and a request for it may cross the answer in the mail.
func (l *ledger) repeated(token uint64) (r *record, old bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.offers[token], token <= l.answered
}

// offer takes the next queued job for a credit. Credits come in the order of
// their tokens.
func (l *ledger) offer(token uint64) *record {
	l.mu.Lock()
	defer l.mu.Unlock()
	first := l.queue.Front()
	if first == nil {
		return nil
	}
	r := l.queue.Remove(first).(*record)
	r.phase, r.place = offered, nil
	l.offers[token] = r
	return r
}

// answer notes that a credit got its job.
func (l *ledger) answer(token uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.answered = max(l.answered, token)
}

// refuse takes an offered job back for good.
func (l *ledger) refuse(token uint64, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if r, ok := l.offers[token]; ok {
		delete(l.offers, token)
		l.drop(r, err)
	}
}

// accept notes that an offered job is stored under a sequence. A new job's is above all
// earlier ones; any other belongs to a job that the queue knew before. A repeat changes
// nothing.
func (l *ledger) accept(token, sequence uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r, ok := l.offers[token]
	if !ok {
		return
	}
	delete(l.offers, token)
	r.phase, r.accepted, r.job = accepted, l.clock.Now(), nil
	r.resubmitted = sequence <= l.stored
	l.stored = max(l.stored, sequence)
	close(r.settled)
}

// unfinished counts jobs that were accepted and are not done.
func (l *ledger) unfinished() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.open - l.queue.Len() - len(l.offers)
}

// losses counts jobs that were accepted and then lost by a restart of the
// controller.
func (l *ledger) losses() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.lost
}
