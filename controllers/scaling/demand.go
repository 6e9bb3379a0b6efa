package scaling

import (
	"math"
	"time"
)

// unusual is the factor above the mean job time from which a running job counts as overdue. With
// exponentially distributed times that is one job of twenty.
const unusual = 3

// demand is the jobs of a producer, as far as they are known.
type demand struct {
	jobs     float64 // waiting, buffered and running
	queued   float64 // waiting and buffered
	running  float64
	arrivals float64 // jobs per second; zero if not measured
	flow     float64 // jobs per second that both arrive and finish
	jobTime  float64 // mean, in seconds; zero if never measured
	residual float64 // how long a running job goes on, in seconds; zero if never measured
	queuing  float64 // expected time of a queued job, in seconds
	// overdue is the number of running jobs that have run for more than unusual times jobTime,
	// and overdueFor the sum of their times in seconds.
	overdue, overdueFor float64
	blocked             float64 // the part of queued for which full groups have no room
}

// demandOf returns the demand of a snapshot, without the jobs of workers that leave. If the snapshot
// has no job time, the last measured one applies.
func demandOf(s *Snapshot, leaving int, h History) demand {
	d := demand{jobTime: h.JobTime.Seconds(), residual: h.Residual.Seconds()}
	if s == nil {
		d.queuing = d.jobTime
		return d
	}
	d.queued = float64(orZero(s.Waiting) + orZero(s.Buffered))
	d.running = max(0, float64(orZero(s.Running)-int64(leaving)))
	d.jobs = d.queued + d.running
	d.arrivals = orZero(s.ArrivalRate)
	d.flow = min(d.arrivals, orZero(s.ServiceRate))
	d.blocked = float64(s.Blocked)
	if orZero(s.JobTime) > 0 {
		d.jobTime = s.JobTime.Seconds()
		d.residual = d.jobTime
		if s.Residual != nil {
			d.residual = s.Residual.Seconds()
		}
	}
	if d.jobTime > 0 {
		d.learn(s)
	}
	if avoided := float64(s.AvoidedSlots); d.queued > 0 { // they are of as little use to the waiting job as those with an overdue one
		d.jobs, d.running, d.overdue = d.jobs+avoided, d.running+avoided, d.overdue+avoided
	}
	return d
}

// learn estimates the time of queued jobs from overdue ones. The mean job time covers finished jobs only.
// When jobs arrive that take far longer, it rises too late. So each overdue job counts as one more
// recent job, with its time so far, which is the least that it can take.
func (d *demand) learn(s *Snapshot) {
	for _, age := range s.RunningFor {
		if seconds := age.Seconds(); seconds > unusual*d.jobTime {
			d.overdue++
			d.overdueFor += seconds
		}
	}
	// The parts of a snapshot may differ in age, so that fewer jobs run than are overdue.
	if d.overdue > d.running {
		d.overdueFor *= d.running / d.overdue
		d.overdue = d.running
	}
	d.queuing = d.jobTime
	if d.overdue > 0 {
		ended := orZero(s.ServiceRate) * measuredOver.Seconds()
		d.queuing = (ended*d.jobTime + d.overdueFor) / (ended + d.overdue)
	}
}

// time is how long a queued job is expected to take, and whether that was measured. Before any
// job was measured, a job counts as long as the drain target.
func (d *demand) time(a *Autoscaling) (jobTime time.Duration, measured bool) {
	if d.jobTime == 0 {
		return a.TargetDrain, false
	}
	return secondsOf(d.queuing), true
}

// ahead is the number of jobs to plan for beyond those that exist, because a pod takes time to start.
//
// In a steady flow, as many jobs finish during a start as arrive, but only on average. Those that arrive and still run at
// its end are flow × min(start, jobTime). For random arrivals, that number varies by its square root. A single batch is no
// flow: its jobs arrive first, and finish later.
func (d *demand) ahead(start time.Duration) float64 {
	if d.jobs == 0 {
		return 0
	}
	return math.Floor(math.Sqrt(d.flow * min(start.Seconds(), d.jobTime)))
}

// slots is the number of slots that the pool would need if it got all jobs, at most one for each job and for those ahead.
// capped reports whether that maximum reduced it.
//
// The queued jobs, the rest of the running jobs and the jobs that arrive in the meantime should be done
// within the target:
//
//	slots × target = queued × queuing + running × min(residual, target) + arrivals × target × jobTime
//
// An overdue job is taken to run for longer than the target, so that it has a slot of its own and no
// other job waits behind it.
func (d demand) slots(a *Autoscaling, ahead float64) (slots float64, capped bool) {
	if d.jobs == 0 {
		return 0, false
	}
	if a.TargetDrain <= 0 {
		if a.TargetJobsPerSlot <= 0 {
			return d.jobs, false
		}
		slots = d.jobs / a.TargetJobsPerSlot
	} else {
		target := a.TargetDrain.Seconds()
		jobTime, queuing, residual := d.jobTime, d.queuing, d.residual
		if jobTime == 0 {
			jobTime, queuing, residual = target, target, target
		}
		work := d.queued*queuing + (d.running-d.overdue)*min(residual, target) + d.overdue*target
		slots = work/target + d.arrivals*jobTime
	}
	return min(slots, d.jobs+ahead), slots > d.jobs+ahead && d.queued > 0
}

// slotsForDeadlines is the number of slots that the waiting jobs need to meet their deadlines, or 0.
func (d *demand) slotsForDeadlines(s *Snapshot) float64 {
	if s == nil {
		return 0
	}
	return min(float64(s.DeadlineSlots), d.jobs-d.blocked)
}

func secondsOf(s float64) time.Duration {
	return time.Duration(min(s*float64(time.Second), math.MaxInt64/2))
}
