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

var (
	// errNoRoom refuses a job because the backlog is at its limit.
	errNoRoom = errors.New("the backlog is full")
	// errScheduleFull refuses a job because those with a run-at time are at their limit.
	errScheduleFull = errors.New("the schedule is full")
	// errTooManyGroups refuses a job of a new group because the groups are at their limit.
	errTooManyGroups = errors.New("there are too many groups")
	// errAbandoned tells a client that its job was not accepted here.
	errAbandoned = errors.New("another producer took over before the job was accepted")
)

// posting is a job as its client sent it, without the id.
type posting struct {
	payload *jobpb.Job
	options job.Options
}

// submission is a job that was posted and is not stored yet.
type submission struct {
	posting
	id       string
	digest   uint64 // of the body
	received time.Time

	// The inbox guards these three.
	place   *list.Element // while it is queued
	offered bool          // now or in an earlier session, which may have stored it
	waiters int           // requests

	settled chan struct{} // closed when it is stored or refused; the fields below are final then
	err     error         // why it is refused
	known   *job.Info     // the job that had the id before, if there was one
}

// scheduled reports whether the job's run-at time was in the future when it was posted.
func (s *submission) scheduled() bool { return s.options.RunAt.After(s.received) }

// state returns the first state of the job.
func (s *submission) state() State {
	if s.scheduled() {
		return job.Scheduled
	}
	return Waiting
}

// refusal returns why there is no room for the job, or nil.
func (s *submission) refusal(full workpull.Full) error {
	switch scheduled := s.scheduled(); {
	case scheduled && full.Schedule:
		return errScheduleFull
	case scheduled:
	case full.TooManyGroups(s.options.Group):
		return errTooManyGroups
	case full.Backlog && !full.Spares(s.options.Group):
		return errNoRoom
	}
	return nil
}

// inbox holds the submissions. Each is queued until the controller asks for a job, and then
// offered until the controller has stored it. After that, only the controller knows the job.
type inbox struct {
	mu        sync.Mutex
	byID      map[string]*submission
	queue     list.List              // of *submission
	offers    map[uint64]*submission // by token
	session   uint64
	answered  uint64 // highest token of the session that got a job
	created   uint64 // jobs that were stored and had no known id
	scheduled int    // submissions of scheduled jobs

	// One of these is closed: full while the controller's backlog is at its limit, and otherwise room.
	full, room chan struct{}
	reported   workpull.Full
}

func newInbox() *inbox {
	b := &inbox{byID: map[string]*submission{}, offers: map[uint64]*submission{}, full: make(chan struct{}), room: make(chan struct{})}
	close(b.room)
	return b
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// backlog returns channels that are closed when the backlog is or becomes full, and when it has or gets room.
func (b *inbox) backlog() (full, room <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.full, b.room
}

// setFull notes for which jobs the controller has no room, and refuses those that are queued.
func (b *inbox) setFull(full workpull.Full) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.reported = full
	switch {
	case full.Backlog == isClosed(b.full):
	case full.Backlog:
		close(b.full)
		b.room = make(chan struct{})
	default:
		close(b.room)
		b.full = make(chan struct{})
	}
	for e := b.queue.Back(); e != nil; {
		s := e.Value.(*submission)
		e = e.Prev()
		if err := s.refusal(full); err != nil && !s.offered {
			b.settle(s, err)
		}
	}
}

// submit queues a submission and returns it, or returns the earlier one with its id. It refuses
// a job for the backlog if full is closed, a result of backlog. The lines of a batch pass the same
// channel, so that no line is queued after an earlier line was refused.
func (b *inbox) submit(s *submission, full <-chan struct{}) *submission {
	b.mu.Lock()
	defer b.mu.Unlock()
	if earlier := b.byID[s.id]; earlier != nil {
		earlier.waiters++
		return earlier
	}
	s.waiters, s.settled, s.place = 1, make(chan struct{}), b.queue.PushBack(s)
	b.byID[s.id] = s
	if s.scheduled() {
		b.scheduled++
	}
	limits := b.reported
	limits.Backlog = isClosed(full)
	if err := s.refusal(limits); err != nil {
		b.settle(s, err)
	}
	return s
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
	if s.scheduled() {
		b.scheduled--
	}
	close(s.settled)
}

// find returns the submission with an id or nil, and the number of all submissions.
func (b *inbox) find(id string) (s *submission, all int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.byID[id], len(b.byID)
}

// crowded reports whether so many submissions wait that a new one must be refused. The queue may be stalled.
// Scheduled jobs are counted apart from the others.
func (b *inbox) crowded(s *submission, maxPending int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case b.byID[s.id] != nil:
		return false
	case s.scheduled():
		return b.scheduled >= max(maxPending, 2*maxBatches*pipelineLines) // batches alone do not reach it
	}
	return len(b.byID)-b.scheduled >= maxPending
}

// total counts the jobs that submissions have created.
func (b *inbox) total() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.created
}

// enter notes the controller's session, and reports whether it is a new one. The offers are then queued again.
func (b *inbox) enter(session uint64) bool {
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
	if b.queue.Len() == 0 {
		return nil
	}
	s := b.queue.Remove(b.queue.Front()).(*submission)
	s.place, s.offered, b.offers[token], b.answered = nil, true, s, token
	return s
}

// endOffer settles an offer. Without an error the controller has stored it, and known is the job
// that had the id before, or nil. With an error it was never sent, so its credit is open again.
// A repeat changes nothing.
func (b *inbox) endOffer(token uint64, known *job.Info, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := b.offers[token]
	switch {
	case s == nil:
		return
	case err != nil:
		b.answered = token - 1
	case known == nil:
		b.created++
	}
	delete(b.offers, token)
	s.known = known
	b.settle(s, err)
}
