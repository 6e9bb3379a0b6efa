package workerbudget

import (
	"cmp"
	"slices"
	"time"
)

const (
	// nodeAwaitedFor is how long a pool waits before others make room for it, because the cluster may add a node. It is also
	// how long that room is kept for it.
	nodeAwaitedFor = time.Minute
	// The pause after room was of no use to a pool doubles from firstPause to longestPause.
	firstPause, longestPause = 5 * time.Minute, time.Hour
)

// seating is how the pods of a pool fare on the nodes, which may have less than the limit.
type seating struct {
	placed   int  // pods with a node
	starting bool // one of these is starting
	noRoom   bool // another pod has no node, because other pods hold what it needs

	since time.Time // when the pool found no room for its first pod; zero if it has or needs none
	pause time.Duration
	retry time.Time // the end of that pause
}

func (s *seating) advance(d *Demand, now time.Time) {
	s.placed, s.starting, s.noRoom = d.Has-d.Unscheduled, d.Starting > 0, d.NoRoom && !d.Silent
	switch {
	case s.placed > 0 || d.Need == 0:
		s.since, s.pause, s.retry = time.Time{}, 0, time.Time{}
	case s.noRoom && s.since.IsZero():
		s.since = now
	}
}

// shutOut reports whether the pool has a share and a need, and the nodes have no room for its first pod.
func (m *member) shutOut() bool { return m.share > 0 && m.seating.noRoom && !m.seating.since.IsZero() }

// clearing is one attempt to make room on the nodes for the first pod of a pool. Only the scheduler knows whether that room
// is of use. So the workers that leave are chosen once, and the attempt ends soon after they have left.
type clearing struct {
	pool *member
	// keep has the most pods of the pools that give up a worker, and of those whose pending pods might take the room.
	keep map[*member]int
	made time.Time // when the workers had finished their jobs
}

// makeRoom begins, continues or ends the clearing after a new demand of a pool. It reports whether the shares have to change.
func (a *account) makeRoom(m *member, now time.Time) bool {
	c := a.clearing
	switch {
	case c == nil:
		if m.shutOut() && a.nextForRoom(now) == m {
			a.clearing = a.clearFor(m)
		}
		return a.clearing != nil
	case c.pool != m:
		return c.hold(m)
	case m.shutOut() && !c.expired(a.members, now):
		return false
	}
	if s := &m.seating; !s.since.IsZero() {
		s.pause = min(max(2*s.pause, firstPause), longestPause)
		s.retry = now.Add(s.pause)
	}
	a.clearing = nil
	return true
}

// expectsRoom reports whether a pool is shut out, and its first clearing runs or is still to come.
func (a *account) expectsRoom(m *member) bool {
	spares := func(other *member) bool { return a.divides(other) && other.seating.placed > other.claim.floor() }
	return m.shutOut() && m.seating.pause == 0 && (a.clearing != nil || slices.ContainsFunc(a.members, spares))
}

// nextForRoom returns the pool that has been shut out for longest, of those whose time has come.
func (a *account) nextForRoom(now time.Time) (first *member) {
	for _, m := range a.members {
		s := &m.seating
		due := a.divides(m) && m.shutOut() && now.Sub(s.since) >= nodeAwaitedFor && !now.Before(s.retry)
		if due && (first == nil || s.since.Before(first.seating.since)) {
			first = m
		}
	}
	return first
}

// clearFor chooses workers that hold as much as one pod of a pool needs, or all that the minimums allow. It returns nil if
// there are none, or if a turn has to end first.
func (a *account) clearFor(pool *member) *clearing {
	c := &clearing{pool: pool, keep: map[*member]int{}}
	others := slices.DeleteFunc(slices.Clone(a.members), func(m *member) bool { return m == pool || !a.divides(m) })
	for room := pool.size; room > 0; {
		donors := slices.DeleteFunc(slices.Clone(others), func(m *member) bool { return c.left(m) <= m.claim.floor() })
		if len(donors) == 0 {
			break
		}
		donors = slices.DeleteFunc(donors, func(m *member) bool {
			return c.left(m) <= m.claim.protected() || c.left(m) == 1 && m.seating.starting
		})
		if len(donors) == 0 {
			return nil
		}
		donor := slices.MaxFunc(donors, c.compare)
		c.keep[donor] = c.left(donor) - 1
		room -= donor.size
	}
	if len(c.keep) == 0 {
		return nil
	}
	for _, m := range others {
		c.hold(m)
	}
	return c
}

// left is the number of pods with a node that a pool is to have.
func (c *clearing) left(m *member) int {
	if keep, held := c.keep[m]; held {
		return keep
	}
	return m.seating.placed
}

// compare orders pools by how well they can spare a worker: one with idle workers best, then the one with the most further
// workers for its weight, then the one whose turn began first.
func (c *clearing) compare(m, other *member) int {
	idle := func(m *member) int { return max(c.left(m)-m.claim.need, 0) }
	further := func(m *member) float64 { return float64(c.left(m)-1) * float64(m.size) / float64(m.Weight) }
	return cmp.Or(cmp.Compare(idle(m), idle(other)), cmp.Compare(further(m), further(other)), other.claim.since.Compare(m.claim.since))
}

// hold takes away the pending pods of a pool. It reports whether that is new. A pool whose pods find nodes may go on growing.
func (c *clearing) hold(m *member) bool {
	if _, held := c.keep[m]; held || !m.seating.noRoom {
		return false
	}
	c.keep[m] = m.seating.placed
	return true
}

// expired reports whether the room has been free for long enough.
func (c *clearing) expired(members []*member, now time.Time) bool {
	finishes := func(m *member) bool { return !m.Frozen && m.seating.placed > max(c.left(m), m.share) }
	if c.made.IsZero() && !slices.ContainsFunc(members, finishes) {
		c.made = now
	}
	return !c.made.IsZero() && now.Sub(c.made) >= nodeAwaitedFor
}

// holds reports whether a pool may have no more than a share. The clearing may be nil.
func (c *clearing) holds(m *member, share int) bool {
	if c == nil {
		return false
	}
	keep, held := c.keep[m]
	return held && share >= keep
}

// lower applies the clearing to the shares, and ends it if its pool no longer takes part.
func (a *account) lower(members []*member, shares []int) {
	if a.clearing != nil && !slices.Contains(members, a.clearing.pool) {
		a.clearing = nil
	}
	for i, m := range members {
		if a.clearing.holds(m, shares[i]) {
			shares[i] = min(shares[i], max(a.clearing.keep[m], m.claim.floor()))
		}
	}
}

// floor is the number of pods that a pool keeps even when its turn is over.
func (c *claim) floor() int { return max(c.kept, c.min) }
