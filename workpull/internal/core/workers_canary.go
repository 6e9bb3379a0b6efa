package core

import (
	"cmp"
	"slices"
	"time"

	"github.com/workpull/operator/internal/canary"
)

// podsSearched bounds the pods of a comparison among which one dispatch looks for an idle worker.
const podsSearched = 8

// canaries has the comparisons that the operator has asked for. It names pods before their workers register.
type canaries struct {
	byName map[string]*canary.Comparison
	roles  map[string]role // by the name of the pod
}

// role is a pod's part in a comparison. At most one field is set.
type role struct{ canaryIn, lastGoodIn *canary.Comparison }

// compare replaces the comparisons, and returns their tallies.
func (w *workers) compare(sets []canary.Set) []canary.Tally {
	next := canaries{byName: map[string]*canary.Comparison{}, roles: map[string]role{}}
	tallies := make([]canary.Tally, len(sets))
	for i, set := range sets {
		c := w.canaries.byName[set.Name]
		if c == nil {
			c = &canary.Comparison{}
		}
		c.Set, next.byName[set.Name], tallies[i] = set, c, c.Tally
		for _, name := range set.Canaries {
			next.roles[name] = role{canaryIn: c}
		}
		for _, name := range set.LastGood {
			next.roles[name] = role{lastGoodIn: c}
		}
	}
	for name, c := range w.canaries.byName {
		if next.byName[name] == nil {
			c.Set = canary.Set{} // jobs may still point to it
		}
	}
	w.canaries = next
	for name, o := range w.pods {
		o.role = next.roles[name]
	}
	return tallies
}

// newlyReturned returns the comparisons whose last good template was started again, and has its first usable worker. It
// returns each comparison once.
func (w *workers) newlyReturned() (found map[*canary.Comparison]bool) {
	usable := func(name string) bool { return w.pods[name] != nil && w.pods[name].usable > 0 }
	for _, c := range w.canaries.byName {
		if !c.Returned || c.Checking || !slices.ContainsFunc(c.LastGood, usable) {
			continue
		}
		if found == nil {
			found = map[*canary.Comparison]bool{}
		}
		c.Checking, found[c] = true, true
	}
	return found
}

// countConfirmed counts a job that a pod with this role has confirmed.
func (r role) countConfirmed(now time.Duration, j *Job) {
	if r.canaryIn != nil {
		r.canaryIn.CanaryConfirmed(j.readRuns().canary)
	} else if r.lastGoodIn != nil {
		r.lastGoodIn.LastGoodConfirmed(now, j.readRuns().canary)
	}
}

// failsAlone reports whether a pod's template is in doubt, and the other template has yet to fail the job.
func (r role) failsAlone(m *canary.Mark) bool {
	return r.canaryIn != nil && !m.Cleared || r.lastGoodIn != nil && r.lastGoodIn.Returned && m.FailedIn() == nil
}

// countFailed counts a failed run. A job that the last good template has failed too says nothing about a canary.
func (r role) countFailed(j *Job, f canary.Failure) {
	if t := j.editRuns(); r.canaryIn != nil && !t.canary.Cleared {
		f.Reason = brief(f.Reason)
		r.canaryIn.CanaryFailed(&t.canary, f)
	} else if r.lastGoodIn != nil {
		r.lastGoodIn.LastGoodFailed(&t.canary)
	}
}

// forComparison returns an idle worker at which a job gives more evidence than at b, or else b. A job that canaries
// have failed goes to the last good template if it is stuck, or would leave the comparison. After the first such rescue, the
// canaries get one more try, which tells a bad template from an outage that has ended. A job that they may no longer
// fail without a charge is not used for that.
func (w *workers) forComparison(j *Job, b *binding, lastAttempt bool) *binding {
	var pods []string
	switch good, c := b.pod.lastGoodIn, b.pod.canaryIn; {
	case j.runs != nil:
		if in, stuck := j.runs.canary.FailedIn(), j.runs.canary.StuckIn(); stuck != nil && stuck.AwaitsRelapse() && j.runs.sparedByCanaries < maxSparedByCanaries {
			pods = stuck.Canaries
		} else if in != nil && in != good && (in != c || stuck == c) {
			pods = in.LastGood
		}
	case good != nil || c != nil:
		pods = cmp.Or(good, c).ForNewJob(lastAttempt)
	}
	for _, name := range pods[:min(len(pods), podsSearched)] {
		if o := w.pods[name]; o != nil && o.role != b.pod.role && o.usable > 0 {
			if idle := o.bindings[0].process.idle.head; idle != nil && idle.pod == o && idle.crew() == b.crew() {
				return idle
			}
		}
	}
	return b
}
