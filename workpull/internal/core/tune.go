package core

import "time"

// Tuning is the part of a ProducerConfig that can change while the controller runs.
type Tuning struct {
	RetryInterval             time.Duration
	StoreAhead, MaxAttempts   int
	FirstBackoff, LastBackoff time.Duration
	JobTimeout                time.Duration
	RateLimit                 RateLimit
	GroupConcurrency          int
}

// Over returns a configuration with this tuning.
func (t Tuning) Over(cfg ProducerConfig) ProducerConfig {
	cfg.RetryInterval, cfg.StoreAhead, cfg.MaxAttempts = t.RetryInterval, t.StoreAhead, t.MaxAttempts
	cfg.FirstBackoff, cfg.LastBackoff, cfg.JobTimeout = t.FirstBackoff, t.LastBackoff, t.JobTimeout
	cfg.RateLimit, cfg.GroupConcurrency = t.RateLimit, t.GroupConcurrency
	return cfg
}

// Tune holds for what comes after it: a job that waits for its backoff is due when it
// was, and a dead letter stays one. The caller sets the timer again, since the next tick
// is a RetryInterval away.
func (p *Producer) Tune(now time.Duration, t Tuning) {
	p.cfg = t.Over(p.cfg)
	p.groups.tune(&p.cfg)
	if gate := p.admissions.gate; gate != nil {
		gate.SetLimit(t.StoreAhead)
	}
	p.rate.tune(t.RateLimit)
	p.lastTick, p.atRateLimit = now, false
	p.pump(now)
}

// RetryInterval is the time from one tick to the next.
func (p *Producer) RetryInterval() time.Duration { return p.cfg.RetryInterval }
