package scaling

import (
	"math"
	"time"
)

const (
	// vouchedFor is the number of slots that one overdue job adds for the queued jobs, until these are late. It may
	// be the only long job.
	vouchedFor = 8
	// leastTimeLeft is the shortest time for which slots are added to a queue. Otherwise a small delay just before
	// the target would start many pods.
	leastTimeLeft = 5 * time.Second
)

// supply is the slots of the pods of all pools, without those that leave.
type supply struct {
	ready, starting    float64
	startedFor         float64 // the sum of the times for which the starting slots have been starting, in seconds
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

// plan is what the number of slots depends on, beside the jobs. It differs between pools. Times are in seconds.
type plan struct {
	target, jobsPerSlot float64 // one of them is zero
	start               float64 // of a pod
	podSlots            float64
	// headStart is the work that the present pods of all pools do until a new pod is ready, in slot-seconds.
	headStart float64
	// ahead is the number of jobs to plan for beyond those that exist.
	ahead float64
}

func (d *deciding) planOf(v *view) plan {
	a, m := v.Autoscaling, &d.demand
	p := plan{target: a.TargetDrain.Seconds(), jobsPerSlot: a.TargetJobsPerSlot, start: v.StartTime.Seconds(), podSlots: float64(v.Slots)}
	// The idle timeout keeps pods for the recent peaks, and so for the next ones. If it is too short for that, the pool
	// plans for the jobs that arrive while a pod starts. A single batch is no flow: its jobs arrive first, and finish later.
	if m.jobs > 0 && a.IdleTimeout < 2*v.StartTime {
		p.ahead = math.Floor(math.Sqrt(m.flow * min(p.start, m.jobTime)))
	}
	// If pods are slow, more of them do not help. So a starting pod counts as started for the oldest job, unless running
	// jobs have shown something new in time.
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

// slots is the number of slots that the pool would need if it got all jobs, at most one for each job and for those ahead.
// capped reports whether that maximum reduced it.
//
// The load is the slots that arriving jobs keep busy, or those that the running jobs take during the target, if these
// are more. An overdue job is taken to run for longer than the target. The queue needs slots beside the load. A short
// queue is chance: the margin takes it, so it adds no pod that would come too late and then be kept.
func (d demand) slots(p plan) (slots float64, capped bool) {
	switch {
	case d.jobs == 0:
		return 0, false
	case d.stalled(p): // nothing shows how long the queued jobs take
		slots = d.jobs
	case p.target > 0:
		if d.jobTime == 0 {
			d.jobTime, d.queuing, d.residual = p.target, p.target, p.target
		}
		arriving := d.arrivals * d.jobTime
		usual := min(d.pace.Busy, arriving+d.overdue) // slots that work off a backlog are no load
		load := max(arriving, usual, d.overdue+(d.running-d.overdue)*min(1, d.residual/p.target))
		queue := d.slotsForQueue(p, d.queuing)
		if !d.late(p) {
			queue = min(queue, d.slotsForQueue(p, d.jobTime)+vouchedFor*d.overdue)
		}
		slots = max(load+queue, usual+d.margin(usual))
	case p.jobsPerSlot > 0:
		slots = d.jobs / p.jobsPerSlot
	default:
		slots = d.jobs
	}
	return min(slots, d.jobs+p.ahead), slots > d.jobs+p.ahead && d.queued > 0
}

// margin is the number of slots to keep beside a load, for the jobs that arrive together by chance. It follows the
// standard deviation of the number of jobs, up to that of random arrivals. A small pool gets relatively more, because
// its jobs wait longer for the next free slot. That part is from the simulation.
func (d *demand) margin(load float64) float64 {
	deviation := math.Sqrt(min(load, d.pace.Variance))
	return deviation + min(0.65, deviation)
}

// slotsForQueue is the number of slots that do the queued jobs within the target, if each takes so many seconds.
//
// The time that the oldest job has waited is spent. So if the present pods have fallen behind, new pods have only the
// rest of the target. Jobs that have waited for more than the target and a start get the whole target again.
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
// The producer calculates it from earlier jobs with such deadlines. But there may be none, or long jobs may hold the slots.
// So the most urgent jobs have half of their lifetime as a target. Those for which no slot comes free in time get new ones.
func (d *demand) slotsForDeadlines(s *Snapshot, p plan) float64 {
	if s == nil {
		return 0
	}
	slots := float64(s.DeadlineSlots)
	if target := s.UrgentLifetime.Seconds() / 2; s.Urgent > 0 && target < p.target {
		each := 1.0 // the part of a slot that one job takes
		if d.queuing > 0 {
			each = d.queuing / max(target, time.Millisecond.Seconds())
		}
		if left := float64(s.Urgent) - (d.running-d.overdue)/each; left > 0 {
			slots = max(slots, d.running+left*min(1, each))
		}
	}
	return min(slots, d.jobs-d.blocked)
}

// slotsBesideBusyPods is the number of slots for late jobs that cannot use the busy pods, or 0. A job that must run
// alone needs a whole pod, and keeps other jobs out of it. Older producers do not report such jobs, but a free slot
// beside a late job shows them too. The other queued jobs get at most the given slots.
func (d *deciding) slotsBesideBusyPods(p plan, slots float64) float64 {
	s, m := d.producer.Snapshot, &d.demand
	if !m.late(p) || d.unknown || s.NextStart != nil {
		return 0
	}
	// A rate limit leaves slots free too, and NextStart is nil for a moment before each start.
	unusable := d.supply.freeInBusy > 0 && (s.RateLimit == 0 || m.stalled(p))
	if !unusable && s.Alone == 0 {
		return 0
	}
	alone := float64(s.Alone)
	return d.supply.inBusy + alone*p.podSlots + min(max(0, m.queued-m.blocked-alone), slots)
}
