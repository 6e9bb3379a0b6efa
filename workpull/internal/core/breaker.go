package core

import (
	"cmp"
	"time"
)

// The circuit breaker does for all pods together what a pause does for one (docs/decisions/043-circuit-breaker.md).
//
// The streak is the failures since the last confirmation. Each job in it is evidence of an outage, unless it is known to be
// bad. With enough evidence the breaker trips, and failures are no longer charged. If they go on, it opens, and only
// probes are dispatched. A confirmation ends the streak. The streak is kept without a breaker too, to report it.

// Breaker configures the circuit breaker. The zero value turns it off.
type Breaker struct {
	// Jobs is the number of different jobs that must fail without a success in between.
	Jobs int
	// MaxDuration is how long a streak may last until its jobs count as bad. Zero is no limit.
	MaxDuration time.Duration
}

const (
	// OpensAfter is how long a streak must last until the breaker opens. Quick bad jobs make long streaks between two good ones.
	OpensAfter = 10 * time.Second
	// FailingAfter is how long a streak must last until it is reported.
	FailingAfter = 30 * time.Second
	// promisingAfter is by how much a run must outlast twice the longest failure to suggest that the outage is over.
	promisingAfter = 20 * time.Second
	// badGroupAfter is how often a group must fail between the successes of others until its jobs count as bad.
	badGroupAfter = 3
	// steadyAfter is the number of successes in a row after which a run of bad jobs counts as over.
	steadyAfter = 10
)

// breaker follows the failures of all pods.
type breaker struct {
	cfg Breaker
	streak
	ended uint32 // streaks so far
	// forgiven is the number of the last streak that turned out to be an outage. Failures up to it say nothing about a job.
	forgiven uint32
	// badUpTo is the store sequence of the youngest probe that succeeded, or 0. The jobs that it passed count as bad if
	// they fail, so that the rest of a run of bad jobs does not open the breaker again.
	badUpTo   uint64
	successes int // in a row, without probes
	probes    probes
}

// streak has the failures of all pods since the last confirmation.
type streak struct {
	failures      int
	jobs          int // different jobs that are evidence of an outage
	declaredDead  int // jobs that are reported with them
	began, failed time.Duration
	longest       time.Duration // of the failed runs
	firstToken    uint64        // a job that was dispatched earlier may have succeeded before the outage began
	reasons       reasons
	witness       *Job // the latest job that has returned to the backlog after a failure that was not charged

	open       bool
	opensAt    time.Duration
	afterToken uint64 // only a later run can be promising
	promised   bool   // a run was
}

// outageMark is what a job remembers of the streaks in which it has failed.
type outageMark struct {
	streak    uint32 // the number of the latest, from 1
	amongMany bool   // many other jobs had failed in it
	bad       bool   // it has failed both before and after the success of another job
	reprieved bool   // one failure of its last attempt was not charged
	probe     bool   // its latest dispatch was out of turn
}

// groupStreak counts the streaks in which a group has failed since its last success.
type groupStreak struct{ latest, count uint32 }

func (br *breaker) enabled() bool { return br.cfg.Jobs > 0 }

func (br *breaker) tripped() bool { return br.enabled() && br.jobs >= br.cfg.Jobs }

// searches reports whether probes look for good jobs.
func (br *breaker) searches() bool { return br.open || br.badUpTo > 0 }

func (br *breaker) tune(cfg Breaker) {
	if br.cfg = cfg; !br.tripped() {
		br.open = false
	}
	if !br.enabled() {
		br.badUpTo = 0
	}
}

// extend adds a failure to the streak.
func (br *breaker) extend(now time.Duration, j *Job, reason string) {
	if br.failures++; br.jobs+br.declaredDead == 0 { // bad jobs alone do not age a streak
		br.began, br.opensAt, br.firstToken, br.afterToken = now, now+OpensAfter, j.token, j.token
	}
	br.failed, br.successes = now, 0
	br.reasons.add(reason)
}

// countDeclaredDead notes a job that its handler has declared dead. That is worth a report, but is no sign of an outage.
func (br *breaker) countDeclaredDead(now time.Duration, j *Job, reason string) {
	br.extend(now, j, reason)
	br.declaredDead++
}

