package core

import (
	"errors"
	"fmt"
	"hash/maphash"
	"slices"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/ended"
)

// These errors of a queue end the controller. The operation is not tried again.
var (
	// ErrQueueFenced means that another writer owns the queue by now.
	ErrQueueFenced = errors.New("the queue is fenced: another writer loaded it later")
	// ErrQueueConflict means that the operation contradicts what is stored.
	ErrQueueConflict = errors.New("the operation conflicts with what the queue has stored")
)

// ErrQueueFull means that the queue has no room for more jobs. It has done no part of the operation.
var ErrQueueFull = errors.New("the queue has no room for more jobs")

// StoredJob is a job as its queue has it.
type StoredJob struct {
	ID       string
	Sequence uint64
	Payload  Payload
	// Digest is that of a new job's Receipt.
	Digest uint64
	// Accepted is set if the producer actor acknowledged Stored.
	Accepted bool
	// Paged is set if the payload stays in the queue until it is fetched.
	Paged bool
	// Progress is what the queue kept of its attempts, if anything.
	Progress *Progress
	// Options may be shared between jobs, and must not be changed. Nil is none.
	Options *job.Options
}

// Progress is what a queue keeps of a job's attempts.
type Progress struct {
	// Attempt, Interruptions and Failures are those of the job; Deaths counts
	// the workers that died while they held it.
	Attempt, Interruptions, Deaths uint32
	Failures                       []Failure
	// Paged is set if the queue has failures that Failures lacks. A save must keep them. After a load, Failures then
	// only says where the job has failed last.
	Paged bool
	// Due is when its backoff is over, on the controller's clock.
	Due time.Duration
	// Revision is that of the job. For a delayed job it is Due as a wall time.
	Revision Revision
	// Delayed is set if the job waits for Due, Dead for a dead letter, and Dropped if it was dropped or
	// canceled.
	Delayed, Dead, Dropped bool
	// Snoozed is set with Delayed if a worker chose Due.
	Snoozed bool
	// Canceled is set with Dropped if the job was canceled.
	Canceled bool
	// Erased is set if its record keeps only its id and its end.
	Erased bool
	// Failed is set with Dropped if its handler has dealt with its failure.
	Failed bool
	// Checkpoint is what its handler has last saved, or "". SavedBy is that run.
	Checkpoint string
	SavedBy    RunID
	// ReplacedBy is the id of the later job with its unique key for which it was canceled, or "".
	ReplacedBy string
	// Done is set if a worker completed a canceled job. It replaces Dropped, and keeps a
	// restart from running the job before the queue has its confirmation.
	Done bool
	// RunAt replaces the run-at time in the job's options, unless it is zero. Scheduled is set if the job still waits
	// for that time. The other fields have no meaning in that case.
	RunAt     time.Time
	Scheduled bool
}

// QueueState is what a queue holds when it is loaded.
type QueueState struct {
	// Len counts the jobs that are not confirmed. Job returns the job at index i, in ascending order of store
	// sequences. It is a function because a slice would be one more copy of the backlog. If Valid is set, Job is called
	// only once for each index, and in order.
	Len int
	Job func(i int) StoredJob
	// Cursor is the highest store sequence that the queue has assigned.
	Cursor uint64
	// FirstEpoch is the first epoch since the queue last lost acknowledged writes, or 0.
	FirstEpoch uint64
	// Starts is nil if the queue does not store the starts that count against the rate limit.
	Starts *StoredStarts
	// Entries are what a queue with records has of them. Tags has at least those of the jobs, and TagBytes the sizes of all.
	TagBytes ShelfBytes
	Tags     []StoredTag
	Entries  []StoredEntry
	// Records is what the caller has read of the records of ended jobs. Each commit under this load carries it.
	Records any
	// Valid is set if the state has passed Validate, so that the check is not repeated. It takes a while for a long
	// backlog.
	Valid bool
}

// StateOf returns the state that has a list of jobs.
func StateOf(cursor uint64, jobs []StoredJob) QueueState {
	return QueueState{Cursor: cursor, Len: len(jobs), Job: func(i int) StoredJob { return jobs[i] }}
}

// Validate checks the order, ids and payloads of the jobs.
func (s *QueueState) Validate() error {
	return CheckState(s.Cursor, s.Len, func(i int) (string, uint64, bool) {
		j := s.Job(i)
		return j.ID, j.Sequence, j.Paged || j.Payload.TypeURL != ""
	})
}

