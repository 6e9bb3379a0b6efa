package children

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/job"
)

// LanesEntry follows a Producer's name in the entry of KeysSecret with its lanes. They are not in the pod template, from
// which a restarted pod would give jobs to the pools of other lanes.
const LanesEntry = ".lanes"

const lanesFile = "lanes.json"

// PoolLanes has spec.lanes of each pool of one Producer, by the pool's name.
type PoolLanes map[string][]string

// withOwnNames returns the same pools without aliases in their lists.
func (pools PoolLanes) withOwnNames(all []v1alpha1.Lane) PoolLanes {
	own := PoolLanes{}
	for pool, list := range pools {
		own[pool] = OwnNames(list, all)
	}
	return own
}

// OwnNames replaces the aliases in a pool's spec.lanes, and returns each name once. An alias of the default lane stays
// unknown: it is the name of a removed lane, whose pool must not get the jobs that no lane takes.
func OwnNames(list []string, all []v1alpha1.Lane) []string {
	names, own := laneNames(all), []string{}
	for _, name := range list {
		i := slices.IndexFunc(all, func(l v1alpha1.Lane) bool { return slices.Contains(l.Aliases, name) })
		if i >= 0 && all[i].Name != job.DefaultLane && !slices.Contains(names, name) {
			name = all[i].Name
		}
		if !slices.Contains(own, name) {
			own = append(own, name)
		}
	}
	return own
}

// Lanes returns what a Producer's pods must know of its lanes and its pools. It is zero unless one of them has lanes.
// The Producer must have its defaults.
func Lanes(p *v1alpha1.Producer, pools PoolLanes) (c lanes.Config) {
	paused := p.Spec.PausedLaneList()
	for _, l := range p.Spec.LaneList() {
		c.Lanes = append(c.Lanes, laneOf(&l, slices.Contains(paused, l.Name)))
	}
	if slices.Contains(paused, job.DefaultLane) && !slices.ContainsFunc(c.Lanes, func(l lanes.Lane) bool { return l.Paused && l.Name == job.DefaultLane }) {
		c.Lanes = append(c.Lanes, lanes.Lane{Name: job.DefaultLane, Paused: true})
	}
	c.Missing = missingLanes(p)
	if len(p.Spec.LaneList()) > 0 || slices.ContainsFunc(slices.Collect(maps.Values(pools)), func(list []string) bool { return len(list) > 0 }) {
		c.Pools = pools.withOwnNames(p.Spec.LaneList())
	}
	return c
}

// missingLanes returns the names in spec.pausedLanes and in spec.periodic that no lane has.
func missingLanes(p *v1alpha1.Producer) (missing []lanes.Lane) {
	known := LaneNames(p)
	add := func(name string, paused bool) {
		if job.ValidLane(name) && !slices.Contains(known, name) {
			known, missing = append(known, name), append(missing, lanes.Lane{Name: name, Paused: paused})
		}
	}
	for _, name := range p.Spec.PausedLaneList() {
		add(name, true)
	}
	for _, e := range p.Spec.PeriodicList() {
		if !hasAlias(p, e.Lane) {
			add(e.Lane, false)
		}
	}
	return missing
}

func hasAlias(p *v1alpha1.Producer, name string) bool {
	return slices.ContainsFunc(p.Spec.LaneList(), func(l v1alpha1.Lane) bool { return slices.Contains(l.Aliases, name) })
}

// Dedicate continues a Producer's status.dedicatedLanes. It marks those without a pool in the Config, because a producer
// whose queue does not outlast its pod would forget them.
func Dedicate(c *lanes.Config, before []v1alpha1.DedicatedLane) (after []v1alpha1.DedicatedLane) {
	table, err := lanes.New(*c)
	if err != nil {
		return before
	}
	var memory lanes.Memory
	for _, l := range before {
		memory = append(memory, lanes.Known{Lane: lanes.Lane{Name: l.Name}, Reserved: true, NamedBy: l.Pools})
	}
	table, c.Lanes = table.After(memory), slices.Clone(c.Lanes)
	for i, name := range table.Names() {
		k := table.Known(i)
		if !k.Reserved {
			continue
		}
		if after = append(after, v1alpha1.DedicatedLane{Name: name, Pools: k.NamedBy}); table.Served(i) {
			continue
		}
		if i == len(c.Lanes) { // the default lane is not listed
			c.Lanes = append(c.Lanes, k.Lane)
		}
		c.Lanes[i].Dedicated = new(true)
	}
	return after
}

// LaneNames returns the names of a Producer's lanes, including the default lane.
func LaneNames(p *v1alpha1.Producer) []string { return laneNames(p.Spec.LaneList()) }

func laneNames(all []v1alpha1.Lane) (names []string) {
	for _, l := range all {
		names = append(names, l.Name)
	}
	if !slices.Contains(names, job.DefaultLane) {
		names = append(names, job.DefaultLane)
	}
	return names
}

