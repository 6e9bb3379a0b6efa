package admission

import (
	"maps"
	"slices"
)

// counts has, for each rank, the jobs of that priority and of the higher ones.
type counts [low + 1]int

// LaneState is what the controller knows of a lane beside the jobs of its backlog.
type LaneState struct {
	// Overflow admits children beyond their room, because the backlog cannot shrink otherwise.
	Overflow bool
	// Dominates is set if there are other lanes, and this one has more than a tenth of the jobs in any state.
	Dominates bool
}

// backlog counts the jobs and the reservations of one lane.
type backlog struct {
	LaneState
	limit, share int
	total        counts
	withinShares counts             // as total, but each group counts with at most its share
	ungrouped    counts             // of the group ""
	groups       map[string]*counts // the others that have jobs
	sources      map[string]counts  // those that have jobs
	large        map[string]bool
	largeNames   []string // the sorted keys of large; nil after a change
}

func newBacklog(limit int) *backlog {
	b := &backlog{groups: map[string]*counts{}, sources: map[string]counts{}, large: map[string]bool{}}
	b.setLimit(limit)
	return b
}

func (b *backlog) setLimit(limit int) {
	b.limit, b.share, b.withinShares = limit, 1+(limit-1)/shares, counts{}
	b.addShare("", &b.ungrouped)
	for name, c := range b.groups {
		b.addShare(name, c)
	}
}

func (b *backlog) addShare(group string, c *counts) {
	for r, n := range c {
		b.withinShares[r] += min(n, b.share)
	}
	b.noteLarge(group, c[low] >= b.share)
}

// room is the rule of admission.
func (b *backlog) room(k Kind, child bool, memory Memory) (overflow bool, err error) {
	switch r := k.rank(); {
	case memory == MemoryExceeded, memory == MemoryFull && r != high:
		return false, ErrNoMemory
	case memory == MemoryTight && r != high && !child && (b.Dominates || b.dominates(k.Group)):
		return false, ErrNoMemory
	case b.total[r] < b.limit:
		return false, nil
	case b.withinShares[r] < b.limit && (b.of(k.Group) == nil || b.of(k.Group)[r] < b.share):
		return false, nil
	case k.Source != "" && len(b.sources) <= maxSources && b.sources[k.Source][r] < b.share:
		return false, nil
	case !child:
		return false, ErrNoRoom
	case b.total[r] < b.limit+ChildRoom && memory == MemoryAmple:
		return false, nil
	case b.Overflow && memory < MemoryTight:
		return true, nil
	}
	return false, ErrNoRoom
}

// dominates reports whether a group has more than a tenth of all jobs. The jobs without a group never do, because the
// longest backlog of those just fits into the usual memory limit.
func (b *backlog) dominates(group string) bool {
	c := b.groups[group]
	return c != nil && c[low] > 1+b.total[low]/shares
}

func (b *backlog) count(k Kind, n int) {
	c := b.of(k.Group)
	if c == nil {
		c = &counts{}
		b.groups[k.Group] = c
	}
	wasLarge := c[low] >= b.share
	for r := k.rank(); r <= low; r++ {
		b.withinShares[r] += min(c[r]+n, b.share) - min(c[r], b.share)
		b.total[r] += n
		c[r] += n
	}
	if large := c[low] >= b.share; large != wasLarge {
		b.noteLarge(k.Group, large)
	}
	if c[low] == 0 {
		delete(b.groups, k.Group)
	}
	if k.Source != "" {
		b.countSource(k, n)
	}
}

func (b *backlog) countSource(k Kind, n int) {
	c := b.sources[k.Source]
	for r := k.rank(); r <= low; r++ {
		c[r] += n
	}
	if b.sources[k.Source] = c; c[low] == 0 {
		delete(b.sources, k.Source)
	}
}

// of returns the counts of a group, or nil if it has no jobs.
func (b *backlog) of(group string) *counts {
	if group == "" {
		return &b.ungrouped
	}
	return b.groups[group]
}

func (b *backlog) noteLarge(group string, large bool) {
	if b.largeNames = nil; large {
		b.large[group] = true
	} else {
		delete(b.large, group)
	}
}

// largeGroups does the work of Gate.LargeGroups.
func (b *backlog) largeGroups() []string {
	if len(b.large) == 0 || b.withinShares[low] >= b.limit {
		return nil
	}
	if b.largeNames == nil {
		b.largeNames = slices.Sorted(maps.Keys(b.large))
	}
	return b.largeNames
}
