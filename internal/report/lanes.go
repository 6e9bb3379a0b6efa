package report

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/workpull/operator/internal/fullgroups"
	"github.com/workpull/operator/job"
)

// Lane is the state of one lane.
type Lane struct {
	Name    string
	Aliases []string
	// Producer has the numbers that concern jobs, for this lane alone.
	Producer
	// Pools serve the lane. NoPool is set if none does. Without either, every worker serves it.
	Pools          []string
	NoPool, Paused bool
	// Dedicated is set if only a pool that names it may serve it. Removed is set if the settings lack it, so that none does.
	Dedicated, Removed bool
	// Resting is set while its jobs keep taking workers away from other lanes. It then has one job at workers at most.
	Resting bool
	// Full is set while its backlog has reached the limit at which new jobs are refused.
	Full bool
	// Concurrency is the limit of its jobs at workers, or 0. Blocked includes the jobs that it holds back.
	Concurrency int
	// PeriodicFault has the name and the fault of one of its periodic entries that has a fault, or is empty.
	PeriodicFault string
	// MaxAttempts and JobTimeout are its own, or else the producer's.
	MaxAttempts int
	JobTimeout  time.Duration
	// OwnRate is set unless the lane shares the producer's RateLimit.
	OwnRate bool
	// JobTime is a moving mean of its runs, or 0 before the first.
	JobTime time.Duration
	Kinds   []job.KindStatus
}

// Add adds the numbers of a lane's jobs. Of the failures, it keeps those that have lasted longest.
func (p *Producer) Add(l *Producer) {
	if l.Expects() && (!p.Expects() || l.NextDue < p.NextDue) {
		p.NextDue = l.NextDue
	}
	if l.Urgent > 0 && (p.Urgent == 0 || l.UrgentLifetime < p.UrgentLifetime) {
		p.Urgent, p.UrgentLifetime = 0, l.UrgentLifetime
	}
	if l.UrgentLifetime == p.UrgentLifetime {
		p.Urgent += l.Urgent
	}
	if l.FailingFor > p.FailingFor {
		p.FailingJobs, p.FailingFor, p.FailingReason = l.FailingJobs, l.FailingFor, l.FailingReason
	}
	p.addStuck(l.Stuck)
	p.OlderThanStart = p.OlderThanStart || l.OlderThanStart
	p.BreakerTripped, p.BreakerOpen = p.BreakerTripped || l.BreakerTripped, p.BreakerOpen || l.BreakerOpen
	p.OldestAge, p.UnstartedAge, p.RunningAge = max(p.OldestAge, l.OldestAge), max(p.UnstartedAge, l.UnstartedAge), max(p.RunningAge, l.RunningAge)
	p.DeclinedInARow, p.AvoidedSlots = max(p.DeclinedInARow, l.DeclinedInARow), max(p.AvoidedSlots, l.AvoidedSlots)
	p.Waiting, p.InFlight, p.Running, p.Buffered = p.Waiting+l.Waiting, p.InFlight+l.InFlight, p.Running+l.Running, p.Buffered+l.Buffered
	p.Scheduled, p.Delayed, p.Dead, p.Alone = p.Scheduled+l.Scheduled, p.Delayed+l.Delayed, p.Dead+l.Dead, p.Alone+l.Alone
	p.Groups, p.FullGroups, p.Blocked, p.DeadlineSlots = p.Groups+l.Groups, p.FullGroups+l.FullGroups, p.Blocked+l.Blocked, p.DeadlineSlots+l.DeadlineSlots
	p.LimitedLanes, p.Dependent = p.LimitedLanes+l.LimitedLanes, p.Dependent+l.Dependent
	p.Periodic, p.FailingPeriodic = p.Periodic+l.Periodic, p.FailingPeriodic+l.FailingPeriodic
	p.FullGroupClasses.AddAll(&l.FullGroupClasses)
	p.Accepted, p.Arrived, p.ArrivedBlocked, p.Adopted = p.Accepted+l.Accepted, p.Arrived+l.Arrived, p.ArrivedBlocked+l.ArrivedBlocked, p.Adopted+l.Adopted
	p.Confirmed, p.Requeued, p.Rejected, p.Recalled = p.Confirmed+l.Confirmed, p.Requeued+l.Requeued, p.Rejected+l.Rejected, p.Recalled+l.Recalled
	p.Snoozed, p.Canceled, p.Expired = p.Snoozed+l.Snoozed, p.Canceled+l.Canceled, p.Expired+l.Expired
	p.Timed, p.Worked, p.DiscardedResults = p.Timed+l.Timed, p.Worked+l.Worked, p.DiscardedResults+l.DiscardedResults
}

