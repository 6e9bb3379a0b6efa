package jobs

import (
	"container/list"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

var (
	// errScheduleFull refuses a scheduled job because the scheduled jobs are at their limit.
	errScheduleFull = errors.New("the schedule is full")
	// errTooManyGroups refuses a job of a new group because the groups are at their limit.
	errTooManyGroups = errors.New("there are too many groups")
	// errAbandoned tells a client that its job was not accepted here.
	errAbandoned = errors.New("another producer took over before the job was accepted")
)

// credits is how many jobs the controller asks for at once, and so the most that one commit stores.
const credits = 1024

// Once fewOffers jobs are on offer, a further job is offered only while the bodies on offer have less than offerBytes
// in total. The jobs on offer become one commit, and the embedded queue's log keeps the size of its largest commit.
// Large commits would therefore fill a small volume.
const fewOffers, offerBytes = 64, 512 << 10

// maxOfferBytes bounds the bodies on offer however few they are, because the queue makes several copies of a commit.
const maxOfferBytes = 4 << 20

// submission is a submitted job that is not stored yet. It is settled exactly once, when it is stored or refused.
type submission struct {
	Job
	id       string
	digest   uint64 // see digestOf
	received time.Time
	lane     string
	noPool   bool       // no pool serves that lane,
	hold     lanes.Hold // for this reason

	unknownQueue string // the Django queue of a job that is in the default lane because no other lane fits
	needsNoRoom  bool   // it replaces a job in a full lane

	// The inbox's mutex guards these two fields.
	element *list.Element // its element of inbox.unoffered, or nil
	waiters int           // the number of requests that wait for it

	settled  chan struct{} // closed when it is stored or refused; the fields below are final then
	err      error         // why it is refused
	original *job.Info     // the earlier job with the same id, if there is one
	links
}

// links says how a new job relates to earlier ones.
type links struct {
	replaced, kept             string // the ids of jobs with its unique key: one that it has replaced, and one that stays
	joinsNothing, joinsEarlier bool
}

func (s *submission) kind() admission.Kind {
	return admission.Kind{Lane: s.lane, Group: joboption.Turn(&s.Options), Source: s.Options.Source, Priority: s.Options.Priority}.Normalized()
}

// scheduled reports whether the job's run-at time was in the future when it was submitted.
func (s *submission) scheduled() bool { return s.Options.RunAt.After(s.received) }

// state returns the state that the job has when it is accepted.
func (s *submission) state() job.State {
	if s.scheduled() {
		return job.Scheduled
	}
	return job.Waiting
}

// inbox holds the submissions until they are stored, and at most one for each id. A submission is unoffered until the
// controller asks for a job. It is then on offer until the controller has stored it. After that, only the controller
// knows the job.
//
// The controller asks for jobs by sending credits. One credit asks for one job. Each credit has a token, which is a
// number that counts up within a session. A controller that restarts begins a new session.
type inbox struct {
	mu           sync.Mutex
	byID         map[string]*submission
	unoffered    list.List              // of *submission
	offers       map[uint64]*submission // by token
	bytes        int                    // the total size of the bodies on offer
	wakeDue      bool                   // the dispatcher has found nothing to offer, and was not woken since
	session      uint64
	lastAnswered uint64 // the highest token of this session that was answered with a job

	full workpull.Full
	gate *admission.Gate // reserves a place in the backlog for each submission that is not scheduled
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

// setFull records which limits the controller has reached. The limit of the backlog is not among them, because the gate
// enforces it.
func (b *inbox) setFull(full workpull.Full) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.full = full
}

// admit reserves room for a job, or returns why there is none. The caller holds mu.
func (b *inbox) admit(s *submission, refused *refusals) error {
	err := refused.of(&s.Options)
	if err == nil {
		err = b.reserve(s, refused)
	}
	if err != nil {
		refused.note(&s.Options, err)
	}
	return err
}

func (b *inbox) reserve(s *submission, refused *refusals) error {
	switch scheduled := s.scheduled(); {
	case scheduled && b.full.Memory:
		return admission.ErrNoMemory
	case scheduled && b.full.Schedule:
		return errScheduleFull
	case scheduled, s.needsNoRoom:
		return nil
	case b.full.TooManyGroupsIn(s.lane, s.Options.Group):
		return errTooManyGroups
	case refused != nil && refused.byKind[s.kind()] != nil:
		return refused.byKind[s.kind()]
	}
	err := b.gate.Reserve(s.id, s.kind(), s.Child)
	if err != nil && refused != nil {
		refused.byKind[s.kind()] = err
	}
	return err
}

// submit adds a submission to the inbox and returns it. If the inbox already has a submission with the same id, submit
// returns that one instead. A job for which there is no room is settled at once, with the reason. The argument refused is
// nil for a single job.
func (b *inbox) submit(s *submission, refused *refusals) *submission {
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
	s.element, b.byID[s.id] = b.unoffered.PushBack(s), s
	return s
}

// takeWake reports whether the caller must wake the dispatcher for a job that it has submitted. Only one caller gets
// true each time that the dispatcher has run out of jobs. A dispatcher without credits needs no waking, because it
// looks for jobs when the next credit arrives.
func (b *inbox) takeWake() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	due := b.wakeDue
	b.wakeDue = false
	return due
}

