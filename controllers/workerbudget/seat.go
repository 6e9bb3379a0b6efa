package workerbudget

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// starvedAfter is how long a pool may have jobs and no worker, beyond the turns of the others. It covers the start of a GPU node.
const starvedAfter = 10 * time.Minute

// Seat is what a pool's share means if the nodes or a quota have less than the limit. All counts are pods.
type Seat struct {
	// Share is that of the pool. It gives up no worker of its Minimum for another pool.
	Share, Minimum int
	// Short is true if fewer of its pods have a node than its share allows and its jobs need. Retired ones count while
	// they have jobs. Surplus is true if more have one than the jobs need.
	Short, Surplus bool
	// Turn is how long a ready worker keeps its room.
	Turn time.Duration
}

// Seat returns the seat of a pool. A pool that takes no part in the division gives up nothing.
func (as *Accounts) Seat(key types.NamespacedName) Seat {
	as.mu.Lock()
	defer as.mu.Unlock()
	a, m := as.member(key)
	if m == nil || !a.divides(m) {
		return Seat{Share: everything, Minimum: everything}
	}
	s := Seat{
		Share: m.share, Minimum: max(m.claim.kept, m.claim.min), Turn: m.minTurn,
		Short: m.short(), Surplus: m.placed > m.claim.need,
	}
	if m.placed == 1 {
		s.Turn = a.turnOf(m)
	}
	return s
}

func (m *member) short() bool { return m.placed+m.claim.finishing < min(m.share, m.claim.need) }

const everything = 1 << 30

// turnOf is how long a pool keeps its first place.
func (a *account) turnOf(m *member) time.Duration {
	return time.Duration(a.stretch(m) * float64(m.minTurn))
}

// hunger is for how long a pool has had jobs and no worker.
type hunger struct {
	since   time.Time // zero if it has a worker, or needs none
	starved bool
	fails   bool // a pod has failed on its node meanwhile, so only a ready one counts as a worker
}

// noteHunger updates the hunger of a pool after its demand. A limit of zero stops the pools on purpose.
func (a *account) noteHunger(m *member, d *Demand, now time.Time) {
	h := &m.hunger
	h.fails = len(d.Ready) == 0 && (h.fails || d.Broken > d.Unscheduled)
	switch {
	case d.Silent && h.starved && !m.Abandoned: // the operator may have just started
	case d.Need == 0 || d.Silent || m.placed > 0 && !h.fails || d.Finishing > 0 || a.defined && a.limit == 0:
		*h = hunger{}
	case h.since.IsZero():
		h.since = now
	case !h.starved:
		h.starved = now.Sub(h.since) >= starvedAfter && now.Sub(h.since) >= starvedAfter+a.turnsBefore(m)
	}
}

// turnsBefore is how long a pool may have to wait if each other pool has one turn, with its start and its last job.
func (a *account) turnsBefore(m *member) (wait time.Duration) {
	for _, other := range a.members {
		if other != m && a.divides(other) && other.claim.need > other.claim.kept {
			wait += other.startTime + a.turnOf(other) + other.usualJob
		}
	}
	return wait
}
