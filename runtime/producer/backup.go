package producer

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"github.com/go-logr/logr"

	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// embeddedQueue wraps the embedded queue. Before the first load, it finishes a restore from a backup if one is pending.
type embeddedQueue struct {
	*pebble.Queue
	restore *restoreCheck
	dir     string
	health  *jobs.QueueHealth
	logger  *slog.Logger
}

// restoreCheck records whether this process has checked for a pending restore. After one successful check there is no
// other, so that a queue that is reopened after an error is not replaced while clients use it.
type restoreCheck struct {
	mu      sync.Mutex
	checked bool
}

// These are the sizes of the embedded queue's memtable and cache, in bytes. Without cgo both are on Go's heap, where
// each costs up to twice its size.
const embeddedMemory, embeddedCache = 16 << 20, 8 << 20

// mergedBytes is the usual size of a table that a merge writes.
const mergedBytes = 2 << 20

func (p *process) openEmbedded() *embeddedQueue {
	q := &embeddedQueue{restore: &p.restore, dir: p.settings.QueueDir, health: p.queueHealth, logger: p.logger}
	q.Queue = pebble.New(q.dir, q.logging(), pebble.WithMaxMemory(embeddedMemory), pebble.WithCache(embeddedCache),
		pebble.WithEphemeralLimit(uint64(p.settings.EphemeralStorage)),
		pebble.WithMergePause(func() { _ = p.jobs.Brake.Await(context.Background(), mergedBytes) }))
	return q
}

func (q *embeddedQueue) logging() pebble.Option {
	return pebble.WithLogger(logr.FromSlogHandler(q.logger.With("from", "queue").Handler()))
}

const salvageAdvice = "; kubectl workpull backup --damaged saves the readable jobs"

// Load implements workpull.DurableWorkQueue. It is the first operation on a queue, so a restore
// that fails is reported and retried like any failure of the queue.
func (q *embeddedQueue) Load(ctx context.Context) (workpull.WorkQueueState, workpull.QueueEpoch, error) {
	if err := q.finishRestore(); err != nil {
		return workpull.WorkQueueState{}, workpull.QueueEpoch{}, err
	}
	state, epoch, err := q.Queue.Load(ctx)
	if errors.Is(err, workpull.ErrQueueConflict) {
		// The stored rows contradict each other. A conflict would end the process, but workpull restore needs a running
		// container. So the conflict is recorded as a failure of the queue, which the producer retries.
		q.health.Note(fmt.Errorf("%w: %s%s", pebble.ErrCorrupt, err.Error(), salvageAdvice))
	} else if errors.Is(err, pebble.ErrCorrupt) {
		err = fmt.Errorf("%w%s", err, salvageAdvice)
	}
	return state, epoch, err
}

func (q *embeddedQueue) finishRestore() error {
	q.restore.mu.Lock()
	defer q.restore.mu.Unlock()
	if q.restore.checked {
		return nil
	}
	restored, err := pebble.FinishRestore(q.dir, q.logging())
	if restored {
		q.logger.Info("restored the queue from a backup; the replaced queue stays on the volume until workpull restore --delete-replaced", "directory", q.dir)
	}
	q.restore.checked = err == nil
	return err
}

// Checkpoint implements control.Source.
func (c *controlService) Checkpoint(ctx context.Context, token string) (int, func(), error) {
	c.mu.Lock()
	queue := c.queue
	c.mu.Unlock()
	if queue == nil {
		if err := c.health.Err(); err != nil {
			return 0, nil, err
		}
		return 0, nil, errors.New("no embedded queue is open: the producer is starting or stopping, or has another kind of queue")
	}
	q, embedded := queue.(*embeddedQueue)
	if !embedded {
		return 0, nil, errors.New("the queue is not an embedded one")
	}
	count, remove, err := q.Checkpoint(ctx, token)
	if err != nil {
		return 0, nil, err
	}
	q.logger.Info("wrote a checkpoint of the queue for a backup", "jobs", count)
	return count, func() {
		if err := remove(); err != nil {
			q.logger.Warn("cannot remove the checkpoint of a backup; the next backup or restart removes it", "error", err)
		}
	}, nil
}
