package scaling

import (
	"cmp"
	"time"

	"github.com/workpull/operator/controllers/internal/compare"
)

// Allowance is what a WorkerBudget allows a pool that would have more pods without it.
type Allowance struct {
	// Pods is the greatest number of pods. It overrides the minimum too.
	Pods int
	// YoungAfter: workers that became ready after this time are in their turn.
	YoungAfter time.Time
	// Why explains that number to a user, in a sentence.
	Why string
}

// applyAllowance lowers the bounds to the allowance, if the pool has one.
func (v *view) applyAllowance() {
	if v.Allowance == nil || v.Allowance.Pods >= v.bounds.max.pods {
		return
	}
	v.bounds.max = bound{pods: v.Allowance.Pods, by: Budget}
	if v.bounds.min.pods > v.bounds.max.pods {
		v.bounds.min, v.limit = v.bounds.max, Budget // also without jobs
	}
}

// turnOverFirst orders the workers that have had their turn in the budget before the others. Those that are not ready
// come first of all, so that the pool keeps a ready worker.
func (v *view) turnOverFirst(a, b *Worker) int {
	if v.Allowance == nil {
		return 0
	}
	return cmp.Or(compare.TrueFirst(a.Phase != Ready, b.Phase != Ready),
		compare.TrueFirst(!a.Since.After(v.Allowance.YoungAfter), !b.Since.After(v.Allowance.YoungAfter)))
}

// describeNeed sets the parts of a decision that a budget is divided by.
func (d *deciding) describeNeed(v *view, out *Decision) {
	if v.bounds.min.by != UntriedTemplate {
		out.Minimum = min(v.bounds.min.pods, out.Desired)
	}
	out.Need = min(max(v.share+v.kept(), v.bounds.min.pods), out.Desired)
	if o := v.outage; d.outage.Lasting && o.most > 0 {
		out.Need = min(max(out.Need, o.least), max(o.forProbes, v.bounds.min.pods), out.Desired)
	}
	if v.counts.Stuck+v.counts.Failing == 0 {
		return
	}
	for _, w := range v.remaining(true) {
		if w.Phase == Failing || v.stuck(w, d.now) {
			out.Broken++
		}
	}
}
