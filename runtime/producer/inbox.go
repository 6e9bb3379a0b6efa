package producer

import (
	"container/list"
	"errors"
	"fmt"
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
	// errNoMemory is errNoRoom where the jobs have used up their memory.
	errNoMemory = fmt.Errorf("%w for the memory limit", errNoRoom)
	// errScheduleFull refuses a job because those with a run-at time are at their limit.
	errScheduleFull = errors.New("the schedule is full")
	// errTooManyGroups refuses a job of a new group because the groups are at their limit.
	errTooManyGroups = errors.New("there are too many groups")
	// errAbandoned tells a client that its job was not accepted here.
	errAbandoned = errors.New("another producer took over before the job was accepted")
)

// More than fewOffers jobs are on offer only while their bodies have less than offerBytes. They become one commit, and
// the embedded queue's log keeps the size of its largest commit. Large ones would use up a small volume.
const fewOffers, offerBytes = 64, 512 << 10

// maxOfferBytes bounds even few jobs on offer, because the queue makes several copies of a commit.
const maxOfferBytes = 4 << 20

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

	// The inbox guards these four.
	place   *list.Element // while it is queued
	offered bool          // now or in an earlier session, which may have stored it
	waiters int           // requests
	batches []heldGroups  // of the requests that are batches

	settled chan struct{} // closed when it is stored or refused; the fields below are final then
	err     error         // why it is refused
	known   *job.Info     // the job that had the id before, if there was one
}

// heldGroups are the groups of which one batch has a line that found no room. The inbox refuses the batch's
// further lines of these groups, so that none overtakes that line. The inbox guards the map.
type heldGroups map[string]error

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
	case full.Memory:
		return errNoMemory
	case scheduled && full.Schedule:
		return errScheduleFull
	case scheduled:
	case full.TooManyGroups(s.options.Group):
		return errTooManyGroups
	case !full.HasRoom(s.options.Group):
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
	bytes     int                    // of the bodies on offer
	wakeDue   bool                   // the dispatcher has found nothing to offer, and was not woken since
	session   uint64
	answered  uint64         // highest token of the session that got a job
	created   uint64         // jobs that were stored and had no known id
	scheduled int            // submissions of scheduled jobs
	byGroup   map[string]int // the other submissions

	full    workpull.Full
	changed chan struct{} // closed at the next change of full
}

func newInbox() *inbox {
	return &inbox{byID: map[string]*submission{}, offers: map[uint64]*submission{}, byGroup: map[string]int{}, changed: make(chan struct{}), wakeDue: true}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// room reports whether the backlog has room for a job of a group. The channel is closed when that may have changed.
func (b *inbox) room(group string) (has bool, changed <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.full.HasRoom(group), b.changed
}

func (b *inbox) backlogFull() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.full.Backlog
}

// wakeBatches makes the batches that wait for room look again.
func (b *inbox) wakeBatches() {
	b.mu.Lock()
	defer b.mu.Unlock()
	close(b.changed)
	b.changed = make(chan struct{})
}

// release lets a batch post its refused lines again.
func (b *inbox) release(held heldGroups) {
	b.mu.Lock()
	defer b.mu.Unlock()
	clear(held)
}

// setFull notes for which jobs the controller has no room, and refuses those that are queued.
func (b *inbox) setFull(full workpull.Full) {
	b.mu.Lock()
	defer b.mu.Unlock()
	close(b.changed)
	b.full, b.changed = full, make(chan struct{})
	for e := b.queue.Back(); e != nil; {
		s := e.Value.(*submission)
		e = e.Prev()
		if err := s.refusal(full); err != nil && !s.offered {
			b.settle(s, err)
		}
	}
}

// submit queues a submission and returns it, or returns the earlier one with its id. It refuses
// a job for which there is no room. Held is nil for a job that is not in a batch.
func (b *inbox) submit(s *submission, held heldGroups) *submission {
	b.mu.Lock()
	defer b.mu.Unlock()
	if earlier := b.byID[s.id]; earlier != nil {
		earlier.join(held)
		return earlier
	}
	s.join(held)
	s.settled, s.place = make(chan struct{}), b.queue.PushBack(s)
	b.byID[s.id] = s
	b.count(s, 1)
	if err := s.refusal(b.full); err != nil {
		b.settle(s, err)
	} else if err := held[s.options.Group]; err != nil && !s.scheduled() {
		b.settle(s, err)
	}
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

// join adds a request that waits for the submission.
func (s *submission) join(held heldGroups) {
	if s.waiters++; held != nil {
		s.batches = append(s.batches, held)
	}
}

// count adds a submission to the counts if n is 1, and removes it if n is -1.
func (b *inbox) count(s *submission, n int) {
	if group := s.options.Group; s.scheduled() {
		b.scheduled += n
	} else if b.byGroup[group] += n; b.byGroup[group] == 0 {
		delete(b.byGroup, group)
	}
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
	b.count(s, -1)
	if errors.Is(err, errNoRoom) {
		for _, held := range s.batches {
			held[s.options.Group] = err
		}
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
// Scheduled jobs are counted apart from the others. One group cannot reach the limit of all, even with batches.
func (b *inbox) crowded(s *submission, maxPending int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case b.byID[s.id] != nil:
		return false
	case s.scheduled():
		return b.scheduled >= max(maxPending, 2*maxBatches*pipelineLines) // batches alone do not reach it
	}
	return b.byGroup[s.options.Group] >= maxPending || len(b.byID)-b.scheduled >= 2*maxPending+maxBatches*pipelineLines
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
	s.place, s.offered, b.offers[token], b.answered = nil, true, s, token
	b.bytes += len(s.payload.GetBody())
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
	b.bytes -= len(s.payload.GetBody())
	s.known = known
	b.settle(s, err)
}
