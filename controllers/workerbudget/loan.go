package workerbudget

import (
	"slices"
	"time"
)

// A job is long when it has run for longJob. A pool's jobs are short if they take at most shortJob on average.
const longJob, shortJob = 2 * time.Minute, time.Minute

// loan lets pools with short jobs use the share of a pool whose first pod cannot start before long jobs have ended. Only
// jobs count that began before the pool got its share. Later ones could otherwise keep it waiting for ever.
type loan struct {
	lender *member // nil unless a pool has a share and no pod
	since  time.Time
}

// longJobs counts the workers with such a job, from the starts of their oldest ones.
func (l *loan) longJobs(starts []time.Time, now time.Time) (workers int) {
	for _, start := range starts {
		if now.Sub(start) >= longJob && (l.lender == nil || start.Before(l.since)) {
			workers++
		}
	}
	return workers
}

// advance changes the shares if room would be idle until the long jobs have ended.
func (l *loan) advance(limit int64, members []*member, claims []claim, shares []int) {
	lender := -1
	for i, m := range members {
		if shares[i] > 0 && m.claim.need > 0 && m.used == 0 && (lender < 0 || m.size > members[lender].size) {
			lender = i
		}
	}
	if lender < 0 {
		*l = loan{}
		return
	}
	if m := members[lender]; l.lender != m {
		*l = loan{m, m.askedAt}
	}
	free := limit // beside the long jobs
	var borrowers []int
	var asked []claim
	for i, m := range members {
		switch free -= int64(max(m.claim.long, m.claim.kept)) * m.size; {
		case i == lender:
		case m.usualJob > 0 && m.usualJob <= shortJob:
			borrowers, asked = append(borrowers, i), append(asked, claims[i])
		default:
			limit -= max(int64(shares[i])*m.size, m.used)
		}
	}
	gains := func(c claim) bool { return c.size <= free && c.need > max(c.long, c.kept) }
	if free >= l.lender.size || !slices.ContainsFunc(asked, gains) {
		return
	}
	shares[lender] = 0
	for i, share := range divide(limit, asked) {
		shares[borrowers[i]] = share
	}
}
