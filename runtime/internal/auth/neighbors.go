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
	// keepEvery is the least time between two writes of the addresses for the pod's next process.
	keepEvery     = time.Second
	neighborsNote = "neighbors"
)

// Neighbors knows the addresses of the live pods of the Producer's namespace. While their watch is broken, it keeps the last
// ones. It is safe for concurrent use.
type Neighbors struct {
	clock  clock.Clock
	needed chan struct{} // closed at the first use
	need   func()

	mu       sync.RWMutex
	byPod    map[string][]netip.Addr // by UID; empty for a pod that has a node and no address yet
	pods     map[netip.Addr]int      // how many have an address; that of a deleted pod can go to the next one first
	starting int                     // the pods without an address
	unseen   map[string]bool         // the pods that the list in progress has not had yet
	current  bool                    // the watch works
	changed  chan struct{}           // closed and replaced at each change
}

// NewNeighbors returns Neighbors that know no pod yet.
func NewNeighbors(c clock.Clock) *Neighbors {
	n := &Neighbors{clock: c, needed: make(chan struct{}), byPod: map[string][]netip.Addr{}, pods: map[netip.Addr]int{}, changed: make(chan struct{})}
	n.need = sync.OnceFunc(func() { close(n.needed) })
	return n
}

// Needed returns a channel that is closed when a caller is admitted by its address. No watch is needed before that.
func (n *Neighbors) Needed() <-chan struct{} { return n.needed }

// Begin starts a list of all pods, which Listed ends.
func (n *Neighbors) Begin() {
	n.mu.Lock()
	defer n.mu.Unlock()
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
	n.current = false
}

// See notes the addresses of a pod, or forgets it if it is not live.
func (n *Neighbors) See(uid string, addresses []netip.Addr, live bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.unseen, uid)
	if before, known := n.byPod[uid]; known == live && (!live || slices.Equal(before, addresses)) {
		return
	}
	if n.remove(uid); live {
		if n.byPod[uid] = addresses; len(addresses) == 0 {
			n.starting++
		}
		for _, address := range addresses {
			n.pods[address]++
		}
	}
	n.announce()
}

func (n *Neighbors) remove(uid string) {
	addresses, known := n.byPod[uid]
	if delete(n.byPod, uid); known && len(addresses) == 0 {
		n.starting--
	}
	for _, address := range addresses {
		if n.pods[address]--; n.pods[address] == 0 {
			delete(n.pods, address)
		}
	}
}

func (n *Neighbors) announce() {
	close(n.changed)
	n.changed = make(chan struct{})
}

func (n *Neighbors) has(address netip.Addr) bool {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.pods[address] > 0
}

// await waits for a moment until a pod has an address. If none has, certain says whether the watch would have shown it.
func (n *Neighbors) await(ctx context.Context, address netip.Addr) (found, certain bool) {
	n.need()
	for begun := n.clock.Now(); ; {
		n.mu.RLock()
		found, certain = n.pods[address] > 0, n.current
		patience, changed := reportPatience, n.changed
		if certain && n.starting > 0 {
			patience = startPatience
		}
		n.mu.RUnlock()
		left := patience - n.clock.Since(begun)
		if found || left <= 0 || ctx.Err() != nil {
			return found, certain
		}
		select {
		case <-changed:
		case <-n.clock.After(left):
		case <-ctx.Done():
		}
	}
}

// Restore adds the pods that the previous process of this pod knew. They count until the first list has ended.
func (n *Neighbors) Restore(notes *podnotes.Notes) {
	var kept map[string][]netip.Addr
	if json.Unmarshal(notes.Read(neighborsNote), &kept) == nil {
		for uid, addresses := range kept {
			n.See(uid, addresses, true)
		}
	}
}

// Keep writes the pods for the next process after each change, until ctx ends.
func (n *Neighbors) Keep(ctx context.Context, notes *podnotes.Notes) {
	for ctx.Err() == nil {
		n.mu.RLock()
		pods, changed := maps.Clone(n.byPod), n.changed
		n.mu.RUnlock()
		if text, err := json.Marshal(pods); err == nil {
			notes.Write(neighborsNote, text)
		}
		select {
		case <-n.clock.After(keepEvery):
		case <-ctx.Done():
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}
