package lanes

import (
	"slices"
	"strings"

	"github.com/workpull/operator/job"
)

// Memory has the lanes of the last table. With it, no job loses its pool, its pause or its limits only because something
// is missing from the next Config. A queue stores it as JSON.
type Memory []Known

// Known is a lane, and what a table knows of it beyond its Config.
type Known struct {
	Lane
	// Reserved is set if the pools without a list do not serve the lane. NamedBy are the pools that named it last.
	Reserved bool     `json:"reserved,omitempty"`
	NamedBy  []string `json:"namedBy,omitempty"`
	// Removed is set if the Config lacks the lane. No pool serves it then. Except has those of its kinds that an earlier lane took.
	Removed bool     `json:"removed,omitempty"`
	Except  []string `json:"except,omitempty"`
	// Held is set if a client has paused the lane. Paused is then set too.
	Held bool `json:"held,omitempty"`
}

// guarded reports whether the jobs that name the lane would be freed from something in another lane.
func (k *Known) guarded() bool {
	return k.Removed || k.Reserved || k.Paused || k.Concurrency > 0 || k.RateLimit.Jobs > 0 || k.MaxAttempts > 0 || k.JobTimeout > 0 || k.Backoff != Backoff{}
}

// takes reports whether the lane lists a kind.
func (k *Known) takes(kind string) bool {
	fits := func(listed string) bool { return matches(listed, kind) }
	return slices.ContainsFunc(k.Kinds, fits) && !slices.ContainsFunc(k.Except, fits)
}

// matches reports whether an item of Lane.Kinds stands for a kind.
func matches(listed, kind string) bool {
	return listed == kind || strings.Contains(listed, "*") && pattern{parts: strings.Split(listed, "*")}.matches(kind)
}

// overlap reports whether two items of Lane.Kinds have a kind in common.
func overlap(a, b string) bool {
	x, y := strings.Split(a, "*"), strings.Split(b, "*")
	if len(x) == 1 || len(y) == 1 {
		return matches(a, b) || matches(b, a)
	}
	endX, endY := x[len(x)-1], y[len(y)-1]
	return (strings.HasPrefix(x[0], y[0]) || strings.HasPrefix(y[0], x[0])) && (strings.HasSuffix(endX, endY) || strings.HasSuffix(endY, endX))
}

func (m Memory) find(name string) *Known {
	if i := slices.IndexFunc(m, func(k Known) bool { return k.Name == name }); i >= 0 {
		return &m[i]
	}
	return nil
}

// removed returns the lane i as it is kept once its Config lacks it.
func (m Memory) removed(i int) Known {
	k := m[i]
	if k.Removed {
		return k
	}
	k.Removed, k.Aliases = true, nil
	for _, earlier := range m[:i] {
		for _, kind := range earlier.Kinds {
			if slices.ContainsFunc(k.Kinds, func(own string) bool { return overlap(own, kind) }) {
				k.Except = append(k.Except, kind)
			}
		}
	}
	return k
}

// After returns the table of the same Config for a producer that remembers earlier lanes.
func (t *Table) After(m Memory) *Table { return build(t.config, t.version, m) }

// Memory returns what the next table must know. It is empty for a producer that has only a plain default lane.
func (t *Table) Memory() (m Memory) {
	for i, k := range t.known {
		if !k.Removed && (k.Name != job.DefaultLane || k.Reserved || k.Held || len(k.Kinds) > 0) || t.remembered[i] {
			m = append(m, k)
		}
	}
	for _, k := range t.known[:t.present] {
		for _, alias := range k.Aliases {
			if k.guarded() && alias != job.DefaultLane && m.find(alias) == nil { // jobs may still name it when it is removed
				m = append(m, Known{Lane: Lane{Name: alias}, Removed: true})
			}
		}
	}
	return m
}

// Holding returns the Memory in which a lane is held or not. It reports false if no lane has the name.
func (t *Table) Holding(name string, held bool) (_ Memory, known bool) {
	i, known := t.byName[name]
	if !known {
		return nil, false
	}
	m := t.Memory()
	if m.find(t.known[i].Name) == nil {
		m = append(m, t.known[i])
	}
	m.find(t.known[i].Name).Held = held
	return m, true
}

