package scaling

import (
	"math"
	"slices"
	"time"
)

// Decide returns the number of workers for each pool of a producer and the workers to remove. The
// decisions are in the order of the pools. The History is for the next call.
//
// Decide does not change its arguments. The same arguments always give the same result.
func Decide(producer ProducerState, pools []Pool, now time.Time) ([]Decision, History) {
	d := deciding{now: now, producer: &producer, expected: producer.History.Expected, unknown: producer.unknown(now) && !producer.silent(now)}
	for i := range pools {
		v := d.survey(&pools[i], len(pools) > 1)
		if v.growth = math.MaxInt; len(pools) > 1 && v.Autoscaling != nil {
			v.growth, v.refused = v.growthNow(now), v.Refused
		}
		d.views = append(d.views, v)
		d.leaving += v.leaving
	}
	d.takeTurns()
	d.outage = producer.History.Outage.advance(producer.Snapshot)
	d.demand = demandOf(producer.Snapshot, d.leaving, producer.History)
	if producer.silent(now) {
		d.demand = demand{arrivals: d.demand.arrivals, jobTime: d.demand.jobTime, queuedTime: d.demand.jobTime}
	}
	history := History{Pools: make(map[string]PoolHistory, len(pools)), Progress: d.progress(), Pace: d.pace(), Outage: d.outage,
		JobTime: secondsOf(d.demand.jobTime), GoneSince: producer.goneSince(now)}
	d.awaitRate()
	d.sizeForOutage()
	d.expectScheduled()
	history.Expected = d.expected
	d.hand(history.Progress.most())
	last := d.keepsLast()

	decisions := make([]Decision, len(pools))
	for i, v := range d.views {
		var target int
		if v.Autoscaling == nil {
			target = v.bounds.max.pods
			v.limit = v.bounds.max.by
		} else {
			target, history.Pools[v.Name] = d.target(v, v == last)
		}
		decisions[i] = d.carryOut(v, target)
		if h, ok := history.Pools[v.Name]; ok {
			if h.Desired = decisions[i].Desired; v.Suspend {
				h.Desired = v.base // behavior.scaleUp counts from there when the pool is resumed
			}
			h.Events = changed(h.Events, h.Desired-v.base, now, longestPeriod(v.Autoscaling.ScaleUp, v.Autoscaling.ScaleDown))
			history.Pools[v.Name] = h
			decisions[i].Due = d.due(v, &h)
		}
	}
	return decisions, history
}

// deciding is the state of one call of Decide.
type deciding struct {
	now       time.Time
	producer  *ProducerState
	unknown   bool
	leaving   int // jobs of workers that leave
	demand    demand
	supply    supply
	outage    Outage
	views     []*view
	dueSoon   bool      // the demand is a scheduled job
	rateSpent bool      // the rate limit allows no start soon
	wakeAt    time.Time // when pods have to start for a later job, or zero
	expected  time.Time // History.Expected
}

// pace returns the pace to remember. The probes of an outage say nothing about the jobs after it.
func (d *deciding) pace() Pace {
	p, last := d.demand.pace, d.producer.History.Pace
	if d.outage.Lasting {
		p.Busy, p.Variance, p.PerSlot = last.Busy, last.Variance, 0
	}
	return p
}

func (d *deciding) progress() Progress {
	last := d.producer.History.Progress
	if d.outage.Lasting {
		return Progress{} // the outage limits the throughput, not the slots
	}
	if d.unknown || d.producer.Gone || d.outage.Tripped {
		return last
	}
	ready := 0
	for _, v := range d.views {
		ready += v.readySlots
	}
	return last.advance(d.producer.Snapshot, ready, d.now)
}

