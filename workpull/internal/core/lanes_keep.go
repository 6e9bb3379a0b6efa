package core

import "time"

// No running job is interrupted, so a lane with long jobs would make the other lanes of its set wait for one to end.
// It therefore leaves some workers idle for a lane that has lately had jobs.

const (
	// keptOneIn is the number of workers of which one is kept.
	keptOneIn = 10
	// keptFor is how long after its last job a lane has workers kept.
	keptFor = time.Hour
	// quickFor is how long after a short job a lane's next jobs are taken to be short.
	quickFor = time.Second
)

// use says when a lane last had a job to run, and whether its jobs are short at the moment.
type use struct {
	usedAt time.Duration // or 0
	quick  bool
}

// tickUse updates the lane's use.
func (l *lane) tickUse(now time.Duration) {
	if l.quick = l.quick && now-l.confirmedAt < quickFor; l.backlog.length()+l.backlog.dispatched > 0 {
		l.usedAt = now
	}
}

// keepsFor returns the lane for which l must leave the idle workers, or nil. Its jobs are then not buffered either. A lane may always use as many workers as are
// kept. Lanes that have waiting jobs need none kept, because they take turns.
func (l *lane) keepsFor(now time.Duration) *lane {
	c, has := l.set.crew, l.backlog.dispatched
	if kept := c.usable / keptOneIn; !c.shared || l.quick || kept == 0 || c.free > kept || has < kept {
		return nil
	}
	for _, other := range l.set.lanes {
		if other != l && other.usedAt != 0 && now-other.usedAt < keptFor && !other.paused && other.counted.competing == 0 && !other.passed &&
			!other.full(false) && other.backlog.dispatched < has {
			return other
		}
	}
	return nil
}

// keptSlots counts the idle workers that the waiting jobs of a lane must leave.
func (l *lane) keptSlots(now time.Duration) int {
	if l.counted.competing == 0 || l.keepsFor(now) == nil {
		return 0
	}
	return l.set.crew.free
}

// assumeUsed counts each lane as used. A new session does not know which have lately had jobs.
func (ls *lanes) assumeUsed(now time.Duration) {
	for _, l := range ls.all {
		l.usedAt = max(1, now)
	}
}
