package core

import "time"

// Clients give run-at times and deadlines as wall times. These times therefore follow the wall clock when someone
// adjusts it, or when the machine has slept. Leases and backoffs use the controller's monotonic time instead.

// wallTime counts nanoseconds since 1970. The value 0 means that no time is set.
type wallTime int64

// wallTimeOf converts t. It returns 0 for the zero time, and 1 for any other time up to the start of 1970.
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

// wallClock converts the controller's time to the wall time. Its value is the wall time at the controller's time 0.
type wallClock wallTime

func (c wallClock) wall(now time.Duration) wallTime { return wallTime(c) + wallTime(now) }

// timeLeft returns the time until a waiting job expires, if it does.
func (c wallClock) timeLeft(now time.Duration, j *Job) time.Duration {
	return time.Duration(j.expiry(jobWaiting) - c.wall(now))
}

// pastDeadline reports whether a job has expired in its present state.
func (c wallClock) pastDeadline(now time.Duration, j *Job) bool {
	at := j.expiry(j.state)
	return at != 0 && at <= c.wall(now)
}

// hasExpired reports whether its deadline or start-by time is the cause of a job's end.
func (c wallClock) hasExpired(now time.Duration, j *Job) bool {
	return j.canceled && !j.replaced() && c.pastDeadline(now, j) && !j.readRuns().canceledSpared
}

// lifetime returns the time from a job's arrival to its deadline, or 0 if it has no deadline. A job arrives when it is
// stored, or at its run-at time if that is later. A loaded job counts as stored at the controller's time 0.
func (c wallClock) lifetime(j *Job) time.Duration {
	if j.deadline() == 0 {
		return 0
	}
	return max(1, time.Duration(j.deadline()-max(j.runAt(), c.wall(j.storedAt()))))
}