// hand distributes the jobs to the pools.
func (d *deciding) hand(most float64) {
	jobs := d.demand.jobs
	for _, v := range d.views {
		if a := v.Autoscaling; a != nil {
			v.chooseIdleTimeout(d.demand.jobTime)
			p := d.planOf(v)
			if v.whole, v.cappedBy = d.allowedSlots(p); d.demand.jobs > 0 {
				v.spare = a.SpareReplicas
			}
			jobs = max(jobs, d.demand.jobs+p.ahead, v.whole)
			if v.triesAnother = d.limitHidesSickPod(v.cappedBy); v.triesAnother {
				v.whole += float64(v.Slots)
			}
		}
		v.setCaps(false)
	}
	slots := min(most, jobs)
	d.offer(slots)
	leftOver := share(d.views, slots)
	d.trim(slots)
	for _, v := range d.views {
		v.asksForNodes = leftOver && v.pending > 0
		v.explainShare(most < jobs)
		if d.dueSoon && v.Autoscaling != nil && v.share > 0 && (v.limit == Unlimited || v.limit == Jobs) {
			v.limit = ScheduledJob
		}
	}
}

// trim reduces the shares to the pods that the jobs need. A busy pod keeps other pools from growing, but it is not
// needed just because it has a job: jobs that arrive together make every pod busy for a moment.
func (d *deciding) trim(slots float64) {
	if d.unknown || slices.ContainsFunc(d.views, func(v *view) bool { return v.share > v.floor }) {
		return // the jobs need more than the busy pods
	}
	trimmed := make([]*view, len(d.views))
	for i, v := range d.views {
		t := *v
		if t.cap, t.ceiling = v.share, v.share; v.Autoscaling != nil {
			t.floor = min(v.floor, v.bounds.min.pods)
		}
		trimmed[i] = &t
	}
	share(trimmed, slots)
	for i, v := range d.views {
		v.share = trimmed[i].share
	}
}

// explainShare sets the limit that determined the pool's share.
func (v *view) explainShare(bound bool) {
	switch {
	case v.Autoscaling == nil:
	case v.limit == NoProgress:
		if !bound {
			v.limit = Unlimited
		}
	case v.share == v.cap && v.full > v.share, v.kept() > 0:
		v.limit = StuckPods
	case v.share >= v.growth && v.slotsOf(v.share) < int(math.Ceil(v.whole)):
		v.limit = ScaleUpPolicy
	case v.share >= v.bounds.max.pods && v.slotsOf(v.share) < int(math.Ceil(v.whole)):
		v.limit = v.bounds.max.by
	case v.withSpare() > v.share:
		v.limit = SpareReplicas
	case v.share == v.bounds.min.pods && v.fewerDo(v.share):
		v.limit = v.bounds.min.by
	case v.cappedBy != Unlimited:
		v.limit = v.cappedBy
	}
}

// wanted is the number of pods that the jobs need: the share of the pool, its spare workers, and the stuck pods that it keeps.
func (v *view) wanted() int {
	return max(v.withSpare()+v.kept(), min(v.bounds.min.pods, v.bounds.max.pods))
}

// withSpare is the share and the spare workers. Those that are there for the minimum count as spare.
func (v *view) withSpare() int {
	used := v.share
	if used <= v.bounds.min.pods {
		used = min(used, v.all())
	}
	return max(v.share, min(used+v.spare, v.cap))
}

// needed is wanted without the bounds of the pool. Idle time and stabilization go by it, so that a
// change of the bounds applies at once.
func (v *view) needed() int {
	switch all := v.all(); {
	case v.share >= min(v.bounds.max.pods, v.growth) && all > v.share:
		return all
	case v.share <= v.bounds.min.pods && all < v.share && v.kept() == 0:
		return all + v.spare
	default:
		return v.wanted()
	}
}

// withFinishing adds the pods whose jobs run on workers that are being replaced, unless the pool has no other jobs. The
// next jobs need those slots, so a replacement is not surplus just because the older worker is still busy.
func (v *view) withFinishing(needed int) int {
	if v.whole == 0 || v.unknown {
		return needed
	}
	return needed + (v.finishing+v.Slots-1)/v.Slots
}

// all is the number of new pods that all jobs of the producer need.
func (v *view) all() int { return int(math.Ceil(v.whole / float64(v.Slots))) }

