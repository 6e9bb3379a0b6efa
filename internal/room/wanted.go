package room

import (
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Due returns when the cluster has had its time to add a node for the pod. It is zero for a quota.
func (c *Claim) Due() time.Time {
	if c.inQuota() {
		return time.Time{}
	}
	return c.pod.CreationTimestamp.Add(NodeAwaitedFor)
}

// Wanted reports whether a pod of another pool or Producer is overdue, and could use the room of a pool's workers.
// It is false unless the pool has Pool.KeepsIdle.
func (m *Makers) Wanted(key types.NamespacedName) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	n := m.namespaces[key.Namespace]
	return n != nil && n.pools[key.Name] != nil && m.wanted(key, n.pools[key.Name])
}

func (m *Makers) wanted(key types.NamespacedName, r *report) bool {
	if !r.KeepsIdle {
		return false
	}
	for other, claims := range m.overdue {
		for _, c := range claims {
			if other != key && (!c.inQuota() || other.Namespace == key.Namespace) && m.couldUse(c, r) {
				return true
			}
		}
	}
	return false
}

func (m *Makers) couldUse(c *Claim, r *report) bool {
	for node, held := range r.usageOfNodes() {
		if held.overlaps(c.needs) && (c.inQuota() || m.nodes.Admits(node, c.pod)) {
			return true
		}
	}
	return false
}

// noteOverdue stores the overdue claims of a pool. If they have changed, it wakes the pools that keep idle workers.
func (m *Makers) noteOverdue(key types.NamespacedName, claims []*Claim) {
	same := slices.EqualFunc(m.overdue[key], claims, func(a, b *Claim) bool { return a.inQuota() == b.inQuota() && maps.Equal(a.needs, b.needs) })
	if m.overdue[key] = claims; len(claims) == 0 {
		delete(m.overdue, key)
	}
	if same {
		return
	}
	for namespace, n := range m.namespaces {
		for name, r := range n.pools {
			if other := (types.NamespacedName{Namespace: namespace, Name: name}); other != key && r.KeepsIdle && len(r.tenants) > 0 {
				m.wake(other)
			}
		}
	}
}
