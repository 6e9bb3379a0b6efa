package core

import (
	"slices"
	"sort"
	"strings"

	"github.com/workpull/operator/job"
)

// MaxExamined bounds the jobs that one call of List looks at.
const MaxExamined = 1000

// sequenceIndex has every held job in the order of store sequences, so that a list can continue anywhere.
// Finished jobs behind a held one stay until they are the majority, which makes removal constant work on average.
type sequenceIndex struct {
	jobs     []*Job
	finished int
}

// hold adds a new job, whose store sequence is above all others.
func (p *Producer) hold(j *Job) {
	p.jobs.Put(j)
	p.book(j, 1)
	p.memory.count(j, !p.cfg.Pages, 1)
	p.bySequence.jobs = append(p.bySequence.jobs, j)
}

// release removes a job that has finished.
func (p *Producer) release(j *Job) {
	p.jobs.Delete(j.ID)
	c := &p.bySequence
	for c.finished++; len(c.jobs) > 0 && c.jobs[0].state == jobFinished; c.finished-- {
		c.jobs[0], c.jobs = nil, c.jobs[1:]
	}
	if c.finished <= len(c.jobs)/2 {
		return
	}
	c.jobs, c.finished = slices.DeleteFunc(c.jobs, func(j *Job) bool { return j.state == jobFinished }), 0
	if cap(c.jobs) > 4*max(len(c.jobs), MaxExamined) {
		c.jobs = slices.Clone(c.jobs)
	}
}

// Span is the store sequences, or the numbers in a History, above After and up to Last.
type Span struct{ After, Last uint64 }

// All returns the span of all jobs that are stored by now.
func (p *Producer) All() Span { return Span{Last: p.cursor} }

// List returns at most limit jobs of a span that have a state, a prefix and a group. An empty one matches all.
// It also returns the part of the span that it has not examined, which is empty at the end.
//
// A selection leaves out the jobs whose end the queue is storing, because nothing can change them. A list of
// all jobs has them, so that a job which it lacks is finished.
func (p *Producer) List(in Span, state job.State, prefix, group string, limit int) (found []*Job, rest Span) {
	ended := jobEnding
	if state == "" && prefix == "" && group == "" {
		ended = jobFinished
	}
	all := p.bySequence.jobs
	first := sort.Search(len(all), func(i int) bool { return all[i].StoreSequence > in.After })
	for i, j := range all[first:] {
		if j.StoreSequence > in.Last {
			break
		}
		is, _ := j.State()
		selected := j.state < ended && (state == "" || is == state) && j.has(prefix, group)
		if i == MaxExamined || selected && len(found) == limit {
			return found, in
		}
		if in.After = j.StoreSequence; selected {
			found = append(found, j)
		}
	}
	return found, Span{After: in.Last, Last: in.Last}
}

// has reports whether a job has a prefix and a group. An empty one matches all.
func (j *Job) has(prefix, group string) bool {
	return strings.HasPrefix(j.ID, prefix) && (group == "" || j.Group() == group)
}
