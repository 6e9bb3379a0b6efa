package core

import (
	"slices"
	"time"
)

// rates has the producer's limiter, and one for each lane that has had a limit of its own. They outlast a session.
type rates struct {
	all []*limiter
	// busy has the limiters that may have something to record or to store. Each tick adds all that have a limit.
	busy   []*limiter
	saving []*limiter  // those whose reservations the queue is storing
	loaded rateLimiter // what the last load means for a limiter without stored starts
}

// limiter is a rateLimiter with its limit.
type limiter struct {
	rateLimiter
	of       *rates
	name     string // of its lane; empty for the producer's
	limit    RateLimit
	starting int     // dispatched jobs that are not known to have started
	saved    []Tally // what the queue has
	busy     bool
}

// of returns the limiter with a name.
func (all *rates) of(name string) *limiter {
	if i := slices.IndexFunc(all.all, func(r *limiter) bool { return r.name == name }); i >= 0 {
		return all.all[i]
	}
	r := &limiter{rateLimiter: all.loaded, of: all, name: name}
	all.all = append(all.all, r)
	return r
}

// restart begins a session. The starts of the last one still count.
func (all *rates) restart() {
	for _, r := range all.all {
		r.starting = 0
		r.wake()
	}
}

// takeOver is rateLimiter.takeOver for all limiters, and for those of lanes that only the queue knows.
func (all *rates) takeOver(now time.Duration, stored *StoredStarts, epoch, own uint64) {
	for i := 0; stored != nil && i < len(stored.Tallies); i++ {
		all.of(stored.Tallies[i].Lane)
	}
	all.loaded.takeOver(now, RateLimit{}, stored.of(func(Tally) bool { return false }), epoch, own)
	for _, r := range all.all {
		r.takeOver(now, r.limit, stored.of(func(t Tally) bool { return t.Lane == r.name }), epoch, own)
		r.saved = slices.Clone(r.loaded)
	}
}

// of returns the same starts with only some of the tallies. It returns nil for nil.
func (s *StoredStarts) of(keep func(Tally) bool) *StoredStarts {
	if s == nil {
		return nil
	}
	return &StoredStarts{Epoch: s.Epoch, Tallies: slices.DeleteFunc(slices.Clone(s.Tallies), func(t Tally) bool { return !keep(t) })}
}

// tick has every limiter looked at, because reservations expire.
func (all *rates) tick() {
	for _, r := range all.all {
		r.wake()
	}
}

// recordStarts records the starts that workers have reported. It withdraws the requests for reservations, until jobs ask again.
func (all *rates) recordStarts(now time.Duration) {
	all.busy = slices.DeleteFunc(all.busy, func(r *limiter) bool {
		if r.forgetRequest(); r.limit.Jobs > 0 {
			r.recordStarts(now, r.limit, r.starting)
		}
		r.busy = r.unsaved(now, r.limit)
		return !r.busy
	})
}

// unsaved reports whether the stored starts need a write.
func (all *rates) unsaved(now time.Duration) bool {
	return slices.ContainsFunc(all.busy, func(r *limiter) bool { return r.unsaved(now, r.limit) })
}

// save returns the tallies that the queue shall store. The caller calls grant when they are stored.
func (all *rates) save(now time.Duration, clock wallClock) (tallies []Tally) {
	all.saving = all.saving[:0]
	for _, r := range all.all {
		if r.unsaved(now, r.limit) {
			r.saved, all.saving = r.save(now, clock, r.limit), append(all.saving, r)
		}
		for _, t := range r.saved {
			if t.Lane = r.name; t.At+t.Interval > now {
				tallies = append(tallies, t)
			}
		}
	}
	return tallies
}

// completeFrom returns the time from which a write may say that the tallies are complete. Until then, starts that another
// program has not counted may pause dispatch, and the next controller must pause too.
func (all *rates) completeFrom() time.Duration {
	if !all.loaded.tookOver {
		return 0
	}
	return all.loaded.tookOverAt + maxRatePause
}

// awaitGrant reports whether the last save has changed the tallies of a limit.
func (all *rates) awaitGrant() bool { return len(all.saving) > 0 }

// grant notes that the queue has stored the reservations.
func (all *rates) grant() {
	for _, r := range all.saving {
		r.grant()
	}
}

func (r *limiter) wake() {
	if !r.busy && r.limit.Jobs > 0 {
		r.busy, r.of.busy = true, append(r.of.busy, r)
	}
}

// setLimit follows a change of the limit.
func (r *limiter) setLimit(limit RateLimit) {
	r.limit = limit
	r.tune(limit)
	r.wake()
}

// inherit counts the starts of a lane that was renamed, as if this one had loaded them.
func (r *limiter) inherit(now time.Duration, from *limiter) {
	tallies := slices.Clone(from.loaded)
	if own := from.own(); own > 0 {
		last := now
		if from.pending == 0 {
			last = from.times[len(from.times)-1]
		}
		tallies = append(tallies, Tally{Jobs: own, At: last, Interval: from.limit.Interval})
	}
	for _, t := range tallies {
		r.loaded, r.saved, r.loadedJobs = append(r.loaded, t), append(r.saved, t), r.loadedJobs+t.Jobs
	}
	r.tune(r.limit)
}

// untilRoom returns how long the next job must at least wait.
func (r *limiter) untilRoom(now time.Duration) time.Duration { return r.wait(now, r.limit) }

// covers reports whether the stored count covers one more start. Otherwise it asks for a reservation.
func (r *limiter) covers(now time.Duration) bool {
	r.wake()
	return r.reserved(now, r.limit)
}

// expectStart counts a job from its dispatch on.
func (r *limiter) expectStart() {
	r.starting++
	r.countDispatch()
	r.wake()
}

// endStartWait treats a dispatched job as started.
func (r *limiter) endStartWait() {
	r.starting--
	r.wake()
}

func (r *limiter) describe(now time.Duration, s *Snapshot) {
	if s.RateLimit, s.RateWait = r.limit, r.untilRoom(now); r.limit.Jobs > 0 {
		s.StartsPerSecond = float64(r.limit.Jobs) / r.limit.Interval.Seconds()
	}
}
