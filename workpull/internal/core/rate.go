package core

import (
	"cmp"
	"slices"
	"time"
)

// The rate limit bounds the starts in every interval. A job starts between its dispatch and the report of its
// start. So it counts from the dispatch until one interval after the report, and a slow network cannot bring the
// starts of two intervals together. Workers buffer nothing under a rate limit.

// RateLimit lets at most Jobs attempts start in any Interval. The zero value is no limit.
type RateLimit struct {
	Jobs     int
	Interval time.Duration
}

// StartReportTimeout is when the next tick counts a job as started without a report. Otherwise one frozen pod could
// hold all starts until its lease ends.
const StartReportTimeout = time.Second

// maxRatePause bounds the pause after a takeover from a controller that did not store its starts.
const maxRatePause = time.Minute

// rateLimiter are the attempts that count against the rate limit.
type rateLimiter struct {
	unreported int
	reported   int             // since the last pump, which adds them to times
	times      []time.Duration // of the reports in the last interval, in order

	loaded     []Tally // the starts of earlier sessions, in the order in which they stop counting
	loadedJobs int     // their sum

	stored      bool // the queue stores the starts, so each needs a reservation
	reservation reservation

	tookOver   bool // the queue from a controller whose starts are not known
	tookOverAt time.Duration
}

// forNextSession returns the starts without those that a binding would report.
func (s rateLimiter) forNextSession() rateLimiter {
	s.unreported, s.reported = 0, s.reported+s.unreported
	return s
}

// takeOver continues with the starts that a loaded queue has, if it stores any. Own is the controller's last epoch.
func (s *rateLimiter) takeOver(now time.Duration, limit RateLimit, stored *StoredStarts, epoch, own uint64) {
	if epoch != own+1 && !stored.CompleteAt(epoch) { // the limit may be set later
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

// own counts the starts that are not loaded.
func (s *rateLimiter) own() int { return len(s.times) + s.reported + s.unreported }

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

func (p *Producer) rateLimited() bool { return p.cfg.RateLimit.Jobs > 0 }

// expectStart counts a dispatch to an idle worker.
func (p *Producer) expectStart(b *binding) {
	if p.rateLimited() {
		b.starting = true
		p.rate.unreported++
		p.rate.reservation.used++
	}
}

// countStart notes that the worker's job has started by now, if it ever does.
func (p *Producer) countStart(b *binding) {
	b.starting = false
	p.rate.unreported--
	p.rate.reported++
}

// rateWait returns how long the rate limit holds the next job at least. It is 0 if that may start now.
func (p *Producer) rateWait(now time.Duration) time.Duration {
	if !p.rateLimited() {
		return 0
	}
	s, limit := &p.rate, p.cfg.RateLimit
	until := max(now, s.roomAt(now, limit))
	if s.tookOver {
		until = max(until, s.tookOverAt+min(limit.Interval, maxRatePause))
	}
	return until - now
}

// followRate records the reported starts and forgets old ones. It sets the alarm if jobs wait for the rate limit.
func (p *Producer) followRate(now time.Duration) {
	s := &p.rate
	for s.forget(now, p.cfg.RateLimit); s.reported > 0; s.reported-- {
		s.times = append(s.times, now)
	}
	wait := p.rateWait(now)
	if p.atRateLimit = wait > 0; p.atRateLimit && p.length() > 0 {
		p.setAlarm(now, p.wall(now+wait))
	}
}
