package children

import (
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
	if len(p.Spec.LaneList()) > 0 || slices.ContainsFunc(slices.Collect(maps.Values(pools)), func(list []string) bool { return len(list) > 0 }) {
		c.Pools = map[string][]string{}
		for name, list := range pools {
			c.Pools[name] = append([]string{}, list...)
		}
	}
	return c
}

// LaneNames returns the names of a Producer's lanes, including the default lane.
func LaneNames(p *v1alpha1.Producer) (names []string) {
	for _, l := range p.Spec.LaneList() {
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
		JobTimeout: duration(l.JobTimeout), Paused: paused,
	}
	if r := l.RateLimit; r != nil {
		out.RateLimit = lanes.RateLimit{Jobs: int(r.Jobs), Interval: duration(&r.Interval)}
	}
	if b := l.Backoff; b != nil {
		out.Backoff = lanes.Backoff{Initial: duration(b.Initial), Max: duration(b.Max)}
	}
	return out
}

// Fault says what is wrong with the lanes that a pool names, given the names of the Producer's lanes. It returns the
// reason of a condition and its message, or "".
func (pools PoolLanes) Fault(pool string, existing []string) (reason, message string) {
	for _, name := range pools[pool] {
		if name != job.DefaultLane && !slices.Contains(existing, name) {
			known := append(slices.DeleteFunc(slices.Clone(existing), func(name string) bool { return name == job.DefaultLane }), job.DefaultLane)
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

// Unserved returns the names of the lanes that no pool serves. It leaves out the default lane unless withDefault is set.
func Unserved(c lanes.Config, withDefault bool) (names []string) {
	table, err := lanes.New(c)
	for i := 0; err == nil && i < len(table.Lanes()); i++ {
		if name := table.Lanes()[i].Name; !table.Served(i) && (withDefault || name != job.DefaultLane) {
			names = append(names, name)
		}
	}
	return names
}

// checkedKinds bounds the work of LaneWarnings, which may compare each kind with every pattern.
const checkedKinds = 1000

// LaneWarnings names the kinds of a Producer that look like several, and those that an earlier lane takes.
func LaneWarnings(p *v1alpha1.Producer) (warnings []string) {
	c, checked := Lanes(p, nil), 0
	table, err := lanes.New(c)
	for i := 0; err == nil && i < len(c.Lanes) && checked < checkedKinds; i++ {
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
