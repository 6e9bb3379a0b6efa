// Package workerbudget divides the limit of a WorkerBudget among its pools, and admits their pods.
//
// A place is the room for one pod of a pool. A pool's share is its number of places. If there are too few places for one
// worker in each pool, the pools take turns: a turn is the least time for which a pool keeps its first place.
//
// The package has three layers:
//
//   - divide is a pure function from what the pools claim to their shares.
//   - A member turns a pool's scaling decisions into its claim. It remembers the pool's turn and its recent need.
//   - Accounts owns the members of all budgets. It also counts their pods, and admits a new one only within the limit.
//
// A share only caps the scaling decision of a pool, which then retires its surplus workers as usual. The admission of pods
// alone enforces the limit, so a wrong share cannot exceed it.
//
// The nodes may have less than the limit. The package room then makes room, and goes by each pool's Seat.
//
// The package has no client and no clock, so the operator and the local mode both use it.
//
// This package is the operator's own, and is not meant for other programs.
package workerbudget

import (
	"cmp"
	"container/heap"
	"slices"
	"time"
)

// turn is the state of a pool's first place. When there are too few places for all pools, those with lower values get one first.
type turn int

const (
	// inTurn: the pool's first worker is starting, or became ready less than a turn ago.
	inTurn turn = iota
	// waiting: the pool has no worker.
	waiting
	// turnOver: the pool keeps its first place only while no other pool waits for it.
	turnOver
)

// claim is what a pool asks of a budget. All counts are pods.
type claim struct {
	size   int64 // of one pod, in the unit of the limit; above zero
	weight int64

	kept  int // stay whatever the limit is
	min   int // minReplicas
	young int // became ready less than a turn ago, and are needed
	need  int // for the jobs, at least min
	want  int // with idle and spare workers, at least need
	has   int // exist, and are not sure to leave
	had   int // the last share, which breaks ties

	finishing int // are sure to leave, but have a job
	long      int // have a long job, as a loan counts them

	turn  turn
	since time.Time // when the pool began to wait, or when its turn began
}

// divide returns the share of each claim. The limit goes, in this order, to the minimums, to workers that have just
// become ready, to a first worker for each pool, to the rest of the need, and to idle and spare workers.
//
// The shares exceed the limit only if the kept pods do.
func divide(limit int64, claims []claim) []int {
	d := division{claims: claims, shares: make([]int, len(claims)), room: limit}
	for i := range claims {
		d.give(i, claims[i].kept)
	}
	d.fill(func(i int) int { return claims[i].min })
	blocked := d.giveFirstPlaces()

	// While a pool waits, only pools in their turn get new pods. A new worker keeps its place for a turn, so others could
	// otherwise keep that pool waiting for ever.
	d.fill(func(i int) int {
		switch c := &claims[i]; {
		case d.shares[i] == 0:
			return 0
		case blocked && c.turn == turnOver:
			return min(c.need, c.has)
		default:
			return c.need
		}
	})

	// A worker that finishes its last job may hold its place for hours, so that place is not given to an idle worker.
	for i := range claims {
		c := &claims[i]
		d.room -= int64(max(c.finishing-max(d.shares[i]-c.has, 0), 0)) * c.size
	}
	d.fill(func(i int) int { return min(claims[i].want, claims[i].has) })
	if !blocked {
		d.fill(func(i int) int { return claims[i].want })
	}
	return d.shares
}

// division is the state of one call of divide.
type division struct {
	claims []claim
	shares []int
	room   int64 // the part of the limit that no pool has yet
}

func (d *division) give(i, pods int) {
	d.shares[i] += pods
	d.room -= int64(pods) * d.claims[i].size
}

func (d *division) fits(i int) bool { return d.claims[i].size <= d.room }

