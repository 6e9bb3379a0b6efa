// Package canary compares the jobs of a new template's pods, the canaries, with those of the last good template. The
// operator names the pods, the producer counts, and the operator judges (docs/decisions/042-bad-releases.md).
package canary

import "time"

// Set names the pods of one comparison, by their UIDs.
type Set struct {
	// Name identifies the comparison. A new name starts with an empty Tally.
	Name               string
	Canaries, LastGood []string
	// Returned is set if the pods in LastGood were started again for the comparison. They may not know the newest kinds of job.
	Returned bool
}

// stuckAfter is the number of a job's failures at canaries from which chance is an unlikely cause.
const stuckAfter = 3

const (
	// ManyFailures is the number of failures without a confirmation that make a template suspect.
	ManyFailures = 5
	// JobsToCompare is the number of jobs from which their outcomes are taken for a pattern.
	JobsToCompare = 3
)

// Tally has the outcomes of one comparison.
type Tally struct {
	// Confirmed and Failed count the runs at canaries. Died counts the failed runs after which the job was dead.
	Confirmed, Failed, Died uint64
	// Stuck counts the jobs that canaries have failed three times, or in their last attempt. Recovered counts those of
	// them that a canary has then confirmed, and Cleared those that the last good template has failed too.
	Stuck, Recovered, Cleared uint64
	// Rescued counts the jobs that a canary has failed and the last good template has then confirmed. RescuedStuck
	// counts those of them that were stuck.
	Rescued, RescuedStuck uint64
	// Relapses counts the failed runs that began after the first rescue, so that no outage explains them. Once a canary has
	// confirmed a job, only stuck jobs count, for the rescue and for the failure.
	Relapses uint64
	// GoodConfirmed and GoodFailed count the runs at the last good template since a canary first failed. GoodStreak counts
	// its failures since its last confirmation.
	GoodConfirmed, GoodFailed, GoodStreak uint64
	// Refused counts the runs at canaries whose handler was unavailable. They count as a first failure for GoodConfirmed and GoodFailed.
	Refused uint64
	// LongestFailure is the longest failed run at a canary, and Reason the latest reason.
	LongestFailure time.Duration
	Reason         string
}

// Counts returns all counts of the tally. The control service sends them in this order, so a new one must come last.
func (t *Tally) Counts() []*uint64 {
	return []*uint64{&t.Confirmed, &t.Failed, &t.Died, &t.Stuck, &t.Recovered, &t.Cleared, &t.Rescued, &t.RescuedStuck,
		&t.Relapses, &t.GoodConfirmed, &t.GoodFailed, &t.GoodStreak, &t.Refused}
}

// Comparison is a Set while the producer counts its outcomes.
type Comparison struct {
	Set
	Tally
	// Checking is set once a pod that was started again could take jobs.
	Checking bool

	rescuedAt, rescuedStuckAt time.Duration // the first such rescue
	justDied                  bool          // a job has died at a canary since the last good template last ended a run
}

// ForNewJob returns the pods at which a job's first run gives the most evidence, or nil. These are the canaries, until they
// have confirmed a job, or for as long as old code has returned. A dead job runs nowhere else, so the last good template
// gets the next one, and all once the pattern is clear. A job with only one attempt is not sent to failing canaries if
// other jobs can give the evidence.
func (c *Comparison) ForNewJob(onlyAttempt bool) []string {
	switch {
	case c.Confirmed > 0 && !c.Returned:
		return nil
	case c.Confirmed > 0:
	case c.justDied, c.Died >= ManyFailures && c.GoodConfirmed >= JobsToCompare && c.GoodFailed == 0, onlyAttempt && c.Failed > c.Died:
		return c.LastGood
	}
	return c.Canaries
}

// AwaitsRelapse reports whether a stuck job was rescued, and the canaries have yet to show whether they still fail such jobs.
func (c *Comparison) AwaitsRelapse() bool { return c.RescuedStuck > 0 && c.Relapses+c.Recovered == 0 }

// Mark is what a job remembers of its failures at canaries.
type Mark struct {
	in       *Comparison
	failures uint8
	// Cleared is set once the last good template has failed the job too.
	Cleared bool
}

// FailedIn returns the comparison whose canaries have failed the job last, or nil.
func (m *Mark) FailedIn() *Comparison { return m.in }

// StuckIn returns the comparison in which the job is stuck, or nil.
func (m *Mark) StuckIn() *Comparison {
	if m.failures < stuckAfter {
		return nil
	}
	return m.in
}

// Pending reports whether canaries have failed the job, and their comparison goes on.
func (m *Mark) Pending() bool { return m.in != nil && len(m.in.Canaries) > 0 }

// Failure is a failed run at a canary.
type Failure struct {
	At, Took time.Duration
	Reason   string
	// Last is set for the job's last attempt, and Died if the job is dead now.
	Last, Died bool
}

// CanaryFailed counts a failed run at a canary.
func (c *Comparison) CanaryFailed(m *Mark, f Failure) {
	c.Failed++
	c.LongestFailure, c.Reason = max(c.LongestFailure, f.Took), f.Reason
	if m.in != c {
		m.in, m.failures = c, 0
	}
	switch {
	case f.Died:
		c.Died++
		c.justDied = true
	case m.failures == stuckAfter:
	case f.Last, m.failures == stuckAfter-1:
		m.failures = stuckAfter
		c.Stuck++
	default:
		m.failures++
	}
	began := f.At - f.Took
	if c.Confirmed == 0 && c.Rescued > 0 && began > c.rescuedAt || m.failures == stuckAfter && c.RescuedStuck > 0 && began > c.rescuedStuckAt {
		c.Relapses++
	}
}

// CanaryConfirmed counts a job that a canary has confirmed.
func (c *Comparison) CanaryConfirmed(m Mark) {
	if c.Confirmed++; c.Confirmed == 1 {
		c.Relapses = 0
	}
	if m.StuckIn() == c {
		c.Recovered++
	}
}

// LastGoodFailed counts a failed run at the last good template.
func (c *Comparison) LastGoodFailed(m *Mark) {
	c.justDied = false
	if c.GoodStreak++; c.Failed+c.Refused > 0 {
		c.GoodFailed++
	}
	if m.StuckIn() == c {
		c.Cleared++
	}
	*m = Mark{Cleared: true}
}

// LastGoodConfirmed counts a job that the last good template has confirmed.
func (c *Comparison) LastGoodConfirmed(now time.Duration, m Mark) {
	c.justDied = false
	if c.GoodStreak = 0; c.Failed+c.Refused > 0 {
		c.GoodConfirmed++
	}
	if m.in != c {
		return
	}
	if c.Rescued++; c.Rescued == 1 {
		c.rescuedAt = now
	}
	if m.failures == stuckAfter {
		if c.RescuedStuck++; c.RescuedStuck == 1 {
			c.rescuedStuckAt = now
		}
	}
}