// restoreWake undoes takeWake after a wake-up that failed.
func (b *inbox) restoreWake() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.wakeDue = true
}

// leave ends the wait of one request. When the last request leaves an unoffered submission, the submission is removed.
// A submission on offer stays, because the controller may store it.
func (b *inbox) leave(s *submission) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if s.waiters--; s.waiters == 0 && s.element != nil {
		b.settle(s, errors.New("the request ended before the job was accepted"))
	}
}

// settle removes a submission and wakes its requests. The caller holds mu, and removes the submission from offers if it
// is there.
func (b *inbox) settle(s *submission, err error) {
	if s.element != nil {
		b.unoffered.Remove(s.element)
	}
	s.element, s.err = nil, err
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

// enterSession records the controller's session, and reports whether it is a new one. A new session knows nothing of
// the earlier offers, so they return to the head of the unoffered submissions.
func (b *inbox) enterSession(session uint64) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.session == session {
		return false
	}
	b.session, b.lastAnswered = session, 0
	for _, token := range slices.Backward(slices.Sorted(maps.Keys(b.offers))) { // the offers keep their order
		s := b.offers[token]
		s.element = b.unoffered.PushFront(s)
	}
	clear(b.offers)
	b.bytes = 0
	return true
}

// abandon refuses all submissions, because this producer has given up the queue.
func (b *inbox) abandon() {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, s := range b.byID {
		b.settle(s, errAbandoned)
	}
	clear(b.offers)
	b.bytes = 0
}

// offerFor returns the submission that is on offer for a credit, or nil. It also reports whether the credit was
// answered before. The controller can repeat a credit while the answer is on its way, and an answered credit must not
// get a second job.
func (b *inbox) offerFor(token uint64) (s *submission, answered bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.offers[token], token <= b.lastAnswered
}

// offer puts the oldest unoffered submission on offer for a credit, and returns it. It returns nil if there is none, or
// if the offers already fill a commit. The caller must pass credits in the order of their tokens.
func (b *inbox) offer(token uint64) *submission {
	b.mu.Lock()
	defer b.mu.Unlock()
	empty, commitFull := b.unoffered.Len() == 0, len(b.offers) >= fewOffers && b.bytes >= offerBytes || b.bytes >= maxOfferBytes
	b.wakeDue = empty
	if empty || commitFull {
		return nil
	}
	s := b.unoffered.Remove(b.unoffered.Front()).(*submission)
	s.element, b.offers[token], b.lastAnswered = nil, s, token
	b.bytes += len(s.Payload.GetBody())
	return s
}

// endOffer settles the submission that is on offer for a credit. A nil error means that the controller has stored the
// job, and original is then the earlier job with the same id, or nil. An error means that the job was never sent, so
// the credit can get another job. A repeated call changes nothing.
func (b *inbox) endOffer(token uint64, original *job.Info, linked links, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := b.offers[token]
	if s == nil {
		return
	}
	if err != nil {
		b.lastAnswered = token - 1
	}
	delete(b.offers, token)
	b.bytes -= len(s.Payload.GetBody())
	s.original, s.links = original, linked
	b.settle(s, err)
}
