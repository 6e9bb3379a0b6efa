package core

import (
	"iter"
	"time"

	"github.com/workpull/operator/internal/admission"
)

// A handler may submit child jobs, and wait until they are accepted. If the backlog is full of other parents, all
// handlers would wait forever. So when children have been refused for a while, the backlog overflows: it takes them all,
// and dispatches them before further parents. It then holds the children of the running parents, and not of all parents.
//
// No job says that it is a parent. The jobs that run while children are refused count as parents, and
// so do all jobs of the same group and priority.

const (
	// overflowAfter is how long children are refused until the backlog overflows.
	overflowAfter = 3 * time.Second
	// parentMemory is how long the kinds of parents are remembered after the last child has left the overflow.
	parentMemory = time.Minute
)

// overflow has the child jobs that were accepted beyond the limit.
type overflow struct {
	children line
	open     bool // the gate may add children
	parents  map[admission.Kind]bool
	used     time.Duration // the last tick at which children were refused or waited
}

// isParent reports whether a job gives its turn to the children. Parents may each have a group of their own. So if
// the overflow keeps growing or memory is short, all jobs do, except high ones.
func (o *overflow) isParent(j *Job, shortOfMemory bool) bool {
	large := o.children.length > admission.ChildRoom || shortOfMemory
	return o.parents[j.kind()] || large && j.priority() != highLine
}

// watchChildren decides at a tick whether the backlog overflows. Running yields each running job, and for how long it has run.
func (bl *backlog) watchChildren(now time.Duration, atRateLimit, shortOfMemory bool, running iter.Seq2[*Job, time.Duration]) {
	o, gate := &bl.overflow, bl.admissions.gate
	starved := gate != nil && gate.Starved(now) >= overflowAfter && !atRateLimit
	switch {
	case starved || o.children.length > 0:
		o.used = now
	case o.parents == nil:
		return
	case now-o.used > parentMemory:
		o.parents, o.open = nil, false
		return
	}
	if o.parents == nil || len(o.parents) > MaxGroups {
		o.parents = map[admission.Kind]bool{}
	}
	o.open = starved
	for j, ran := range running {
		if starved && ran >= overflowAfter {
			o.parents[j.kind()] = true
		}
		o.open = o.open || o.isParent(j, shortOfMemory)
	}
}
