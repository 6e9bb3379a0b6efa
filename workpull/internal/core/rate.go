package core

import (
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

// StartPatience is when the next tick counts a job as started without a report. Otherwise one frozen pod could
// hold all starts until its lease ends.
const StartPatience = time.Second

// maxRatePause bounds the pause after a takeover of the queue. The starts of the previous controller are not stored.
const maxRatePause = time.Minute

// starts are the attempts that count against the rate limit.
type starts struct {
	unreported int
	reported   int             // since the last pump, which adds them to times
	times      []time.Duration // of the reports in the last interval, in order
	tookOver   bool            // the queue from another controller, whose starts are not known
	tookOverAt time.Duration
}

// forNextSession returns the starts without those that a binding would report.
func (s starts) forNextSession() starts {
	s.unreported, s.reported = 0, s.reported+s.unreported
	return s
}

// pauseStarts lets the last interval of another controller pass, if one has had the queue. The limit may be set later.
func (p *Producer) pauseStarts(now time.Duration) {
	if p.lane.epoch != p.lane.own+1 {
		p.starts.tookOver, p.starts.tookOverAt = true, now
	}
}

func (p *Producer) rateLimited() bool { return p.cfg.RateLimit.Jobs > 0 }

// expectStart counts a dispatch to an idle worker.
func (p *Producer) expectStart(b *binding) {
	if p.rateLimited() {
		b.starting = true
		p.starts.unreported++
	}
}

// countStart notes that the worker's job has started by now, if it ever does.
func (p *Producer) countStart(b *binding) {
	b.starting = false
	p.starts.unreported--
	p.starts.reported++
}

// rateWait returns how long the rate limit holds the next job at least. It is 0 if that may start now.
func (p *Producer) rateWait(now time.Duration) time.Duration {
	if !p.rateLimited() {
		return 0
	}
	s, limit := &p.starts, p.cfg.RateLimit
	until := now
	if s.tookOver {
		until = max(until, s.tookOverAt+min(limit.Interval, maxRatePause))
	}
	switch over := len(s.times) + s.reported + s.unreported - limit.Jobs; {
	case over >= len(s.times):
		until = max(until, now+limit.Interval)
	case over >= 0:
		until = max(until, s.times[over]+limit.Interval)
	}
	return until - now
}

// followRate records the reported starts and forgets old ones. It sets the alarm if jobs wait for the rate limit.
func (p *Producer) followRate(now time.Duration) {
	s := &p.starts
	old, _ := slices.BinarySearch(s.times, now-p.cfg.RateLimit.Interval)
	for s.times = s.times[old:]; s.reported > 0; s.reported-- {
		s.times = append(s.times, now)
	}
	wait := p.rateWait(now)
	if p.atRateLimit = wait > 0; p.atRateLimit && p.backlog() > 0 {
		p.setAlarm(now, p.wall(now+wait))
	}
}
