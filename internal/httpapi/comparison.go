package httpapi

import "github.com/workpull/operator/job"

// Comparison says how a submission compares with the job that had its id already. It is empty if there was none.
type Comparison string

// A producer compares the body and the header kind.
const (
	Same        Comparison = "same"
	Different   Comparison = "different"
	NotCompared Comparison = "notCompared"
)

// compare sets the Comparison of a receipt that was just decoded. InDoubt is true if an earlier request of the call may
// have made the job. A job with the same body then counts as the call's own, and one with another body cannot be.
func (r *Receipt) compare(inDoubt bool) {
	switch {
	case !r.Known && r.State != job.Confirmed: // before v0.3.0, only this state shows an earlier job
	case r.SameBody == nil:
		r.Comparison = NotCompared
	case !*r.SameBody:
		r.Comparison = Different
	case !inDoubt:
		r.Comparison = Same
	}
	r.Known = r.Known && (!inDoubt || r.Comparison == Different)
}
