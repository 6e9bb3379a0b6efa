package scaling

import (
	"math"
	"slices"
	"time"
)

const (
	// busyOver is the time constant of Pace.Busy. It is long, because each peak of that mean keeps pods for the idle timeout.
	busyOver = 2 * time.Minute
	// paceJobs sets the time constant of Pace.PerSlot: the time in which so many jobs usually end, but at least a second.
	paceJobs = 5
	// timesLongest bounds the expected time of a queued job, as a multiple of the time that the oldest running job has run.
	timesLongest = 10
)

// Pace is how jobs move through the slots, as successive snapshots show it.
type Pace struct {
	// At and Ended are those of the last snapshot.
	At    time.Time
	Ended uint64
	// LastEnd is the time of the last snapshot that had a new value of Ended.
	LastEnd time.Time
	// Busy is the moving mean of the number of running jobs. Variance is the moving mean of the squared difference
	// between Busy and the number of jobs that run or could start.
	Busy, Variance float64
	// PerSlot is the moving mean of the attempts that end per second in one busy slot. It is zero unless jobs are
	// queued. When jobs become longer, it falls at once. The mean job time shows that change far too late, because it
	// covers only finished jobs, and many short ones outweigh a few long ones.
	PerSlot float64
}

// advance returns the pace after one more snapshot.
func (p Pace) advance(s *Snapshot, d *demand) Pace {
	passed := s.At.Sub(p.At).Seconds()
	if passed <= 0 {
		return p
	}
	follow := func(mean, value, seconds float64) float64 { return mean - (value-mean)*math.Expm1(-passed/seconds) }
	running := float64(s.Running)
	next := Pace{At: s.At, Ended: orZero(s.Ended), LastEnd: p.LastEnd, Busy: follow(p.Busy, running, busyOver.Seconds())}
	if next.Ended != p.Ended {
		next.LastEnd = s.At
	}
	off := running + d.queued - d.blocked - next.Busy
	next.Variance = follow(p.Variance, off*off, busyOver.Seconds())
	switch {
	case s.Ended == nil || d.queued <= d.blocked || d.jobTime == 0:
	case p.PerSlot == 0 || next.Ended < p.Ended || running == 0: // Ended falls when the producer restarts
		next.PerSlot = 1 / d.jobTime
	default:
		// Slots that have been held by one job for long do not count, because the queue moves through the others.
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
	return min(1/p.PerSlot, timesLongest*slices.Max(s.RunningFor).Seconds())
}
