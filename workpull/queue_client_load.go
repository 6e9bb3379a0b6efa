package workpull

import (
	"fmt"
	"slices"

	"github.com/workpull/operator/workpull/internal/core"
)

// stateOf converts a loaded queue to the core's form. The core must read each job only once and in order, because
// the queue's form is freed as it is read. Both forms of a long backlog would not fit in memory together.
func (q queueClient) stateOf(loaded WorkQueueState, used usedTags) (core.QueueState, error) {
	now, wall := q.now()
	options := optionsDecoder{}
	for i := range loaded.messages {
		m := &loaded.messages[i]
		if m.paged && !q.pagesPayloads() {
			return core.QueueState{}, fmt.Errorf("the queue loaded a job without its payload but is plain or in memory: %w", ErrQueueConflict)
		}
		o, err := options.of(m) // they are decoded again later, because each job can have its own
		if err != nil {
			return core.QueueState{}, err
		}
		used.note(m.sequence, o)
	}
	// The queue may still use its own slice. The copy has parts, because one slice could be freed only after its last job.
	const partLength = 4096
	var parts [][]UnconfirmedMessage
	for part := range slices.Chunk(loaded.messages, partLength) {
		parts = append(parts, slices.Clone(part))
	}
	return core.QueueState{
		FirstEpoch: loaded.first.Value(),
		Cursor:     loaded.cursor, Len: loaded.Len(), Valid: true, // NewWorkQueueState has checked it
		Job: func(i int) core.StoredJob {
			at := i % partLength
			m := &parts[i/partLength][at]
			j := core.StoredJob{ID: m.id, Sequence: m.sequence, Payload: m.Payload().payload, Accepted: m.accepted, Paged: m.paged}
			j.Options, _ = options.of(m)
			if kept := m.readDetails().progress; kept != nil && q.store != nil {
				j.Progress = q.resume(kept, now, wall)
			}
			if at == partLength-1 {
				parts[i/partLength] = nil
			}
			return j
		},
	}, nil
}
