package room

import (
	"maps"

	"k8s.io/apimachinery/pkg/types"
)

// Wanted returns how many workers of a pool hold the room that other pods of the operator wait for. It also names the owner of
// one of these pods, as in "pool mail". It returns no workers for a pool without Pool.KeepsIdle.
func (m *Makers) Wanted(key types.NamespacedName) (workers int, by string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	n := m.namespaces[key.Namespace]
	if n == nil || n.pools[key.Name] == nil || !n.pools[key.Name].KeepsIdle {
		return 0, ""
	}
	keeper := n.pools[key.Name]
	add := func(c *Claim, pods int, namespace, name string) {
		if c == nil || c.inQuota() && namespace != key.Namespace {
			return
		}
		if namespace != key.Namespace {
			name = "another namespace" // the pool's users may not see that one
		}
		for i := range keeper.Workers {
			if w := &keeper.Workers[i]; w.placed() && c.waitsFor(w) && c.canUse(c.placeOf(w.Pod)) {
				workers, by = workers+pods*c.needs.times(w.holds()), max(by, name)
				return
			}
		}
	}
	for other, r := range m.waiting {
		if add(r.Producer.Claim, 1, other.Namespace, "Producer "+r.Producer.Name); other != key {
			add(r.Claim, max(1, r.Desired-r.working()), other.Namespace, "pool "+other.Name)
		}
	}
	return workers, by
}

// noteWaiting stores the report of a pool if it has claims. If these have changed, it wakes the pools that keep idle workers.
func (m *Makers) noteWaiting(key types.NamespacedName, r *report) {
	before := m.waiting[key]
	if before == nil {
		before = &report{}
	}
	if m.waiting[key] = r; r.Claim == nil && r.Producer.Claim == nil {
		delete(m.waiting, key)
	}
	if sameNeeds(before.Claim, r.Claim) && sameNeeds(before.Producer.Claim, r.Producer.Claim) {
		return
	}
	for namespace, n := range m.namespaces {
		for name, keeper := range n.pools {
			if keeper != r && keeper.KeepsIdle && len(keeper.tenants) > 0 {
				m.wake(types.NamespacedName{Namespace: namespace, Name: name})
			}
		}
	}
}

func sameNeeds(a, b *Claim) bool {
	return a == b || a != nil && b != nil && a.inQuota() == b.inQuota() && maps.Equal(a.needs, b.needs)
}
