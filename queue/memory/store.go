package memory

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/workpull/operator/internal/idindex"
	"github.com/workpull/operator/workpull"
)

// stores are those of the process. They are global because a queue that is made
// of bytes has nothing else to find its store by.
var stores = struct {
	sync.Mutex
	named map[string]*store
}{named: map[string]*store{}}

// find returns the store of that name, which is made when there is none.
func find(name string) *store {
	stores.Lock()
	defer stores.Unlock()
	s := stores.named[name]
	if s == nil {
		s = &store{clock: time.Now, records: newRecords()}
		stores.named[name] = s
	}
	return s
}

// store is what the queues of one name share.
type store struct {
	sync.Mutex
	epoch, cursor uint64
	// jobs are those that are not compacted, those that were in this epoch
	// and those that the window keeps.
	jobs    idindex.Index[*job]
	bounds  *bounds // nil unless the store is bounded
	window  time.Duration
	clock   func() time.Time
	now     int64 // when the lock was taken; all times are in nanoseconds since 1970
	starts  []byte
	records records
}

// job is a stored one.
type job struct {
	id, digest string
	sequence   uint64
	*contents  // nil once it is compacted
	// compactedAt and compactedIn, an epoch, are when it was both accepted and
	// confirmed.
	confirmedAt, compactedAt int64
	compactedIn              uint64

	accepted, confirmed, dropped, hasResult bool
}

// contents is what only a job needs that may still run. The payload shares its bytes with the request.
type contents struct {
	payload  workpull.ReliablePayload
	options  string
	progress *workpull.JobProgress
}

func newJob(request workpull.StoreRequest, sequence uint64) *job {
	digest, options := request.Digest(), string(request.Options())
	if strings.HasSuffix(digest, options) { // as that of a controller does
		options = digest[len(digest)-len(options):]
	}
	return &job{id: request.MessageID(), digest: digest, sequence: sequence, contents: &contents{payload: request.Payload(), options: options}}
}

// Key implements idindex.Keyed.
func (j *job) Key() string { return j.id }

func (j *job) compacted() bool { return j.contents == nil }

// known returns the job of that MessageID unless it is forgotten.
func (s *store) known(id string) *job {
	j := s.jobs.Get(id)
	if j == nil || s.forgets(j) {
		return nil
	}
	return j
}

// forgets tells whether the job is none that the store knows.
func (s *store) forgets(j *job) bool {
	if j.compactedIn == s.epoch {
		return s.bounds != nil && s.expired(j)
	}
	return j.compacted() && s.window <= 0 || s.expired(j)
}

// expired reports whether the job has outlived a window, so that a new job may take its MessageID.
func (s *store) expired(j *job) bool {
	return j.compacted() && s.window > 0 && time.Duration(s.now-j.compactedAt) >= s.window
}

// remove removes a job, unless a later one has its MessageID.
func (s *store) remove(j *job) {
	if s.jobs.Get(j.id) == j {
		s.jobs.Delete(j.id)
	}
}

// owns fails for an epoch that is not the latest.
func (s *store) owns(epoch workpull.QueueEpoch) error {
	if epoch.Value() == 0 || epoch.Value() != s.epoch {
		return fmt.Errorf("the writer has epoch %d, but the queue has epoch %d: %w", epoch.Value(), s.epoch, workpull.ErrQueueFenced)
	}
	return nil
}

// load begins an epoch, which fences all before.
func (s *store) load() (workpull.WorkQueueState, workpull.QueueEpoch, error) {
	all := slices.Collect(s.jobs.All())
	messages, err := s.messages(slices.DeleteFunc(slices.Clone(all), func(j *job) bool { return j.confirmed }))
	if err != nil {
		return workpull.WorkQueueState{}, workpull.QueueEpoch{}, err
	}
	state, err := workpull.NewWorkQueueState(s.cursor, messages)
	if err != nil {
		return workpull.WorkQueueState{}, workpull.QueueEpoch{}, err
	}
	epoch, err := workpull.NewQueueEpoch(s.epoch + 1)
	if err != nil {
		return workpull.WorkQueueState{}, workpull.QueueEpoch{}, err
	}
	// From here on nothing fails, because a failed load must change nothing.
	s.epoch++
	for _, j := range all {
		if s.forgets(j) {
			s.remove(j)
		}
	}
	return state, epoch, nil
}

// Of a backlog the first jobs are loaded with their payloads, up to so many and
// so many bytes; the others are paged. A bounded store pages none.
const (
	loadedJobs  = workpull.MaxPage
	loadedBytes = 1 << 20
)

