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

// timedJob is a job with its run-at time or its deadline.
type timedJob struct {
	at  wallTime
	job *Job
}

// SetClock says what the wall clock shows at the time now. Call it before Start and before each Tick.
func (p *Producer) SetClock(now time.Duration, wall time.Time) {
	p.wallAtZero = wallTimeOf(wall) - wallTime(now)
}

func (p *Producer) wall(now time.Duration) wallTime { return p.wallAtZero + wallTime(now) }

// timedPerTurn bounds the jobs that become due in one turn, and those that expire. A million can have one time.
const timedPerTurn = 4096

// alarmStep is the least time until an alarm. The controller handles other messages in that time.
const alarmStep = time.Millisecond

// followClock handles the run-at times and deadlines that have come, and sets the alarm for the next.
func (p *Producer) followClock(now time.Duration) {
	p.expiring = p.expire(now)
	p.enqueueScheduled(now)
	if p.deadlines.Len() > 0 {
		p.setAlarm(now, p.deadlines.entries[0].at)
	}
	if j := p.scheduled.first; j != nil {
		p.setAlarm(now, j.runAt())
	}
}

// setAlarm moves the alarm to a time, unless it rings before that.
func (p *Producer) setAlarm(now time.Duration, to wallTime) {
	if at := now + max(alarmStep, time.Duration(to-p.wall(now))); p.alarm == 0 || at < p.alarm {
		p.alarm = at
		p.emit(Effect{Kind: SetAlarm})
	}
}

// Alarm returns when the caller has to call AlarmDue.
func (p *Producer) Alarm() time.Duration { return p.alarm }

// AlarmDue answers SetAlarm. A call at another time does no harm.
func (p *Producer) AlarmDue(now time.Duration) {
	p.alarm = 0
	p.pump(now)
}