// countFailure notes a failed run of a job in the group g. If the run is not to be charged, it returns how long the job
// waits, and otherwise 0. The argument last is true if the job has been retried, and this was its last attempt.
func (br *breaker) countFailure(now, took time.Duration, j *Job, g *groupStreak, reason string, last bool) time.Duration {
	br.extend(now, j, reason)
	br.longest = max(br.longest, took)
	m, number := &j.editRuns().outage, br.ended+1
	if m.probe {
		br.probes.fail(took)
	}
	if g.latest != number {
		if g.latest <= br.forgiven || !br.enabled() {
			g.count = 0
		}
		g.latest, g.count = number, g.count+1
	}
	again := m.streak == number
	m.bad = m.bad || !again && (m.streak > br.forgiven || j.StoreSequence <= br.badUpTo || g.count >= badGroupAfter)
	if !again && !m.bad {
		br.jobs++
	}
	m.streak, m.amongMany, m.probe = number, br.jobs >= cmp.Or(br.cfg.Jobs, longStreak), false
	br.open = br.open || br.tripped() && now >= br.opensAt
	switch {
	case br.open, br.tripped() && !m.bad:
	case br.enabled() && last && !m.reprieved && (br.tripped() || again && !m.bad): // an outage may be beginning
		m.reprieved = true
		return LongDelay
	default:
		return 0
	}
	return min(max(now-br.began, time.Second), LongDelay)
}

// countSuccess notes a confirmed job. If that closes the breaker, it returns a job that should run next,
// because its outcome tells an outage from bad jobs.
func (br *breaker) countSuccess(j *Job) (witness *Job) {
	if br.failures == 0 && br.badUpTo == 0 && j.runs == nil || j.token < br.firstToken {
		return nil
	}
	m := j.readRuns().outage
	if br.open {
		witness = br.witness
	}
	if br.open || m.probe && br.badUpTo > 0 {
		br.badUpTo = max(br.badUpTo, j.StoreSequence)
		br.probes.succeed(j)
	} else if br.successes++; br.successes >= steadyAfter {
		br.badUpTo = 0
	}
	if br.failures > 0 {
		br.endStreak()
	}
	if m.amongMany && m.streak > br.forgiven {
		br.forgiven, br.badUpTo = br.ended, 0
	}
	return witness
}

// noteReturned notes that a job's delay after a failure that was not charged has ended.
func (br *breaker) noteReturned(j *Job) {
	if br.tripped() && !j.runs.outage.bad {
		br.witness = j
	}
}

func (g *groupStreak) end() { *g = groupStreak{} }

func (br *breaker) endStreak() {
	br.streak = streak{}
	br.ended++
}

// noteRunning closes the breaker for a while if a probe has run far longer than any failure. Otherwise jobs of an hour would keep it
// open for an hour after the outage. The streak goes on, so failures are still not charged.
func (br *breaker) noteRunning(now time.Duration, j *Job, age time.Duration, lastToken uint64) {
	if j.token > br.afterToken && age > promisingAfter+2*br.longest {
		br.open, br.promised, br.opensAt, br.afterToken = false, true, now+OpensAfter, lastToken
	}
}

// tick ends a streak that has lasted too long, or has run out of jobs. The argument cursor is the highest store sequence.
func (br *breaker) tick(now time.Duration, idle bool, cursor uint64) {
	switch {
	case br.tripped() && br.cfg.MaxDuration > 0 && now-br.began >= br.cfg.MaxDuration:
		br.badUpTo = cursor
		br.endStreak()
	case br.failures > 0 && idle && now-br.failed > podMemory:
		br.endStreak()
		br.forgiven, br.badUpTo = br.ended, 0
	}
}

// describe fills in what a snapshot says of failing jobs.
func (br *breaker) describe(now time.Duration, s *Snapshot) {
	s.BreakerOpen, s.BreakerTripped = br.open, br.open || br.tripped() && !br.promised
	several := br.jobs >= 2 && br.failures >= 3 || br.jobs+br.declaredDead >= longStreak
	if br.open || several && now-br.began >= FailingAfter {
		s.FailingJobs, s.FailingFor, s.FailingReason = br.jobs+br.declaredDead, now-br.began, br.reasons.commonest()
	}
}
