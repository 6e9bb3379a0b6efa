package core

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/job"
)

// describe returns the state of each lane. It costs time in proportion to the workers, the lanes and the kinds.
func (ls *lanes) describe(now time.Duration, clock wallClock, w *workers, awaited awaitedFunc) []report.Lane {
	all := make([]report.Lane, len(ls.all))
	of := make(map[*lane]*report.Lane, len(all))
	for i, l := range ls.all {
		all[i] = report.Lane{Name: l.name, Pools: l.set.pools, NoPool: !l.served, Paused: l.paused, Concurrency: l.limit, OwnRate: l.rate.name != "", JobTime: l.jobTime}
		all[i].MaxAttempts, all[i].JobTimeout, all[i].Resting = l.cfg.MaxAttempts, l.cfg.JobTimeout, l.harmful()
		all[i].Full = ls.gate != nil && l.cfg.StoreAhead <= l.backlog.counted()
		known := ls.table.Known(i)
		all[i].Aliases, all[i].Dedicated, all[i].Removed = known.Aliases, known.Reserved, known.Removed
		of[l] = &all[i]
	}
	running, buffered, unavailable := ls.running(w), map[*lane][]*Job{}, w.unavailableCrews()
	for b := range w.all {
		if j := b.first(); j != nil && j.sequence <= b.started {
			s := of[ls.of(j)]
			s.RunningAge = max(s.RunningAge, now-b.startedAt)
		}
		if j := b.nextJob(); j != nil && j.deadline() != 0 {
			buffered[ls.of(j)] = append(buffered[ls.of(j)], j)
		}
	}
	for _, k := range ls.kinds.all {
		s := of[k.lane]
		var n Snapshot
		k.describe(&n)
		n.Running, n.Dead, n.Dependent = running[k], k.inState[jobDead], k.inState[jobBlocked]
		if s.Add(&n); k.name != "" || n.Accepted+n.Confirmed+n.Rejected > 0 || k.byState(0).Total() > 0 {
			s.Kinds = append(s.Kinds, job.KindStatus{Kind: k.name, Counts: k.byState(n.Running), Accepted: n.Accepted, Confirmed: n.Confirmed, Rejected: n.Rejected})
		}
	}
	for _, l := range ls.all {
		s := of[l]
		slices.SortFunc(s.Kinds, func(a, b job.KindStatus) int { return cmp.Compare(a.Kind, b.Kind) })
		l.describe(now, clock, unavailable[l.set.crew], &s.Producer)
		s.Urgent, s.UrgentLifetime = l.backlog.overload.mostUrgent(clock, slices.Values(buffered[l]))
		if l.slots() > 0 {
			s.Limit(l.slots())
		}
	}
	ls.findStuck(now, w, awaited, of)
	return all
}

// running counts the jobs of each kind that workers have started.
func (ls *lanes) running(w *workers) map[*kind]int {
	running := map[*kind]int{}
	for b := range w.all {
		if j := b.first(); j != nil && j.sequence <= b.started {
			running[ls.optionsOf(j).kind]++
		}
	}
	return running
}

// count does the work of Producer.CountByKind.
func (ls *lanes) count(f *job.Filter, w *workers) (sum job.Counts, known bool) {
	if f.Prefix != "" || f.Group != "" || f.Tag != "" || f.Kind != "" && ls.merged {
		return sum, false
	}
	running := ls.running(w)
	for _, k := range ls.kinds.all {
		if (f.Kind == "" || f.Kind == k.name) && (f.Lane == "" || f.Lane == k.lane.name) {
			sum.Add(k.byState(running[k]))
		}
	}
	return sum.Only(f.State), true
}

func (l *lane) describe(now time.Duration, clock wallClock, unavailable bool, s *Snapshot) {
	l.backlog.describe(now, clock, s)
	l.breaker.describe(now, unavailable, s)
	l.rate.describe(now, s)
	s.InFlight, s.Buffered, s.DeclinedInARow = l.backlog.dispatched, l.backlog.dispatched-s.Running, l.declinedInARow
}

// byState returns the kind's jobs by the states that users see, given how many of the dispatched ones run.
func (k *kind) byState(running int) job.Counts {
	n := &k.inState
	return job.Counts{Scheduled: n[jobScheduled], Waiting: n[jobBlocked] + n[jobWaiting] + n[jobDispatched] - running, Running: running, Delayed: n[jobDelayed], Dead: n[jobDead]}
}

// check compares each lane with its jobs, and each set with its lanes. It reports the first that is wrong.
func (ls *lanes) check(held *heldJobs) error {
	jobs, inState, scheduled := map[*lane][]*Job{}, map[*kind]*kind{}, 0
	for j := range held.jobs.All() {
		o := ls.optionsOf(j)
		if wanted := ls.all[ls.table.Of(&o.Options)]; o.lane != wanted || o.kind.lane != wanted {
			return fmt.Errorf("job %s is in the lane %s, wanted %s", j.ID, o.lane.name, wanted.name)
		}
		if j.state == jobScheduled {
			if scheduled++; j.runAt() < ls.nextDue || ls.nextDue == 0 {
				return fmt.Errorf("job %s is due before the next time that is expected", j.ID)
			}
		}
		jobs[o.lane], inState[o.kind] = append(jobs[o.lane], j), cmp.Or(inState[o.kind], &kind{})
		inState[o.kind].follow(jobFinished, j.state)
	}
	for _, k := range ls.kinds.all {
		if recount := cmp.Or(inState[k], &kind{}); !slices.Equal(k.inState[jobScheduled:], recount.inState[jobScheduled:]) {
			return fmt.Errorf("the kind %q has the jobs %v, counted %v", k.name, k.inState, recount.inState)
		}
	}
	if scheduled != ls.scheduled {
		return fmt.Errorf("%d jobs are scheduled, counted %d", ls.scheduled, scheduled)
	}
	for _, s := range ls.sets {
		var sums laneSums
		for _, l := range s.lanes {
			if err := l.backlog.check(held, slices.Values(jobs[l])); err != nil {
				return fmt.Errorf("lane %s: %w", l.name, err)
			}
			if sums.add(&l.counted, 1); !l.touched && l.counted != l.sums() {
				return fmt.Errorf("lane %s counts for %+v, wanted %+v", l.name, l.counted, l.sums())
			}
		}
		if sums != s.sums || !s.active && sums.competing+sums.dispatched > 0 {
			return fmt.Errorf("set %d has the sums %+v, counted %+v; active: %v", s.number, s.sums, sums, s.active)
		}
	}
	return ls.common.check(held)
}
