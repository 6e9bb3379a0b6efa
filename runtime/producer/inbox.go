package producer

import (
	"container/list"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
)

// errAbandoned tells a client that its job was not accepted here.
var errAbandoned = errors.New("another producer took over before the job was accepted")

// submission is a job that was posted and is not stored yet.
type submission struct {
	id       string
	payload  *jobpb.Job
	digest   uint64 // of the body
	received time.Time

	// The inbox guards these two.
	place   *list.Element // while it is queued
	waiters int           // requests that have not withdrawn it

	settled chan struct{} // closed when it is stored or refused; the fields below are final then
	err     error         // why it is refused
	known   *job.Info     // the job that had the id before, if there was one
}

// inbox holds the submissions. Each is queued until the controller asks for a job, and then
// offered until the controller has stored it. After that, only the controller knows the job.
type inbox struct {
	// history counts the finished jobs. It is nil with a durable queue, which loses no job.
	history *workpull.History

	mu       sync.Mutex
	byID     map[string]*submission
	queue    list.List              // of *submission
	offers   map[uint64]*submission // by token
	session  uint64
	answered uint64 // highest token of the session that got a job

	full   bool          // the controller's backlog is at its limit
	filled chan struct{} // closed while full is true

	accepted, lost uint64 // new jobs
}

func newInbox(history *workpull.History) *inbox {
	return &inbox{history: history, byID: map[string]*submission{}, offers: map[uint64]*submission{}, filled: make(chan struct{})}
}

// submit queues a submission and returns it, or returns the earlier one with its id.
func (b *inbox) submit(s *submission) *submission {
	b.mu.Lock()
	defer b.mu.Unlock()
	if earlier := b.byID[s.id]; earlier != nil {
		earlier.waiters++
		return earlier
	}
	s.waiters, s.settled, s.place = 1, make(chan struct{}), b.queue.PushBack(s)
	b.byID[s.id] = s
	return s
}

// withdraw ends the wait of one request for a queued submission, and removes the submission
// with its last request. It returns false if the submission is not queued.
func (b *inbox) withdraw(s *submission) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if s.place == nil {
		return false
	}
	if s.waiters--; s.waiters == 0 {
		b.settle(s, errors.New("the request ended before the job was accepted"))
	}
	return true
}

// settle removes a submission that is not on offer, and wakes its requests.
func (b *inbox) settle(s *submission, err error) {
	if s.place != nil {
		b.queue.Remove(s.place)
	}
	s.place, s.err = nil, err
	delete(b.byID, s.id)
	close(s.settled)
}

// find returns the submission with an id, or nil.
func (b *inbox) find(id string) *submission {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.byID[id]
}

func (b *inbox) queued(s *submission) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return s.place != nil
}

func (b *inbox) size() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.byID)
}

// setFull notes whether the backlog is full, and reports whether a queued job has got room.
func (b *inbox) setFull(full bool) (wake bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case full && !b.full:
		close(b.filled)
	case !full && b.full:
		b.filled = make(chan struct{})
	}
	b.full = full
	return !full && b.queue.Len() > 0
}

// whenFull returns a channel that is closed if the backlog is full, or as soon as it becomes so.
func (b *inbox) whenFull() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.filled
}

// enter notes the controller's session. In a new session, the offers are queued again, and the
// unfinished jobs of a memory queue are lost. It returns how many are lost.
func (b *inbox) enter(session uint64) (lost uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.session == session {
		return 0
	}
	b.session, b.answered = session, 0
	for _, token := range slices.Backward(slices.Sorted(maps.Keys(b.offers))) { // they keep their order
		s := b.offers[token]
		s.place = b.queue.PushFront(s)
	}
	clear(b.offers)
	lost = b.inMemory()
	b.lost += lost
	return lost
}

// inMemory counts the unfinished jobs of a memory queue. The caller holds mu.
func (b *inbox) inMemory() uint64 {
	if b.history == nil {
		return 0
	}
	return b.accepted - b.lost - b.history.Total()
}

// losses counts the jobs that restarts of the controller have lost, and those that a stop would lose.
func (b *inbox) losses() (lost, unfinished uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.lost, b.inMemory()
}

// abandon refuses all submissions, because another producer has the queue.
func (b *inbox) abandon() {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, s := range b.byID {
		b.settle(s, errAbandoned)
	}
	clear(b.offers)
}

// repeated returns the submission that is on offer for a credit, or nil. It also reports whether
// the credit was answered. Such a credit must get no other job, and a repeated request for it can
// cross the answer.
func (b *inbox) repeated(token uint64) (s *submission, answered bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.offers[token], token <= b.answered
}

// offer takes the next queued submission for a credit. It returns nil if there is none, or if the
// backlog is full. Credits come in the order of their tokens.
func (b *inbox) offer(token uint64) *submission {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.full || b.queue.Len() == 0 {
		return nil
	}
	s := b.queue.Remove(b.queue.Front()).(*submission)
	s.place, b.offers[token], b.answered = nil, s, token
	return s
}

// refuse ends the latest offer with an error. Its credit is open again.
func (b *inbox) refuse(token uint64, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if s := b.offers[token]; s != nil {
		delete(b.offers, token)
		b.answered = token - 1
		b.settle(s, err)
	}
}

// accept ends an offer that the controller has stored. Known is the job that had the id
// before, or nil. A repeat changes nothing.
func (b *inbox) accept(token uint64, known *job.Info) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if s := b.offers[token]; s != nil {
		delete(b.offers, token)
		if s.known = known; known == nil {
			b.accepted++
		}
		b.settle(s, nil)
	}
}
