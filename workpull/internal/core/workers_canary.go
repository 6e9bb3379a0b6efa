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
	steers bool            // one of them is not final
}

// role is a pod's part in a comparison. At most one field is set.
type role struct{ canaryIn, lastGoodIn *canary.Comparison }

// compare replaces the comparisons, and returns their tallies.
func (w *workers) compare(now time.Duration, sets []canary.Set) []canary.Tally {
	next := canaries{byName: map[string]*canary.Comparison{}, roles: map[string]role{}}
	tallies := make([]canary.Tally, len(sets))
	for i, set := range sets {
		c := cmp.Or(w.canaries.byName[set.Name], &canary.Comparison{})
		c.Use(set)
		next.byName[set.Name], tallies[i] = c, c.Tally(now)
		next.steers = next.steers || !set.Final
		for _, name := range set.Canaries {
			next.roles[name] = role{canaryIn: c}
		}
		for _, name := range set.LastGood {
			next.roles[name] = role{lastGoodIn: c}
		}
	}
	for name, c := range w.canaries.byName {
		if next.byName[name] == nil {
			c.Use(canary.Set{}) // jobs may still point to it
		}
	}
	w.canaries = next
	for name, o := range w.pods {
		o.role = next.roles[name]
	}
	return tallies
}

// newlyReturned returns the comparisons whose last good template was started again, and can take jobs since this moment.
func (w *workers) newlyReturned(now time.Duration) (found map[*canary.Comparison]bool) {
	for _, c := range w.canaries.byName {
		if !c.Ready(now, slices.ContainsFunc(c.Canaries, w.takesJobs), slices.ContainsFunc(c.LastGood, w.takesJobs)) {
			continue
		}
		if found == nil {
			found = map[*canary.Comparison]bool{}
		}
		found[c] = true
	}
	return found
}

// takesJobs reports whether a pod is healthy, or has a trial after a pause. A canary that was cold has no other way to show
// that it works.
func (w *workers) takesJobs(name string) bool {
	o := w.pods[name]
	return o != nil && (o.usable > 0 || o.trial && !o.paused() && len(o.bindings) > 0 && !o.bindings[0].retired)
}

// forComparison returns an idle worker at which a job gives more evidence than at b, or else b.
func (w *workers) forComparison(now time.Duration, j *Job, b *binding, kind string, onlyAttempt bool) *binding {
	mark := j.mark()
	c := cmp.Or(mark.FailedIn(), b.pod.canaryIn, b.pod.lastGoodIn)
	if c != nil && c.Successor != "" {
		c = w.canaries.byName[c.Successor]
	}
	if c == nil {
		return b
	}
	idle := w.idleAmong(c.Prefers(now, &mark, kind, onlyAttempt), j, b.crew())
	if idle == nil || idle.pod.role == b.pod.role || !mark.IsWitness() && slices.Contains(w.podsThatFailed(j), idle.pod) {
		return b
	}
	return idle
}

// idleAmong returns an idle worker in one of the first pods, or nil. It prefers a pod that has not failed the job.
func (w *workers) idleAmong(pods []string, j *Job, of *crew) (found *binding) {
	for _, name := range pods[:min(len(pods), podsSearched)] {
		if o := w.pods[name]; w.takesJobs(name) {
			if idle := o.bindings[0].process.idle.head; idle != nil && idle.pod == o && idle.crew() == of {
				if found = idle; !slices.Contains(w.podsThatFailed(j), o) {
					break
				}
			}
		}
	}
	return found
}

// awaitedRole returns the role of the pods for which a witness waits, and their names. These are nil for any other job,
// and after a minute.
func awaitedRole(now time.Duration, j *Job) (role, []string) {
	if t := j.runs; t != nil && (t.waitsSince == 0 || now-t.waitsSince < canary.LongestSpare) {
		if c, canaries := t.canary.Awaits(); canaries {
			return role{canaryIn: c}, c.Canaries
		} else if c != nil {
			return role{lastGoodIn: c}, c.LastGood
		}
	}
	return role{}, nil
}

func awaitsRole(now time.Duration, j *Job) bool {
	_, pods := awaitedRole(now, j)
	return pods != nil
}