// messages returns some jobs in the order of their sequences.
func (s *store) messages(jobs []*job) ([]workpull.UnconfirmedMessage, error) {
	slices.SortFunc(jobs, func(a, b *job) int { return cmp.Compare(a.sequence, b.sequence) })
	messages := make([]workpull.UnconfirmedMessage, len(jobs))
	size := 0
	for i, j := range jobs {
		size += j.payload.Size()
		var err error
		if s.bounds != nil || i < loadedJobs && size <= loadedBytes {
			messages[i], err = workpull.NewUnconfirmedMessage(j.id, j.sequence, j.payload, j.accepted)
		} else {
			messages[i], err = workpull.NewPagedMessage(j.id, j.sequence, j.accepted)
		}
		if err == nil && j.progress != nil {
			messages[i], err = messages[i].WithProgress(*j.progress)
		}
		if err == nil && j.options != "" {
			messages[i], err = messages[i].WithOptions([]byte(j.options))
		}
		if err != nil {
			return nil, fmt.Errorf("load job %q: %w", j.id, err)
		}
	}
	return messages, nil
}

// commit carries out all of a batch or nothing. Proposed tells that the stores
// propose their sequences.
func (s *store) commit(epoch workpull.QueueEpoch, batch workpull.WorkBatch, proposed bool) ([]workpull.StoreResult, error) {
	if err := s.owns(epoch); err != nil {
		return nil, err
	}
	stores, accepts, confirms, before := batch.Stores(), batch.Accepts(), batch.Confirms(), s.cursor
	results, expired, err := s.add(stores, proposed)
	if err == nil {
		err = cmp.Or(s.checkKnown(accepts), s.checkKnown(confirms))
	}
	if err != nil {
		for _, request := range stores {
			if j := s.jobs.Get(request.MessageID()); j != nil && j.sequence > before {
				s.remove(j)
			}
		}
		for _, j := range expired {
			s.jobs.Put(j)
		}
		s.cursor = before
		return nil, err
	}
	s.records.change(batch)
	for _, id := range batch.ResultIDs() {
		s.jobs.Get(id).hasResult = true
	}
	for _, id := range accepts {
		s.mark(s.jobs.Get(id), true, false)
	}
	for _, id := range confirms {
		s.mark(s.jobs.Get(id), false, true)
	}
	if s.bounds != nil {
		s.bounds.trim(s.forgets, s.remove)
	}
	return results, nil
}

// add stores the jobs that are new. It returns the expired jobs whose MessageIDs they took, also with an error.
func (s *store) add(stores []workpull.StoreRequest, proposed bool) (results []workpull.StoreResult, expired []*job, err error) {
	results = make([]workpull.StoreResult, len(stores))
	for i, request := range stores {
		j := s.known(request.MessageID())
		already := j != nil && !s.expired(j)
		if !already {
			if proposed && request.Sequence() != s.cursor+1 {
				return nil, expired, fmt.Errorf("job %q proposes sequence %d, but the cursor is %d: %w", request.MessageID(), request.Sequence(), s.cursor, workpull.ErrQueueConflict)
			}
			if request.MessageID() == "" {
				return nil, expired, fmt.Errorf("request without a MessageID: %w", workpull.ErrQueueConflict)
			}
			if j != nil {
				expired = append(expired, j)
			}
			s.cursor++
			j = newJob(request, s.cursor)
			s.jobs.Put(j)
		}
		if results[i], err = j.result(request, already); err != nil {
			return nil, expired, fmt.Errorf("job %q: %w", request.MessageID(), err)
		}
	}
	return results, expired, nil
}

func (s *store) checkKnown(ids []string) error {
	for _, id := range ids {
		if s.known(id) == nil {
			return fmt.Errorf("job %q was never stored: %w", id, workpull.ErrQueueConflict)
		}
	}
	return nil
}

// result is the answer to a request. The payload of a job that is
// compacted is gone, and the request's serves as well.
func (j *job) result(request workpull.StoreRequest, already bool) (workpull.StoreResult, error) {
	payload := request.Payload()
	if !j.compacted() {
		payload = j.payload
	}
	result, err := workpull.NewStoreResult(j.sequence, payload, already)
	if err == nil && j.confirmed && j.dropped {
		result = result.AsDropped()
	}
	if j.confirmed {
		result = result.WithDigest(j.digest)
	}
	return result, err
}

// mark accepts or confirms a job, and gives up what is of no more use when it
// is both.
func (s *store) mark(j *job, accepted, confirmed bool) {
	if j.compacted() {
		return
	}
	if confirmed && !j.confirmed {
		j.confirmedAt = s.now
	}
	j.accepted = j.accepted || accepted
	j.confirmed = j.confirmed || confirmed
	if j.accepted && j.confirmed {
		if j.contents, j.compactedAt, j.compactedIn = nil, s.now, s.epoch; s.bounds != nil {
			s.bounds.add(j)
		}
	}
}