// keepsLast returns the pool that keeps one worker without jobs, because a job arrived within the idle
// timeout.
func (d *deciding) keepsLast() *view {
	var best *view
	for _, v := range d.views {
		if v.Autoscaling == nil && v.share > 0 || v.Autoscaling != nil && v.wanted() > 0 {
			return nil
		}
		if v.Autoscaling == nil || v.bounds.max.pods == 0 || v.counts.Present+v.counts.Leaving == 0 {
			continue
		}
		if d.arrivedWithin(v.idle) && (best == nil || v.Weight > best.Weight) {
			best = v
		}
	}
	return best
}

// arrivedWithin reports whether a job has arrived within a time. If the time of the last arrival is not known, the arrival
// rate decides: the next job has to be expected within that time. Arrivals do not count while the rate limit is spent.
func (d *deciding) arrivedWithin(idle time.Duration) bool {
	s := d.producer.Snapshot
	if s == nil || d.producer.Gone || d.rateSpent {
		return false
	}
	return s.LastArrival != nil && d.now.Sub(*s.LastArrival) < idle || s.LastArrival == nil && orZero(s.ArrivalRate)*idle.Seconds() >= 1
}

// target returns the number of pods that the pool is to have. It starts with the number that the jobs
// need and applies, in this order, an outage, an unknown producer, idle time and stabilization, policies, and
// the bounds.
func (d *deciding) target(v *view, keepsLast bool) (int, PoolHistory) {
	a, base, present := v.Autoscaling, v.base, v.counts.Present
	wanted := d.withinOutage(v, v.wanted())
	v.counts.Wanted = wanted
	limited := func(n int, by Limit) {
		if n != wanted {
			v.limit = by
		}
		wanted = n
	}
	if d.unknown {
		// Pods above the last desired number, such as those of a rollout, stay. They do not
		// raise the number.
		limited(max(wanted, base), ProducerUnknown)
	}
	h := v.last
	h.Trouble = v.trouble
	if !v.known {
		// The pods that exist may have been needed until a moment ago.
		h.Peaks = []Wanted{{max(present, wanted), d.now}}
		h.Warm = []Wanted{{v.LastWarm, d.now}}
		h.Lows = []Wanted{{min(present, wanted), d.now}}
	}
	needed := v.needed()
	if d.unknown {
		needed = wanted
	} else if d.outage.Lasting {
		needed = max(needed, v.outage.least) // the idle timeout begins when the outage ends
	}
	down := window(a.ScaleDown)
	h.Peaks = remember(h.Peaks, v.withFinishing(needed), d.now, d.now.Add(-max(a.IdleTimeout, down)), more)
	h.Warm = d.warm(v, h.Warm, v.withFinishing(needed))
	v.counts.Warm = min(h.Warm[0].Count, v.bounds.max.pods)
	h.Lows = remember(h.Lows, needed, d.now, d.now.Add(-window(a.ScaleUp)), less)
	// Short jobs come and go between two snapshots. This is after remember, or the idle time would start again.
	if keepsLast {
		limited(max(wanted, min(1+a.SpareReplicas, v.bounds.max.pods)), RecentArrival)
	} else if d.demand.jobs == 0 && d.arrivedWithin(a.IdleTimeout) {
		limited(max(wanted, min(a.SpareReplicas, v.bounds.max.pods)), RecentArrival)
	} else if v.share > 0 && float64(v.slotsOf(v.share)) == v.whole && v.cappedBy == Unlimited && d.arrivedWithin(a.IdleTimeout) {
		limited(max(wanted, min(v.share+1+v.spare, base, present)), RecentArrival) // running jobs take every slot
	}
	if v.outage.most > 0 && !d.unknown {
		limited(min(wanted, v.outage.most), d.outage.limit()) // no spare worker is added either
	}
	if h.Suspended && !v.Suspend {
		base = min(base, wanted) // the workers that it had before have left long ago
	}
	h.Suspended = v.Suspend
	switch {
	case wanted > base:
		if window(a.ScaleUp) > 0 {
			limited(max(base, min(wanted, h.Lows[0].Count)), Stabilized)
		}
		limited(min(wanted, upLimit(a.ScaleUp, base, h.Events, d.now)), ScaleUpPolicy)
	case wanted < base:
		limited(max(wanted, downLimit(a.ScaleDown, base, h.Events, d.now)), ScaleDownPolicy)
		if down > 0 {
			limited(max(wanted, min(base, peak(h.Peaks, d.now.Add(-down)))), Stabilized)
		}
		// The idle timeout creates pods only to replace workers that leave.
		there, lately := present+v.Creating+v.replaced, max(peak(h.Peaks, d.now.Add(-a.IdleTimeout)), h.Warm[0].Count)
		limited(max(wanted, min(base, there, lately)), IdleTime)
	}
	if wanted < v.bounds.min.pods {
		limited(v.bounds.min.pods, v.bounds.min.by)
	}
	if d.unknown {
		return wanted, h // no worker is removed, not even for a bound
	}
	if wanted > v.bounds.max.pods {
		limited(v.bounds.max.pods, v.bounds.max.by)
	}
	if v.counts.Busy > v.bounds.max.pods {
		v.limit = v.bounds.max.by // the surplus ones are drained
	}
	if v.bounds.max.pods == 0 && (v.bounds.max.by == Suspended || v.bounds.max.by == ProducerNotFound) {
		v.limit = v.bounds.max.by
	}
	return wanted, h
}