func laneOf(l *v1alpha1.Lane, paused bool) lanes.Lane {
	duration := func(d *metav1.Duration) job.Duration { return job.Duration(ptr.Deref(d, metav1.Duration{}).Duration) }
	out := lanes.Lane{
		Name: l.Name, Kinds: l.Kinds, Concurrency: int(ptr.Deref(l.Concurrency, 0)), MaxAttempts: int(ptr.Deref(l.MaxAttempts, 0)),
		JobTimeout: duration(l.JobTimeout), Paused: paused, Aliases: l.Aliases, Dedicated: l.Dedicated,
	}
	if r := l.RateLimit; r != nil {
		out.RateLimit = lanes.RateLimit{Jobs: int(r.Jobs), Interval: duration(&r.Interval)}
	}
	if b := l.Backoff; b != nil {
		out.Backoff = lanes.Backoff{Initial: duration(b.Initial), Max: duration(b.Max)}
	}
	return out
}

// Fault says what is wrong with the lanes that a pool names, given the Producer's lanes. It returns the
// reason of a condition and its message, or "".
func (pools PoolLanes) Fault(pool string, all []v1alpha1.Lane) (reason, message string) {
	pools, known := pools.withOwnNames(all), laneNames(all)
	for _, name := range pools[pool] {
		if !slices.Contains(known, name) {
			return v1alpha1.ReasonUnknownLane, fmt.Sprintf("WorkerPool %s names the lane %s, which its Producer lacks; the Producer's lanes are %s", pool, name, strings.Join(known, ", "))
		}
	}
	for _, other := range slices.Sorted(maps.Keys(pools)) {
		if shared := lanes.Overlap(pools[pool], pools[other]); len(shared) > 0 {
			loser := slices.MaxFunc([]string{pool, other}, func(a, b string) int { return lanes.ComparePools(pools, a, b) })
			return v1alpha1.ReasonLanesOverlap, fmt.Sprintf("WorkerPools %s and %s both name the lane %s, so %s does not serve it; make their spec.lanes equal or disjoint",
				min(pool, other), max(pool, other), shared[0], loser)
		}
	}
	return "", ""
}

// namedLanes bounds the lanes that LaneHolds names.
const namedLanes = 5

// LaneHolds says why the jobs of some lanes wait, and what helps. It returns the reason of a condition and a clause for
// each lane, or none. Reported are the lanes without a pool that the producer has named, which also knows earlier lanes.
// The default lane is left out unless withDefault is set.
func LaneHolds(c lanes.Config, reported []string, withDefault bool) (reason string, clauses []string) {
	table, err := lanes.New(c)
	if err != nil {
		return "", nil
	}
	add := func(name string, hold lanes.Hold) {
		if hold == lanes.Removed || hold == lanes.RemovedPaused {
			reason = v1alpha1.ReasonLaneRemoved
		}
		reason, clauses = cmp.Or(reason, v1alpha1.ReasonNoPool), append(clauses, hold.Cause(name)+", so its jobs wait; "+hold.Remedy(name))
	}
	for i, l := range table.Lanes() {
		k := table.Known(i)
		if (!table.Served(i) || slices.Contains(reported, l.Name)) && (withDefault || l.Name != job.DefaultLane) {
			add(l.Name, lanes.HoldOf(k.Reserved || table.Served(i), k.Removed, k.Paused))
		}
	}
	for _, name := range reported {
		if !table.Has(name) {
			add(name, lanes.Removed)
		}
	}
	if more := len(clauses) - namedLanes; more > 0 {
		clauses = append(clauses[:namedLanes], fmt.Sprintf("%d further lanes have no pool, which kubectl workpull top lists", more))
	}
	return reason, clauses
}

// checkedKinds bounds the work of LaneWarnings, which may compare each kind with every pattern.
const checkedKinds = 1000

// LaneWarnings names the kinds of a Producer that look like several, and the kinds and aliases that another lane takes.
func LaneWarnings(p *v1alpha1.Producer) (warnings []string) {
	c, checked := Lanes(p, nil), 0
	table, err := lanes.New(c)
	for i := 0; err == nil && i < len(c.Lanes) && checked < checkedKinds; i++ {
		for _, alias := range c.Lanes[i].Aliases {
			if other := table.Of(&job.Options{Lane: alias}); other != i && !table.Known(other).Removed {
				warnings = append(warnings, fmt.Sprintf("the lane %s gets no job that names %s, because the lane %s has that name too: remove the alias",
					c.Lanes[i].Name, alias, table.Known(other).Name))
			}
		}
		checked += len(c.Lanes[i].Kinds)
		for _, kind := range c.Lanes[i].Kinds {
			// An earlier pattern that matches the text of this one matches all that this one does.
			if first := table.Of(&job.Options{Kind: kind}); first < i {
				warnings = append(warnings, fmt.Sprintf("the lane %s gets no job of the kind %q, because the lane %s comes first and takes them: change their order or their kinds",
					c.Lanes[i].Name, kind, c.Lanes[first].Name))
				break
			} else if strings.Contains(kind, ",") || strings.TrimSpace(kind) != kind {
				warnings = append(warnings, fmt.Sprintf("the lane %s takes the one kind %q, with its commas and spaces: write a list, such as kinds: [ocr, scan]", c.Lanes[i].Name, kind))
				break
			}
		}
	}
	return warnings
}
