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
	// MaxDuration is how long the breaker may stay tripped. After that it does nothing until a job succeeds. Zero is no limit.
	MaxDuration time.Duration
}

const (
	// OpensAfter is how long a streak must last until the breaker opens. Quick bad jobs make long streaks between two good ones.
	OpensAfter = 10 * time.Second
	// FailingAfter is how long a streak must last until it is reported.
	FailingAfter = 30 * time.Second
	// promisingAfter is by how much a run must outlast the failed ones to suggest that it will succeed.
	promisingAfter = OpensAfter / 2
	// growsFor is how long pools may grow after any success. Quick bad jobs trip the breaker while slower good ones run.
	growsFor = 2 * time.Second
	// recoveryTime is how long a service may go on failing some jobs after an outage.
	recoveryTime = time.Minute
	// badGroupAfter is how often a group must fail between the successes of others until its jobs count as bad.
	badGroupAfter = 3
	// steadyAfter is the number of successes without a long streak between them after which a run of bad jobs counts as over.
	steadyAfter = 10
	// doubtsFor is the number of successes that end a doubt.
	doubtsFor = 10
	// manyBad is the number of bad jobs in a streak from which they are reported. They may have been misjudged.
	manyBad = 10
)

// breaker follows the failures of all pods.
type breaker struct {
	cfg Breaker
	streak
	ended uint32 // streaks so far
	// forgiven is the number of the last streak that turned out to be an outage. Failures up to it say nothing about a job.
	forgiven uint32
	// doubt is above 0 if a job has lately succeeded after a failure that was not forgiven. Bad jobs are then evidence
	// too, because a service that fails more and more often makes every job look bad.
	doubt       int
	passed      passedJobs
	successes   int           // since the last long streak, without probes
	growsUntil  time.Duration // growsFor after the latest success
	recoveredBy time.Duration // recoveryTime after the breaker was last tripped
	probes      probes
}

// streak has the failures of all pods since the last confirmation.
type streak struct {
	failures                 int
	jobs                     int // different jobs that are evidence of an outage
	declared                 int // jobs that are reported with them
	bad                      int // different jobs that are no evidence
	began, failed, trippedAt time.Duration
	firstToken               uint64 // a job that was dispatched earlier may have used the service before the outage began
	reasons                  reasons
	witness                  *Job // the latest job that has returned to the backlog after a failure that was not charged
	lengths                  failedRuns
	sweep                    sweep

	// A sign of life is a promising run, or a success that does not end the streak.
	failing    bool          // a job has failed since the latest sign of life
	since      time.Duration // the first such failure
	afterToken uint64        // only a later run can be promising
	promised   bool          // a run was

	open    bool
	expired bool // it has lasted for MaxDuration
}

