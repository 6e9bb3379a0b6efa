package core

import (
	"math"
	"time"
)

// A job with a run-at time is scheduled until then. It is in no line, so it is no demand and uses no
// store-ahead. Once the queue has its progress, that says whether it is still scheduled, and until when.

// Limits of the held jobs that have a run-at time. These jobs still count when they are due. Otherwise a
// run-at time one second ahead would pass the limit of the backlog.
const (
	MaxScheduled = 1_000_000
	// MaxScheduledBytes bounds their payloads, unless the queue returns payloads.
	MaxScheduledBytes = 256 << 20
)

// runAtUsage counts the held jobs that have a run-at time, and their payloads in memory.
type runAtUsage struct{ jobs, bytes int }

// book adds a job to the counts if n is 1, and removes it if n is -1.
func (p *Producer) book(j *Job, n int) {
	if j.runAt() == 0 {
		return
	}
	p.withRunAt.jobs += n
	if !p.cfg.Pages {
		p.withRunAt.bytes += n * len(j.Body().Value)
	}
}

// ScheduleFull reports whether the jobs with a run-at time have reached a limit.
func (p *Producer) ScheduleFull() bool {
	return p.withRunAt.jobs >= MaxScheduled || p.withRunAt.bytes >= MaxScheduledBytes
}

// schedule marks a new or loaded job as scheduled if its run-at time has not come, and reports that. The
// caller then adds it to the timetable.
func (p *Producer) schedule(now time.Duration, j *Job) bool {
	if at := j.runAt(); at == 0 || at <= p.wall(now) {
		return false
	}
	p.setState(j, jobScheduled)
	return true
}

// Reschedule gives a scheduled job another run-at time, which must be before its deadline. It reports whether
// the job now has that time.
func (p *Producer) Reschedule(now time.Duration, id string, runAt time.Time) bool {
	j, at := p.jobs.Get(id), wallTimeOf(runAt)
	if p.stopped || j == nil || at == 0 {
		return false
	}
	if j.state != jobScheduled || j.runAt() == at {
		return j.runAt() == at
	}
	if deadline := j.receipt.Options.Deadline; !deadline.IsZero() && !deadline.After(runAt) {
		return false
	}
	p.scheduled.remove(j)
	j.setRunAt(at)
	p.scheduled.add(j)
	p.markUnsaved(j)
	p.pump(now)
	return true
}

// enqueueScheduled moves scheduled jobs that are due to the backlog.
func (p *Producer) enqueueScheduled(now time.Duration) {
	for range timedPerTurn {
		j := p.scheduled.first
		if j == nil || j.runAt() > p.wall(now) {
			return
		}
		p.scheduled.remove(j)
		p.arrive(now, j)
	}
}

// order is lower for an older job. A scheduled job joins the backlog
// long after it was stored. So until its first dispatch, it is younger than any job that a worker has had.
func (j *Job) order() uint64 {
	if j.token == 0 && j.runAt() != 0 {
		return math.MaxUint64
	}
	return j.StoreSequence
}

// nextDue returns the time until the first scheduled job is due, or 0.
func (p *Producer) nextDue(now time.Duration) time.Duration {
	if p.scheduled.first == nil {
		return 0
	}
	return max(0, time.Duration(p.scheduled.first.runAt()-p.wall(now)))
}
