package core

import (
	"cmp"
	"slices"
	"time"
)

// The rate limit bounds how many jobs start in any interval. The producer knows only that a job starts at some time
// between its dispatch and the worker's report of the start. A job therefore counts from its dispatch until one
// interval after that report, so that a slow network cannot bring the starts of two intervals together. Workers buffer
// no jobs under a rate limit.

// StartReportTimeout is how long the producer waits for a worker to report a start. After that, the next tick counts
// the job as started. Otherwise one frozen pod could block all starts until its lease ends.
const StartReportTimeout = time.Second

// maxRatePause bounds the pause after a takeover from a controller that did not store its starts.
const maxRatePause = time.Minute

// rateLimiter has the attempts that count against the rate limit. Its count is never below the true number of starts in
// the last interval, also after a restart. The limit can change, so each call passes it.
type rateLimiter struct {
	pending int             // dispatched jobs that are not in times yet
	times   []time.Duration // of the reported starts in the last interval, in order

	loaded     []Tally // the starts of earlier sessions, in the order in which they stop counting
	loadedJobs int     // their sum

	stored      bool // the queue stores the starts, so each needs a reservation
	reservation reservation

	tookOver   bool // the queue came from a controller whose starts are not known
	tookOverAt time.Duration
}

// takeOver continues with the starts that a loaded queue has stored, if it stores any. The argument own is this
// controller's previous epoch. If another controller has used the queue without storing its starts, dispatch pauses for
// one interval, or for maxRatePause if that is shorter.
func (s *rateLimiter) takeOver(now time.Duration, limit RateLimit, stored *StoredStarts, epoch, own uint64) {
	if epoch != own+1 && !stored.CompleteAt(epoch) { // note this even without a limit, which may be set later
		s.tookOver, s.tookOverAt = true, now
	}
	if stored == nil {
		return
	}
	*s = rateLimiter{stored: true, tookOver: s.tookOver, tookOverAt: s.tookOverAt}
	for _, t := range stored.Tallies {
		t.At = min(t.At, now) // a reservation ends with its session
		s.loaded, s.loadedJobs = append(s.loaded, t), s.loadedJobs+t.Jobs
	}
	s.tune(limit)
}

// tune follows a change of the limit.
func (s *rateLimiter) tune(limit RateLimit) {
	slices.SortFunc(s.loaded, func(a, b Tally) int { return cmp.Compare(a.end(limit), b.end(limit)) })
}

// own counts the starts of this controller, without the loaded ones.
func (s *rateLimiter) own() int { return len(s.times) + s.pending }

// forget removes the times that no longer count.
func (s *rateLimiter) forget(now time.Duration, limit RateLimit) {
	old, _ := slices.BinarySearch(s.times, now-limit.Interval+1)
	s.times = s.times[old:]
}

// roomAt returns the earliest time at which the limit can have room for a start. It may have passed.
func (s *rateLimiter) roomAt(now time.Duration, limit RateLimit) time.Duration {
	over := s.loadedJobs + s.own() - limit.Jobs
	if over < 0 {
		return now
	}
	for _, t := range s.loaded {
		if over -= t.Jobs; over < 0 {
			return t.end(limit)
		}
	}
	if over < len(s.times) {
		return s.times[over] + limit.Interval
	}
	return now + limit.Interval
}

// wait returns how long the next job must at least wait because of the rate limit. It returns 0 if the job may start
// now.
func (s *rateLimiter) wait(now time.Duration, limit RateLimit) time.Duration {
	if limit.Jobs == 0 {
		return 0
	}
	until := max(now, s.roomAt(now, limit))
	if s.tookOver {
		until = max(until, s.tookOverAt+min(limit.Interval, maxRatePause))
	}
	return until - now
}

// countDispatch counts a job from its dispatch on.
func (s *rateLimiter) countDispatch() {
	s.pending++
	s.reservation.used++
}

// recordStarts records the dispatched jobs as started now, except for the number unreported whose starts are still awaited.
// It forgets the starts that no longer count.
func (s *rateLimiter) recordStarts(now time.Duration, limit RateLimit, unreported int) {
	for s.forget(now, limit); s.pending > unreported; s.pending-- {
		s.times = append(s.times, now)
	}
}
