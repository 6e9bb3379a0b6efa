package core

import "time"

// Clients give run-at times and deadlines as wall times. So these follow the wall clock when it is set,
// or when the machine has slept. Leases and backoffs do not.

// wallTime counts nanoseconds since 1970. 0 is no time.
type wallTime int64

// wallTimeOf returns 0 for the zero time. Any other time before 1970 becomes the first one after it.
func wallTimeOf(t time.Time) wallTime {
	if t.IsZero() {
		return 0
	}
	return wallTime(max(1, t.Sub(time.Unix(0, 0))))
}

func (w wallTime) time() time.Time {
	if w == 0 {
		return time.Time{}
	}
	return time.Unix(0, int64(w)).UTC()
}

// SetClock says what the wall clock shows at the time now. Call it before Start and before each Tick.
func (p *Producer) SetClock(now time.Duration, wall time.Time) {
	p.wallAtZero = wallTimeOf(wall) - wallTime(now)
}

func (p *Producer) wall(now time.Duration) wallTime { return p.wallAtZero + wallTime(now) }

// timedPerTurn bounds the jobs that become due in one turn, and those that expire. A million can have one time.
const timedPerTurn = 4096

// followClock handles the run-at times and deadlines that have come. RecallDue continues with those that it leaves.
func (p *Producer) followClock(now time.Duration) {
	p.expiring = p.expire(now)
	if p.behindClock = p.enqueueScheduled(now) || p.expiring; p.behindClock {
		p.setRecall()
	}
}
