package worker

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/workpull/operator/internal/podenv"
)

// MaxBatchSize is the most jobs in a batch.
const MaxBatchSize = 1000

// BatchOptions say how the jobs of a batch are chosen, and what follows an error.
type BatchOptions struct {
	// Size is the most jobs in a batch. The pool's concurrency should be twice that, so that a batch fills while one runs.
	Size int
	// Wait is how long a batch's first job waits for the others. 0 means 20 ms.
	Wait time.Duration
	// Key, if set, lets only jobs with the same key share a batch.
	Key func(*Job) string
	// NoSplit fails all jobs of a batch whose function returns an error. Otherwise the function is called again with
	// each half, which repeats its side effects.
	NoSplit bool
}

// BatchResult is the outcome of one job of a batch.
type BatchResult struct {
	// Err means what the error of a [Handler] means.
	Err error
	// Body and ContentType are the job's result, as for [SetResult].
	Body        []byte
	ContentType string
}

// BatchFunc runs several jobs. It returns an outcome for each, in their order, or nil if all are done without a result.
// Its context ends when those of all its jobs have.
type BatchFunc func(ctx context.Context, jobs []*Job) ([]BatchResult, error)

// Batched returns a [Handler] that passes jobs to call in batches. One call runs at a time. Each job keeps its own
// attempts, time-out and cancellation. Batched panics if the size is invalid, or above the pool's concurrency.
func Batched(o BatchOptions, call BatchFunc) Handler {
	if o.Size < 1 || o.Size > MaxBatchSize || o.Wait < 0 {
		panic(fmt.Sprintf("worker.Batched: the size is %d and the wait is %v; wanted 1 to %d jobs, and no negative wait", o.Size, o.Wait, MaxBatchSize))
	}
	if slots, err := strconv.Atoi(os.Getenv(podenv.Concurrency)); err == nil && o.Size > slots {
		panic(fmt.Sprintf("worker.Batched: the size is %d, but the worker runs only %d jobs at once; wanted spec.worker.concurrency of %d", o.Size, slots, 2*o.Size))
	}
	o.Wait = cmp.Or(o.Wait, 20*time.Millisecond)
	b := &batcher{BatchOptions: o, search: batchSearch{call: call, splits: !o.NoSplit}, waiting: map[string][]*batchMember{}, filled: make(chan struct{}, 1)}
	return b.handle
}

// batcher collects jobs into batches.
type batcher struct {
	BatchOptions
	search batchSearch
	filled chan struct{}

	mu      sync.Mutex
	waiting map[string][]*batchMember
	batch   []*batchMember // that is being run or split
	working bool
}

func (b *batcher) handle(ctx context.Context, job *Job) error {
	key := ""
	if b.Key != nil {
		key = b.Key(job)
	}
	m := &batchMember{job: job, since: time.Now(), once: job.Attempt == 1 && LastAttempt(ctx), outcome: make(chan BatchResult, 1)}
	b.add(key, m)
	select {
	case r := <-m.outcome:
		if r.Err == nil {
			SetResult(ctx, r.Body, r.ContentType)
		}
		return r.Err
	case <-ctx.Done():
		b.remove(key, m)
		if ended := b.search.leave(m); ended != nil {
			b.awaitStop(ended)
		}
		return context.Cause(ctx)
	}
}

// awaitStop waits for the end of a call that should stop. Meanwhile it snoozes the jobs that wait for it, because they
// would keep the worker from its restart.
func (b *batcher) awaitStop(ended <-chan struct{}) {
	for {
		select {
		case <-ended:
			return
		case <-time.After(time.Second):
		}
		b.mu.Lock()
		b.search.fail(b.batch, Snooze(time.Second))
		for _, line := range b.waiting {
			b.search.fail(line, Snooze(time.Second))
		}
		clear(b.waiting)
		b.mu.Unlock()
	}
}

func (b *batcher) add(key string, m *batchMember) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.waiting[key] = append(b.waiting[key], m); !b.working {
		b.working = true
		go b.work()
	} else if len(b.waiting[key]) == b.Size {
		select {
		case b.filled <- struct{}{}:
		default:
		}
	}
}

func (b *batcher) remove(key string, m *batchMember) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.keep(key, slices.DeleteFunc(b.waiting[key], func(other *batchMember) bool { return other == m }))
}

func (b *batcher) keep(key string, line []*batchMember) {
	if b.waiting[key] = line; len(line) == 0 {
		delete(b.waiting, key)
	}
}

func (b *batcher) work() {
	for {
		switch batch, wait := b.next(); {
		case batch != nil:
			b.search.run(batch)
		case wait == 0:
			return
		default:
			select {
			case <-b.filled:
			case <-time.After(wait):
			}
		}
	}
}

// next takes the batch that has been due for longest, or says when one will be. It returns nothing if no job waits.
func (b *batcher) next() (batch []*batchMember, wait time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.batch = nil
	var first string
	var soonest time.Time
	for key, line := range b.waiting {
		due := line[0].since
		if len(line) < b.Size {
			due = due.Add(b.Wait)
		}
		if soonest.IsZero() || due.Before(soonest) {
			first, soonest = key, due
		}
	}
	if b.working = !soonest.IsZero(); !b.working {
		return nil, 0
	}
	if wait = time.Until(soonest); wait > 0 {
		return nil, wait
	}
	line := b.waiting[first]
	n := min(len(line), b.Size)
	b.keep(first, slices.Clone(line[n:]))
	b.batch = slices.Clone(line[:n])
	return line[:n], 0
}
