package core

import (
	"iter"
	"time"

	"github.com/workpull/operator/internal/admission"
)

// A handler may submit child jobs and wait until they are accepted. If the backlog is full of other parents, all
// handlers would wait forever. So when child jobs have been refused for a while, the backlog overflows: it accepts them
// beyond its limit, and dispatches them before further parents. The overflow thus holds only the children of the
// running parents.
//
// The controller cannot see whether a job is a parent. It treats the jobs that run while children are refused as
// parents, and also all other jobs of the same group and priority.

const (
	// overflowAfter is how long child jobs must have been refused before the backlog overflows.
	overflowAfter = 3 * time.Second
	// parentMemory is how long the parents' groups and priorities are remembered after the last child job has left the
	// overflow.
	parentMemory = time.Minute
)

// overflow has the child jobs that were accepted beyond the limit.
type overflow struct {
	children line
	open     bool // the gate may add children
	parents  map[admission.Kind]bool
	used     time.Duration // the last tick at which children were refused or waited
}

// isParent reports whether a job must give its turn to the child jobs in the overflow. Each parent may have a group of
// its own, which the controller has not seen run yet. So if the overflow is large or memory is short, every job counts
// as a parent unless it has high priority.
func (o *overflow) isParent(j *Job, shortOfMemory bool) bool {
	large := o.children.length > admission.ChildRoom || shortOfMemory
	return o.parents[j.kind("")] || large && j.priority() != highLine
}

// watchChildren decides at each tick whether the backlog overflows. The argument running yields each running job and
// how long it has run. With waitsAnyway, the lane is held up by something that an overflow would not cure.
func (bl *backlog) watchChildren(now time.Duration, waitsAnyway, shortOfMemory bool, running iter.Seq2[*Job, time.Duration]) {
	o, gate := &bl.overflow, bl.gate
	starved := gate != nil && gate.Starved(now, bl.admissions.lane) >= overflowAfter && !waitsAnyway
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
			o.parents[j.kind("")] = true
		}
		o.open = o.open || o.isParent(j, shortOfMemory)
	}
}
