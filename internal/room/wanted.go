package room

import (
	"maps"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// WantedBy names a pool or Producer whose waiting pod could use the room of a pool's workers, as in "pool mail". It returns ""
// if there is none, and for a pool without Pool.KeepsIdle. It does not wait for a new node, because no worker that is needed leaves.
func (m *Makers) WantedBy(key types.NamespacedName) (first string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	n := m.namespaces[key.Namespace]
	if n == nil || n.pools[key.Name] == nil || !n.pools[key.Name].KeepsIdle {
		return ""
	}
	sizes := sync.OnceValue(m.sizes)
	consider := func(c *Claim, namespace, name string) {
		if namespace != key.Namespace {
			name = "another namespace" // the pool's users may not see that one
		}
		if c == nil || c.inQuota() && namespace != key.Namespace || first != "" && first <= name {
			return
		}
		for node, held := range n.pools[key.Name].usageOfNodes() {
			if held.overlaps(c.needs) && (c.inQuota() || m.couldRunOn(node, c.pod, sizes())) {
				first = name
				return
			}
		}
	}
	for other, r := range m.waiting {
		if consider(r.Producer.Claim, other.Namespace, "Producer "+r.Producer.Name); other != key {
			consider(r.Claim, other.Namespace, "pool "+other.Name)
		}
	}
	return first
}

// couldRunOn reports whether a node would take a pod if it had no others.
func (m *Makers) couldRunOn(node string, pod *corev1.Pod, sizes map[string]corev1.ResourceList) bool {
	size, known := sizes[node]
	return m.nodes.Admits(node, pod) && (!known || amountsIn(size, "").covers(requestsOf(pod)))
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
