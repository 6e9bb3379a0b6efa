package core

import (
	"iter"
	"time"
)

// The circuit breaker does for all pods together what a pause does for one (docs/decisions/043-circuit-breaker.md).
//
// The streak is the failures since the last confirmation. With enough different jobs in it, the breaker trips. It then
// withholds the retries of jobs that keep failing, and lets one of them run now and then as a probe. A confirmation ends
// the streak, and releases them all. The streak is kept without a breaker too, to report it.

// Breaker configures the circuit breaker. The zero value turns it off.
type Breaker struct {
	// Jobs is the number of different jobs that must fail without a success in between.
	Jobs int
	// MaxDuration has no effect. The JSON of a relocated endpoint may have it, and unknown fields are refused there.
	MaxDuration time.Duration `json:",omitempty"`
}

const (
	// WithholdsAfter is how often a job must fail in a streak until its retries can be withheld.
	WithholdsAfter = 3
	// FirstHold is how long after its failure a withheld job runs at the latest, unless it has been failing for longer.
	FirstHold = 50 * time.Second
	// The time between two probes is the streak's age divided by probesPerAge, within these bounds.
	shortestProbeInterval, longestProbeInterval, probesPerAge = time.Second, 10 * time.Second, 20
	// FailingAfter is how long a streak must last until it is reported, and trippedAfter the same if it has tripped the breaker.
	FailingAfter, trippedAfter = 30 * time.Second, 10 * time.Second
	// promisingAfter is by how much a run must outlast the failed ones to suggest that it will succeed.
	promisingAfter = 5 * time.Second
	// quietFor is how long the breaker cannot trip after a success. Quick bad jobs make long streaks between two good ones.
	quietFor = 2 * time.Second
	// manyBad is the number of bad jobs in a streak from which they are reported. They may have been misjudged.
	manyBad = 10
)

// breaker follows the failures of one lane at all pods.
type breaker struct {
	cfg Breaker
	laneStreak
	ended      uint32 // streaks so far
	quietUntil time.Duration
}

// laneStreak has the failures of all pods since the last confirmation. Its known jobs have failed while another succeeded.
type laneStreak struct {
	streak
	declared int // runs that are reported, but are no evidence of an outage

	reasons    reasons
	lengths    failedRuns
	promising  bool   // since the latest failure, a run has outlasted the failed ones by far
	promisedBy uint64 // the token of the latest such run, because each counts once
	nextProbe  time.Duration
}

// reported returns the number of jobs that the streak reports as failing.
func (s *laneStreak) reported() int {
	if s.known < manyBad {
		return s.fresh + s.declared
	}
	return s.fresh + s.declared + s.known
}

// failedRuns knows how long a run takes to fail in a streak. Runs that began before the streak may have worked for
// hours, so they count only until a later one has failed.
type failedRuns struct {
	afterToken uint64 // the latest dispatch when the streak began
	later      bool   // a later run has failed
	longest    time.Duration
}

func (r *failedRuns) add(token uint64, took time.Duration) {
	if later := token > r.afterToken; later == r.later {
		r.longest = max(r.longest, took)
	} else if later {
		r.later, r.longest = true, took
	}
}

// outlastedBy reports whether a run began in the streak, and has become so old that it is likely to succeed.
func (r *failedRuns) outlastedBy(token uint64, age time.Duration) bool {
	return token > r.afterToken && age > promisingAfter+r.longest+r.longest/2
}

// failedRun is what the breaker is told of a failure.
type failedRun struct {
	job       *Job
	took      time.Duration
	reason    string
	lastToken uint64 // of the latest dispatch
}

// outageMark is what a job remembers of the latest streak in which it has failed.
type outageMark struct {
	first, last time.Duration // its failures there
	streak      uint32        // the streak's number, from 1
	failures    uint8         // up to WithholdsAfter
}

// holdEnds returns when a withheld job must run. The wait doubles like a backoff, but uses up fewer attempts.
func (m *outageMark) holdEnds(longest time.Duration) time.Duration {
	return m.last + min(max(FirstHold, m.last-m.first), longest)
}

// forgetFailures lets a job fail as often as a new one before it is withheld again.
func (m *outageMark) forgetFailures() { m.failures = 0 }

func (br *breaker) tune(cfg Breaker) { br.cfg = cfg }

// tripped reports whether the breaker assumes an outage. It does not after a promising run, or jobs of an hour would
// be withheld for an hour after the outage.
func (br *breaker) tripped(now time.Duration) bool {
	return br.cfg.Jobs > 0 && br.jobs() >= br.cfg.Jobs && !br.promising && now >= br.quietUntil
}

// withholds reports whether the retry of a job with this mark must wait beyond its backoff.
func (br *breaker) withholds(now time.Duration, m *outageMark) bool {
	return m.streak > br.ended && m.failures == WithholdsAfter && br.tripped(now)
}

// takeProbe reports whether a withheld job may run, and counts it.
func (br *breaker) takeProbe(now time.Duration) bool {
	if now < br.nextProbe {
		return false
	}
	br.nextProbe = now + min(max((now-br.began)/probesPerAge, shortestProbeInterval), longestProbeInterval)
	return true
}

// extend adds a failure to the streak.
func (br *breaker) extend(now time.Duration, f failedRun) {
	if br.reported() == 0 { // a few bad jobs do not age a streak
		br.began, br.lengths = now, failedRuns{afterToken: f.lastToken}
	}
	br.streak.extend(now, f.took)
	br.promising = false
	br.lengths.add(f.job.token, f.took)
	br.reasons.add(f.job.ID, f.reason)
}

// countDeclared notes a failed run that is worth a report, but is no evidence of an outage. An example is one whose handler
// has declared the job dead.
func (br *breaker) countDeclared(now time.Duration, f failedRun) {
	br.extend(now, f)
	br.declared++
}

// countFailure notes a failed run that an outage may have caused.
func (br *breaker) countFailure(now time.Duration, f failedRun) {
	br.extend(now, f)
	m := &f.job.editRuns().outage
	if m.streak <= br.ended {
		br.meet(m.streak == 0)
		*m = outageMark{first: now, streak: br.ended + 1}
	}
	m.last, m.failures = now, min(m.failures+1, WithholdsAfter)
}

// countSuccess notes a confirmed job.
func (br *breaker) countSuccess(now time.Duration) {
	if br.quietUntil = now + quietFor; br.failures > 0 {
		br.endStreak()
	}
}

func (br *breaker) endStreak() {
	br.laneStreak = laneStreak{}
	br.ended++
}

// tick looks for a promising run, and ends a streak that has run out of jobs.
func (br *breaker) tick(now time.Duration, running iter.Seq2[*Job, time.Duration], idle bool) {
	if br.failures == 0 {
		return
	}
	for j, age := range running {
		if j.token > br.promisedBy && br.lengths.outlastedBy(j.token, age) {
			br.promising, br.promisedBy = true, j.token
		}
	}
	if idle && now-br.failed > podMemory {
		br.endStreak()
	}
}

// describe fills in what a snapshot says of failing jobs. While the handler is unavailable at all workers, no further
// job can fail, so one is enough.
func (br *breaker) describe(now time.Duration, unavailable bool, s *Snapshot) {
	s.BreakerTripped = br.tripped(now)
	several := br.fresh >= 2 && br.failures >= 3 || br.reported() >= longStreak || unavailable && br.fresh > 0
	if age := now - br.began; several && !br.promising && (age >= FailingAfter || s.BreakerTripped && age >= trippedAfter) {
		s.FailingJobs, s.FailingFor, s.FailingReason = br.reported(), now-br.began, br.reasons.commonest()
	}
}