// CheckState validates the n jobs of a queue's state. The function job must report payload as true if the job has a
// payload, whether in memory or in the queue.
func CheckState(cursor uint64, n int, job func(i int) (id string, sequence uint64, payload bool)) error {
	// Sorted hashes show which ids may repeat. They take less memory than a map of all ids.
	seed, hashes := maphash.MakeSeed(), make([]uint64, n)
	var last uint64
	for i := range n {
		id, sequence, payload := job(i)
		switch {
		case id == "":
			return fmt.Errorf("job %d has no MessageID: %w", sequence, ErrQueueConflict)
		case sequence <= last || sequence > cursor:
			return fmt.Errorf("sequence %d of %q comes after %d, the cursor is %d: %w", sequence, id, last, cursor, ErrQueueConflict)
		case !payload:
			return fmt.Errorf("job %q has no payload: %w", id, ErrQueueConflict)
		}
		last, hashes[i] = sequence, maphash.String(seed, id)
	}
	if slices.Sort(hashes); len(slices.Compact(hashes)) == n {
		return nil
	}
	seen := make(map[string]bool, n)
	for i := range n {
		id, _, _ := job(i)
		if seen[id] {
			return fmt.Errorf("MessageID %q is there twice: %w", id, ErrQueueConflict)
		}
		seen[id] = true
	}
	return nil
}

// LoadedQueue is the validated state of a queue, with its epoch. The caller can load the queue before the controller
// starts, so that a failed load makes the spawn of the controller fail.
type LoadedQueue struct {
	State QueueState
	Epoch uint64
}

// NewLoadedQueue validates the result of a load.
func NewLoadedQueue(state QueueState, epoch uint64) (*LoadedQueue, error) {
	if epoch == 0 {
		return nil, fmt.Errorf("epoch 0, wanted one above all before: %w", ErrQueueConflict)
	}
	if !state.Valid {
		if err := state.Validate(); err != nil {
			return nil, err
		}
	}
	return &LoadedQueue{State: state, Epoch: epoch}, nil
}

// QueueOperation is one request to the queue: a load, a commit, a fetch or a save. If the queue is plain, a
// commit has exactly one store, accept or confirmation. The queue applies the changes of a commit in the order of the
// fields.
type QueueOperation struct {
	// Number identifies the operation within its session. Epoch is the epoch under which the controller loaded the
	// queue.
	Number, Epoch uint64
	// Stores are the new jobs. If the queue is plain, the job proposes the store sequence after the cursor.
	// Otherwise the queue chooses the store sequences.
	Stores []StoredJob
	// Accepts, Confirms and Fetches are the MessageIDs of the jobs to accept, of the jobs to confirm, and of the jobs
	// whose payloads are wanted.
	Accepts, Confirms, Fetches []string
	// FetchBytes is the size after which the queue may leave out further payloads.
	FetchBytes int
	// Finished lists the Accepts whose jobs had already finished when they were submitted again. The queue may have
	// forgotten these jobs since.
	Finished []string
	// Ended has the records of the Confirms, in their order, if the queue is complete. Cursor is the highest store
	// sequence before the commit.
	Ended  []Ended
	Cursor uint64
	// Runs are for the history. The caller must not change them.
	Runs []ended.Run
	// Need is the room that the results of Ended need.
	Need Need
	// Records is that of the QueueState.
	Records any
	// Tags and Entries are the changes of the queue's records. The last Stores are the runs of Entries.
	Tags    *TagChanges
	Entries []*EntryChange
	// Read is set in a read of tags, which changes nothing.
	Read *TagRead
	// Saves are the progress of jobs.
	Saves []SavedProgress
	// Starts replaces the stored starts of the rate limit. An operation with Starts changes nothing else.
	Starts *StoredStarts
}

// SavedProgress is what a queue shall keep of a job.
type SavedProgress struct {
	ID string
	*Progress
}

// stage returns the stage that a failure of the operation is reported under.
func (o *QueueOperation) stage() Stage {
	switch {
	case len(o.Stores) > 0:
		return StageStore
	case len(o.Accepts) > 0:
		return StageAccept
	default:
		return StageConfirm
	}
}

// StoreOutcome is what a queue answers to one store.
type StoreOutcome struct {
	Sequence uint64
	// Payload is the payload with which the MessageID was first stored. The queue may omit it if this operation has
	// just stored it.
	Payload Payload
	// Already is set if the MessageID was stored before.
	Already bool
	// Dropped is set if that job was dropped.
	Dropped bool
	// Digest and FirstOptions are what the queue has kept of that job, if it has finished.
	Digest       uint64
	FirstOptions *job.Options
	// Unclear is set if the operation was retried after a lost answer, and its own earlier try may have stored the job.
	Unclear bool
}
