package core

import (
	"math"
	"time"
)

const (
	// A kind only fails if bad jobs at its usual rate would make such a series less than once in byChance times.
	byChance = 1000
	// assumedGood is the number of successes that a kind starts with, so that its first bad job makes it no flaky kind.
	assumedGood = 32
	// A kind without a job to retry has stopped coming after twice its time between failures, within these bounds.
	shortestQuiet, longestQuiet = 5 * time.Minute, time.Hour
)

// kindFailures follows the jobs of one kind that have failed since its last success. The lane's breaker cannot, because
// a success of any kind ends its streak.
type kindFailures struct {
	series
	recoveries, successes uint64 // a recovery is a success that has ended a series with fresh jobs
}

// series has the failures of a kind since its last success.
type series struct {
	streak
	reason string
	quiet  bool // the kind has stopped coming

	snoozes      int
	firstSnoozed time.Duration
}

// A kind only snoozes once it has done so this often and this long without a success.
const leastSnoozes, snoozingAfter = 10, time.Minute

// countSnooze adds a snooze to the series.
func (f *kindFailures) countSnooze(now time.Duration) {
	if f.snoozes++; f.snoozes == 1 {
		f.firstSnoozed = now
	}
}

// onlySnoozes reports whether the snoozes of the series are worth a remark.
func (f *kindFailures) onlySnoozes(now time.Duration) bool {
	return f.snoozes >= leastSnoozes && now-f.firstSnoozed >= snoozingAfter
}

// countFailure notes a failed run. A job that has failed while others succeeded is probably a bad job. So unless there
// are many of those, the time of a series counts from its first fresh job.
func (f *kindFailures) countFailure(now time.Duration, run failedRun) {
	if t, number := run.job.editRuns(), uint32(f.successes%math.MaxUint32)+1; t.failedIn != number {
		fresh := t.failedIn == 0
		if fresh && f.fresh == 0 && f.known < manyBad {
			f.began, f.longest = now, 0
		}
		t.failedIn = number
		f.meet(fresh)
	}
	f.extend(now, run.took)
	f.reason, f.quiet = brief(run.reason), false
}

func (f *kindFailures) countSuccess() {
	if f.fresh > 0 {
		f.recoveries++
	}
	f.successes, f.series = f.successes+1, series{}
}

// tick notices that a kind has stopped coming. Its series goes on with the next failure, however late that is.
func (f *kindFailures) tick(now time.Duration, idle bool) {
	if idle {
		f.snoozes = 0
	}
	if f.jobs() > 1 && idle {
		gap := (f.failed - f.began) / time.Duration(f.jobs()-1)
		f.quiet = f.quiet || now-f.failed > min(max(2*gap, shortestQuiet), longestQuiet)
	}
}

// needed returns how many jobs must fail in a row. It is higher for a kind that often has bad jobs.
func (f *kindFailures) needed() int {
	rate := float64(f.recoveries) / float64(f.successes+assumedGood)
	n := 2
	for chance := rate * rate; n < manyBad && chance*byChance > 1; chance *= rate {
		n++
	}
	return n
}

// outlastedBy reports whether a running job has become so old that it is likely to succeed.
func (f *kindFailures) outlastedBy(age time.Duration) bool {
	return age > f.promisingAge()
}

// promisingRuns counts the running jobs of a kind that have outlasted the failed ones.
type promisingRuns struct {
	all    int
	recent int // those that were not promising yet when the series began
}

// countRunning adds a running job to the promising ones, if it is one.
func (f *kindFailures) countRunning(now, started time.Duration, p *promisingRuns) {
	if f.outlastedBy(now - started) {
		if p.all++; !f.outlastedBy(f.began - started) {
			p.recent++
		}
	}
}

// onlyFails reports whether the series is worth a report. A promising run may be an honest job of hours or a hang, so
// many failed jobs must outnumber such runs. An older run says little about the jobs that start now, and counts only
// against jobs that fail again.
func (f *kindFailures) onlyFails(now time.Duration, promising promisingRuns) bool {
	switch {
	case f.jobs() < 2 || f.quiet || now-f.began < FailingAfter:
		return false
	case promising.all == 0 && f.fresh >= f.needed():
		return true
	}
	return f.fresh >= max(manyBad, promising.recent+1) || f.jobs() >= max(manyBad, promising.all+1)
}
