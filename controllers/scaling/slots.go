package scaling

import (
	"math"
	"time"
)

const (
	// slotsPerOverdue is the most slots that one overdue job adds for the queued jobs, until these are late. An overdue
	// job suggests that the queued jobs are long too, but it may be the only long one.
	slotsPerOverdue = 8
	// leastTimeLeft is the least time that new pods are given to finish the queued jobs. Without it, a job that has
	// almost waited for the target would start many pods.
	leastTimeLeft = 5 * time.Second
	// margin is the number of standard deviations of the load that get free slots. The deviation of random arrivals is
	// the square root of the load. A greater one comes from bursts, which no margin would hold.
	margin = 1.3
)

// supply counts the slots of all pools of a producer. It leaves out pods that are being replaced, and extra ones.
type supply struct {
	ready, starting    float64
	startedFor         float64 // how long each starting slot has been starting, in seconds, summed over these slots
	inBusy, freeInBusy float64 // the slots of ready pods that have a job, and the free ones among these
}

func (s *supply) add(v *view, w *Worker, now time.Time) {
	switch slots := float64(v.slotsOfOne(w)); {
	case w.Leaving || w.Extra:
	case w.Phase == Unscheduled || w.Phase == Starting:
		s.starting += slots
		s.startedFor += slots * now.Sub(w.Since).Seconds()
	case w.Phase == Ready:
		if s.ready += slots; v.running(w) > 0 {
			s.inBusy += slots
			s.freeInBusy += slots - float64(v.running(w))
		}
	}
}

// plan has the inputs of the calculation that differ between the pools of a producer. Times are in seconds.
type plan struct {
	target, jobsPerSlot float64 // targetDrainSeconds and targetJobsPerSlot; one of them is zero
	start               float64 // how long a pod takes to become ready
	podSlots            float64
	// headStart is the work, in slot-seconds, that the existing pods of all pools do before a pod created now is ready.
	headStart float64
	// ahead is the number of jobs to plan for beyond those that exist.
	ahead float64
}

func (d *deciding) planOf(v *view) plan {
	a, m := v.Autoscaling, &d.demand
	p := plan{target: a.TargetDrain.Seconds(), jobsPerSlot: a.TargetJobsPerSlot, start: v.StartTime.Seconds(), podSlots: float64(v.Slots)}
	// Usually the idle timeout keeps the pods of the last peak for the next one. If it is too short for that, the pool
	// plans for the jobs that may arrive while a pod starts. A single batch adds none, because its flow is zero.
	if m.jobs > 0 && a.IdleTimeout < 2*v.StartTime {
		p.ahead = math.Floor(math.Sqrt(m.flow * min(p.start, m.jobTime)))
	}
	// If no job runs or the oldest is late, the jobs wait for pods that are slow to start, and more pods would not help.
	// The starting pods then count as if they had been created when the oldest job began to wait.
	starting := d.supply.startedFor
	if m.running == 0 || m.late(p) {
		starting = d.supply.starting * m.waited
	}
	p.headStart = starting + max(0, d.supply.ready-m.overdue)*p.start
	return p
}

// late reports whether the oldest job has waited for the target. A pod for it has to start now.
func (d *demand) late(p plan) bool { return p.target > 0 && d.waited >= p.target }

// stalled reports whether a job is late, and no job has started or ended for a third of the target.
func (d *demand) stalled(p plan) bool { return d.late(p) && d.stillFor >= p.target/3 }

