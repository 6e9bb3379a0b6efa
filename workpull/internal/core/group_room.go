package core

import (
	"maps"
	"slices"
)

// This file says for which groups the backlog has room.

// MaxGroups is the limit of the groups that have waiting, delayed or dispatched jobs.
const MaxGroups = 100_000

// backlogShares divides the store-ahead to give the number of jobs from which a group is large.
const backlogShares = 10

// isLarge reports whether a group has used its share of the backlog. Without store-ahead, none is large.
func (all *groups) isLarge(g *group) bool { return g.waiting+g.delayed >= all.share }

func (all *groups) indexLarge(g *group) {
	if all.largeNames = nil; all.isLarge(g) {
		all.large[g.name] = true
	} else {
		delete(all.large, g.name)
	}
}

// LargeGroups returns the groups that have a tenth of the store-ahead or more. A full backlog has room for the jobs
// of all others. It returns nil if the backlog is full even when each group counts with at most that tenth.
// So the backlog can grow to twice the store-ahead. The result is never changed.
func (p *Producer) LargeGroups() []string {
	all := &p.groups
	if len(all.large) == 0 || all.withinShare >= p.cfg.StoreAhead {
		return nil
	}
	if all.largeNames == nil {
		all.largeNames = slices.Sorted(maps.Keys(all.large))
	}
	return all.largeNames
}

// GroupsAtLimit returns the groups if there is no room for another, or nil.
func (p *Producer) GroupsAtLimit() *GroupNames {
	if len(p.groups.byName) < MaxGroups {
		return nil
	}
	return p.groups.GroupNames
}
