package core

import (
	"cmp"
	"slices"
	"time"

	table "github.com/workpull/operator/internal/lanes"
)

// The queue stores a coarse count of the starts, which is never too low. Before the controller dispatches jobs, it has
// the queue store a reservation for a number of starts. After a restart, the next session assumes that the whole of the
// last reservation was used.

const (
	// reservationTime is how long a reservation is valid.
	reservationTime = 10 * time.Second
	// reservationsPerLimit sets the least size of a reservation. A burst of RateLimit.Jobs starts needs at most about
	// this many reservations.
	reservationsPerLimit = 1000
	// talliesPerInterval is the number of parts into which an interval is divided for storage. A stored start counts
	// for up to one part too long.
	talliesPerInterval = 100
)

// Tally says that at most Jobs attempts started until At, under a limit with that Interval.
type Tally struct {
	Jobs         int
	At, Interval time.Duration
	// Lane is the lane whose own limit that is. It is empty for the limit of the producer.
	Lane string
}

// end returns when the tally's starts stop counting. If the limit's interval has grown since, the tally keeps its
// shorter one. Otherwise the unused reservation of a limit per second could use up a limit per day.
func (t Tally) end(limit RateLimit) time.Duration { return t.At + min(t.Interval, limit.Interval) }

// StoredStarts is what a queue stores of the starts.
type StoredStarts struct {
	// Epoch is the last one whose starts are all in the tallies.
	Epoch   uint64
	Tallies []Tally
	// Incomplete is set if they lack the starts of a program that has used the queue before.
	Incomplete bool
	// Waits and Lanes share the record, because every queue that has one keeps it as opaque bytes.
	Waits Waits
	Lanes table.Memory
}

// CompleteAt reports whether the tallies cover the epoch just before the epoch loaded. They do not if a program that
// stores no starts has used the queue in between. It reports false for nil.
func (s *StoredStarts) CompleteAt(loaded uint64) bool {
	return s != nil && !s.Incomplete && s.Epoch+1 == loaded
}

// reservation lets a number of jobs start without another write.
type reservation struct {
	limit      RateLimit // at the last write
	jobs, used int
	until      time.Duration
	granted    bool // the queue has it
	wanted     bool // a job waits for the next one
}

// awaited reports whether a job has asked for a reservation that the queue does not have yet.
func (r *reservation) awaited() bool { return r.wanted || r.jobs > 0 && !r.granted }

// reservedAtOnce returns the size of a reservation. It is also the most that a restart wastes.
func reservedAtOnce(l RateLimit) int {
	inTime := int64(l.Jobs) * min(reservationTime, l.Interval).Microseconds() / max(1, l.Interval.Microseconds())
	return max(1, int(inTime), l.Jobs/reservationsPerLimit)
}

// reserved reports whether the stored count covers one more start. Otherwise it asks for a reservation.
func (s *rateLimiter) reserved(now time.Duration, limit RateLimit) bool {
	if !s.stored || limit.Jobs == 0 {
		return true
	}
	s.forget(now, limit)
	r := &s.reservation
	// A start that no longer counts frees its place. So a short interval needs no write for each interval.
	r.wanted = !r.granted || r.limit != limit || now > r.until || min(r.used, s.own()) >= r.jobs
	return !r.wanted
}

// forgetRequest withdraws the request for a reservation, until a job asks again.
func (s *rateLimiter) forgetRequest() { s.reservation.wanted = false }

// grant notes that the queue has stored the reservation.
func (s *rateLimiter) grant() { s.reservation.granted = true }

// unsaved reports whether the stored starts need a write. They do if a job waits for a reservation, if the last
// reservation has expired partly unused, or if the limit has changed.
func (s *rateLimiter) unsaved(now time.Duration, limit RateLimit) bool {
	r := &s.reservation
	return s.stored && limit.Jobs > 0 && (r.wanted || now > r.until && r.used < r.jobs || r.limit != limit && s.own() > 0)
}

// save returns the tallies that the queue shall store. They include a new reservation if a job waits for one.
// The caller grants it when they are stored.
func (s *rateLimiter) save(now time.Duration, clock wallClock, limit RateLimit) []Tally {
	next := reservation{limit: limit, until: now + reservationTime}
	if s.reservation.wanted {
		next.jobs = reservedAtOnce(limit)
	}
	s.reservation = next

	s.loadedJobs, s.loaded = 0, slices.DeleteFunc(s.loaded, func(t Tally) bool { return t.At+t.Interval <= now })
	for _, t := range s.loaded {
		s.loadedJobs += t.Jobs
	}
	// The parts follow the wall clock. Otherwise each restart could move a tally into a later part.
	endOfPart := func(at, interval time.Duration) time.Duration {
		part := max(1, interval/talliesPerInterval)
		return at + part - time.Duration(clock.wall(at))%part
	}
	all := slices.Clone(s.loaded)
	for times := s.times; len(times) > 0; {
		n, _ := slices.BinarySearch(times, endOfPart(times[0], limit.Interval))
		all, times = append(all, Tally{Jobs: n, At: times[n-1], Interval: limit.Interval}), times[n:]
	}
	if open := s.pending + next.jobs; open > 0 {
		all = append(all, Tally{Jobs: open, At: next.until + StartReportTimeout, Interval: limit.Interval})
	}
	slices.SortFunc(all, func(a, b Tally) int { return cmp.Or(cmp.Compare(a.Interval, b.Interval), cmp.Compare(a.At, b.At)) })
	merged := all[:0]
	for _, t := range all {
		if n := len(merged) - 1; n >= 0 && merged[n].Interval == t.Interval && t.At < endOfPart(merged[n].At, t.Interval) {
			t.Jobs, merged = t.Jobs+merged[n].Jobs, merged[:n]
		}
		merged = append(merged, t)
	}
	return merged
}
