package scaling

import (
	"cmp"
	"slices"
	"time"

	"github.com/workpull/operator/controllers/internal/compare"
)

// candidates returns the workers without a job, in the order of removal: retiring ones, those that fail jobs, stuck ones,
// unscheduled ones, failing ones, starting ones, then idle ones. Of the idle ones, those that are not ready come first,
// then those on a node that is about to go down, then outdated ones, then those whose node is nearest to being empty, then
// those that have been idle for longest.
func (v *view) candidates(now time.Time) []*Worker {
	out, nodes := v.remaining(false), v.nodes()
	slices.SortFunc(out, func(a, b *Worker) int {
		return cmp.Or(
			compare.TrueFirst(a.Retiring, b.Retiring),
			compare.TrueFirst(a.FailsJobs, b.FailsJobs),
			compare.TrueFirst(v.stuck(a, now), v.stuck(b, now)),
			cmp.Compare(a.rank(), b.rank()),
			compare.TrueFirst(a.Disrupted, b.Disrupted),
			compare.TrueFirst(a.Outdated, b.Outdated),
			nodes[a.Node].emptiesBefore(nodes[b.Node]),
			orZero(a.IdleSince).Compare(orZero(b.IdleSince)),
			b.Since.Compare(a.Since), // of workers that are not ready, the newest first
			-cmp.Compare(a.Name, b.Name),
		)
	})
	return out
}

// node is what keeps a node from being removed.
type node struct {
	name       string
	stay, idle int       // pods
	idleSince  time.Time // the latest of the idle ones
}

// nodes returns the nodes of the pool's workers by their names.
func (v *view) nodes() map[string]node {
	nodes := map[string]node{}
	for _, w := range v.there(true) {
		n, known := nodes[w.Node]
		if !known {
			n = node{name: w.Node, stay: w.Neighbors}
		}
		if w.busy() || w.Extra {
			n.stay++
		} else if n.idle++; orZero(w.IdleSince).After(n.idleSince) {
			n.idleSince = *w.IdleSince
		}
		nodes[w.Node] = n
	}
	return nodes
}

func (n node) emptiesBefore(other node) int {
	return cmp.Or(cmp.Compare(n.stay, other.stay), cmp.Compare(n.idle, other.idle), n.idleSince.Compare(other.idleSince), cmp.Compare(n.name, other.name))
}

// excess returns n workers to remove: those without a job, and those that are to get no more. A worker without a job
// comes first. With outdatedFirst, a busy outdated worker comes before a ready one of the current template.
func (v *view) excess(n int, outdatedFirst bool, now time.Time) (leaving, drained []*Worker) {
	idle, busy := v.candidates(now), v.drained(v.busy)
	for _, first := range [...]bool{true, false} {
		for _, w := range idle {
			if (!outdatedFirst || w.Outdated || w.FailsJobs || w.Phase != Ready) == first && n > 0 {
				leaving = append(leaving, w)
				n--
			}
		}
		for _, w := range busy {
			if w.Outdated == first && n > 0 {
				drained = append(drained, w)
				n--
			}
		}
	}
	return leaving, drained
}

func (w *Worker) rank() int {
	return slices.Index([]Phase{Unscheduled, Failing, Starting, NotReady, Ready}, w.Phase)
}

// drained returns n busy workers that are to get no more jobs: retiring ones first, then those that fail jobs, then those
// on a node that is about to go down, then outdated ones, then those with the fewest jobs.
// In a budget, workers that have just become ready come last.
func (v *view) drained(n int) []*Worker {
	if n <= 0 {
		return nil
	}
	busy := slices.DeleteFunc(v.remaining(true), func(w *Worker) bool { return !w.busy() })
	slices.SortFunc(busy, func(a, b *Worker) int {
		return cmp.Or(
			compare.TrueFirst(a.Retiring, b.Retiring),
			compare.TrueFirst(a.FailsJobs, b.FailsJobs),
			compare.TrueFirst(a.Disrupted, b.Disrupted),
			v.turnOverFirst(a, b),
			compare.TrueFirst(a.Outdated, b.Outdated),
			cmp.Compare(orZero(a.Held), orZero(b.Held)),
			-cmp.Compare(a.Name, b.Name),
		)
	})
	return busy[:min(n, len(busy))]
}

// remaining returns the workers that count as present, with or without the busy
// ones.
func (v *view) remaining(busy bool) []*Worker {
	return slices.DeleteFunc(v.there(busy), func(w *Worker) bool { return w.Leaving || w.Extra })
}

// there returns the workers that are not being removed yet, with or without the busy ones.
func (v *view) there(busy bool) []*Worker {
	var out []*Worker
	for i := range v.Workers {
		w := &v.Workers[i]
		if w.Phase != Terminating && w.Phase != Lost && (busy || !w.busy()) {
			out = append(out, w)
		}
	}
	return out
}

func names(workers []*Worker) []string {
	var out []string
	for _, w := range workers {
		out = append(out, w.Name)
	}
	return out
}
