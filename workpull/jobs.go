package workpull

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/ended"
)

// query returns the result of a function that runs in a turn of a producer endpoint's controller.
// While the controller loads its queue, query waits.
func query[T any](ctx context.Context, producer *actor.PID, read func(p *core.Producer, now time.Duration) (T, error)) (T, error) {
	return queryWhen(ctx, producer, func(*core.Producer, time.Duration) bool { return true }, read)
}

// queryWhen is like query, and also waits until ready reports true.
func queryWhen[T any](ctx context.Context, producer *actor.PID, ready func(*core.Producer, time.Duration) bool, read func(*core.Producer, time.Duration) (T, error)) (T, error) {
	var result, none T // result and failure must not be read after an error: the turn may still come
	var failure error
	err := orderUntil(ctx, producer, func(p *core.Producer, now time.Duration) (over bool) {
		if over = !loading(producer, p) && ready(p, now); over {
			result, failure = read(p, now)
		}
		return over
	})
	if err != nil {
		return none, err
	}
	return result, failure
}

// whereEnded is where a controller has the records of its finished jobs. Each field may be nil. A job leaves the
// controller only after its record is there, so a reader looks at the controller first.
type whereEnded struct {
	memory  *ended.Memory
	records *endedRecords
}

func endedIn(p *core.Producer) whereEnded { return whereEnded{p.Finished(), recordsOf(p)} }

// Lookup describes a job of a producer endpoint. It finds a finished job for as long as its record stays, or its
// MessageID is known. Otherwise the error is ErrUnknownJob. So a job may be found although its MessageID is free again.
func Lookup(ctx context.Context, producer *actor.PID, messageID string) (job.Info, error) {
	found, err := describe(ctx, producer, []string{messageID}, describeTries)
	if err == nil && found.jobs[0].State == "" {
		e, _ := endpointOf(producer)
		found.jobs[0], err = lookUpFinished(ctx, e.spec.store, found.records, messageID)
	}
	if err != nil {
		return job.Info{}, fmt.Errorf("look up %s: %w", messageID, err)
	}
	return found.jobs[0], nil
}

func lookUpFinished(ctx context.Context, store CompleteWorkQueue, records *endedRecords, id string) (job.Info, error) {
	if records == nil {
		return job.Info{}, ErrUnknownJob
	}
	switch r, err := records.Find(ctx, id); {
	case err != nil:
		return job.Info{}, err
	case r != nil:
		return r.Info, nil
	}
	return completed(ctx, store, id)
}

func completed(ctx context.Context, store CompleteWorkQueue, id string) (job.Info, error) {
	m, ok, err := store.Completed(ctx, id)
	if err != nil || !ok {
		return job.Info{}, cmp.Or(err, ErrUnknownJob)
	}
	return m.describe(id), nil
}

func (m CompletedMessage) describe(id string) job.Info {
	info := job.Info{ID: id, State: job.Confirmed, Confirmed: m.time.UTC(), Ended: m.time.UTC()}
	if m.dropped {
		info.State = job.Dropped
	}
	var options *job.Options
	if info.Digest, options = decodeDigest(m.digest); options != nil {
		info.Options = *options
	}
	return info
}

// LookupAll is Lookup for up to a few thousand jobs, and leaves out those whose MessageIDs are not known any more. It calls the queue at most
// once. It also gets the digest of a job that was loaded from that queue and has finished since, which Lookup lacks.
func LookupAll(ctx context.Context, producer *actor.PID, messageIDs []string) (map[string]job.Info, error) {
	described, err := describe(ctx, producer, messageIDs, describeTries)
	if err != nil {
		return nil, fmt.Errorf("look up jobs: %w", err)
	}
	found := map[string]job.Info{}
	for _, info := range described.jobs {
		if info.State != "" {
			found[info.ID] = info
		}
	}
	e, _ := endpointOf(producer)
	stored, err := allCompleted(ctx, e.spec.store, slices.DeleteFunc(slices.Clone(messageIDs), func(id string) bool {
		info, ok := found[id]
		return ok && (info.Digest != 0 || !info.State.Finished() && info.Detail != job.Confirming)
	}))
	if err != nil {
		return nil, fmt.Errorf("look up finished jobs: %w", err)
	}
	for id, m := range stored {
		info := m.describe(id)
		if remembered, ok := found[id]; ok {
			remembered.Digest = info.Digest
			info = remembered
		}
		found[id] = info
	}
	return found, nil
}

func allCompleted(ctx context.Context, store CompleteWorkQueue, ids []string) (map[string]CompletedMessage, error) {
	if store == nil || len(ids) == 0 {
		return nil, nil
	}
	return store.AllCompleted(ctx, ids)
}

