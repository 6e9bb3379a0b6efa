package workpull

import (
	"bytes"
	"context"
	"slices"
	"sync"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// FailureWorkQueue is a queue that returns a job's progress on request, so that a controller need not hold the job's
// failures. Its Load and Reload should attach progress with UnconfirmedMessage.WithStoredProgress.
type FailureWorkQueue interface {
	AttemptWorkQueue

	// StoredProgress returns what SaveProgress has last stored of at most MaxPage jobs, in the form of
	// JobProgress.MarshalJSON. The answer lacks the jobs that are unknown or compacted, or have no progress. It needs no epoch.
	// Build the answer with NewProgressRows. An answer that was built so is valid only until the context ends.
	StoredProgress(ctx context.Context, messageIDs []string) (map[string][]byte, error)
}

// WithReliablePagedFailures leaves the failures of jobs to a CompleteWorkQueue, once the jobs use a sixteenth of their
// part of WithReliableMemoryLimit. A dead letter then takes as much memory as a waiting job.
//
// The functions that describe jobs read such failures from the queue, and fail if it does not answer. Stored.Known and
// the event DeadLettered lack them. The option does not move with a relocated endpoint.
func WithReliablePagedFailures() ProducerOption {
	return func(s *spec) error {
		s.pagedFailures = true
		return nil
	}
}

func (s *spec) pagesFailures() bool { return s.pagesPayloads() && s.pagedFailures }

// WithStoredProgress returns the same job with the progress that JobProgress.MarshalJSON has encoded as data. The
// context must be that of the load. If the controller pages failures, most are left out, so that the load fits its memory.
func (m UnconfirmedMessage) WithStoredProgress(ctx context.Context, data []byte) (UnconfirmedMessage, error) {
	decode := decodeDetails
	if loader, ok := ctx.Value(progressLoaderKey{}).(*progressLoader); ok {
		decode = loader.decode
	}
	details, err := decode(m.id, data)
	if err != nil {
		return m, err
	}
	if m.details != nil {
		own := *m.details
		own.progress, details = details.progress, &own
	}
	m.details = details
	return m, nil
}

func decodeDetails(id string, data []byte) (*messageDetails, error) {
	progress, err := DecodeJobProgress(id, data)
	return &messageDetails{progress: &progress.values}, err
}

const (
	// loadedProgressBytes is about how much more memory than its JSON a job's progress takes.
	loadedProgressBytes = 512
	// maxSharedProgress bounds the different values that the dead jobs of a load share.
	maxSharedProgress = 4096
	// loadedPodFailures is how many paged failures of a job are loaded without their reasons, so that its retry
	// avoids their pods.
	loadedPodFailures = 2
)

type progressLoaderKey struct{}

// progressLoader decodes the progress of the jobs of one load. It pages all failures beyond its budget.
type progressLoader struct {
	mu     sync.Mutex
	budget int                        // in bytes
	dead   map[string]*messageDetails // by the JSON without failures, which is the same for most dead jobs
}

// loadContext returns the context for one attempt of a load.
func (s *spec) loadContext(ctx context.Context) context.Context {
	if !s.pagesFailures() {
		return ctx
	}
	return context.WithValue(ctx, progressLoaderKey{}, &progressLoader{budget: s.budget().Unpaged(), dead: map[string]*messageDetails{}})
}

func (l *progressLoader) decode(id string, data []byte) (*messageDetails, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.budget = max(0, l.budget-len(data)-loadedProgressBytes)
	bare, found := keepFailures(data, 0)
	if l.budget > 0 || !found {
		return decodeDetails(id, data)
	}
	if shared := l.dead[string(bare)]; shared != nil {
		return shared, nil
	}
	short, _ := keepFailures(data, loadedPodFailures)
	p, err := decodeProgress(id, short)
	if err != nil {
		return nil, err
	}
	v := &p.values
	details := &messageDetails{progress: v}
	for i := range v.Failures {
		v.Failures[i].Reason = ""
	}
	if v.paged = true; v.Fate == FateDead {
		if v.Failures = nil; len(l.dead) < maxSharedProgress {
			l.dead[string(bare)] = details
		}
	}
	v.shareTexts()
	return details, nil
}

// keepFailures returns encoded progress with only its last n failures. It reports false if it finds no failures. It does
// not parse the JSON, because that would prolong a restart by many seconds for each gigabyte. No string can contain the
// texts with quotes that it looks for, and the failures are the only list.
func keepFailures(data []byte, n int) ([]byte, bool) {
	const list, failure = `"failures":[`, `{"attempt":`
	first, from := bytes.Index(data, []byte(list+failure)), bytes.LastIndexByte(data, ']')
	if first < 0 || from < first {
		return nil, false
	}
	for first += len(list); n > 0 && from > first; n-- {
		from = bytes.LastIndex(data[:from], []byte(failure))
	}
	return slices.Concat(data[:first], data[from:]), true
}

// joinFailures adds the failures that the controller holds to the stored ones. An attempt has one failure, so a stored one
// is replaced: it was not charged, or an earlier try of the same save has written it.
func (c clock) joinFailures(stored []FailedAttempt, held []core.Failure) []FailedAttempt {
	for n, failure := range core.DescribeFailures(c.origin.Round(0), held) {
		f := held[n]
		switch i := slices.IndexFunc(stored, func(s FailedAttempt) bool { return s.Attempt == failure.Attempt }); {
		case f.Amends():
			if i >= 0 && stored[i].Time.Equal(failure.Time) {
				stored[i].Reason = f.Reason
			}
		case i >= 0:
			stored[i] = failure
		default:
			stored = append(stored, failure)
		}
	}
	return core.LatestFailures(stored)
}

// saveProgress stores the progress of jobs, together with their paged failures.
func (q queueClient) saveProgress(ctx context.Context, epoch QueueEpoch, saves []core.SavedProgress) error {
	progress, err := q.progress(saves)
	if err != nil {
		return err
	}
	var ids []string
	var paged []int
	for i, k := range saves {
		if k.Paged {
			ids, paged = append(ids, k.ID), append(paged, i)
		}
	}
	err = q.readProgress(ctx, ids, func(i int, row progressRow) error {
		if saves[paged[i]].Dropped { // its record takes no more
			row, _ = keepFailures(row, job.MaxFailures)
		}
		stored, err := row.decode()
		progress[paged[i]].values.Failures = q.joinFailures(stored.Failures, saves[paged[i]].Failures)
		return err
	})
	if err != nil {
		return err
	}
	return q.store.SaveProgress(ctx, epoch, progress)
}

// Shortened returns the same progress with only the latest failure, and the beginning of its reason. A queue that is
// about to run out of room may store that instead.
func (p JobProgress) Shortened() JobProgress {
	if n := len(p.values.Failures); n > 0 {
		last := p.values.Failures[n-1]
		last.Reason = core.ShortReason(last.Reason)
		p.values.Failures = []FailedAttempt{last}
	}
	return p
}
