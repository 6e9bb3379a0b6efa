package core

import (
	"slices"
	"sort"
)

// MaxExamined bounds the jobs that one call of List looks at.
const MaxExamined = 1000

// Span is a range of store sequences. It excludes After and includes Last.
type Span struct{ After, Last uint64 }

// sequenceIndex has every held job in the order of store sequences, so that a listing can continue anywhere. A finished
// job at the front is removed at once. Other finished jobs stay until they are the majority, so that removal takes
// constant time on average.
type sequenceIndex struct {
	jobs     []*Job
	finished int
}

// countFinished notes that one of the jobs has finished.
func (x *sequenceIndex) countFinished() {
	for x.finished++; len(x.jobs) > 0 && x.jobs[0].state == jobFinished; x.finished-- {
		x.jobs[0], x.jobs = nil, x.jobs[1:]
	}
	if x.finished <= len(x.jobs)/2 {
		return
	}
	x.jobs, x.finished = slices.DeleteFunc(x.jobs, func(j *Job) bool { return j.state == jobFinished }), 0
	if cap(x.jobs) > 4*max(len(x.jobs), MaxExamined) {
		x.jobs = slices.Clone(x.jobs)
	}
}

// list does the work of Producer.List, for the jobs in the states before ended.
func (held *heldJobs) list(in Span, ended jobState, limit int, selects func(*Job) bool) (found []*Job, rest Span) {
	all := held.bySequence.jobs
	first := sort.Search(len(all), func(i int) bool { return all[i].StoreSequence > in.After })
	for i, j := range all[first:] {
		if j.StoreSequence > in.Last {
			break
		}
		selected := j.state < ended && selects(j)
		if i == MaxExamined || selected && len(found) == limit {
			return found, in
		}
		if in.After = j.StoreSequence; selected {
			found = append(found, j)
		}
	}
	return found, Span{After: in.Last, Last: in.Last}
}

// maxSwept bounds the jobs that one call of sweep looks at.
const maxSwept = 50_000

// beginSweep lets sweep look at the jobs up to a store sequence.
func (held *heldJobs) beginSweep(last uint64) { held.unswept = Span{Last: last} }

// sweeping reports whether sweep has jobs left to look at.
func (held *heldJobs) sweeping() bool { return held.unswept.After < held.unswept.Last }

// sweep returns up to a page of the wanted jobs among those that were not swept. It passes over the jobs before the
// first of them. The caller reports those that it is done with to swept.
func (held *heldJobs) sweep(wanted func(*Job) bool) (found []*Job) {
	if !held.sweeping() {
		return nil
	}
	all := held.bySequence.jobs
	all = all[sort.Search(len(all), func(i int) bool { return all[i].StoreSequence > held.unswept.After }):]
	for _, j := range all[:min(len(all), maxSwept)] {
		if j.StoreSequence > held.unswept.Last || len(found) == maxPage {
			break
		}
		if wanted(j) {
			found = append(found, j)
		} else if found == nil {
			held.swept(j)
		}
	}
	if found == nil && (len(all) <= maxSwept || all[maxSwept].StoreSequence > held.unswept.Last) {
		held.unswept = Span{}
	}
	return found
}

// swept lets the sweep continue after a job.
func (held *heldJobs) swept(j *Job) { held.unswept.After = j.StoreSequence }
