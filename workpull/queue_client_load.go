package workpull

import (
	"fmt"
	"slices"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// stateOf converts a loaded queue to the core's form. The core must read each job only once and in order, because
// the queue's form is freed as it is read. Both forms of a long backlog would not fit in memory together.
func (q queueClient) stateOf(loaded WorkQueueState) (core.QueueState, error) {
	now, wall := q.now()
	for _, m := range loaded.messages {
		if m.paged && !q.producer.Pages {
			return core.QueueState{}, fmt.Errorf("the queue loaded a job without its payload but does not implement PagingWorkQueue: %w", ErrQueueConflict)
		}
	}
	options, err := loadOptions(loaded.messages)
	if err != nil {
		return core.QueueState{}, err
	}
	// The queue may still use its own slice. The copy has parts, because one slice could be freed only after its last job.
	const partLength = 4096
	type part struct {
		messages []UnconfirmedMessage
		options  []*job.Options
	}
	var parts []part
	for first := 0; first < loaded.Len(); first += partLength {
		end := min(first+partLength, loaded.Len())
		parts = append(parts, part{slices.Clone(loaded.messages[first:end]), slices.Clone(options[first:end])})
	}
	return core.QueueState{
		Cursor: loaded.cursor, Len: loaded.Len(), Valid: true, // NewWorkQueueState has checked it
		Job: func(i int) core.StoredJob {
			p, at := &parts[i/partLength], i%partLength
			m := &p.messages[at]
			j := core.StoredJob{ID: m.id, Sequence: m.sequence, Payload: m.Payload().payload, Accepted: m.accepted, Paged: m.paged, Options: p.options[at]}
			if kept := m.readDetails().progress; kept != nil && q.producer.Keeps {
				j.Progress = q.resume(kept, now, wall)
			}
			if at == partLength-1 {
				*p = part{}
			}
			return j
		},
	}, nil
}