// reported returns the number of jobs that the streak reports as failing.
func (s *streak) reported() int {
	if s.bad < manyBad {
		return s.jobs + s.declared
	}
	return s.jobs + s.declared + s.bad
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

// promising returns the age from which a run is likely to succeed.
func (r *failedRuns) promising() time.Duration { return promisingAfter + r.longest + r.longest/2 }

// failedRun is what the breaker is told of a failure.
type failedRun struct {
	job       *Job
	took      time.Duration
	reason    string
	last      bool   // the job has been retried, and this was its last attempt
	lastToken uint64 // of the latest dispatch
}

// outageMark is what a job remembers of the streaks in which it has failed.
type outageMark struct {
	streak    uint32 // the number of the latest, from 1
	amongMany bool   // one of them was long
	bad       bool   // it has failed both before and after the success of another job
	reprieved bool   // one failure of its last attempt was not charged
	probe     bool   // its latest dispatch was out of turn
}

func (m *outageMark) noteDispatch() { m.probe = false }

// groupStreak counts the streaks in which a group has failed since its last success.
type groupStreak struct{ latest, count uint32 }

func (g *groupStreak) end() { *g = groupStreak{} }

func (br *breaker) enabled() bool { return br.cfg.Jobs > 0 }

func (br *breaker) tripped() bool { return br.enabled() && !br.expired && br.jobs >= br.cfg.Jobs }

// searches reports whether probes look for good jobs.
func (br *breaker) searches() bool { return br.open || br.passed.any() }

func (br *breaker) tune(now time.Duration, cfg Breaker) {
	if cfg == br.cfg {
		return
	}
	if !br.tripped() {
		br.trippedAt, br.expired = now, false
	}
	br.cfg, br.passed = cfg, passedJobs{}
	br.open = br.open && br.tripped()
}

// extend adds a failure to the streak.
func (br *breaker) extend(now time.Duration, f failedRun) {
	if br.reported() == 0 { // a few bad jobs do not age a streak
		br.began, br.failing, br.firstToken, br.afterToken = now, false, f.job.token, f.job.token
		br.lengths = failedRuns{afterToken: f.lastToken}
	}
	if !br.failing {
		br.failing, br.since = true, now
	}
	br.failures++
	br.failed = now
	br.lengths.add(f.job.token, f.took)
	br.reasons.add(f.reason)
}

// countDeclared notes a failed run that is worth a report, but is no evidence of an outage. An example is one whose handler
// has declared the job dead.
func (br *breaker) countDeclared(now time.Duration, f failedRun) {
	br.extend(now, f)
	br.declared++
}

// countFailure notes a failed run of a job in the group g. If the run is not to be charged, it returns how long the job
// waits, and otherwise 0.
func (br *breaker) countFailure(now time.Duration, f failedRun, g *groupStreak) time.Duration {
	br.extend(now, f)
	m := &f.job.editRuns().outage
	if m.probe {
		br.probes.fail(f.took)
	}
	if m.streak <= br.ended {
		br.countJob(now, f.job, g)
	}
	if br.failures >= cmp.Or(br.cfg.Jobs, longStreak) {
		m.amongMany, br.successes = true, 0
	}
	br.open = br.tripped() && now-br.since >= OpensAfter
	switch {
	case !br.enabled() || br.expired:
	case br.open, br.tripped() && !m.bad:
		return min(max(now-br.began, time.Second), LongDelay)
	case f.last && !m.reprieved && (!m.bad || br.tripped() || now < br.recoveredBy): // an outage may be beginning or ending
		m.reprieved = true
		return max(LongDelay, br.recoveredBy-now)
	}
	return 0
}

// countJob decides at a job's first failure in the streak whether the job is bad, and whether it is evidence.
func (br *breaker) countJob(now time.Duration, j *Job, g *groupStreak) {
	m, number := &j.runs.outage, br.ended+1
	if g.latest != number {
		if g.latest <= br.forgiven || !br.enabled() {
			g.count = 0
		}
		g.latest, g.count = number, g.count+1
	}
	looksBad := br.passed.noteFailure(j) || m.streak > br.forgiven || g.count >= badGroupAfter
	m.bad, m.streak = m.bad || looksBad && !br.passed.unsure, number
	if m.bad && br.doubt == 0 {
		br.bad++
		return
	}
	if br.jobs++; br.jobs == br.cfg.Jobs {
		br.trippedAt, br.firstToken = now, max(br.firstToken, j.token)
	}
}

// countSuccess notes a confirmed job. If that closes the breaker, it returns a job that should run next,
// because its outcome tells an outage from bad jobs. The argument backlog is the number of waiting and delayed jobs.
func (br *breaker) countSuccess(now time.Duration, j *Job, backlog int) (witness *Job) {
	var m outageMark
	if j.runs != nil {
		m = j.runs.outage
	}
	misjudged := m.bad || m.streak > br.forgiven
	if br.growsUntil, br.doubt = now+growsFor, max(0, br.doubt-1); misjudged {
		br.doubt = doubtsFor
	}
	if br.reported() > 0 && j.token < br.firstToken && !br.passed.awaits(j) {
		if !br.open && now-br.began < br.lengths.promising() { // no run of the streak can be promising yet
			br.failing = false
		}
		return nil
	}
	if br.open {
		witness = br.witness
	}
	if br.passed.noteSuccess(j, br.open, backlog); br.open || m.probe && br.passed.any() {
		br.passed.extend(j)
		br.probes.succeed(j)
	} else if br.successes++; br.successes >= steadyAfter {
		br.passed = passedJobs{}
	}
	if br.tripped() {
		br.recoveredBy = now + recoveryTime
	}
	if br.failures > 0 {
		br.endStreak()
	}
	if m.amongMany && misjudged {
		br.forgiven, br.passed = br.ended, passedJobs{}
	}
	return witness
}

// noteReturned notes that a job's delay after a failure that was not charged has ended.
func (br *breaker) noteReturned(j *Job) {
	if br.tripped() && !j.runs.outage.bad {
		br.witness = j
	}
}

func (br *breaker) endStreak() {
	br.streak = streak{}
	br.ended++
}

// noteRunning closes the breaker for a while if a job has run far longer than any failure. Otherwise jobs of an hour would keep it
// open for an hour after the outage. The streak goes on, so failures are still not charged.
func (br *breaker) noteRunning(j *Job, age time.Duration) {
	if j.token > max(br.afterToken, br.firstToken) && age > br.lengths.promising() {
		br.open, br.failing, br.promised, br.afterToken = false, false, true, j.token
	}
}

// tick gives up on a streak that has lasted too long, and ends one that has run out of jobs.
func (br *breaker) tick(now time.Duration, idle bool) {
	switch {
	case br.tripped() && br.cfg.MaxDuration > 0 && now-br.trippedAt >= br.cfg.MaxDuration:
		br.open, br.expired = false, true
	case br.failures > 0 && idle && now-br.failed > podMemory:
		br.endStreak()
		br.forgiven, br.passed = br.ended, passedJobs{}
	}
}

// describe fills in what a snapshot says of failing jobs.
func (br *breaker) describe(now time.Duration, s *Snapshot) {
	s.BreakerOpen, s.BreakerTripped = br.open, br.open || br.tripped() && !br.promised && now >= br.growsUntil
	several := br.jobs >= 2 && br.failures >= 3 || br.reported() >= longStreak
	if br.open || several && br.failing && now-br.since >= FailingAfter {
		s.FailingJobs, s.FailingFor, s.FailingReason = br.reported(), now-br.began, br.reasons.commonest()
	}
}