// Replaces reports whether a job with some options would now replace a waiting job with its unique key, in its own lane.
// Such a job does not make the backlog longer.
func Replaces(ctx context.Context, producer *actor.PID, options job.Options) (bool, error) {
	replaces, err := query(ctx, producer, func(p *core.Producer, _ time.Duration) (bool, error) { return p.Replaces(&options), nil })
	if err != nil {
		return false, fmt.Errorf("look up the unique key %q: %w", options.UniqueKey, err)
	}
	return replaces, nil
}

// Payload returns the payload of an unfinished job of a producer endpoint, or the one in the record of a finished job.
// If there is neither, the error is ErrUnknownJob.
func Payload(ctx context.Context, producer *actor.PID, messageID string) (ReliablePayload, error) {
	var epoch uint64
	var records *endedRecords
	held, err := query(ctx, producer, func(p *core.Producer, _ time.Duration) (*core.Payload, error) {
		if epoch, records = p.Epoch(), recordsOf(p); p.Job(messageID) == nil {
			return nil, nil
		}
		return new(p.Job(messageID).Body()), nil
	})
	switch {
	case err != nil:
	case held == nil:
		held, err = keptBody(ctx, records, messageID)
	case held.TypeURL == "":
		e, _ := endpointOf(producer)
		held, err = stored(ctx, e.spec.store, QueueEpoch{epoch}, messageID)
	}
	if err != nil {
		return ReliablePayload{}, fmt.Errorf("read the payload of %s: %w", messageID, err)
	}
	return ReliablePayload{*held}, nil
}

func keptBody(ctx context.Context, records *endedRecords, id string) (*core.Payload, error) {
	if records == nil {
		return nil, ErrUnknownJob
	}
	body, err := records.Body(ctx, id)
	if body.TypeURL == "" || err != nil {
		return nil, cmp.Or(err, ErrUnknownJob)
	}
	return new(core.Payload(body)), nil
}

// stored reads a payload from the queue. The queue's watch is not told of a failure, which would stop the producer from taking jobs.
func stored(ctx context.Context, queue PagingWorkQueue, epoch QueueEpoch, id string) (*core.Payload, error) {
	switch payloads, err := queue.Payloads(ctx, epoch, []string{id}); {
	case errors.Is(err, ErrQueueConflict): // it has just finished
		return nil, ErrUnknownJob
	case err != nil:
		return nil, err
	case len(payloads) != 1:
		return nil, fmt.Errorf("the queue returned %d payloads, wanted 1", len(payloads))
	default:
		return &payloads[0].payload, nil
	}
}

// JobState is where a job is and why. Lookup has more, and also finds finished jobs.
type JobState struct {
	// State is stored, scheduled, waiting, buffered, running, delayed or dead.
	State string
	// Worker is the identity of the worker that has it.
	Worker string
	// Attempt is the attempt under way, or the next one.
	Attempt, Interruptions int
	History                []FailedAttempt
	// Due is when a scheduled or delayed job joins the backlog.
	Due time.Time
	// Alone tells that the job goes to a process that holds nothing else in any
	// of its workers, because several processes died while they held it.
	Alone bool
	// Canceled reports that Cancel was called for the job, which has not ended yet.
	Canceled bool
}

// Explain tells where a job of a producer endpoint is. It returns
// ErrUnknownJob if the controller does not hold the job: it was never
// accepted, or is done. While the controller loads its queue, Explain waits.
func Explain(ctx context.Context, producer *actor.PID, messageID string) (JobState, error) {
	state, err := explain(ctx, producer, messageID)
	for try := 1; try < describeTries && errors.Is(err, errFailuresGone); try++ {
		state, err = explain(ctx, producer, messageID)
	}
	if err != nil {
		return JobState{}, fmt.Errorf("explain %s: %w", messageID, err)
	}
	return state, nil
}

func explain(ctx context.Context, producer *actor.PID, messageID string) (JobState, error) {
	var paged pagedJobs
	state, err := query(ctx, producer, func(p *core.Producer, _ time.Duration) (JobState, error) {
		j := p.Job(messageID)
		if j == nil {
			return JobState{}, ErrUnknownJob
		}
		info := p.Describe(j)
		paged.note(0, j)
		return JobState{
			State: j.Phase(), Worker: j.Worker(), Attempt: int(j.Attempt), Interruptions: info.Interruptions,
			History: core.DescribeFailures(p.Origin, j.Failures()), Due: info.Due, Alone: j.Alone(), Canceled: info.Canceling,
		}, nil
	})
	if err != nil {
		return JobState{}, err
	}
	gone, err := paged.read(ctx, producer, nil, func(_ int, failures []FailedAttempt) { state.History = failures })
	if len(gone) > 0 {
		return JobState{}, errFailuresGone
	}
	return state, err
}
