package scaling

import (
	"cmp"
	"slices"
)

// allocation distributes the jobs of a producer to its pools.
type allocation struct {
	views []*view
	// most is the greatest number of slots to distribute. Floors may exceed it.
	most float64
	// taken is the number of slots that are distributed.
	taken int
	// covered is the part of the jobs for which these slots are enough, from 0 to 1. Each pool
	// counts by its own target.
	covered float64
}

// share sets the share of each pool. Each pool gets its floor. The remaining jobs go to the pools with
// the highest weight first. Pools of equal weight share in proportion to their headroom, which is the
// capacity above the floor. Jobs that a pool has no capacity for go to the next pool.
//
// Shares do not depend on earlier shares, so pools shrink in the reverse order. It reports whether jobs are left over.
func share(views []*view, most float64) (leftOver bool) {
	a := allocation{views: slices.Clone(views), most: most}
	fixed, strictest := 0, 0.0
	for _, v := range views {
		v.share = v.floor
		strictest = max(strictest, v.whole)
		if v.Autoscaling == nil {
			fixed += v.slotsOf(v.share)
			continue
		}
		a.take(v, v.slotsOf(v.share))
	}
	// A pool without autoscaling has no target. The strictest target of the other pools applies.
	a.taken += fixed
	if strictest > 0 {
		a.covered += float64(fixed) / strictest
	}
	a.views = slices.DeleteFunc(a.views, func(v *view) bool { return v.Autoscaling == nil })
	slices.SortStableFunc(a.views, func(l, r *view) int {
		return cmp.Or(-cmp.Compare(l.Weight, r.Weight), cmp.Compare(l.Name, r.Name))
	})
	for rest := a.views; len(rest) > 0; {
		end := 1
		for end < len(rest) && rest[end].Weight == rest[0].Weight {
			end++
		}
		a.fill(rest[:end])
		rest = rest[end:]
	}
	return float64(a.taken) < a.most && slices.ContainsFunc(a.views, func(v *view) bool { return !a.enough(v) })
}

func (a *allocation) take(v *view, slots int) {
	a.taken += slots
	if v.whole > 0 {
		a.covered += float64(slots) / v.whole
	}
}

// fill distributes pods one at a time. Each goes to the pool that has used the least part of its
// headroom (Webster's method). So more jobs never lead to fewer pods in any pool, which could happen if
// the part of each pool were rounded on its own.
func (a *allocation) fill(group []*view) {
	next := func(l, r *view) int { return cmp.Or(cmp.Compare(l.part(), r.part()), cmp.Compare(l.Name, r.Name)) }
	line := slices.DeleteFunc(slices.Clone(group), func(v *view) bool { return v.share >= v.cap })
	slices.SortFunc(line, next)
	for len(line) > 0 && float64(a.taken) < a.most {
		v := line[0]
		if line = slices.Delete(line, 0, 1); v.share == v.cap || a.enough(v) {
			continue
		}
		v.share++
		a.take(v, v.slotsOf(v.share)-v.slotsOf(v.share-1))
		at, _ := slices.BinarySearchFunc(line, v, next)
		line = slices.Insert(line, at, v)
	}
	for _, v := range group {
		if v.share < v.cap && !a.enough(v) && v.limit == Unlimited {
			v.limit = NoProgress // the number of jobs cannot be the limit: it is at least whole
		}
	}
}

// part is the part of the headroom that the pool uses with half a pod more. The headroom must not depend on the
// number of jobs, or more jobs would move pods from one pool to another.
func (v *view) part() float64 {
	return (float64(v.share-v.floor) + 0.5) / float64(v.ceiling-v.floor)
}

// enough reports whether no jobs are left for the pool. All pools use the same sum, covered. Otherwise the
// order in which they get pods would depend on the number of jobs. The tolerance is for rounding
// errors of that sum.
func (a *allocation) enough(v *view) bool {
	const tolerance = 1e-9
	return v.whole == 0 || a.covered >= 1-tolerance
}