// Pauses says who has paused the lane with a name: the Config, a client, or both.
func (t *Table) Pauses(name string) (byConfig, held bool) {
	i, known := t.byName[name]
	return known && slices.ContainsFunc(slices.Concat(t.config.Lanes, t.config.Missing), func(l Lane) bool { return l.Name == t.known[i].Name && l.Paused }),
		known && t.known[i].Held
}

// inherit gives the lanes of the Config what the memory has of them. A new lane follows the lanes whose name or kinds it takes.
func (t *Table) inherit(m Memory) {
	for i := range t.present {
		k := &t.known[i]
		if before := m.find(k.Name); before != nil {
			k.Reserved, k.NamedBy = before.Reserved, before.NamedBy
			k.Held, k.Paused = before.Held, k.Paused || before.Held
			continue
		}
		for j := 0; j < len(m) && k.Name != job.DefaultLane; j++ {
			before := &m[j]
			if !before.guarded() || !t.follows(i, before) {
				continue
			}
			if before.Reserved {
				k.Reserved, k.NamedBy = true, before.NamedBy
			}
			if !t.Has(before.Name) {
				k.Held, k.Paused = k.Held || before.Held, k.Paused || before.Held
				t.renamed = append(t.renamed, Rename{From: before.Name, To: k.Name})
			}
		}
	}
}

// follows reports whether a lane gets jobs that an earlier lane had. A pattern's text stands for the kinds that it matches.
func (t *Table) follows(lane int, before *Known) bool {
	own := &t.known[lane]
	return slices.Contains(own.Aliases, before.Name) || slices.ContainsFunc(slices.Concat(before.Kinds, own.Kinds), func(kind string) bool {
		if !own.takes(kind) || !before.takes(kind) {
			return false
		}
		first, _ := t.match(kind)
		return first == lane
	})
}

// keepRemoved adds the lanes that the Config lacks, and whose jobs must wait.
func (t *Table) keepRemoved(m Memory) {
	keep := func(k Known, remembered bool) {
		t.byName[k.Name], t.remembered[len(t.known)] = len(t.known), remembered
		t.known = append(t.known, k)
	}
	for i := range m {
		_, exists := t.byName[m[i].Name]
		if missing := t.config.missing(m[i].Name); missing != nil || !exists && m[i].guarded() {
			k := m.removed(i)
			k.Paused = k.Held || missing != nil && missing.Paused
			keep(k, true)
		}
	}
	for _, l := range t.config.Missing {
		if m.find(l.Name) == nil {
			keep(Known{Lane: l, Removed: true}, false)
		}
	}
}

// holder returns the removed lane that keeps the jobs of a kind from the lane that would get them now. Listed says whether
// that lane lists the kind.
func (t *Table) holder(kind string, lane int, listed bool) (_ int, held bool) {
	decided := listed && (t.known[lane].Reserved || t.known[lane].Dedicated != nil)
	for i := t.present; i < len(t.known); i++ {
		if k := &t.known[i]; (k.Paused || k.Reserved && !decided) && k.takes(kind) {
			return i, true
		}
	}
	return 0, false
}

// Known returns what the table knows of a lane.
func (t *Table) Known(lane int) *Known { return &t.known[lane] }

// Rename says that a new lane has taken the place of a removed one.
type Rename struct{ From, To string }

// Renamed returns the lanes that were renamed since the memory of After.
func (t *Table) Renamed() []Rename { return t.renamed }

// Dispensable reports whether a lane is removed, and may be forgotten once it is empty. That is not so while the Config
// mentions it, which shows that its removal is incomplete.
func (t *Table) Dispensable(lane int) bool {
	k := &t.known[lane]
	if !k.Removed || t.config.missing(k.Name) != nil {
		return false
	}
	for _, list := range t.config.Pools {
		if slices.Contains(list, k.Name) {
			return false
		}
	}
	return true
}
