package room

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Makers makes room across pools. It is safe for concurrent use, and nothing in it has to survive a restart.
type Makers struct {
	nodes Nodes
	wake  func(pool types.NamespacedName)

	mu         sync.Mutex
	namespaces map[string]*namespace
	tenants    map[string]int                   // the number of workers on each node
	unseen     map[string]unseen                // by node
	waiting    map[types.NamespacedName]*report // the pools that have a claim, or whose Producer has one
}

// namespace has the pools that may make room for each other.
type namespace struct {
	pools     map[string]*report
	clearings map[claimant]*clearing
}

// NewMakers returns Makers that call wake when the Order of a pool has changed. That call must not block. The nodes may be nil.
func NewMakers(nodes Nodes, wake func(pool types.NamespacedName)) *Makers {
	if nodes == nil {
		nodes = unknownNodes{}
	}
	return &Makers{nodes: nodes, wake: wake, namespaces: map[string]*namespace{}, tenants: map[string]int{}, unseen: map[string]unseen{},
		waiting: map[types.NamespacedName]*report{}}
}

type unknownNodes struct{}

func (unknownNodes) Node(string) *corev1.Node                    { return nil }
func (unknownNodes) Admits(string, *corev1.Pod) bool             { return true }
func (unknownNodes) Allocatable() map[string]corev1.ResourceList { return nil }

// Observe takes the state of a pool, which must show all pods that the pool has created and deleted. It returns the pool's Order.
func (m *Makers) Observe(key types.NamespacedName, pool Pool, now time.Time) Order {
	r := newReport(key.Name, pool, now)
	m.mu.Lock()
	defer m.mu.Unlock()
	n := m.namespaces[key.Namespace]
	if n == nil {
		n = &namespace{pools: map[string]*report{}, clearings: map[claimant]*clearing{}}
		m.namespaces[key.Namespace] = n
	}
	m.count(n.pools[key.Name], -1)
	m.count(r, 1)
	n.pools[key.Name] = r
	m.noteWaiting(key, r)
	before := len(n.clearings)
	if n.noteClaims(r, now); before+len(n.clearings) == 0 {
		return Order{}
	}
	s := &survey{makers: m, now: now, caller: r, pools: n.sortedPools(), clearings: n.line(), taken: map[types.UID]bool{}}
	for _, c := range s.clearings {
		c.advance(s)
	}
	for _, other := range s.pools {
		if order := s.orderFor(other); other == r {
			r.told = order
		} else if order.differs(&other.told) {
			m.wake(types.NamespacedName{Namespace: key.Namespace, Name: other.name})
		}
	}
	order := r.told
	order.RetryProducer, order.RetryWorker = n.clearings[claimant{producer: pool.Producer.Name}].retries(now), n.clearings[claimant{pool: key.Name}].retries(now)
	return order
}

// Order returns what Observe has last returned for a pool, without its requests for a retry.
func (m *Makers) Order(key types.NamespacedName) Order {
	m.mu.Lock()
	defer m.mu.Unlock()
	if n := m.namespaces[key.Namespace]; n != nil && n.pools[key.Name] != nil {
		return n.pools[key.Name].told
	}
	return Order{}
}

// Neighbors returns, for each node of a pool's workers, the number of the operator's other pods there.
func (m *Makers) Neighbors(key types.NamespacedName) map[string]int {
	m.mu.Lock()
	defer m.mu.Unlock()
	n := m.namespaces[key.Namespace]
	if n == nil || n.pools[key.Name] == nil {
		return nil
	}
	others := map[string]int{}
	for node, own := range n.pools[key.Name].tenants {
		others[node] = m.tenants[node] - own
	}
	return others
}

// Forget drops a pool that is deleted or invalid.
func (m *Makers) Forget(key types.NamespacedName) {
	m.mu.Lock()
	defer m.mu.Unlock()
	n := m.namespaces[key.Namespace]
	if n == nil || n.pools[key.Name] == nil {
		return
	}
	gone := n.pools[key.Name]
	m.count(gone, -1)
	delete(n.pools, key.Name)
	m.noteWaiting(key, &report{})
	delete(n.clearings, claimant{pool: key.Name})
	if !slices.ContainsFunc(n.sortedPools(), func(r *report) bool { return r.Producer.Name == gone.Producer.Name }) {
		delete(n.clearings, claimant{producer: gone.Producer.Name})
	}
	if len(n.pools) == 0 {
		delete(m.namespaces, key.Namespace)
	}
}

