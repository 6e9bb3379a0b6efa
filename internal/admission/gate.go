// Package admission decides for which jobs a producer's backlog has room.
//
// A job competes only with the jobs of its own and of higher priorities. It has room while they are fewer than the
// limit. Beyond that, a small group still has room for a tenth of the limit, until such tenths fill the limit too. So
// the jobs of each priority stay below twice the limit. Each source has such a tenth too, whatever its groups are.
//
// Memory can run out before the limit is reached. Its last eighth is therefore kept from the groups and sources that
// have a tenth of all jobs.
//
// A child, which a handler submits, has further room. Without it, all slots could wait for room that only they can make.
package admission

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/workpull/operator/job"
)

// ChildRoom is how many jobs beyond the limit the backlog takes from handlers.
const ChildRoom = 100_000

// shares divides the limit to give the number of jobs from which a group is large.
const shares = 10

// maxSources bounds the sources that have a share at one time. A Producer can list no more.
const maxSources = 16

var (
	// ErrNoRoom refuses a job because the backlog is at its limit.
	ErrNoRoom = errors.New("the backlog is full")
	// ErrNoMemory is ErrNoRoom where the jobs have used up their memory.
	ErrNoMemory = fmt.Errorf("%w for the memory limit", ErrNoRoom)
)

// Kind is what the room for a job depends on.
type Kind struct {
	Group, Source string
	Priority      job.Priority
}

// The ranks of the priorities.
const (
	high = iota
	normal
	low
)

func (k Kind) rank() int {
	switch k.Priority {
	case job.High:
		return high
	case job.Low:
		return low
	}
	return normal
}

// Normalized returns the kind with the default priority spelled out, so that kinds can be compared.
func (k Kind) Normalized() Kind {
	k.Priority = cmp.Or(k.Priority, job.Normal)
	return k
}

// counts has, for each rank, the jobs of that priority and of the higher ones.
type counts [low + 1]int

// Memory says how much of their memory the jobs have used.
type Memory uint8

// The levels of Memory.
const (
	MemoryAmple Memory = iota
	// MemoryHalf ends the room for children.
	MemoryHalf
	// MemoryTight ends the overflow and the room for large groups, so that other jobs keep some room.
	MemoryTight
	// MemoryFull leaves room only for high jobs.
	MemoryFull
	MemoryExceeded
)

// State is what the controller knows beside the jobs of the backlog.
type State struct {
	Memory Memory
	// Squeeze is the number by which the shares of the buffers are divided, because the jobs have borrowed from them.
	Squeeze int
	// Overflow admits children beyond their room, because the backlog cannot shrink otherwise.
	Overflow bool
}

// place is a reservation.
type place struct {
	Kind
	overflow bool
}

// Gate counts the jobs of a backlog, and the places that are reserved for jobs on their way to it. The intake
// reserves places, and the controller reports the jobs. It is safe for concurrent use.
type Gate struct {
	mu           sync.Mutex
	limit, share int
	state        State
	total        counts
	withinShares counts             // as total, but each group counts with at most its share
	ungrouped    counts             // of the group ""
	groups       map[string]*counts // the others that have jobs
	sources      map[string]counts  // those that have jobs
	large        map[string]bool
	largeNames   []string         // the sorted keys of large; nil after a change
	reserved     map[string]place // by id
	starving     starving
	changed      chan struct{} // nil while no batch waits
}

// New returns an empty gate with a limit in jobs.
func New(limit int) *Gate {
	g := &Gate{}
	g.Reset()
	g.SetLimit(limit)
	return g
}

// Reset forgets all jobs and reservations.
func (g *Gate) Reset() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.total, g.withinShares, g.ungrouped, g.largeNames = counts{}, counts{}, counts{}, nil
	g.groups, g.large, g.reserved = map[string]*counts{}, map[string]bool{}, map[string]place{}
	g.sources, g.starving = map[string]counts{}, starving{}
	g.wake()
}

// SetLimit sets the limit, in jobs.
func (g *Gate) SetLimit(limit int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.limit, g.share, g.withinShares = limit, 1+(limit-1)/shares, counts{}
	g.addShare("", &g.ungrouped)
	for name, c := range g.groups {
		g.addShare(name, c)
	}
	g.wake()
}

func (g *Gate) addShare(group string, c *counts) {
	for r, n := range c {
		g.withinShares[r] += min(n, g.share)
	}
	g.noteLarge(group, c[low] >= g.share)
}

// SetState replaces the state.
func (g *Gate) SetState(s State) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.state = s
	g.wake()
}

// Squeeze returns that of the state, and at least 1.
func (g *Gate) Squeeze() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return max(1, g.state.Squeeze)
}

