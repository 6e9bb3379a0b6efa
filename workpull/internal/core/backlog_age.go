package core

import (
	"slices"
	"sort"
	"time"
)

// The age of a job that has not started counts from when the job was accepted, due
// or redriven, or else loaded. Dispatch, recall and requeue do not change it. A job loses its age when it starts,
// so an interrupted job counts from its requeue.
//
// A Job is kept too small to store the time at which it began to wait. Instead, jobs that begin to wait together form a
// cohort, which stores the time of its first job. An age can therefore be too high. The error is less than ageStep or a
// thousandth of the highest age when the job began to wait, whichever is greater.

const (
	// ageStep is the least time between two cohorts.
	ageStep = 10 * time.Millisecond
	// ageParts divides the highest age to give the time between two cohorts.
	ageParts = 1000
	// maxCohorts is the modulus of the cohort numbers. It is large enough, because the time between cohorts grows with
	// the highest age: even the longest Duration spans only 22,000 cohorts.
	maxCohorts = 1 << 15
)

// ages counts the waiting and buffered jobs by cohort, and by priority.
type ages struct {
	cohorts []cohort // the oldest first; the first has jobs, unless it is the only one
	removed uint16   // cohorts before the first, modulo maxCohorts

	byPriority [priorities]int
}

type cohort struct {
	since  time.Duration
	jobs   int
	loaded bool // its jobs came from the queue, and have waited for an unknown time before
}

// add puts a job into the newest cohort, unless the job has an age already.
func (a *ages) add(now time.Duration, j *Job) {
	if j.cohort != 0 {
		return
	}
	last := len(a.cohorts) - 1
	if last < 0 || a.cohorts[last].jobs > 0 && now-a.cohorts[last].since >= max(ageStep, a.highest(now)/ageParts) {
		a.cohorts = append(a.cohorts, cohort{})
		last++
	}
	c := &a.cohorts[last]
	if c.jobs == 0 {
		c.since, c.loaded = now, false
	}
	c.jobs++
	a.byPriority[j.priority()]++
	j.cohort = 1 + (a.removed+uint16(last))%maxCohorts
}

// addLike puts a job without an age into the cohort of another.
func (a *ages) addLike(j, other *Job) {
	j.cohort = other.cohort
	a.cohorts[a.index(j)].jobs++
	a.byPriority[j.priority()]++
}

// remove takes a job out of its cohort, if it is in one.
func (a *ages) remove(j *Job) {
	if j.cohort == 0 {
		return
	}
	a.cohorts[a.index(j)].jobs--
	a.byPriority[j.priority()]--
	j.cohort = 0
	a.trim()
}

// trim removes the empty cohorts at the front.
func (a *ages) trim() {
	for len(a.cohorts) > 1 && a.cohorts[0].jobs == 0 {
		a.cohorts = a.cohorts[1:]
		a.removed = (a.removed + 1) % maxCohorts
	}
}

// index is the position of the job's cohort.
func (a *ages) index(j *Job) uint16 { return (j.cohort - 1 - a.removed) % maxCohorts }

// of is the age of a job that has not started.
func (a *ages) of(now time.Duration, j *Job) time.Duration {
	return now - a.cohorts[a.index(j)].since
}

// prepend adds empty cohorts with ascending times before the others. The caller fills them with backdate, and then calls trim.
func (a *ages) prepend(times []time.Duration) {
	if len(a.cohorts) == 0 {
		return
	}
	earlier := make([]cohort, min(len(times), ageParts))
	for i := range earlier {
		earlier[i].since = times[i]
	}
	a.cohorts, a.removed = slices.Concat(earlier, a.cohorts), (a.removed-uint16(len(earlier)))%maxCohorts
}

// backdate moves a job to the first cohort that is not older than a time, if that is before its own.
func (a *ages) backdate(j *Job, since time.Duration) {
	from := int(a.index(j))
	to := sort.Search(from, func(i int) bool { return a.cohorts[i].since >= since })
	a.cohorts[from].jobs--
	a.cohorts[to].jobs++
	j.cohort = 1 + (a.removed+uint16(to))%maxCohorts
}

// markLoaded notes that all jobs so far have come from the queue.
func (a *ages) markLoaded() {
	for i := range a.cohorts {
		a.cohorts[i].loaded = true
	}
}

// olderThanStart reports whether the oldest job has waited for longer than its age says.
func (a *ages) olderThanStart() bool {
	return len(a.cohorts) > 0 && a.cohorts[0].jobs > 0 && a.cohorts[0].loaded
}

// highest is the age of the oldest job that has not started, or 0 if there is none.
func (a *ages) highest(now time.Duration) time.Duration {
	if len(a.cohorts) == 0 || a.cohorts[0].jobs == 0 {
		return 0
	}
	return now - a.cohorts[0].since
}
