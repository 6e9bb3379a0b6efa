package elastic

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/runtime/control"
)

// survey is what is known of the pods of a Producer's pools.
type survey struct {
	scaler   *scaler
	now      time.Time
	holdings map[types.UID]*holding
	session  uint64 // of the controller that told the holdings, or 0 before the first answer
	// complete is since when every worker that can register has done so, or zero.
	complete time.Time

	leaves map[types.UID]intent // the pods that are to leave
	// workers is how many workers in a pod the producer has to know, so that it knows all jobs. It has
	// all pods of pools that are not being deleted.
	workers map[types.UID]int
}

// there reports whether a pod belongs to a pool that is not being deleted.
func (l *survey) there(uid types.UID) bool {
	_, found := l.workers[uid]
	return found
}

// pool returns a pool with what the producer says of its workers. It adds to leaving the pods that
// finish their jobs whatever is decided.
func (l *survey) pool(from *seen, leaving map[types.UID]bool) scaling.Pool {
	pool := from.Pool.Pool
	pool.Workers = slices.Clone(pool.Workers)
	for i := range pool.Workers {
		w := &pool.Workers[i]
		uid := types.UID(w.Name)
		h := l.holdings[uid]
		l.describe(w, h)
		if from.ended {
			continue // its pods are released if they were retired for a decision: they may be kept
		}
		l.workers[uid] = l.workersIn(w, h)
		if l.stand(w, h); w.Leaving && l.scaler.standing[uid] != deletable {
			leaving[uid] = true
		}
	}
	return pool
}

// describe notes in a worker what its producer knows. Of a pod in which not all workers are
// registered, it does not know all jobs.
func (l *survey) describe(w *scaling.Worker, h *holding) {
	switch {
	case h != nil:
		all := h.certain && h.workers >= w.Slots
		if all || h.jobs > 0 {
			w.Held = &h.jobs
		}
		if all && h.jobs == 0 && h.idle {
			w.IdleSince = &h.idleSince
		}
		if w.FailsJobs = h.pauses > 0; h.paused && (w.Phase == scaling.Ready || w.Phase == scaling.NotReady) {
			w.Phase, w.Paused = scaling.NotReady, true
		}
	case w.Phase == scaling.NotReady && !l.complete.IsZero(), w.Phase == scaling.Ready && l.unheard(w) >= scaling.StuckAfter:
		// The producer gave its jobs to others.
		since := l.now.Add(-l.unheard(w))
		w.Phase, w.Held, w.IdleSince = scaling.NotReady, new(int), &since
	}
}

// unheard is how long a worker could have registered and has not.
func (l *survey) unheard(w *scaling.Worker) time.Duration {
	if l.complete.IsZero() {
		return 0
	}
	return min(l.now.Sub(l.complete), l.now.Sub(w.Since))
}

// workersIn returns how many workers in a pod register. A ready pod has some, and those that are
// missing may have jobs: from before the producer started, or while they connect again. A starting pod may have
// registered with the previous producer just before its first probe.
func (l *survey) workersIn(w *scaling.Worker, h *holding) int {
	runs := w.Phase == scaling.Ready || (w.Phase == scaling.NotReady || w.Phase == scaling.Starting) && l.complete.IsZero()
	switch {
	case h != nil && (!runs || !l.complete.IsZero()):
		return h.workers
	case runs:
		return max(w.Slots, 1)
	default:
		return 0
	}
}

// stand notes in a worker whether it gets jobs.
func (l *survey) stand(w *scaling.Worker, h *holding) {
	uid := types.UID(w.Name)
	s := l.scaler
	at, released := s.released[uid]
	recently := released && l.now.Sub(at) < control.StaleAfter // what the producer says may be older
	if h != nil && !h.retired {
		if !recently {
			delete(s.released, uid)
		}
		if s.standing[uid] == retiredByOthers {
			delete(s.standing, uid) // a user released it
		}
	}
	switch {
	case s.standing[uid] == deletable:
		w.Leaving = true
		if h != nil && !h.retired { // it and the producer started again, and neither remembers
			l.leaves[uid] = unlessBusy
		}
	case w.Leaving:
		l.leaves[uid] = whenDone
	case s.standing[uid] == retired:
		w.Retiring = true
	case released && h != nil && h.retired && h.registered.After(at):
		// After the release the producer restarted, and the worker registered with it as retired.
		s.standing[uid] = retired
		w.Retiring = true
	case s.standing[uid] == retiredByOthers, h != nil && h.retired && !recently:
		s.standing[uid] = retiredByOthers
		delete(s.released, uid)
		w.Leaving = true
		l.leaves[uid] = whenDone
	}
}

// leave notes which pods are to leave by a decision.
func (l *survey) leave(d *scaling.Decision) {
	for _, name := range d.Victims {
		if uid := types.UID(name); d.Unconfirmed {
			l.scaler.standing[uid] = deletable
		} else {
			l.leaves[uid] = unlessBusy
		}
	}
	for _, name := range d.Drain {
		l.leaves[types.UID(name)] = whenDone
	}
}
