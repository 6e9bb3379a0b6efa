package producer

import (
	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/workpull"
)

const (
	// historyShare is the part of an embedded queue's volume that the history takes at most.
	historyShare = 10
	// historyMargin bounds the free bytes above the reserve that the history leaves to jobs in any case.
	historyMargin = 256 << 20
)

// historyLimits returns the limits of the history on a volume, or in PostgreSQL, where it has the default room.
func historyLimits(s *Settings, queue durable) workpull.RecordLimits {
	limits := workpull.RecordLimits{Age: s.History}
	if embedded, ok := queue.(*embeddedQueue); ok {
		limits.Room = func(used int64) int64 {
			if volume, known := embedded.Volume(); known {
				return historyRoom(volume)
			}
			return used
		}
	}
	return limits
}

// historyRoom returns how many bytes the history may take of a volume. That is never more than is free beyond a margin,
// so the history is gone before the queue refuses a job. Its own bytes do not count as free, because a volume gets them
// back only some time after their removal.
func historyRoom(v pebble.Volume) int64 {
	share := v.Size / historyShare
	return max(0, min(share, v.Free-min(share, historyMargin)))
}
