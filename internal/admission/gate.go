// Package admission decides for which jobs a producer's backlog has room.
//
// Each lane has its own backlog. There, a job competes only with the jobs of its own and of higher priorities.
// It has room while they are fewer than the
// limit. Beyond that, a small group still has room for a tenth of the limit, until such tenths fill the limit too. So
// the jobs of each priority stay below twice the limit. Each source has such a tenth too, whatever its groups are.
//
// Memory can run out before the limit is reached. Its last eighth is therefore kept from the lanes, groups and sources
// that have a tenth of all jobs.
//
// A child, which a handler submits, has further room. Without it, all slots could wait for room that only they can make.
package admission

import (
	"cmp"
	"errors"
	"fmt"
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
	// Lane is empty for the default lane.
	Lane, Group, Source string
	Priority            job.Priority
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

// Normalized returns the kind with the default priority spelled out and the default lane left out, so that kinds can
// be compared.
func (k Kind) Normalized() Kind {
	if k.Lane == job.DefaultLane {
		k.Lane = ""
	}
	k.Priority = cmp.Or(k.Priority, job.Normal)
	return k
}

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
}

// place is a reservation.
type place struct {
	Kind
	overflow bool
}

// Gate counts the jobs of each lane's backlog, and the places that are reserved for jobs on their way to it. The intake
// reserves places, and the controller reports the jobs. It is safe for concurrent use.
type Gate struct {
	mu       sync.Mutex
	limit    int
	state    State
	lanes    map[string]*backlog
	reserved map[string]place // by id
	starving starving
	changed  chan struct{} // nil while no batch waits
}

// New returns an empty gate with a limit in jobs for each lane.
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
	g.lanes, g.reserved, g.starving = map[string]*backlog{}, map[string]place{}, starving{}
	g.wake()
}

// SetLimit sets the limit of each lane, in jobs.
func (g *Gate) SetLimit(limit int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.limit = limit
	for _, b := range g.lanes {
		b.setLimit(limit)
	}
	g.wake()
}

// of returns the backlog of a lane.
func (g *Gate) of(lane string) *backlog {
	b := g.lanes[lane]
	if b == nil {
		b = newBacklog(g.limit)
		g.lanes[lane] = b
	}
	return b
}

// SetLane replaces the state of a lane.
func (g *Gate) SetLane(lane string, s LaneState) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.of(lane).LaneState = s
	g.wake()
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
	overflow, err := g.of(k.Lane).room(k, child, g.state.Memory)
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
	if _, err := g.of(k.Lane).room(k, child, g.state.Memory); err == nil {
		return true, nil
	}
	if g.changed == nil {
		g.changed = make(chan struct{})
	}
	return false, g.changed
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
	if g.of(k.Lane).count(k, n); n < 0 {
		g.starving.note(k, false)
		g.wake()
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

// Jobs counts a lane's jobs of all priorities, without the reservations. It is for tests.
func (g *Gate) Jobs(lane string) int {
	g.mu.Lock()
	defer g.mu.Unlock()
	jobs := g.of(lane).total[low]
	for _, p := range g.reserved {
		if p.Lane == lane {
			jobs--
		}
	}
	return jobs
}

// LargeGroups returns the groups that have no room for a low job in the full backlog of the default lane, in order. It
// returns nil if no group has room. The result is never changed.
func (g *Gate) LargeGroups() []string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.of("").largeGroups()
}
