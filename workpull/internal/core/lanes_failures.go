package core

import "time"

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
	recoveries, successes uint64 // a recovery is a success that has ended a series
}

// series has the failures of a kind since its last success.
type series struct {
	jobs          int // different jobs that had not failed before the series
	began, failed time.Duration
	longest       time.Duration // of the failed runs
	reason        string
	quiet         bool // the kind has stopped coming
}

// countFailure notes a failed run. A job that has failed while others succeeded is a bad job, and begins no series.
func (f *kindFailures) countFailure(now time.Duration, run failedRun) {
	if t := run.job.editRuns(); !t.failedBefore {
		if t.failedBefore, f.jobs = true, f.jobs+1; f.jobs == 1 {
			f.began = now
		}
	}
	if f.jobs > 0 {
		f.failed, f.longest, f.reason, f.quiet = now, max(f.longest, run.took), brief(run.reason), false
	}
}

func (f *kindFailures) countSuccess() {
	if f.successes++; f.jobs > 0 {
		f.recoveries, f.series = f.recoveries+1, series{}
	}
}

// tick notices that a kind has stopped coming. Its series goes on with the next failure, however late that is.
func (f *kindFailures) tick(now time.Duration, idle bool) {
	if f.jobs > 1 && idle {
		gap := (f.failed - f.began) / time.Duration(f.jobs-1)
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
	return age > promisingAfter+f.longest+f.longest/2
}

// onlyFails reports whether the series is worth a report. The argument promising is the age of the youngest run that
// has outlasted the failed ones, or 0. A run from before the series says little about the jobs that start now.
func (f *kindFailures) onlyFails(now, promising time.Duration) bool {
	switch {
	case f.jobs < 2 || f.quiet || now-f.began < FailingAfter:
		return false
	case promising == 0:
		return f.jobs >= f.needed()
	}
	return now-promising < f.began && f.jobs >= manyBad
}