// carryOut turns a target into the number of pods to create or the workers to remove.
func (d *deciding) carryOut(v *view, target int) Decision {
	out := Decision{Pool: v.Name, Owned: v.Autoscaling != nil, Desired: target}
	present := v.counts.Present
	switch {
	case d.unknown:
		// The bounds limit growth. Only pods without a node may be removed, because they have no job.
		out.Desired = max(min(target, v.bounds.max.pods), min(present-v.counts.Unscheduled, v.base))
		if v.Autoscaling == nil {
			out.Desired = target
		}
		if d.producer.Gone {
			v.limit = ProducerNotFound
		} else if v.Autoscaling != nil || present > out.Desired {
			v.limit = ProducerUnknown
		}
		out.Create = max(out.Desired-present, 0)
	case d.producer.silent(d.now):
		out.Victims = names(v.there(d.producer.silentFor(KeptWhileSilent, d.now)))
		out.Unconfirmed = len(out.Victims) > 0
	case target >= present:
		out.Create = target - present
	default:
		d.shrink(v, &out)
	}
	out.LimitedBy = v.limit
	out.Numbers = d.numbers(v)
	d.describeNeed(v, &out)
	out.Reason = reason(v, &out, len(d.views) > 1, d.noDemand())
	return out
}

// shrink names the surplus workers: those without a job, and if these are too few, busy ones that get no more jobs.
func (d *deciding) shrink(v *view, out *Decision) {
	leaving, drain := v.excess(v.counts.Present-out.Desired, v.counts.Present > v.bounds.max.pods, d.now)
	out.Victims, out.Drain = names(leaving), names(drain)
	if len(drain) > 0 && (v.limit == Unlimited || v.limit == Jobs) {
		v.limit = Busy
	}
}

func (d *deciding) numbers(v *view) Numbers {
	n := v.counts
	n.OnLeaving = d.leaving
	if s := d.producer.Snapshot; s != nil {
		n.Waiting, n.Buffered, n.Running, n.Delayed = new(int64(s.Waiting)), new(int64(s.Buffered)), new(int64(s.Running)), new(int64(s.Delayed))
		n.ArrivalRate, n.ServiceRate, n.InSources = s.ArrivalRate, s.ServiceRate, s.InSources
	}
	if v.Autoscaling != nil {
		n.JobTime, n.Measured = d.demand.time(v.Autoscaling)
		if n.Residual = n.JobTime; n.Measured {
			n.Residual = secondsOf(d.demand.jobTime)
		}
	}
	n.Slots, n.StartTime = v.whole, v.StartTime
	return n
}
