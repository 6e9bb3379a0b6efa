package elastic

import (
	"maps"
	"slices"
	"time"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/meter"
	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/runtime/control"
)

// The pools that serve the same lanes are scaled together, as if the producer had only those lanes and pools.

// demand is what a producer says of one set of lanes. A producer without lanes has one, whose key is "".
type demand struct {
	key        string
	pools      []string          // nil for every pool
	snapshot   *control.Snapshot // it has only the workers of these pools
	arrival    time.Time         // when a job last arrived, or zero
	rejections meter.Rate        // of attempts
}

// demands has the demand of each set. The link replaces it with each answer, and never changes it.
type demands []demand

// noLanes is the key of the pools that serve no lane.
const noLanes = " "

// advance returns the demands of an answer that came at a time. The argument elapsed is that time on a steady clock.
func (all demands) advance(s *control.Snapshot, heard time.Time, elapsed time.Duration) demands {
	before := all
	all = demands{{snapshot: s}}
	if s.Sets != nil {
		all = setsOf(s)
	}
	for i := range all {
		d, known := &all[i], uint64(0)
		if at := slices.IndexFunc(before, func(old demand) bool { return old.key == d.key }); at >= 0 {
			old := &before[at]
			if d.arrival, d.rejections = old.arrival, old.rejections; old.snapshot.Session == s.Session {
				known = old.snapshot.Arrived
			}
		} else if before == nil || before[0].snapshot.Session == s.Session { // the time of its arrivals is unknown
			known = d.snapshot.Arrived
		}
		if d.snapshot.Arrived > known {
			d.arrival = heard
		}
		d.rejections.Observe(elapsed, s.Session, d.snapshot.Rejected)
	}
	return all
}

func setsOf(s *control.Snapshot) (all demands) {
	for _, set := range s.Sets {
		all = append(all, demand{key: set.Key(), pools: set.Pools, snapshot: &set.Snapshot})
	}
	all = append(all, demand{key: noLanes, snapshot: &control.Snapshot{Producer: report.Producer{At: s.At, Session: s.Session}}})
	ofPool := map[string]*control.Snapshot{}
	for _, w := range s.Workers {
		if ofPool[w.Pool] == nil {
			ofPool[w.Pool] = all.of(w.Pool).snapshot
		}
		ofPool[w.Pool].Workers = append(ofPool[w.Pool].Workers, w)
	}
	return all
}

// of returns the demand that a pool serves. It has no snapshot before the first answer.
func (all demands) of(pool string) *demand {
	if i := slices.IndexFunc(all, func(d demand) bool { return d.pools == nil || slices.Contains(d.pools, pool) }); i >= 0 {
		return &all[i]
	}
	return &demand{}
}

// starved counts the sets whose jobs wait without a worker.
func (all demands) starved() (sets int) {
	for _, d := range all {
		if d.snapshot.Waiting > 0 && len(d.snapshot.Workers) == 0 {
			sets++
		}
	}
	return sets
}

// setMemory is what the decisions for one set remember.
type setMemory struct {
	history    scaling.History
	allowances map[string]*scaling.Allowance
}

// decideBySet returns a decision for each pool, in their order.
func (s *scaler) decideBySet(state scaling.ProducerState, pools []scaling.Pool, n *knowledge, now time.Time) []scaling.Decision {
	members := map[string][]int{}
	for i := range pools {
		key := n.demands.of(pools[i].Name).key
		members[key] = append(members[key], i)
	}
	before, histories := s.sets, map[string]scaling.PoolHistory{}
	for _, m := range before { // a pool keeps its own history when its lanes change
		maps.Copy(histories, m.history.Pools)
	}
	s.sets = make(map[string]setMemory, len(members))
	decisions := make([]scaling.Decision, len(pools))
	for _, key := range slices.Sorted(maps.Keys(members)) {
		var own []scaling.Pool
		for _, i := range members[key] {
			own = append(own, pools[i])
		}
		d, memory := n.demands.of(own[0].Name), before[key]
		state.Snapshot, state.History = d.jobs(n.heard), memory.history
		state.History.Pools, s.budgeting.allowances = histories, memory.allowances
		decided, history := s.budgeting.decide(state, own, d.snapshot, now)
		s.sets[key] = setMemory{history, s.budgeting.allowances}
		for at, i := range members[key] {
			decisions[i] = decided[at]
		}
	}
	return decisions
}
