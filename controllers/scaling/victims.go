package scaling

import (
	"cmp"
	"slices"
	"time"

	"github.com/workpull/operator/controllers/internal/compare"
)

// candidates returns the workers that may be removed now, in order: retiring ones, unscheduled ones,
// failing ones, starting ones, then idle ones. Of the idle ones, those that are not ready come first, then those
// on a node that is about to go down, then outdated ones, then those that have been idle for longest.
// An idle worker must have been idle for the given time, unless it is retiring. A busy worker is never a candidate.
func (v *view) candidates(idle time.Duration, now time.Time) []*Worker {
	out := slices.DeleteFunc(v.remaining(false), func(w *Worker) bool {
		return (w.Phase == Ready || w.Phase == NotReady) &&
			(w.IdleSince == nil || now.Sub(*w.IdleSince) < idle && !w.Retiring)
	})
	slices.SortFunc(out, leavesBefore)
	return out
}

// excess returns n workers to remove: those without a job, and those that are to get no more. A worker without a job
// comes first, unless it is ready and a busy one is outdated.
func (v *view) excess(n int, now time.Time) (leaving, drained []*Worker) {
	if n == 0 {
		return nil, nil
	}
	idle, busy := v.candidates(0, now), v.drained(v.busy)
	for _, outdated := range [...]bool{true, false} {
		for _, w := range idle {
			if (w.Outdated || w.Phase != Ready) == outdated && n > 0 {
				leaving = append(leaving, w)
				n--
			}
		}
		for _, w := range busy {
			if w.Outdated == outdated && n > 0 {
				drained = append(drained, w)
				n--
			}
		}
	}
	return leaving, drained
}

func leavesBefore(a, b *Worker) int {
	return cmp.Or(
		compare.TrueFirst(a.Retiring, b.Retiring),
		cmp.Compare(a.rank(), b.rank()),
		compare.TrueFirst(a.Disrupted, b.Disrupted),
		compare.TrueFirst(a.Outdated, b.Outdated),
		orZero(a.IdleSince).Compare(orZero(b.IdleSince)),
		b.Since.Compare(a.Since), // of workers that are not ready, the newest first
		-cmp.Compare(a.Name, b.Name),
	)
}

func (w *Worker) rank() int {
	switch w.Phase {
	case Unscheduled:
		return 0
	case Failing:
		return 1
	case Starting:
		return 2
	case NotReady:
		return 3
	default:
		return 4
	}
}

// drained returns n busy workers that are to get no more jobs: retiring ones first, then those on a node
// that is about to go down, then outdated ones, then those with the fewest jobs.
func (v *view) drained(n int) []*Worker {
	if n <= 0 {
		return nil
	}
	busy := slices.DeleteFunc(v.remaining(true), func(w *Worker) bool { return !w.busy() })
	slices.SortFunc(busy, func(a, b *Worker) int {
		return cmp.Or(
			compare.TrueFirst(a.Retiring, b.Retiring),
			compare.TrueFirst(a.Disrupted, b.Disrupted),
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
