package core

import "time"

// A job with a run-at time is scheduled until that time. A scheduled job is in no line, so it needs no worker and uses
// no store-ahead. Once the queue has stored the job's progress, that progress says whether the job is still scheduled,
// and until when.
//
// A job is canceled at its deadline, and at or after its start-by time whenever it is not dispatched. A canceled job that is
// dropped after that time counts as expired.

// timedPerTurn bounds how many jobs of a lane become due in one turn, and how many expire. A million jobs can have the same
// run-at time or deadline.
const timedPerTurn = 4096

// alarmStep is the least time until an alarm. The controller handles other messages in that time.
const alarmStep = time.Millisecond

// SetClock says what the wall clock shows at the time now. Call it before Start and before each Tick.
func (p *Producer) SetClock(now time.Duration, wall time.Time) {
	p.clock = wallClock(wallTimeOf(wall) - wallTime(now))
}

// followClock handles the run-at times and deadlines that have come, and sets the alarm for the next.
func (p *Producer) followClock(now time.Duration) {
	p.expiring = p.expire(now)
	if p.lanes.scheduled > 0 && p.lanes.nextDue <= p.clock.wall(now) {
		for _, l := range p.lanes.all {
			p.enqueueScheduled(now, &l.backlog)
		}
		p.lanes.findNextDue()
	}
	if p.lanes.deadlines.Len() > 0 {
		p.setAlarm(now, p.lanes.deadlines.entries[0].at)
	}
	if p.lanes.scheduled > 0 {
		p.setAlarm(now, p.lanes.nextDue)
	}
}

// expire cancels the jobs whose deadline has passed. It reports whether it has left some for a later turn.
func (p *Producer) expire(now time.Duration) (more bool) {
	for n := 0; ; n++ {
		j, passed := p.lanes.deadlines.first(p.clock.wall(now))
		if j == nil || n == timedPerTurn {
			return passed
		}
		if p.lanes.popDeadline() {
			p.noteExpiry(now, j)
			p.cancel(now, j)
		}
	}
}

// enqueueScheduled moves scheduled jobs that are due to the backlog.
func (p *Producer) enqueueScheduled(now time.Duration, bl *backlog) {
	for range timedPerTurn {
		j := bl.takeScheduled(p.clock.wall(now))
		if j == nil {
			return
		}
		p.arrive(now, j)
	}
}

// schedule marks a new or loaded job as scheduled if its run-at time is in the future, and reports whether it did. The
// caller must then add the job to the timetable.
func (p *Producer) schedule(now time.Duration, j *Job) bool {
	if at := j.runAt(); at == 0 || at <= p.clock.wall(now) {
		return false
	}
	p.setState(j, jobScheduled)
	return true
}

// Reschedule gives a scheduled job another run-at time, which must be before it expires. It reports whether
// the job now has that time.
func (p *Producer) Reschedule(now time.Duration, id string, runAt time.Time) bool {
	j, at := p.held.get(id), wallTimeOf(runAt)
	if p.stopped || j == nil || at == 0 {
		return false
	}
	if j.state != jobScheduled || j.runAt() == at {
		return j.runAt() == at
	}
	if deadline := j.receipt.Options.Expires(); !deadline.IsZero() && !deadline.After(runAt) {
		return false
	}
	p.backlogOf(j).scheduled.remove(j)
	j.setRunAt(at)
	p.backlogOf(j).scheduled.add(j)
	p.lanes.expect(at)
	p.storage.markUnsaved(j)
	p.pump(now)
	return true
}

// setAlarm sets the alarm to the given time, unless an earlier alarm is set.
func (p *Producer) setAlarm(now time.Duration, to wallTime) {
	if at := now + max(alarmStep, time.Duration(to-p.clock.wall(now))); p.alarm == 0 || at < p.alarm {
		p.alarm = at
		p.out.add(Effect{Kind: SetAlarm})
	}
}

// Alarm returns when the caller has to call AlarmDue.
func (p *Producer) Alarm() time.Duration { return p.alarm }

// AlarmDue answers SetAlarm. A call at another time does no harm.
func (p *Producer) AlarmDue(now time.Duration) {
	p.alarm = 0
	p.pump(now)
}
