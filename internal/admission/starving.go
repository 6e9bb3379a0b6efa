package admission

import "time"

const (
	// maxStarving bounds the kinds of children whose refusals are followed.
	maxStarving = 1024
	// refusalMemory is how long a refusal counts. It is longer than the pause of a client between two tries.
	refusalMemory = 30 * time.Second
)

// starving has the kinds of children that are refused, while no job of their kind leaves the backlog.
type starving map[Kind]refusals

// refusals are those of one kind. The gate has no clock, so Starved sets their times.
type refusals struct {
	first, last time.Duration
	timed       bool // the times are set
	fresh       bool // there was one since then
}

// note records that a child was refused, or else that its kind makes progress.
func (s starving) note(k Kind, refused bool) {
	if len(s) == 0 && !refused {
		return
	}
	k = k.Normalized()
	if r, known := s[k]; !refused {
		delete(s, k)
	} else if r.fresh = true; known || len(s) < maxStarving {
		s[k] = r
	}
}

// Starved returns for how long a lane's children have been refused while no job of their kind has left the backlog. The
// controller calls it at each tick.
func (g *Gate) Starved(now time.Duration, lane string) (longest time.Duration) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for k, r := range g.starving {
		if k.Lane != lane {
			continue
		}
		if !r.timed {
			r.first, r.timed = now, true
		}
		if r.fresh {
			r.last, r.fresh = now, false
		}
		if g.starving[k] = r; now-r.last > refusalMemory {
			delete(g.starving, k)
		} else {
			longest = max(longest, now-r.first)
		}
	}
	return longest
}
