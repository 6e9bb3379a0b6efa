package workpull

import (
	"fmt"
	"slices"

	"github.com/workpull/operator/workpull/internal/core"
)

// stateOf converts a loaded queue to the core's form. The core must read each job only once, because reading a job
// frees the queue's form of it. Both forms of a long backlog would not fit in memory together.
func (q queueClient) stateOf(loaded WorkQueueState) (core.QueueState, error) {
	messages := slices.Clone(loaded.messages) // the queue may still use its own slice
	now, wall := q.now()
	for _, m := range messages {
		if m.paged && !q.producer.Pages {
			return core.QueueState{}, fmt.Errorf("the queue loaded a job without its payload but does not implement PagingWorkQueue: %w", ErrQueueConflict)
		}
	}
	options, err := loadOptions(messages)
	if err != nil {
		return core.QueueState{}, err
	}
	return core.QueueState{
		Cursor: loaded.cursor, Len: len(messages), Valid: true, // NewWorkQueueState has checked it
		Job: func(i int) core.StoredJob {
			m := &messages[i]
			j := core.StoredJob{ID: m.id, Sequence: m.sequence, Payload: m.Payload().payload, Accepted: m.accepted, Paged: m.paged, Options: options[i]}
			if kept := m.readDetails().progress; kept != nil && q.producer.Keeps {
				j.Progress = q.resume(kept, now, wall)
			}
			m.details, options[i] = nil, nil
			return j
		},
	}, nil
}
