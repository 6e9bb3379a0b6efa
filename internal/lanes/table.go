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
	config  Config
	version string

	// known has the present lanes, which are those of the Config, and then the removed ones.
	known      []Known
	present    int
	remembered map[int]bool // the removed lanes that once were present
	renamed    []Rename

	lanes    []Lane         // those of known
	byName   map[string]int // with the aliases
	byKind   map[string]int // the first lane that lists the kind itself
	patterns []pattern      // in the order of their lanes
	sets     []Set
	setOf    []int // by lane
	ofPool   map[string]int

	matched sync.Map // the route of each kind
	matches atomic.Int64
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
	return build(c, c.Version(), nil), nil
}

func build(c Config, version string, m Memory) *Table {
	t := &Table{config: c, version: version, remembered: map[int]bool{}, byName: map[string]int{}, byKind: map[string]int{}}
	for _, l := range c.Lanes {
		t.known = append(t.known, Known{Lane: l})
	}
	if Memory(t.known).find(job.DefaultLane) == nil {
		t.known = append(t.known, Known{Lane: Lane{Name: job.DefaultLane}})
	}
	t.present = len(t.known)
	for i, l := range t.known {
		t.byName[l.Name] = i
		for _, alias := range l.Aliases {
			if _, taken := t.byName[alias]; !taken {
				t.byName[alias] = i
			}
		}
		for _, kind := range l.Kinds {
			if strings.Contains(kind, "*") {
				t.patterns = append(t.patterns, pattern{strings.Split(kind, "*"), i})
			} else if _, taken := t.byKind[kind]; !taken {
				t.byKind[kind] = i
			}
		}
	}
	t.inherit(m)
	t.keepRemoved(m)
	t.divide(c.Pools)
	for _, k := range t.known {
		t.lanes = append(t.lanes, k.Lane)
	}
	return t
}

// Lanes returns all lanes, including the default lane and the removed ones. The other methods give lanes as indexes of this list.
func (t *Table) Lanes() []Lane { return t.lanes }

// Version returns that of the Config.
func (t *Table) Version() string { return t.version }

// Names returns the names of the lanes that are not removed.
func (t *Table) Names() (names []string) {
	for _, l := range t.known[:t.present] {
		names = append(names, l.Name)
	}
	return names
}

// Has reports whether a lane has a name, even if it is removed.
func (t *Table) Has(name string) bool {
	i, ok := t.byName[name]
	return ok && t.known[i].Name == name
}

// Accepts reports whether a new job may name a lane.
func (t *Table) Accepts(name string) bool {
	i, ok := t.byName[name]
	return ok && (i < t.present || slices.ContainsFunc(t.config.Lanes, func(l Lane) bool { return slices.Contains(l.Aliases, name) }))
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
	return t.ofKind(o.Kind).lane
}

// Overlooks reports whether a job is in the default lane only because none of the other lanes has the name that it gives or takes its kind.
func (t *Table) Overlooks(name, kind string) bool {
	_, named := t.byName[name]
	return t.present > 1 && !named && !t.ofKind(kind).listed
}

type route struct {
	lane   int
	listed bool // the lane lists the kind
}

func (t *Table) ofKind(kind string) (r route) {
	if kind == "" {
		return route{lane: t.byName[job.DefaultLane]}
	}
	if known, ok := t.matched.Load(kind); ok {
		return known.(route)
	}
	r.lane, r.listed = t.match(kind)
	if removed, held := t.holder(kind, r.lane, r.listed); held {
		r = route{removed, true}
	}
	if t.matches.Add(1) <= rememberedKinds {
		t.matched.Store(kind, r)
	}
	return r
}

// match returns the first present lane that lists a kind, or else the default lane.
func (t *Table) match(kind string) (lane int, listed bool) {
	lane, listed = t.byKind[kind]
	for _, p := range t.patterns {
		if (!listed || p.lane < lane) && p.matches(kind) {
			return p.lane, true
		}
	}
	if listed {
		return lane, true
	}
	return t.byName[job.DefaultLane], false
}

func (p pattern) matches(kind string) bool {
	last := len(p.parts) - 1
	rest, ok := strings.CutPrefix(kind, p.parts[0])
	for i := 1; ok && i < last; i++ {
		_, rest, ok = strings.Cut(rest, p.parts[i])
	}
	return ok && strings.HasSuffix(rest, p.parts[last])
}

// RoutesLike reports whether another table is known to give every job a lane of the same name.
func (t *Table) RoutesLike(other *Table) bool {
	return slices.EqualFunc(t.known, other.known, func(a, b Known) bool {
		return !a.Removed && !b.Removed && a.Name == b.Name && slices.Equal(a.Kinds, b.Kinds) && slices.Equal(a.Aliases, b.Aliases)
	})
}