// slots returns the number of slots that the pool would need if it got all jobs. That is at most one for each job, plus
// plan.ahead. capped reports whether this maximum reduced it.
//
// The number is the load plus the slots for the queue. The load is the slots that the arriving jobs keep busy, or those
// that the running jobs need within the target, whichever is more. An overdue job needs a whole slot.
//
// The number is at least the usual load plus a margin. A short queue fits into that margin, and so starts no pod. Such a
// pod would be ready only after the queue is gone, and would then stay for the idle timeout.
func (d demand) slots(p plan) (slots float64, capped bool) {
	switch {
	case d.jobs == 0:
		return 0, false
	case p.jobsPerSlot > 0 && p.target == 0:
		slots = d.jobs / p.jobsPerSlot
	case p.target == 0, d.jobTime == 0, d.stalled(p): // nothing shows how long the queued jobs take
		slots = d.jobs
	default:
		arriving := d.arrivals * d.jobTime
		usual := min(d.pace.Busy, arriving+d.overdue) // slots that work off a backlog are no load
		load := max(arriving, d.overdue+(d.running-d.overdue)*min(1, d.jobTime/p.target))
		queue := d.slotsForQueue(p, d.queuedTime)
		if !d.late(p) {
			queue = min(queue, d.slotsForQueue(p, d.jobTime)+slotsPerOverdue*d.overdue)
		}
		slots = max(load+queue, usual+margin*math.Sqrt(min(usual, d.pace.Variance)))
	}
	return min(slots, d.jobs+p.ahead), slots > d.jobs+p.ahead && d.queued > 0
}

// slotsForQueue returns the number of slots that finish the queued jobs within the target, if each takes jobTime seconds.
//
// The target counts from when the oldest job began to wait. So if the existing pods have fallen behind, new pods have only
// the rest of it. Once that job has waited for the target plus a pod's start, as after a pause, the target is missed
// anyway, and counts from now.
func (d *demand) slotsForQueue(p plan, jobTime float64) float64 {
	work := d.queued * jobTime
	slots := work / p.target
	if d.waited < p.target+max(p.start, leastTimeLeft.Seconds()) {
		slots = max(slots, (work-p.headStart)/max(p.target-d.waited, min(p.target, leastTimeLeft.Seconds())))
	}
	return slots
}

// slotsForDeadlines is the number of slots that the waiting jobs need to meet their deadlines, or 0.
//
// The producer calculates that number from the times of earlier jobs with such deadlines. It is too low if there were none,
// or if long jobs hold the slots. So the most urgent jobs also get half of their lifetime as a target, and slots are added
// for those that the busy slots cannot run within it.
func (d *demand) slotsForDeadlines(s *Snapshot, p plan) float64 {
	if s == nil {
		return 0
	}
	slots := float64(s.DeadlineSlots)
	if target := s.UrgentLifetime.Seconds() / 2; s.Urgent > 0 && target < p.target {
		each := 1.0 // the time of a job, as a fraction of that target
		if d.queuedTime > 0 {
			each = d.queuedTime / max(target, time.Millisecond.Seconds())
		}
		if left := float64(s.Urgent) - (d.running-d.overdue)/each; left > 0 {
			slots = max(slots, d.running+left*min(1, each))
		}
	}
	return min(slots, d.jobs-d.blocked)
}

// slotsBesideBusyPods returns the number of slots that a pool needs if late jobs cannot use its busy pods, or else 0. That
// is the slots of the busy pods, a pod for each job that must run alone, and at most the given slots for other queued jobs.
//
// A job that must run alone waits for an empty pod, and then keeps other jobs out of it. Snapshot.Alone counts such jobs
// only while they wait. So a job that is late while a busy pod has a free slot
// is also taken as a sign of one.
func (d *deciding) slotsBesideBusyPods(p plan, slots float64) float64 {
	s, m := d.producer.Snapshot, &d.demand
	if !m.late(p) || d.unknown || s.RateWait > 0 {
		return 0
	}
	// A rate limit leaves slots free too, and NextStart is nil for a moment before each start.
	unusable := d.supply.freeInBusy > 0 && (s.StartsPerSecond == 0 || m.stalled(p))
	if !unusable && s.Alone == 0 {
		return 0
	}
	alone := float64(s.Alone)
	return d.supply.inBusy + alone*p.podSlots + min(max(0, m.queued-m.blocked-alone), slots)
}
