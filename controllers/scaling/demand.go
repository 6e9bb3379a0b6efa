package scaling

import (
	"math"
	"slices"
	"time"
)

// snapshotInterval is the longest time between two snapshots of a producer.
const snapshotInterval = time.Second

// A running job is overdue when it has run for unusual times the mean job time. With exponentially distributed
// times, that happens to one job in twenty.
const unusual = 3

// demand is the jobs of a producer, as far as they are known.
type demand struct {
	jobs       float64 // queued and running
	queued     float64 // waiting, buffered and in sources
	running    float64
	arrivals   float64 // jobs per second; zero if not measured
	flow       float64 // the lower of the arrival rate and the service rate, in jobs per second
	jobTime    float64 // mean, in seconds; zero if never measured
	queuedTime float64 // expected time of a queued job, in seconds
	waited     float64 // how long the oldest queued job will have waited at the next snapshot, in seconds; zero if not known
	overdue    float64 // running jobs that have run for more than unusual times jobTime
	stillFor   float64 // how long no job has started or ended, in seconds; zero if none runs, or if not known
	pace       Pace
	blocked    float64 // queued jobs that cannot start, because their groups are full
}

// demandOf returns the demand of a snapshot, without the jobs of workers that leave. If the snapshot
// has no job time, the last measured one applies.
func demandOf(s *Snapshot, leaving int, h History) demand {
	d := demand{jobTime: h.JobTime.Seconds()}
	if s == nil {
		d.queuedTime = d.jobTime
		return d
	}
	d.queued = float64(s.Waiting + s.Buffered)
	d.running = max(0, float64(s.Running-leaving))
	d.jobs = d.queued + d.running
	d.arrivals = orZero(s.ArrivalRate)
	d.flow = min(d.arrivals, orZero(s.ServiceRate))
	d.blocked = float64(s.Blocked)
	if orZero(s.JobTime) > 0 {
		d.jobTime = s.JobTime.Seconds()
	}
	if s.Waited > 0 {
		d.waited = (s.Waited + snapshotInterval).Seconds()
	}
	d.queuedTime, d.pace = d.jobTime, h.Pace.advance(s, &d)
	if d.running > 0 && len(s.RunningFor) > 0 {
		// Short jobs start and end between two snapshots, so the running jobs alone do not show that the queue moves.
		d.stillFor = min(slices.Min(s.RunningFor), s.At.Sub(d.pace.LastEnd)).Seconds()
	}
	if d.jobTime > 0 {
		// The parts of a snapshot may differ in age, so that fewer jobs run than are overdue.
		d.overdue = min(s.runLongerThan(unusual*d.jobTime), d.running)
	}
	if d.overdue > 0 {
		d.queuedTime = max(d.jobTime, d.pace.jobTime(s))
	}
	// A waiting job cannot use the slots that the producer avoids, so they count as if overdue jobs held them.
	if avoided := float64(s.AvoidedSlots); d.queued > 0 {
		d.jobs, d.running, d.overdue = d.jobs+avoided, d.running+avoided, d.overdue+avoided
	}
	d.addSources(s)
	return d
}

// runLongerThan counts the jobs that have run for more than so many seconds.
func (s *Snapshot) runLongerThan(seconds float64) (jobs float64) {
	for _, age := range s.RunningFor {
		if age.Seconds() > seconds {
			jobs++
		}
	}
	return jobs
}

// time is how long a queued job is expected to take, and whether that was measured. Before any
// job was measured, a job counts as long as the drain target.
func (d *demand) time(a *Autoscaling) (jobTime time.Duration, measured bool) {
	if d.jobTime == 0 {
		return a.TargetDrain, false
	}
	return secondsOf(d.queuedTime), true
}

func secondsOf(s float64) time.Duration {
	return time.Duration(min(s*float64(time.Second), math.MaxInt64/2))
}
