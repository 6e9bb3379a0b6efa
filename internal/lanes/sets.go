package lanes

import (
	"cmp"
	"maps"
	"slices"
)

// Set is the lanes that the same pools serve. Each lane is in one set, and each pool in at most one.
type Set struct {
	Lanes []int
	// Pools is in ascending order. It is empty if no pool serves the lanes, or if the Config has no pools.
	Pools []string
}

// divide forms the sets. Lists should be equal or disjoint. If two overlap, the pool with the shorter list gets the
// lanes that both name. So each named lane still has a pool that names it.
func (t *Table) divide(pools map[string][]string) {
	t.ofPool, t.setOf = map[string]int{}, make([]int, len(t.known))
	t.sets = []Set{{}} // the first has the lanes that are not reserved
	named := [][]string{nil}
	for _, pool := range slices.SortedFunc(maps.Keys(pools), func(a, b string) int { return ComparePools(pools, a, b) }) {
		list := slices.Sorted(slices.Values(pools[pool]))
		set := slices.IndexFunc(named, func(other []string) bool { return slices.Equal(other, list) })
		if set < 0 {
			set, named, t.sets = len(named), append(named, list), append(t.sets, Set{})
		}
		for _, name := range list {
			if i, ok := t.byName[name]; ok && i < t.present && t.Has(name) && t.setOf[i] == 0 {
				t.setOf[i] = set
			}
		}
		t.ofPool[pool], t.sets[set].Pools = set, append(t.sets[set].Pools, pool)
	}
	unserved := len(t.sets)
	for lane := range t.known {
		k := &t.known[lane]
		if !k.Removed {
			t.reserve(k, t.setOf[lane])
		}
		if t.setOf[lane] == 0 && (k.Reserved || k.Removed) {
			if t.setOf[lane] = unserved; unserved == len(t.sets) {
				t.sets = append(t.sets, Set{})
			}
		}
		t.sets[t.setOf[lane]].Lanes = append(t.sets[t.setOf[lane]].Lanes, lane)
	}
}

// reserve decides whether a lane stays away from the pools without a list. It needs no hand-back if those are the pools that named it.
func (t *Table) reserve(k *Known, set int) {
	general := t.sets[0].Pools
	switch {
	case !t.HasPools():
		k.Reserved = false
	case k.Dedicated != nil:
		k.Reserved = *k.Dedicated
	case set != 0:
		k.Reserved = true
	case len(general) > 0 && !slices.ContainsFunc(general, func(pool string) bool { return !slices.Contains(k.NamedBy, pool) }):
		k.Reserved = false
	}
	if !k.Reserved {
		k.NamedBy = nil
	} else if set != 0 {
		k.NamedBy = t.sets[set].Pools
	}
}

// ComparePools orders two pools by their claim to a lane that both name, the stronger first.
func ComparePools(pools map[string][]string, a, b string) int {
	return cmp.Or(len(pools[a])-len(pools[b]), cmp.Compare(a, b))
}

// Sets returns all sets. A set has no lanes if its pools name none that they can get.
func (t *Table) Sets() []Set { return t.sets }

// HasPools reports whether a worker's pool decides which lanes it serves.
func (t *Table) HasPools() bool { return t.config.Pools != nil }

// SetOf returns the index of a pool's set. It reports false if the pool serves no lane, because it is not listed.
func (t *Table) SetOf(pool string) (set int, ok bool) {
	set, ok = t.ofPool[pool]
	return set, ok || !t.HasPools()
}

// Served reports whether a pool serves a lane.
func (t *Table) Served(lane int) bool {
	return !t.HasPools() && !t.known[lane].Removed || len(t.sets[t.setOf[lane]].Pools) > 0
}

// Overlap returns the lanes that two pools' lists share, unless the lists are equal.
func Overlap(a, b []string) []string {
	shared := slices.DeleteFunc(slices.Clone(a), func(name string) bool { return !slices.Contains(b, name) })
	if len(shared) == len(a) && len(shared) == len(b) {
		return nil
	}
	return shared
}
