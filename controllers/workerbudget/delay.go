package workerbudget

import (
	"cmp"
	"slices"
	"time"
)

// delay is how long a pool has waited for the retired workers of other pools to finish their jobs.
type delay struct {
	since  time.Time     // zero if it does not wait
	turns  int           // the wait in whole turns
	waited time.Duration // the wait, rounded down to whole turns
}

func (d *delay) advance(waits bool, turn time.Duration, now time.Time) {
	if !waits {
		*d = delay{}
		return
	}
	if d.since.IsZero() {
		d.since = now
	}
	d.turns = int(now.Sub(d.since) / turn)
	d.waited = time.Duration(d.turns) * turn
}

// hurry lowers the shares of other pools in favor of the pool that has waited longest for its first pod. The worker that was
// retired for it may have a job of hours. So for each turn of the wait, one more worker is retired. The first to finish its
// jobs gives up its place, and the others then get jobs again.
//
// Workers are taken only from pools whose mean job time is at most the wait. In a pool with longer jobs, a retired worker
// would not leave soon, and its free slots would stay unused.
func hurry(members []*member, shares []int) {
	var first *member
	for i, m := range members {
		if m.delay.turns > 0 && m.claim.has == 0 && shares[i] > 0 && (first == nil || m.delay.since.Before(first.delay.since)) {
			first = m
		}
	}
	if first == nil {
		return
	}
	var quick []int
	for i, m := range members {
		if m != first {
			shares[i] = min(shares[i], max(m.claim.has, m.claim.min)) // a pool that grows might take the freed place
		}
		if m != first && m.jobTime > 0 && m.jobTime <= first.delay.waited {
			quick = append(quick, i)
		}
	}
	for room := int64(first.delay.turns) * first.size; room > 0; {
		quick = slices.DeleteFunc(quick, func(i int) bool { return shares[i] <= members[i].claim.protected() })
		if len(quick) == 0 {
			return
		}
		largest := slices.MaxFunc(quick, func(i, j int) int { return cmp.Compare(shares[i], shares[j]) })
		shares[largest]--
		room -= members[largest].size
	}
}

// protected is the number of pods that a pool does not give up for another one.
func (c *claim) protected() int {
	if c.turn == inTurn {
		return max(c.kept, c.min, c.young, 1)
	}
	return max(c.kept, c.min, c.young)
}
