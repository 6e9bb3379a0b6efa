package core

import (
	"time"

	"github.com/workpull/operator/internal/admission"
)

// Handlers may submit more children than the gate has room for. If these starve, the backlog overflows: it takes
// them all, and they get the turns of further parents. So it holds the children of the running parents, and not of all.
//
// No job says that it is a parent. The controller takes the jobs that run while children starve for parents, and
// with them all jobs of the same group and priority.

const (
	// overflowAfter is how long children starve until the backlog overflows.
	overflowAfter = 3 * time.Second
	// parentMemory is how long the kinds of parents are remembered after the last child has left the overflow.
	parentMemory = time.Minute
)

// overflow has the children beyond their room.
type overflow struct {
	children line
	open     bool // the gate may add children
	parents  map[admission.Kind]bool
	used     time.Duration // the last tick at which children starved or waited
}

// isParent reports whether a job gives its turn to the children. Parents may each have a group of their own. So if
// the overflow keeps growing, all jobs do, except high ones.
func (p *Producer) isParent(j *Job) bool {
	large := p.overflow.children.length > admission.ChildRoom || p.JobBytes() > p.Budget.Jobs/8*5
	return p.overflow.parents[j.kind()] || large && j.priority() != highLine
}

// watchChildren decides at a tick whether the backlog overflows.
func (p *Producer) watchChildren(now time.Duration) {
	o, gate := &p.overflow, p.admissions.gate
	starved := gate != nil && gate.Starved(now) >= overflowAfter && !p.atRateLimit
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
	for _, b := range p.ordered {
		if b == nil || b.held == 0 {
			continue
		}
		j := b.first()
		if starved && now-b.progressedAt >= overflowAfter {
			o.parents[j.kind()] = true
		}
		o.open = o.open || p.isParent(j)
	}
}

// childOr returns the child that is dispatched in place of the next job, or else that job, which may be nil. Beside the
// turns of parents, children get one dispatch in ten.
func (p *Producer) childOr(now time.Duration, j *Job, b *binding) (*Job, *binding) {
	o := &p.overflow
	if o.children.open == 0 || j != nil && !p.isParent(j) && p.lastToken%(lowerTurn+1) != 0 {
		return j, b
	}
	p.passOver(now, &o.children)
	return o.children.head(), p.nextWorker()
}
