package producer

import (
	"context"
	"strconv"
	"sync"

	"github.com/workpull/operator/runtime/internal/election"
	"github.com/workpull/operator/runtime/internal/podnotes"
	"github.com/workpull/operator/workpull"
)

// epochNote is the name of the pod's note that stores the ownedEpoch.
const epochNote = "epoch"

// ownedEpoch is the epoch in which this pod last owned the queue. Each load of the queue begins a new epoch. While the
// queue still has this epoch, no other pod has taken over, so this pod may load the queue without asking the API
// server. The epoch is kept in a note, so it outlives a restart of the container.
type ownedEpoch struct {
	notes *podnotes.Notes

	mu    sync.Mutex
	epoch workpull.QueueEpoch // zero if the pod has never owned the queue
}

func readOwnedEpoch(notes *podnotes.Notes) *ownedEpoch {
	o := &ownedEpoch{notes: notes}
	if value, err := strconv.ParseUint(string(notes.Read(epochNote)), 10, 64); err == nil {
		o.epoch, _ = workpull.NewQueueEpoch(value) // it refuses only zero
	}
	return o
}

func (o *ownedEpoch) get() workpull.QueueEpoch {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.epoch
}

func (o *ownedEpoch) set(epoch workpull.QueueEpoch) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.epoch = epoch
	o.notes.Write(epochNote, strconv.AppendUint(nil, epoch.Value(), 10))
}

// holds reports whether this pod still owns a queue that is in the given epoch.
func (o *ownedEpoch) holds(epoch workpull.QueueEpoch) bool {
	return epoch.Value() != 0 && o.get() == epoch
}

// electedQueue is the queue of a pod with standbys. It fences another pod only while this one is known to hold the Lease.
// Otherwise a pod that returns from a network cut could fence its successor.
type electedQueue struct {
	durable
	owned *ownedEpoch
	term  *election.Term
}

// Load implements workpull.DurableWorkQueue.
func (q *electedQueue) Load(ctx context.Context) (workpull.WorkQueueState, workpull.QueueEpoch, error) {
	if own := q.owned.get(); own.Value() != 0 && !q.term.Renewed() {
		return q.Reload(ctx, own)
	}
	return q.recordEpoch(q.durable.Load(ctx))
}

// Reload implements workpull.ConditionalWorkQueue.
func (q *electedQueue) Reload(ctx context.Context, epoch workpull.QueueEpoch) (workpull.WorkQueueState, workpull.QueueEpoch, error) {
	return q.recordEpoch(q.durable.Reload(ctx, epoch))
}

// recordEpoch remembers the epoch of a load that has succeeded.
func (q *electedQueue) recordEpoch(state workpull.WorkQueueState, epoch workpull.QueueEpoch, err error) (workpull.WorkQueueState, workpull.QueueEpoch, error) {
	if err == nil {
		q.owned.set(epoch)
	}
	return state, epoch, err
}