// Limit says that at most so many of the jobs may be at workers. It then describes them like one full group, unless
// their groups limit them more.
func (p *Producer) Limit(slots int) {
	if blocked := p.Waiting - max(0, slots-p.InFlight); blocked > p.Blocked {
		p.Blocked, p.FullGroupClasses, p.DeadlineSlots = blocked, fullgroups.Classes{}, min(p.DeadlineSlots, slots)
		p.LimitedLanes = 1
		p.FullGroupClasses.Add(fullgroups.Class{Slots: slots, Dispatched: p.InFlight, Blocked: blocked}, 1)
		if p.InFlight >= slots { // more workers would not shorten their wait
			p.OldestAge, p.Urgent = 0, 0
		}
	}
}

// Demand is what some lanes ask of the pools that serve them.
type Demand struct {
	// Pools is nil if every pool serves the lanes.
	Pools []string
	// Lanes are their names, and Failing those whose jobs fail while none succeeds.
	Lanes, Failing []string
	// Producer describes the lanes as if they were all that the producer has. It has no Workers and no Lanes.
	Producer
}

// Demands returns a Demand for each set of lanes that the same pools serve. It returns nil if the producer's own
// numbers say the same.
func (p *Producer) Demands() (all []Demand) {
	if len(p.Lanes) == 0 || len(p.Lanes) == 1 && p.Lanes[0].Pools == nil && !p.Lanes[0].NoPool && !p.Lanes[0].Paused {
		return nil
	}
	var sets [][]*Lane
	for i := range p.Lanes {
		l := &p.Lanes[i]
		if at := slices.IndexFunc(sets, func(set []*Lane) bool { return slices.Equal(set[0].Pools, l.Pools) && set[0].NoPool == l.NoPool }); at >= 0 {
			sets[at] = append(sets[at], l)
		} else {
			sets = append(sets, []*Lane{l})
		}
	}
	for _, set := range sets {
		all = append(all, p.demandOf(set))
	}
	return all
}

func (p *Producer) demandOf(set []*Lane) Demand {
	d := Demand{Pools: set[0].Pools, Producer: Producer{
		At: p.At, Session: p.Session, Epoch: p.Epoch, GroupConcurrency: p.GroupConcurrency, Overdrawn: p.Overdrawn, Unstored: p.Unstored, JobMemory: p.JobMemory,
	}}
	if set[0].NoPool {
		d.Pools = []string{}
	}
	oneRate := len(set) == 1 || !slices.ContainsFunc(set, func(l *Lane) bool { return l.OwnRate })
	if oneRate {
		d.RateLimit, d.RateWait, d.StartsPerSecond = set[0].RateLimit, set[0].RateWait, set[0].StartsPerSecond
	}
	working := false // a lane has jobs, and no outage
	for _, l := range set {
		n := l.Producer
		if l.Paused {
			n.holdBack()
			n.Scheduled, n.Periodic, n.Delayed = 0, 0, 0
		} else if !oneRate {
			n.limitByRate(l.JobTime)
		}
		working = working || !n.BreakerTripped && n.Waiting+n.InFlight > 0
		d.Lanes = append(d.Lanes, l.Name)
		if d.Add(&n); n.FailingJobs > 0 {
			d.Failing = append(d.Failing, l.Name)
		}
	}
	d.BreakerTripped = d.BreakerTripped && !working
	return d
}

// holdBack leaves out the waiting jobs.
func (p *Producer) holdBack() {
	p.Waiting, p.Blocked, p.FullGroups, p.FullGroupClasses, p.Alone = 0, 0, 0, fullgroups.Classes{}, 0
	p.OldestAge, p.UnstartedAge, p.DeadlineSlots, p.Urgent, p.AvoidedSlots, p.LimitedLanes = 0, 0, 0, 0, 0, 0
}

// longRateWait is the wait for a rate limit from which a lane's jobs count as scheduled, so that its pools can shrink.
const longRateWait = time.Minute

// limitByRate expresses a lane's rate limit as the slots that it keeps busy, so that lanes with different limits can be added.
func (p *Producer) limitByRate(jobTime time.Duration) {
	switch {
	case p.StartsPerSecond == 0 || p.Waiting == 0:
	case p.RateWait > longRateWait:
		p.Scheduled, p.NextDue = p.Scheduled+p.Waiting, min(p.RateWait, cmp.Or(p.NextDue, p.RateWait))
		p.holdBack()
	default:
		slots := int(math.Ceil(p.StartsPerSecond * max(jobTime, p.RunningAge/2).Seconds()))
		if p.RateWait == 0 { // it could start more, so its job time may be too low
			slots = max(slots, p.InFlight+1)
		}
		p.Limit(max(slots, 1))
		p.OldestAge = 0
	}
}