// giveFirstPlaces keeps the young workers, and gives one place to each pool that needs one. It reports whether a pool has
// to wait.
func (d *division) giveFirstPlaces() (blocked bool) {
	// The pools are chosen as if no worker were young. So no pool loses its only worker just because another pool
	// may keep several for a while.
	chosen, others := d.choose()
	d.fill(func(i int) int { return d.claims[i].young })
	keep := func(pools []int) {
		for _, i := range pools {
			if d.claims[i].turn != waiting && d.shares[i] == 0 && d.fits(i) {
				d.give(i, 1)
			}
		}
	}
	keep(chosen)
	for _, i := range chosen {
		if d.claims[i].turn != waiting {
			continue
		}
		if blocked = !d.fits(i); blocked {
			break
		}
		d.give(i, 1)
	}
	keep(others)
	return blocked || slices.ContainsFunc(others, func(i int) bool { return d.claims[i].turn == waiting })
}

// choose returns the pools that get a first place, and those that do not. A waiting pool is never passed by a later one
// with smaller pods. Pools whose pods do not fit beside the minimums are in neither list, because they would block all others.
func (d *division) choose() (chosen, others []int) {
	var line []int
	for i := range d.claims {
		if d.shares[i] == 0 && d.claims[i].need > 0 && d.fits(i) {
			line = append(line, i)
		}
	}
	slices.SortStableFunc(line, func(i, j int) int {
		a, b := &d.claims[i], &d.claims[j]
		if a.turn == turnOver && b.turn == turnOver {
			return b.since.Compare(a.since) // the pool that has had its place for longest loses it first
		}
		return cmp.Or(cmp.Compare(a.turn, b.turn), a.since.Compare(b.since))
	})
	room, blocked := d.room, false
	for _, i := range line {
		c := &d.claims[i]
		if c.size > room || blocked && c.turn == waiting {
			others = append(others, i)
			blocked = blocked || c.turn == waiting
			continue
		}
		chosen = append(chosen, i)
		room -= c.size
	}
	return chosen, others
}

// fill raises the shares towards their targets, one pod at a time. Each pod goes to the pool that has the least
// of the resource for its weight, counting half of that pod (Webster's method).
func (d *division) fill(target func(i int) int) {
	var open bids
	sum := 0.0 // a float, because the targets may be far above the limit
	for i := range d.claims {
		if most := target(i); most > d.shares[i] {
			open = append(open, d.bid(i, most))
			sum += float64(most-d.shares[i]) * float64(d.claims[i].size)
		}
	}
	if sum < float64(d.room) {
		for _, b := range open {
			d.give(b.pool, b.most-d.shares[b.pool])
		}
		return
	}
	for heap.Init(&open); len(open) > 0; {
		b := open[0]
		if d.shares[b.pool] == b.most || !d.fits(b.pool) {
			heap.Pop(&open)
			continue
		}
		d.give(b.pool, 1)
		open[0] = d.bid(b.pool, b.most)
		heap.Fix(&open, 0)
	}
}

// bid is a pool's request for its next pod.
type bid struct {
	level float64 // the lowest wins
	had   bool    // the last share included this pod, which wins a tie
	pool  int
	most  int
}

func (d *division) bid(i, most int) bid {
	c := &d.claims[i]
	return bid{level: (float64(d.shares[i]) + 0.5) * float64(c.size) / float64(c.weight), had: d.shares[i] < c.had, pool: i, most: most}
}

// bids is a heap with the winning bid on top.
type bids []bid

func (b bids) Len() int      { return len(b) }
func (b bids) Swap(i, j int) { b[i], b[j] = b[j], b[i] }
func (b bids) Less(i, j int) bool {
	switch {
	case b[i].level != b[j].level:
		return b[i].level < b[j].level
	case b[i].had != b[j].had:
		return b[i].had
	default:
		return b[i].pool < b[j].pool
	}
}

func (b *bids) Push(x any) { *b = append(*b, x.(bid)) }
func (b *bids) Pop() any {
	last := (*b)[len(*b)-1]
	*b = (*b)[:len(*b)-1]
	return last
}
