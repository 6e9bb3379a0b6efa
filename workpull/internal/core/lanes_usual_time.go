package core

import "time"

const (
	// overdueAfter is the least time without progress after which a job is overdue, however quick its kind is.
	overdueAfter = time.Minute
	// farLonger is the least factor by which an overdue job has outlasted the longest usual run.
	farLonger = 4
	// The usual time is known from fewRuns on. Until manyRuns, the longest jobs may simply not have ended yet.
	fewRuns, manyRuns = 10, 100
	// A run is remembered for at least runsRemembered and manyRuns, so that a nightly job is usual the next night.
	runsRemembered = 25 * time.Hour
	// together is the time within which hanging jobs end once the service that they wait for answers again.
	together = 10 * time.Second
)

// usualTime knows how long the confirmed runs of one kind take. The usual time is the longest recent run, because a
// kind may take seconds for most jobs and hours for some.
type usualTime struct {
	runs     int           // up to manyRuns
	shortest time.Duration // of those runs, and at least a second

	longest, longestBefore time.Duration // in this period and in the one before
	periodBegan            time.Duration
	periodRuns             int

	// outlier is a run that was far longer than usual, and outlierEnd is its end. It is forgotten if another one ends
	// together with it. Both have then waited for the same thing, and the next such hang must be reported too.
	outlier, outlierEnd time.Duration
}

// add counts a confirmed run.
func (r *usualTime) add(now, took time.Duration) {
	if r.periodRuns++; r.periodRuns > manyRuns && now-r.periodBegan > runsRemembered {
		r.longestBefore, r.longest, r.outlier = max(r.longest, r.outlier), 0, 0
		r.periodBegan, r.periodRuns = now, 1
	}
	switch released := r.outlierEnd + together; {
	case !r.known() || took <= max(together, farLonger*max(r.longest, r.longestBefore)):
		r.longest = max(r.longest, took)
	case now < released:
		r.outlier = 0
	case now-took < released: // what ended the last outlier did not end this run
		r.longest = took
	default:
		r.longest = max(r.longest, r.outlier)
		r.outlier, r.outlierEnd = took, now
	}
	if r.runs < manyRuns {
		if r.runs++; r.runs == 1 || took < r.shortest {
			r.shortest = max(took, time.Second)
		}
	}
}

func (r *usualTime) known() bool { return r.runs >= fewRuns }

func (r *usualTime) usual() time.Duration { return max(r.longest, r.longestBefore, r.outlier) }

// limit returns the time from which a run is overdue. The more the first runs differ, the more a later one may too.
func (r *usualTime) limit() time.Duration {
	factor := float64(farLonger)
	if r.runs > 0 && r.runs < manyRuns {
		factor = min(max(factor, float64(r.usual())/float64(r.shortest)), manyRuns)
	}
	return max(overdueAfter, time.Duration(factor*float64(r.usual())))
}
