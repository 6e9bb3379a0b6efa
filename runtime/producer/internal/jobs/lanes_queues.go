package jobs

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/workpull/operator/internal/lanes"
)

const (
	// mostUnknownQueues bounds the queues that are reported at once.
	mostUnknownQueues = 8
	// unknownQueueAge is how long a queue is reported after its last task.
	unknownQueueAge = 24 * time.Hour
)

// unknownQueues has the Django queues whose tasks have lately gone to the default lane, although there are other lanes.
type unknownQueues struct {
	mu   sync.Mutex
	last map[string]queueTask // by the queue's name
}

type queueTask struct {
	kind string
	at   time.Time
}

// note reports whether the queue is new to the list. A full list takes no further queue.
func (q *unknownQueues) note(queue string, task queueTask) (isNew bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	_, known := q.last[queue]
	if !known && len(q.last) >= mostUnknownQueues {
		return false
	}
	if q.last == nil {
		q.last = map[string]queueTask{}
	}
	q.last[queue] = task
	return !known
}

// list quotes the names in order. It forgets the queues that have a lane now, or have had no task for long.
func (q *unknownQueues) list(table *lanes.Table, now time.Time) string {
	q.mu.Lock()
	defer q.mu.Unlock()
	maps.DeleteFunc(q.last, func(queue string, task queueTask) bool {
		return now.Sub(task.at) > unknownQueueAge || !table.Overlooks(queue, task.kind)
	})
	var quoted []string
	for _, queue := range slices.Sorted(maps.Keys(q.last)) {
		quoted = append(quoted, fmt.Sprintf("%q", queue))
	}
	return strings.Join(quoted, ", ")
}

// UnknownQueues names the Django queues whose tasks have lately gone to the default lane because no lane has their name or
// takes their kind. It is empty if there are none.
func (s *Service) UnknownQueues() string {
	return s.acceptor.unknownQueues.list(s.acceptor.lanes.Load(), time.Now())
}

// noteQueue records an accepted job or entry whose queue is unknown, and logs the first of each queue.
func (a *acceptor) noteQueue(s *submission) {
	if s.unknownQueue != "" && a.unknownQueues.note(s.unknownQueue, queueTask{s.Options.Kind, time.Now()}) {
		a.config.Logger.Warn(lanes.UnknownQueue(fmt.Sprintf("%q", s.unknownQueue))+"; "+lanes.UnknownQueueRemedy, "kind", s.Options.Kind, "lanes", a.lanes.Load().Names())
	}
}