// Reserve takes a place for a job, or returns why there is none. The place is held until Enter or Release.
func (g *Gate) Reserve(id string, k Kind, child bool) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if _, held := g.reserved[id]; held {
		return nil
	}
	overflow, err := g.room(k, child)
	if err == nil {
		g.reserved[id] = place{k, overflow}
		g.count(k, 1)
	}
	if child {
		g.starving.note(k, err != nil)
	}
	return err
}

// HasRoom reports whether Reserve would succeed. If not, the channel is closed when that may have changed.
func (g *Gate) HasRoom(k Kind, child bool) (has bool, changed <-chan struct{}) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if _, err := g.room(k, child); err == nil {
		return true, nil
	}
	if g.changed == nil {
		g.changed = make(chan struct{})
	}
	return false, g.changed
}

// room is the rule of admission.
func (g *Gate) room(k Kind, child bool) (overflow bool, err error) {
	switch r := k.rank(); {
	case g.state.Memory == MemoryExceeded, g.state.Memory == MemoryFull && r != high:
		return false, ErrNoMemory
	case g.state.Memory == MemoryTight && r != high && !child && g.dominates(k.Group):
		return false, ErrNoMemory
	case g.total[r] < g.limit:
		return false, nil
	case g.withinShares[r] < g.limit && (g.of(k.Group) == nil || g.of(k.Group)[r] < g.share):
		return false, nil
	case k.Source != "" && len(g.sources) <= maxSources && g.sources[k.Source][r] < g.share:
		return false, nil
	case !child:
		return false, ErrNoRoom
	case g.total[r] < g.limit+ChildRoom && g.state.Memory == MemoryAmple:
		return false, nil
	case g.state.Overflow && g.state.Memory < MemoryTight:
		return true, nil
	}
	return false, ErrNoRoom
}

// dominates reports whether a group has more than a tenth of all jobs. The jobs without a group never do, because the
// longest backlog of those just fits into the usual memory limit.
func (g *Gate) dominates(group string) bool {
	c := g.groups[group]
	return c != nil && c[low] > 1+g.total[low]/shares
}

// Release gives up the place of a job, if it has one.
func (g *Gate) Release(id string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if p, held := g.reserved[id]; held {
		delete(g.reserved, id)
		g.count(p.Kind, -1)
	}
}

// Enter counts a new job in place of its reservation, if it has one. It reports whether the job is beyond the room for children.
func (g *Gate) Enter(id string, k Kind) (overflow bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	p, held := g.reserved[id]
	delete(g.reserved, id)
	if !held || p.Kind != k {
		g.count(k, 1)
	}
	if held && p.Kind != k {
		g.count(p.Kind, -1)
	}
	return p.overflow
}

// Count adds a job that returns to the backlog if n is 1, and removes one that leaves it if n is -1.
func (g *Gate) Count(k Kind, n int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.count(k, n)
}

func (g *Gate) count(k Kind, n int) {
	c := g.of(k.Group)
	if c == nil {
		c = &counts{}
		g.groups[k.Group] = c
	}
	wasLarge := c[low] >= g.share
	for r := k.rank(); r <= low; r++ {
		g.withinShares[r] += min(c[r]+n, g.share) - min(c[r], g.share)
		g.total[r] += n
		c[r] += n
	}
	if large := c[low] >= g.share; large != wasLarge {
		g.noteLarge(k.Group, large)
	}
	if c[low] == 0 {
		delete(g.groups, k.Group)
	}
	if k.Source != "" {
		g.countSource(k, n)
	}
	if n < 0 {
		g.starving.note(k, false)
		g.wake()
	}
}

func (g *Gate) countSource(k Kind, n int) {
	c := g.sources[k.Source]
	for r := k.rank(); r <= low; r++ {
		c[r] += n
	}
	if g.sources[k.Source] = c; c[low] == 0 {
		delete(g.sources, k.Source)
	}
}

// of returns the counts of a group, or nil if it has no jobs.
func (g *Gate) of(group string) *counts {
	if group == "" {
		return &g.ungrouped
	}
	return g.groups[group]
}

func (g *Gate) noteLarge(group string, large bool) {
	if g.largeNames = nil; large {
		g.large[group] = true
	} else {
		delete(g.large, group)
	}
}

// Wake closes the channel of HasRoom.
func (g *Gate) Wake() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.wake()
}

func (g *Gate) wake() {
	if g.changed != nil {
		close(g.changed)
		g.changed = nil
	}
}

// Jobs counts the jobs of all priorities, without the reservations.
func (g *Gate) Jobs() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.total[low] - len(g.reserved)
}

// LargeGroups returns the groups that have no room for a low job in a full backlog, in order. It returns nil if no
// group has room. The result is never changed.
func (g *Gate) LargeGroups() []string {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.large) == 0 || g.withinShares[low] >= g.limit {
		return nil
	}
	if g.largeNames == nil {
		g.largeNames = slices.Sorted(maps.Keys(g.large))
	}
	return g.largeNames
}
