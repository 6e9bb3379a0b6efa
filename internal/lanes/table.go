package lanes

import (
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/workpull/operator/job"
)

// rememberedKinds bounds the kinds for which a table remembers the result of its patterns.
const rememberedKinds = 4096

// Table answers the questions about one Config. It is safe for concurrent use, and its results must not be changed.
type Table struct {
	lanes    []Lane
	byName   map[string]int
	byKind   map[string]int // the first lane that lists the kind itself
	patterns []pattern      // in the order of their lanes
	sets     []Set
	setOf    []int // by lane
	ofPool   map[string]int
	hasPools bool
	version  string

	matched    sync.Map // the lane of each kind
	remembered atomic.Int64
}

// pattern is a kind with at least one *, split there.
type pattern struct {
	parts []string
	lane  int
}

// None returns the table of a producer that has only the default lane.
func None() *Table {
	t, _ := New(Config{}) // it is valid
	return t
}

// New returns the table of a Config, or says what is wrong with it.
func New(c Config) (*Table, error) {
	if err := c.validate(); err != nil {
		return nil, err
	}
	t := &Table{version: c.Version(), lanes: slices.Clone(c.Lanes), byName: map[string]int{}, byKind: map[string]int{}}
	if !slices.ContainsFunc(t.lanes, func(l Lane) bool { return l.Name == job.DefaultLane }) {
		t.lanes = append(t.lanes, Lane{Name: job.DefaultLane})
	}
	for i, l := range t.lanes {
		t.byName[l.Name] = i
		for _, kind := range l.Kinds {
			if strings.Contains(kind, "*") {
				t.patterns = append(t.patterns, pattern{strings.Split(kind, "*"), i})
			} else if _, taken := t.byKind[kind]; !taken {
				t.byKind[kind] = i
			}
		}
	}
	t.divide(c.Pools)
	return t, nil
}

// Lanes returns all lanes, including the default lane. The other methods give lanes as indexes of this list.
func (t *Table) Lanes() []Lane { return t.lanes }

// Version returns that of the Config.
func (t *Table) Version() string { return t.version }

// Names returns the names of all lanes.
func (t *Table) Names() (names []string) {
	for _, l := range t.lanes {
		names = append(names, l.Name)
	}
	return names
}

// Has reports whether a lane exists.
func (t *Table) Has(name string) bool {
	_, ok := t.byName[name]
	return ok
}

// Of returns the lane of a job: the one that its options name if that exists, or else the first that takes its kind,
// or else the default lane.
func (t *Table) Of(o *job.Options) int {
	if len(t.lanes) == 1 {
		return 0
	}
	if i, ok := t.byName[o.Lane]; ok {
		return i
	}
	if o.Kind == "" {
		return t.byName[job.DefaultLane]
	}
	if i, ok := t.matched.Load(o.Kind); ok {
		return i.(int)
	}
	i := t.match(o.Kind)
	if t.remembered.Add(1) <= rememberedKinds {
		t.matched.Store(o.Kind, i)
	}
	return i
}

func (t *Table) match(kind string) int {
	listed, isListed := t.byKind[kind]
	for _, p := range t.patterns {
		if (!isListed || p.lane < listed) && p.matches(kind) {
			return p.lane
		}
	}
	if isListed {
		return listed
	}
	return t.byName[job.DefaultLane]
}

func (p pattern) matches(kind string) bool {
	last := len(p.parts) - 1
	rest, ok := strings.CutPrefix(kind, p.parts[0])
	for i := 1; ok && i < last; i++ {
		_, rest, ok = strings.Cut(rest, p.parts[i])
	}
	return ok && strings.HasSuffix(rest, p.parts[last])
}

// RoutesLike reports whether another table gives every job a lane of the same name.
func (t *Table) RoutesLike(other *Table) bool {
	return slices.EqualFunc(t.lanes, other.lanes, func(a, b Lane) bool { return a.Name == b.Name && slices.Equal(a.Kinds, b.Kinds) })
}
