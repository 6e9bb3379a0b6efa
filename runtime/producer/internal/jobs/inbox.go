package jobs

import (
	"container/list"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

var (
	// errScheduleFull refuses a job because those with a run-at time are at their limit.
	errScheduleFull = errors.New("the schedule is full")
	// errTooManyGroups refuses a job of a new group because the groups are at their limit.
	errTooManyGroups = errors.New("there are too many groups")
	// errAbandoned tells a client that its job was not accepted here.
	errAbandoned = errors.New("another producer took over before the job was accepted")
)

// credits is how many jobs the controller asks for at once, and so the most that one commit stores.
const credits = 1024

// More than fewOffers jobs are on offer only while their bodies have less than offerBytes. They become one commit, and
// the embedded queue's log keeps the size of its largest commit. Large ones would use up a small volume.
const fewOffers, offerBytes = 64, 512 << 10

// maxOfferBytes bounds even few jobs on offer, because the queue makes several copies of a commit.
const maxOfferBytes = 4 << 20

// submission is a submitted job that is not stored yet.
type submission struct {
	Job
	id       string
	digest   uint64 // of the body
	received time.Time

	// The inbox guards these two.
	place   *list.Element // while it is queued
	waiters int           // the requests that wait for it

	settled  chan struct{} // closed when it is stored or refused; the fields below are final then
	err      error         // why it is refused
	original *job.Info     // the earlier job with the same id, if there is one
}

// refusedKinds has each pair of group and priority for which a job of one batch has found no room. The inbox refuses
// the batch's further jobs of these kinds, so that none overtakes that job.
type refusedKinds map[admission.Kind]error

func (s *submission) kind() admission.Kind {
	return admission.Kind{Group: s.Options.Group, Priority: s.Options.Priority}.Normalized()
}

// scheduled reports whether the job's run-at time was in the future when it was submitted.
func (s *submission) scheduled() bool { return s.Options.RunAt.After(s.received) }

// state returns the first state of the job.
func (s *submission) state() job.State {
	if s.scheduled() {
		return job.Scheduled
	}
	return job.Waiting
}

// inbox holds the submissions, at most one for each id. Each is queued until the controller asks for a job, and then
// on offer until the controller has stored it. After that, only the controller knows the job.
//
// The controller asks with credits. Each is good for one job, and has a token that counts up within a session.
// A controller that restarts begins a new session.
type inbox struct {
	mu       sync.Mutex
	byID     map[string]*submission
	queue    list.List              // of *submission
	offers   map[uint64]*submission // by token
	bytes    int                    // of the bodies on offer
	wakeDue  bool                   // the dispatcher has found nothing to offer, and was not woken since
	session  uint64
	answered uint64 // highest token of the session that got a job
	created  uint64 // jobs that were stored and were no duplicates

	full workpull.Full
	gate *admission.Gate // has a place for each submission that is not scheduled
}

func newInbox(maxPending int) *inbox {
	return &inbox{gate: admission.New(maxPending), byID: map[string]*submission{}, offers: map[uint64]*submission{}, wakeDue: true}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// setFull notes which limits the controller has reached, beside those that the gate enforces.
func (b *inbox) setFull(full workpull.Full) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.full = full
}

// admit returns why there is no room for a job, or nil.
func (b *inbox) admit(s *submission, refused refusedKinds) error {
	switch scheduled := s.scheduled(); {
	case scheduled && b.full.Memory:
		return admission.ErrNoMemory
	case scheduled && b.full.Schedule:
		return errScheduleFull
	case scheduled:
		return nil
	case b.full.TooManyGroups(s.Options.Group):
		return errTooManyGroups
	case refused[s.kind()] != nil:
		return refused[s.kind()]
	}
	err := b.gate.Reserve(s.id, s.kind(), s.Child)
	if err != nil && refused != nil {
		refused[s.kind()] = err
	}
	return err
}

// submit queues a submission and returns it, or returns the earlier one with its id. It refuses
// a job for which there is no room. Refused is nil for a job that is not in a batch.
func (b *inbox) submit(s *submission, refused refusedKinds) *submission {
	b.mu.Lock()
	defer b.mu.Unlock()
	if earlier := b.byID[s.id]; earlier != nil {
		earlier.waiters++
		return earlier
	}
	s.waiters, s.settled = 1, make(chan struct{})
	if s.err = b.admit(s, refused); s.err != nil {
		close(s.settled)
		return s
	}
	s.place, b.byID[s.id] = b.queue.PushBack(s), s
	return s
}

// takeWake reports whether the caller has to wake the dispatcher for a job that it has queued. A
// dispatcher that lacks credits looks for jobs when it gets the next one.
func (b *inbox) takeWake() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	due := b.wakeDue
	b.wakeDue = false
	return due
}

