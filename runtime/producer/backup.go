package producer

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"github.com/go-logr/logr"

	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// embeddedQueue is the embedded queue with the producer's part of a restore.
type embeddedQueue struct {
	*pebble.Queue
	restore *restore
	dir     string
	health  *jobs.QueueHealth
	logger  *slog.Logger
}

// restore is the check for a pending restore. It succeeds once in a process, so that a queue that
// is reopened after an error is not replaced under its clients.
type restore struct {
	mu      sync.Mutex
	checked bool
}

// These are the bytes of the embedded queue's memtable and of its cache. Without cgo they are on Go's heap, where
// each costs up to twice as much.
const embeddedMemory, embeddedCache = 16 << 20, 8 << 20

func (p *process) openEmbedded() *embeddedQueue {
	q := &embeddedQueue{restore: &p.restore, dir: p.settings.QueueDir, health: p.queueHealth, logger: p.logger}
	q.Queue = pebble.New(q.dir, q.logging(), pebble.WithMaxMemory(embeddedMemory), pebble.WithCache(embeddedCache),
		pebble.WithEphemeralLimit(uint64(p.settings.EphemeralStorage)))
	return q
}

func (q *embeddedQueue) logging() pebble.Option {
	return pebble.WithLogger(logr.FromSlogHandler(q.logger.With("from", "queue").Handler()))
}

// Load implements workpull.DurableWorkQueue. It is the first operation on a queue, so a restore
// that fails is reported and retried like any failure of the queue.
func (q *embeddedQueue) Load(ctx context.Context) (workpull.WorkQueueState, workpull.QueueEpoch, error) {
	if err := q.finishRestore(); err != nil {
		return workpull.WorkQueueState{}, workpull.QueueEpoch{}, err
	}
	state, epoch, err := q.Queue.Load(ctx)
	if errors.Is(err, workpull.ErrQueueConflict) {
		// The rows contradict each other. A conflict alone would end the process, and workpull
		// restore needs a running container.
		q.health.Note(fmt.Errorf("%w: %s", pebble.ErrCorrupt, err.Error()))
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

var _ control.CheckpointSource = (*controlService)(nil)

// Checkpoint implements control.CheckpointSource.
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