// producerWeight is how many workers a producer's pod counts for on its node, because it stays when they have gone.
const producerWeight = 1000

// count adds the pods of a pool to the tenants, or subtracts them. The report may be nil.
func (m *Makers) count(r *report, sign int) {
	if r == nil {
		return
	}
	add := func(node string, pods int) {
		if m.tenants[node] += sign * pods; m.tenants[node] == 0 {
			delete(m.tenants, node)
		}
	}
	for node, pods := range r.tenants {
		add(node, pods)
	}
	for _, pod := range r.Producer.Pods {
		add(pod.Spec.NodeName, producerWeight)
	}
}

// uncounted stands for the amount of a resource that a node does not list, although a pod has got some there. A pod that
// stays pending then shows how little of it is free.
const uncounted = 1 << 50

// free returns the most that each known node can have free. The operator sees only its own pods.
func (m *Makers) free() map[string]amounts {
	free, sizes := map[string]amounts{}, m.nodes.Allocatable()
	for node, list := range sizes {
		free[node] = amountsIn(list, "")
	}
	if len(free) == 0 {
		return free
	}
	take := func(node string, size amounts) {
		left, known := free[node]
		if !known {
			return
		}
		for name := range size {
			if extended(name) && left[name] == 0 && listed(sizes[node], name) == 0 {
				left[name] = uncounted
			}
		}
		free[node] = left.minus(size)
	}
	for _, n := range m.namespaces {
		latest := map[string]*report{} // by Producer
		for _, r := range n.pools {
			for node, size := range r.usageOfNodes() {
				take(node, size)
			}
			if other := latest[r.Producer.Name]; other == nil || other.at.Before(r.at) {
				latest[r.Producer.Name] = r
			}
		}
		for _, r := range latest {
			for _, pod := range r.Producer.Pods {
				take(pod.Spec.NodeName, requestsOf(pod))
			}
		}
	}
	return free
}

// noteClaims begins and ends the clearings for a pool and for its producer.
func (n *namespace) noteClaims(r *report, now time.Time) {
	who := claimant{producer: r.Producer.Name}
	switch c, claim := n.clearings[who], r.Producer.Claim; {
	case claim == nil && c != nil && c.keepsRoom(r.Producer.Rolls, now):
	case claim == nil:
		delete(n.clearings, who)
	case c == nil || !c.isFor(claim):
		n.clearings[who] = newClearing(who, claim, r, now)
	default:
		c.claim, c.owner = claim, r
	}

	// A pool loses its pending pod when room is made for another one. It keeps its position in the line meanwhile.
	who = claimant{pool: r.name}
	switch c := n.clearings[who]; {
	case !r.Short, r.Claim == nil && (c == nil || r.working() > c.had):
		delete(n.clearings, who)
	case r.Claim == nil:
		if c.owner.Claim != nil || c.owner.told.HeldFor != "" {
			c.lapses = now.Add(slowPoll)
		}
		c.owner = r
	case c == nil || c.claim.inQuota() != r.Claim.inQuota() || r.working() > c.had:
		n.clearings[who] = newClearing(who, r.Claim, r, now)
	default:
		c.claim, c.owner, c.had = r.Claim, r, r.working()
	}
}

func (n *namespace) sortedPools() []*report {
	return slices.SortedFunc(maps.Values(n.pools), func(a, b *report) int { return cmp.Compare(a.name, b.name) })
}

// line returns the clearings in the order in which they choose: those of producers, of first pods, and of further pods.
func (n *namespace) line() []*clearing {
	return slices.SortedFunc(maps.Values(n.clearings), func(a, b *clearing) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), a.began.Compare(b.began), cmp.Compare(a.producer, b.producer), cmp.Compare(a.pool, b.pool))
	})
}
