package workerbudget

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// The default turn is startsPerTurn times a pod's start time, so that a pod runs jobs for four fifths of its life.
const (
	startsPerTurn = 4
	shortestTurn  = 30 * time.Second
)

// account is the state of one budget.
type account struct {
	name string
	// defined is true if the budget's spec is set. Otherwise problem says why not, or is empty until the budget is read.
	defined bool
	problem string

	unit    unit
	limit   int64
	minTurn time.Duration // zero for the default

	// expected has the pools that named the budget when it was first read, and whose pods are not counted yet. It is
	// nil before that.
	expected map[string]bool
	members  []*member // by name
	loan     loan
}

// Standing tells the owner of a pool's pods what the budget allows now.
type Standing struct {
	// Open: there is room for another pod of the pool.
	Open bool
	// Full: there is no such room, and the pool has its whole share. It can only replace a worker after removing one.
	Full bool
	// Owes: the pool uses more than its share, and another pool waits for that room.
	Owes bool
	// Short is that of the pool's Seat. It is here so that a change wakes the pool.
	Short bool
	// Reason and Message name a fault that keeps the pool from getting any pod. They are empty otherwise.
	Reason, Message string
	// Starved says what a pool waits for that has had jobs and no worker for too long. It is empty otherwise.
	Starved string
}

func (a *account) find(pool string) (int, bool) {
	return slices.BinarySearchFunc(a.members, pool, func(m *member, name string) int { return strings.Compare(m.name, name) })
}

// complete reports whether the limit and the pods of all pools are known.
func (a *account) complete() bool { return a.defined && a.expected != nil && len(a.expected) == 0 }

// usable reports whether a pod of the pool could ever get a place. A limit of zero is no mistake: it removes the workers.
func (a *account) usable(m *member) bool { return m.size > 0 && (m.size <= a.limit || a.limit == 0) }

// divides reports whether a pool takes part in the division. The others keep their pods, and get no more.
func (a *account) divides(m *member) bool {
	return a.complete() && m.decided && !m.Frozen && a.usable(m)
}

// minTurnFor returns how long a ready worker keeps its place, if pods take so long to start.
func (a *account) minTurnFor(start time.Duration) time.Duration {
	return cmp.Or(a.minTurn, defaultTurn(start))
}

func defaultTurn(start time.Duration) time.Duration { return max(startsPerTurn*start, shortestTurn) }

// stretch is the factor by which a pool's turn is longer than the minimum: its weight over the least weight of the pools
// that need pods.
func (a *account) stretch(m *member) float64 {
	least := m.Weight
	for _, other := range a.members {
		if a.divides(other) && other.claim.need > 0 {
			least = min(least, other.Weight)
		}
	}
	return float64(m.Weight) / float64(max(least, 1))
}

// divide sets the shares, and returns the members whose share has changed.
func (a *account) divide() (changed []*member) {
	limit := a.limit
	claims := make([]claim, 0, len(a.members))
	dividing := make([]*member, 0, len(a.members))
	tooMany := a.minimums() > a.limit
	for _, m := range a.members {
		if !a.divides(m) {
			limit -= m.used
			continue
		}
		c := m.claim
		c.size, c.weight, c.had = m.size, int64(m.Weight), min(m.share, c.want)
		// If the minimums exceed the limit, they must not empty the other pools. So only their existing pods come first.
		if tooMany {
			c.min = min(c.min, c.has)
		}
		claims, dividing = append(claims, c), append(dividing, m)
	}
	shares := divide(limit, claims)
	a.loan.advance(limit, dividing, claims, shares)
	hurry(dividing, shares)
	for _, m := range a.members {
		share := m.claim.has
		if a.divides(m) {
			share, shares = shares[0], shares[1:]
		}
		if share != m.share {
			m.share = share
			changed = append(changed, m)
		}
	}
	return changed
}

// granted is the share of a member in the unit of the resource.
func (a *account) granted(m *member) int64 {
	if !a.divides(m) {
		return m.used
	}
	return int64(m.share) * m.size
}

// balance is the unused room of a budget. free is the part of the limit that no pod uses, and promised is the part of
// the shares that no pod uses yet.
type balance struct{ free, promised int64 }

func (a *account) balance() balance {
	b := balance{free: a.limit}
	for _, m := range a.members {
		b.free -= m.used
		b.promised += max(a.granted(m)-m.used, 0)
	}
	return b
}

// admits reports whether a pool may create a pod of a size. Beyond its share, as in a rollout, it gets only room that is
// promised to no other pool.
func (a *account) admits(m *member, size int64, b balance) bool {
	own := max(a.granted(m)-m.used, 0)
	return a.divides(m) && size <= b.free && (size <= own || size <= b.free-(b.promised-own))
}

func (a *account) standingOf(m *member, b balance) Standing {
	s := Standing{Open: a.admits(m, m.size, b)}
	s.Reason, s.Message = a.fault(m)
	if a.divides(m) {
		s.Short = m.short()
		s.Full = !s.Open && m.used+m.size > a.granted(m)
		s.Owes = m.used > a.granted(m) && b.promised > b.free
	}
	s.Starved = a.whyStarved(m)
	return s
}
