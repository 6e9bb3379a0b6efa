package auth

import (
	"context"
	"encoding/json"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/runtime/internal/podnotes"
)

const (
	// reportPatience is how long an unknown address may take to appear. A new pod's program runs before its kubelet
	// reports the address.
	reportPatience = 2 * time.Second
	// startPatience takes its place while a pod of the namespace has a node and no address, because a busy kubelet is late.
	startPatience = 10 * time.Second
	// staleAfter is how long the addresses count without a watch. If only this pod is cut off from the API server, pods of
	// other namespaces can get them meanwhile. unreadableAfter is when the Producer's status reports that.
	staleAfter      = 5 * time.Minute
	unreadableAfter = time.Minute
	// keepEvery is the least time between two writes of the addresses for the pod's next process, and renewEvery the longest.
	keepEvery     = time.Second
	renewEvery    = 30 * time.Second
	neighborsNote = "neighbors"
)

// standing is what Neighbors knows of an address.
type standing int

const (
	isStranger  standing = iota
	isUncertain          // the watch is broken
	isProxy
	isNeighbor
)

// livePod is a pod that has a node and has not finished.
type livePod struct {
	Addresses []netip.Addr // empty until its kubelet reports them
	Proxy     bool         // it passes on the connections of others
}

// Neighbors knows the addresses of the live pods of the Producer's namespace. While their watch is broken, it keeps the last
// ones for staleAfter. It is safe for concurrent use.
type Neighbors struct {
	clock  clock.Clock
	needed chan struct{} // closed at the first use
	need   func()

	mu    sync.RWMutex
	byPod map[string]livePod // by UID
	// clients and proxies count the pods that have an address. That of a deleted pod can go to the next one first.
	clients, proxies map[netip.Addr]int
	starting         int             // the clients without an address
	unseen           map[string]bool // the pods that the list in progress has not had yet
	current          bool            // the watch works
	lostAt           time.Time       // since when it has not worked; zero before the first attempt
	changed          chan struct{}   // closed and replaced at each change
}

// NewNeighbors returns Neighbors that know no pod yet.
func NewNeighbors(c clock.Clock) *Neighbors {
	n := &Neighbors{
		clock: c, needed: make(chan struct{}), changed: make(chan struct{}),
		byPod: map[string]livePod{}, clients: map[netip.Addr]int{}, proxies: map[netip.Addr]int{},
	}
	n.need = sync.OnceFunc(func() { close(n.needed) })
	return n
}

// Needed returns a channel that is closed when a caller is admitted by its address. No watch is needed before that.
func (n *Neighbors) Needed() <-chan struct{} { return n.needed }

// Begin starts a list of all pods, which Listed ends.
func (n *Neighbors) Begin() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.lostAt.IsZero() {
		n.lostAt = n.clock.Now()
	}
	n.unseen = make(map[string]bool, len(n.byPod))
	for uid := range n.byPod {
		n.unseen[uid] = true
	}
}

// Listed forgets the pods that were not seen since Begin.
func (n *Neighbors) Listed() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for uid := range n.unseen {
		n.remove(uid)
	}
	n.unseen, n.current = nil, true
	n.announce()
}

// Lost notes that the watch is broken.
func (n *Neighbors) Lost() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.current {
		n.current, n.lostAt = false, n.clock.Now()
	}
}

// See notes the addresses of a live pod. Those of a proxy admit no client.
func (n *Neighbors) See(uid string, addresses []netip.Addr, proxy bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.unseen, uid)
	if before, known := n.byPod[uid]; known && before.Proxy == proxy && slices.Equal(before.Addresses, addresses) {
		return
	}
	n.remove(uid)
	n.byPod[uid] = livePod{addresses, proxy}
	n.count(n.byPod[uid], 1)
	n.announce()
}

// Forget notes that a pod is not live.
func (n *Neighbors) Forget(uid string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.remove(uid) {
		n.announce()
	}
}

func (n *Neighbors) remove(uid string) bool {
	pod, known := n.byPod[uid]
	if known {
		delete(n.byPod, uid)
		n.count(pod, -1)
	}
	return known
}

func (n *Neighbors) count(pod livePod, by int) {
	counts := n.clients
	if pod.Proxy {
		counts = n.proxies
	} else if len(pod.Addresses) == 0 {
		n.starting += by
	}
	for _, address := range pod.Addresses {
		if counts[address] += by; counts[address] == 0 {
			delete(counts, address)
		}
	}
}

func (n *Neighbors) announce() {
	close(n.changed)
	n.changed = make(chan struct{})
}

// lostFor reports whether the watch has been broken for a time. The caller holds the mutex.
func (n *Neighbors) lostFor(d time.Duration) bool {
	return !n.current && !n.lostAt.IsZero() && n.clock.Since(n.lostAt) >= d
}

func (n *Neighbors) unreadable() bool {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.lostFor(unreadableAfter)
}

// standingOf takes an address for a proxy's even if a client has it too. The caller holds the mutex.
func (n *Neighbors) standingOf(address netip.Addr) standing {
	switch {
	case n.lostFor(staleAfter):
		return isUncertain
	case n.proxies[address] > 0:
		return isProxy
	case n.clients[address] > 0:
		return isNeighbor
	case n.current:
		return isStranger
	}
	return isUncertain
}

func (n *Neighbors) has(address netip.Addr) bool {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.standingOf(address) == isNeighbor
}

// await returns the standing of an address. It waits for a moment until a pod has it, or until the proxy that had it before is gone.
func (n *Neighbors) await(ctx context.Context, address netip.Addr) standing {
	n.need()
	for begun := n.clock.Now(); ; {
		n.mu.RLock()
		found, patience, changed := n.standingOf(address), reportPatience, n.changed
		if found == isStranger && n.starting > 0 {
			patience = startPatience
		}
		n.mu.RUnlock()
		left := patience - n.clock.Since(begun)
		if found == isNeighbor || left <= 0 || ctx.Err() != nil {
			return found
		}
		select {
		case <-changed:
		case <-n.clock.After(left):
		case <-ctx.Done():
		}
	}
}

// keptPods is the note for the pod's next process. The pods were known to be live at the time At.
type keptPods struct {
	At   time.Time
	Pods map[string]livePod
}

// Restore adds the pods that the previous process of this pod knew. They count until the first list has ended, or until
// they are stale.
func (n *Neighbors) Restore(notes *podnotes.Notes) {
	var kept keptPods
	if json.Unmarshal(notes.Read(neighborsNote), &kept) != nil || kept.At.IsZero() {
		return
	}
	n.mu.Lock()
	n.lostAt = kept.At
	n.mu.Unlock()
	for uid, pod := range kept.Pods {
		n.See(uid, pod.Addresses, pod.Proxy)
	}
}

// Keep writes the pods for the next process after each change, until ctx ends.
func (n *Neighbors) Keep(ctx context.Context, notes *podnotes.Notes) {
	for ctx.Err() == nil {
		n.mu.RLock()
		kept, changed := keptPods{n.lostAt, maps.Clone(n.byPod)}, n.changed
		if n.current {
			kept.At = n.clock.Now()
		}
		n.mu.RUnlock()
		if text, err := json.Marshal(kept); err == nil {
			notes.Write(neighborsNote, text)
		}
		select {
		case <-n.clock.After(keepEvery):
		case <-ctx.Done():
		}
		select {
		case <-changed:
		case <-n.clock.After(renewEvery - keepEvery):
		case <-ctx.Done():
		}
	}
}
