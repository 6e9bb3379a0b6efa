package scaling

import (
	"math"
	"slices"
	"time"
)

const (
	// busyOver is the time constant of Pace.Busy. It is long, because the idle timeout holds every peak of that mean.
	busyOver = 2 * time.Minute
	// paceJobs is the number of jobs in whose usual time Pace.PerSlot follows a change. That takes at least a second.
	paceJobs = 5
	// beyondSeen is how many times longer than any running job a queued job may be expected to take.
	beyondSeen = 10
)

// Pace is how jobs move through the slots, as successive snapshots show it.
type Pace struct {
	// At and Ended are those of the last snapshot.
	At    time.Time
	Ended uint64
	// LastEnd is the time of the last snapshot that had a new value of Ended.
	LastEnd time.Time
	// Busy is the moving mean of the running jobs, and Variance that of the squared difference between all jobs and Busy.
	Busy, Variance float64
	// PerSlot is the moving mean of the attempts that end per second in one busy slot. It is zero unless jobs are
	// queued. When jobs become longer, it falls at once. The mean job time rises far too late then: it covers only
	// finished jobs, and many short ones outweigh a few long ones.
	PerSlot float64
}

// advance adds a snapshot.
func (p Pace) advance(s *Snapshot, d *demand) Pace {
	passed := s.At.Sub(p.At).Seconds()
	if passed <= 0 {
		return p
	}
	follow := func(mean, value, seconds float64) float64 { return mean - (value-mean)*math.Expm1(-passed/seconds) }
	running := float64(orZero(s.Running))
	next := Pace{At: s.At, Ended: orZero(s.Ended), LastEnd: p.LastEnd, Busy: follow(p.Busy, running, busyOver.Seconds())}
	if next.Ended != p.Ended {
		next.LastEnd = s.At
	}
	off := running + d.queued - d.blocked - next.Busy
	next.Variance = follow(p.Variance, off*off, busyOver.Seconds())
	switch {
	case s.Ended == nil || d.queued <= d.blocked || d.jobTime == 0:
	case p.PerSlot == 0 || next.Ended < p.Ended || running == 0: // the count starts again with the producer
		next.PerSlot = 1 / d.jobTime
	default:
		// Jobs that have run for long say nothing about a queue that moves beside them.
		slots := max(1, running-s.runLongerThan(max(unusual*d.jobTime, measuredOver.Seconds())))
		rate := float64(next.Ended-p.Ended) / (slots * passed)
		next.PerSlot = max(follow(p.PerSlot, rate, max(1, paceJobs*d.jobTime/slots)), math.SmallestNonzeroFloat64)
	}
	return next
}

// jobTime is the time of a job at this pace, in seconds, or zero without a queue. Some job must be running.
func (p Pace) jobTime(s *Snapshot) float64 {
	if p.PerSlot == 0 {
		return 0
	}
	return min(1/p.PerSlot, beyondSeen*slices.Max(s.RunningFor).Seconds())
}