// missWake undoes takeWake after a wake-up that failed.
func (b *inbox) missWake() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.wakeDue = true
}

// leave ends the wait of one request. A queued submission is removed with its last request.
func (b *inbox) leave(s *submission) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if s.waiters--; s.waiters == 0 && s.place != nil {
		b.settle(s, errors.New("the request ended before the job was accepted"))
	}
}

// settle removes a submission that is not on offer, and wakes its requests.
func (b *inbox) settle(s *submission, err error) {
	if s.place != nil {
		b.queue.Remove(s.place)
	}
	s.place, s.err = nil, err
	delete(b.byID, s.id)
	if err != nil || s.original != nil { // a new job keeps its place in the backlog
		b.gate.Release(s.id)
	}
	close(s.settled)
}

// find returns the submission with an id, or nil.
func (b *inbox) find(id string) *submission {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.byID[id]
}

// size counts all submissions, and those on offer.
func (b *inbox) size() (all, offered int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.byID), len(b.offers)
}

// total counts the jobs that submissions have created.
func (b *inbox) total() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.created
}

// enterSession notes the controller's session, and reports whether it is a new one. The offers are then queued again.
func (b *inbox) enterSession(session uint64) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.session == session {
		return false
	}
	b.session, b.answered = session, 0
	for _, token := range slices.Backward(slices.Sorted(maps.Keys(b.offers))) { // they keep their order
		s := b.offers[token]
		s.place = b.queue.PushFront(s)
	}
	clear(b.offers)
	b.bytes = 0
	return true
}

// abandon refuses all submissions, because another producer has the queue.
func (b *inbox) abandon() {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, s := range b.byID {
		b.settle(s, errAbandoned)
	}
	clear(b.offers)
	b.bytes = 0
}

// repeated returns the submission that is on offer for a credit, or nil. It also reports whether
// the credit was answered. Such a credit must get no other job, and a repeated request for it can
// cross the answer.
func (b *inbox) repeated(token uint64) (s *submission, answered bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.offers[token], token <= b.answered
}

// offer returns the next queued submission for a credit, or nil. Credits come in the order of their tokens.
func (b *inbox) offer(token uint64) *submission {
	b.mu.Lock()
	defer b.mu.Unlock()
	empty, commitFull := b.queue.Len() == 0, len(b.offers) >= fewOffers && b.bytes >= offerBytes || b.bytes >= maxOfferBytes
	b.wakeDue = empty
	if empty || commitFull {
		return nil
	}
	s := b.queue.Remove(b.queue.Front()).(*submission)
	s.place, b.offers[token], b.answered = nil, s, token
	b.bytes += len(s.Payload.GetBody())
	return s
}

// endOffer settles an offer. Without an error the controller has stored it, and original is the
// earlier job with the same id, or nil. With an error it was never sent, so its credit is open again.
// A repeat changes nothing.
func (b *inbox) endOffer(token uint64, original *job.Info, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := b.offers[token]
	switch {
	case s == nil:
		return
	case err != nil:
		b.answered = token - 1
	case original == nil:
		b.created++
	}
	delete(b.offers, token)
	b.bytes -= len(s.Payload.GetBody())
	s.original = original
	b.settle(s, err)
}
